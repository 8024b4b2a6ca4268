using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>TTL, PTTL, EXPIRETIME and PEXPIRETIME. They reply -2 if the key is missing, and -1 if it has no expiry.</summary>
internal static class TimeToLiveCommands
{
    /// <summary>TTL key: the remaining time, rounded to the nearest second.</summary>
    public static void Seconds(CommandContext context) => Answer(context, inSeconds: true, absolute: false);

    /// <summary>PTTL key: the remaining time in milliseconds.</summary>
    public static void Milliseconds(CommandContext context) => Answer(context, inSeconds: false, absolute: false);

    /// <summary>EXPIRETIME key: the expiry time, rounded to the nearest Unix second.</summary>
    public static void UnixSeconds(CommandContext context) => Answer(context, inSeconds: true, absolute: true);

    /// <summary>PEXPIRETIME key: the expiry time in Unix milliseconds.</summary>
    public static void UnixMilliseconds(CommandContext context) => Answer(context, inSeconds: false, absolute: true);

    private static void Answer(CommandContext context, bool inSeconds, bool absolute)
    {
        KeyValueEntry entry = context.LookupMetadata(context.Args[1]);
        if (!entry.Exists || entry.ExpireAtMs == Database.NoExpiry)
        {
            context.Reply.Integer(entry.Exists ? -1 : -2);
            return;
        }

        long milliseconds = Math.Max(absolute ? entry.ExpireAtMs : entry.ExpireAtMs - context.NowMs, 0);
        context.Reply.Integer(inSeconds ? (long)(((ulong)milliseconds + 500) / 1000) : milliseconds);
    }
}
