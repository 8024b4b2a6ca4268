using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Implements the LRM (least recently modified) eviction policies, under which a key's access clock is the time of its last change. Reads, and writes that
/// change nothing, do not update that time.
/// </summary>
internal static class LeastRecentlyModifiedClock
{
    /// <summary>
    /// For the LRM (least recently modified) eviction policies: sets the access time of a key that the running command has changed, if the key still exists.
    /// </summary>
    public static void Set(CommandContext context, Database database, ReadOnlySpan<byte> key)
    {
        // RESTORE has already set the key's last-access time, from IDLETIME if that was given.
        if (context.Row is not { Name: "restore" or "restore-asking" } && database.Find(key) is { Exists: true } entry)
        {
            entry.AccessClock = KeyLastAccessClock.At(context.NowMs);
        }
    }
}
