using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Execution.Eviction;

/// <summary>Under the LRM policies the access clock of a key is the time of its last change. Reads, and writes that change nothing, leave it alone.</summary>
internal static class ModificationClock
{
    /// <summary>Updates the access clock of a key that the running command has changed, if the key still exists.</summary>
    public static void Set(CommandContext context, Database database, ReadOnlySpan<byte> key)
    {
        // RESTORE has set the clock itself, from IDLETIME if that was given.
        if (context.Row is not { Name: "restore" or "restore-asking" } && database.Find(key) is { Exists: true } entry)
        {
            entry.AccessClock = AccessClock.At(context.NowMs);
        }
    }
}
