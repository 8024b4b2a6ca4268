using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Parameters;

namespace AkkaKv.Commands.Handlers;

/// <summary>
/// Checks maxmemory for a short request that can allocate gigabytes. The usual check before each command sees only the memory that is already in use.
/// </summary>
internal static class LargeAllocationCheck
{
    // How far any write may exceed maxmemory without being refused.
    private const long ToleratedExcessBytes = 64 * 1024;

    /// <summary>
    /// Whether a value of <paramref name="bytes"/> may grow by <paramref name="addedBytes"/>. With an eviction policy, room is made afterwards, so only the
    /// value itself must fit maxmemory. The same holds inside a transaction or a script, which was admitted as a whole and should not be cut short.
    /// </summary>
    public static bool Fits(CommandContext context, long bytes, long addedBytes)
    {
        ServerSettings settings = context.Settings;
        if (settings.MaxMemory == 0 || context.IsReplicated)
        {
            return true;
        }

        bool countsOnlyValue = settings.MaxMemoryPolicy.Order != EvictionOrder.None || context.IsInTransaction || context.IsInScript;
        long staying = countsOnlyValue ? bytes : context.Engine.MemoryLimit.CountedBytes - context.Store.ReclaimBytes;
        return staying + addedBytes - ToleratedExcessBytes <= settings.MaxMemory;
    }

    /// <summary>Checks that new data fits maxmemory, like <see cref="Fits"/>. If not, writes the error and returns false.</summary>
    public static bool Allows(CommandContext context, long bytes)
    {
        if (Fits(context, 0, bytes))
        {
            return true;
        }

        context.Reply.Error(ErrorText.OutOfMemory);
        return false;
    }
}
