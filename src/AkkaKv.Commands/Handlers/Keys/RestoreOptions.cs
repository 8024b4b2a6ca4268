using AkkaKv.Definitions;
using AkkaKv.Engine.Storage;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>The options after RESTORE's payload.</summary>
/// <param name="Replace">REPLACE: overwrites an existing key.</param>
/// <param name="IsAbsolute">ABSTTL: the time to live is an absolute time in Unix milliseconds.</param>
/// <param name="IdleSeconds">The key's idle time in seconds, from IDLETIME; -1 if not given.</param>
/// <param name="Frequency">The key's access frequency counter, from FREQ; -1 if not given.</param>
internal readonly record struct RestoreOptions(bool Replace, bool IsAbsolute, long IdleSeconds, long Frequency)
{
    private const int FirstOption = 4;

    /// <summary>Parses RESTORE's options. On failure, writes the error and returns false.</summary>
    public static bool TryRead(CommandContext context, out RestoreOptions options)
    {
        options = new RestoreOptions(false, false, -1, -1);
        for (int i = FirstOption; i < context.Args.Count; i++)
        {
            bool hasMore = i + 1 < context.Args.Count;
            if (context.IsWord(i, "REPLACE"u8))
            {
                options = options with { Replace = true };
            }
            else if (context.IsWord(i, "ABSTTL"u8))
            {
                options = options with { IsAbsolute = true };
            }
            else if (context.IsWord(i, "IDLETIME"u8) && hasMore && options.Frequency == -1)
            {
                if (!TryReadNumber(context, ++i, long.MaxValue, "ERR Invalid IDLETIME value, must be >= 0"u8, out long idle))
                {
                    return false;
                }

                options = options with { IdleSeconds = idle };
            }
            else if (context.IsWord(i, "FREQ"u8) && hasMore && options.IdleSeconds == -1)
            {
                if (!TryReadNumber(context, ++i, byte.MaxValue, "ERR Invalid FREQ value, must be >= 0 and <= 255"u8, out long frequency))
                {
                    return false;
                }

                options = options with { Frequency = frequency };
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }

    /// <summary>
    /// The restored key's LRU or LFU value, from RESTORE's IDLETIME or FREQ option. An option that does not match the eviction policy is ignored.
    /// </summary>
    public uint ClockAt(CommandContext context)
    {
        AccessClockConverter use = context.KeyUse;
        return use.TryGetClock(new RdbKeyMetadata(RdbKeyMetadata.None, IdleSeconds, (int)Frequency), out uint clock) ? clock : use.NewClock;
    }

    private static bool TryReadNumber(CommandContext context, int index, long max, ReadOnlySpan<byte> error, out long value)
    {
        if (!context.TryReadInteger(index, out value))
        {
            return false;
        }

        if (value >= 0 && value <= max)
        {
            return true;
        }

        return context.Refuse(error);
    }
}
