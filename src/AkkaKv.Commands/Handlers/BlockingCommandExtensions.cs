using AkkaKv.Commands.Text;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers;

/// <summary>Helpers for handlers of commands that block on keys. See <see cref="BlockingCommandHandler"/>.</summary>
public static class BlockingCommandExtensions
{
    // Timeouts with more digits than this skip the integer fast path, because they may overflow.
    private const int PlainDigitsMax = 12;

    /// <summary>
    /// Blocks the session until one of the keys starting at argument <paramref name="firstKey"/> has data for <paramref name="wait"/>; the handler then writes
    /// no reply. Returns false where blocking is not allowed (in a transaction or script, or on the link from a master); the handler then sends its empty
    /// reply.
    /// </summary>
    /// <param name="context">The context of the blocking command that found no data.</param>
    /// <param name="wait">The handler that serves the blocked command once a key has data.</param>
    /// <param name="firstKey">The argument index of the first key.</param>
    /// <param name="keyCount">The number of keys; duplicates are allowed.</param>
    /// <param name="deadlineMs">When waiting ends, Unix milliseconds, or <see cref="long.MaxValue"/>.</param>
    public static bool TryWaitForKeys(this CommandContext context, BlockingCommandHandler wait, int firstKey, int keyCount, long deadlineMs)
    {
        if (!context.MayWait)
        {
            return false;
        }

        var blocked = new BlockedOnKeys(new OwnedRequestArguments(context.Args), context.Row, context.Database.Index, wait) { DeadlineMs = deadlineMs };
        for (int i = firstKey; i < firstKey + keyCount; i++)
        {
            context.AwaitedKeys.Add(context.Session, blocked, context.Args[i]);
        }

        context.Block(blocked);
        return true;
    }

    /// <summary>Blocks the session like <see cref="TryWaitForKeys"/>, but where blocking is not allowed replies with a null array, as on a timeout.</summary>
    public static void WaitForKeys(this CommandContext context, BlockingCommandHandler wait, int firstKey, int keyCount, long deadlineMs)
    {
        if (!context.TryWaitForKeys(wait, firstKey, keyCount, deadlineMs))
        {
            context.Reply.NullArray();
        }
    }

    /// <summary>
    /// Reads a timeout in seconds, which may have a fraction; 0 means to wait for ever. On failure the error is written and false returned.
    /// </summary>
    /// <param name="context">The context of the running command.</param>
    /// <param name="index">The argument index of the timeout.</param>
    /// <param name="deadlineMs">Receives the deadline in Unix milliseconds, or <see cref="long.MaxValue"/> for none.</param>
    public static bool TryReadTimeoutSeconds(this CommandContext context, int index, out long deadlineMs)
    {
        deadlineMs = long.MaxValue;
        ReadOnlySpan<byte> text = context.Args[index];
        if (text.Length > PlainDigitsMax || !DecimalNumber.TryParse(text, out long seconds))
        {
            if (!ExtendedFloatReader.TryParse(text, out ExtendedFloat value))
            {
                return context.Refuse("ERR timeout is not a float or out of range"u8);
            }

            // In Redis 7.0, a timeout that overflows 64-bit milliseconds becomes negative.
            long overflow = context.Settings.RepliesAsRedis8 && text[0] != '-' ? long.MaxValue : -1;
            return TryAddTimeout(context, value.TryGetCeilingTimes1000(out long ms) ? ms : overflow, out deadlineMs);
        }

        return TryAddTimeout(context, seconds * 1000, out deadlineMs);
    }

    /// <summary>Reads a timeout in whole milliseconds (XREAD BLOCK); otherwise like <see cref="TryReadTimeoutSeconds"/>.</summary>
    public static bool TryReadTimeoutMilliseconds(this CommandContext context, int index, out long deadlineMs)
    {
        deadlineMs = long.MaxValue;
        if (DecimalNumber.TryParse(context.Args[index], out long timeoutMs))
        {
            return TryAddTimeout(context, timeoutMs, out deadlineMs);
        }

        return context.Refuse("ERR timeout is not an integer or out of range"u8);
    }

    /// <summary>When emulating Redis 8.8, replies with an error if the timeout's deadline would overflow 64 bits. Returns true if it wrote the error.</summary>
    internal static bool RefusesAsTooLong(this CommandContext context, long timeoutMs)
    {
        bool refuses = context.Settings.RepliesAsRedis8 && timeoutMs > long.MaxValue - context.NowMs;
        if (refuses)
        {
            context.Reply.Error("ERR timeout is out of range"u8);
        }

        return refuses;
    }

    private static bool TryAddTimeout(CommandContext context, long timeoutMs, out long deadlineMs)
    {
        deadlineMs = timeoutMs == 0 || timeoutMs > long.MaxValue - context.NowMs ? long.MaxValue : context.NowMs + timeoutMs;
        if (timeoutMs >= 0)
        {
            return !context.RefusesAsTooLong(timeoutMs);
        }

        return context.Refuse("ERR timeout is negative"u8);
    }
}
