using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>The commands that read strings: GET, MGET, STRLEN, GETRANGE and SUBSTR.</summary>
internal static class StringReadCommands
{
    /// <summary>GET key.</summary>
    public static void Get(CommandContext context) => TryReplyValue(context);

    /// <summary>MGET key…: null for each key that is missing or not a string.</summary>
    public static void MultiGet(CommandContext context)
    {
        int count = context.Args.Count - 1;
        context.Reply.Array(count);
        int lookAheadAt = 1;
        for (int i = 1; i <= count; i++)
        {
            if (i == lookAheadAt)
            {
                lookAheadAt = context.LookAhead(i, step: 1);
            }

            KeyValueEntry entry = context.LookupRead(context.Args[i]);
            if (entry.Exists && entry.Type == DataType.String)
            {
                Reply(context, entry);
            }
            else
            {
                context.Reply.NullBulk();
            }
        }
    }

    /// <summary>STRLEN key.</summary>
    public static void Length(CommandContext context)
    {
        if (context.TryReadString(context.Args[1], out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? entry.StringValue.Length : 0);
        }
    }

    /// <summary>GETRANGE key start end, and its old name SUBSTR: negative positions count from the end.</summary>
    public static void Range(CommandContext context)
    {
        if (!context.TryReadInteger(2, out long start) || !context.TryReadInteger(3, out long end)
            || !context.TryReadString(context.Args[1], out KeyValueEntry entry))
        {
            return;
        }

        ReadOnlySpan<byte> value = entry.Exists ? entry.StringValue : default;
        context.Reply.Bulk(ByteRange.TryClamp(ref start, ref end, value.Length)
            ? value[(int)start..((int)end + 1)]
            : default);
    }

    /// <summary>
    /// Replies with the string value of the key in the command's first argument, or with null if the key is missing. If the key holds another type, writes an
    /// error reply and returns false.
    /// </summary>
    internal static bool TryReplyValue(CommandContext context)
    {
        if (!context.TryReadString(context.Args[1], out KeyValueEntry entry))
        {
            return false;
        }

        if (entry.Exists)
        {
            Reply(context, entry);
        }
        else
        {
            context.Reply.NullBulk();
        }

        return true;
    }

    /// <summary>
    /// Replies with a string value. A large value is shared with the output buffer, because copying it would delay other clients. Inside a script it is not
    /// shared, because the script reads the reply at once.
    /// </summary>
    internal static void Reply(CommandContext context, KeyValueEntry entry)
    {
        if (!context.IsInScript && context.Database.Share(entry) is { } shared)
        {
            context.Reply.Bulk(shared);
        }
        else
        {
            context.Reply.Bulk(entry.StringValue);
        }
    }
}
