using AkkaKv.Commands.Handlers.Strings;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>Parses the expiry time argument of the commands that make hash fields expire.</summary>
internal static class FieldExpiryArgument
{
    // The latest expiry time that a hash field can have. Redis stores this time in 48 bits and reserves two of them.
    private const long LatestMs = (1L << 46) - 1;

    /// <summary>
    /// Parses the command argument at index <paramref name="argument"/> as an expiry time, and converts it to Unix milliseconds. If it is invalid, writes an
    /// error reply and returns false.
    /// </summary>
    public static bool TryRead(CommandContext context, int argument, bool inSeconds, bool absolute, out long expireAtMs)
    {
        if (!context.TryReadInteger(argument, out expireAtMs))
        {
            return false;
        }

        if (expireAtMs < 0)
        {
            return context.Refuse("ERR invalid expire time, must be >= 0"u8);
        }

        long unit = inSeconds ? 1000 : 1;
        long start = absolute ? 0 : context.NowMs;
        if (expireAtMs <= LatestMs / unit && expireAtMs * unit <= LatestMs - start)
        {
            expireAtMs = (expireAtMs * unit) + start;
            return true;
        }

        // Valkey allows field expiry times after the year 4199, which is our limit. Cap such a time instead of refusing a write that a Valkey master has
        // replicated.
        if (context.IsReplicated)
        {
            expireAtMs = LatestMs;
            return true;
        }

        context.ReplyInvalidExpiry();
        return false;
    }
}
