using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>
/// HTTL, HPTTL, HEXPIRETIME and HPEXPIRETIME. They reply with a number for each hash field: -2 if the field is missing, -1 if it has no expiry.
/// </summary>
internal static class FieldTimeToLiveCommands
{
    /// <summary>HTTL key FIELDS n field…: the remaining time in seconds, rounded up.</summary>
    public static void Seconds(CommandContext context) => Answer(context, inSeconds: true, absolute: false);

    /// <summary>HPTTL key FIELDS n field…: the remaining time in milliseconds.</summary>
    public static void Milliseconds(CommandContext context) => Answer(context, inSeconds: false, absolute: false);

    /// <summary>HEXPIRETIME key FIELDS n field…: the expiry time in Unix seconds, rounded up.</summary>
    public static void UnixSeconds(CommandContext context) => Answer(context, inSeconds: true, absolute: true);

    /// <summary>HPEXPIRETIME key FIELDS n field…: the expiry time in Unix milliseconds.</summary>
    public static void UnixMilliseconds(CommandContext context) => Answer(context, inSeconds: false, absolute: true);

    private static void Answer(CommandContext context, bool inSeconds, bool absolute)
    {
        if (!context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry)
            || !HashFieldListParser.TryRead(context, 2, HashFieldListParser.NoCount, out int first))
        {
            return;
        }

        context.Reply.Array(context.Args.Count - first);
        for (int i = first; i < context.Args.Count; i++)
        {
            if (!entry.Exists || !context.ReadHash(entry).TryGet(context.Args[i], out _, out long expireAtMs))
            {
                context.Reply.Integer(-2);
            }
            else if (expireAtMs == Database.NoExpiry)
            {
                context.Reply.Integer(-1);
            }
            else
            {
                long milliseconds = Math.Max(absolute ? expireAtMs : expireAtMs - context.NowMs, 0);
                context.Reply.Integer(inSeconds ? (milliseconds + 999) / 1000 : milliseconds);
            }
        }
    }
}
