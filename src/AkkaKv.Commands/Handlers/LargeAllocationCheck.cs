using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Commands.Handlers;

/// <summary>
/// Checks maxmemory for a short request that can allocate gigabytes. The usual check before each command sees only the memory that is already in use.
/// </summary>
internal static class LargeAllocationCheck
{
    // The number of bytes by which a write may exceed maxmemory before the check for large allocations refuses it.
    private const long ToleratedExcessBytes = 64 * 1024;

    /// <summary>
    /// Whether <c>maxmemory</c> allows a value of <paramref name="bytes"/> to grow by <paramref name="addedBytes"/>. With an eviction policy, other keys are
    /// evicted afterwards, so only the value itself must fit. Likewise only the value must fit inside a transaction or script, which has already passed the
    /// memory check and should not fail halfway.
    /// </summary>
    public static bool Fits(CommandContext context, long bytes, long addedBytes)
    {
        ServerSettings settings = context.Settings;
        if (settings.MaxMemory == 0 || context.IsReplicated)
        {
            return true;
        }

        bool countsOnlyValue = settings.MaxMemoryPolicy.Order != EvictionOrder.None || context.IsInTransaction || context.IsInScript;
        long room = settings.MemoryLimit + ToleratedExcessBytes - addedBytes;
        if (countsOnlyValue || room < 0)
        {
            return bytes <= room;
        }

        while (context.CountedBytes - context.Store.ReclaimBytes > room)
        {
            if (!context.Store.RemoveFlushedKeys())
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Checks that new data fits maxmemory, like <see cref="Fits"/>. If not, writes the error and returns false.</summary>
    public static bool Allows(CommandContext context, long bytes)
    {
        if (Fits(context, 0, bytes))
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.OutOfMemory);
    }
}
