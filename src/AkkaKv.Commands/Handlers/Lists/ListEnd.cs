using AkkaKv.Definitions;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>One of the two ends of a list.</summary>
internal enum ListEnd
{
    /// <summary>The head of a list (LEFT).</summary>
    First,

    /// <summary>The tail of a list (RIGHT).</summary>
    Last,
}

/// <summary>The keywords, commands and event names for each end of a list.</summary>
internal static class ListEndNames
{
    /// <summary>Reads LEFT or RIGHT; on failure the error is written and false returned.</summary>
    public static bool TryReadListEnd(this CommandContext context, int index, out ListEnd end)
    {
        end = context.IsWord(index, "LEFT"u8) ? ListEnd.First : ListEnd.Last;
        if (end == ListEnd.First || context.IsWord(index, "RIGHT"u8))
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.Syntax);
    }

    /// <summary>The LMOVE keyword for the given end of a list, used when a blocking move is replicated as LMOVE.</summary>
    public static ReadOnlySpan<byte> Word(this ListEnd end) => end == ListEnd.First ? "left"u8 : "right"u8;

    /// <summary>The command that replicas receive for a pop from the given end of a list: LPOP or RPOP.</summary>
    public static ReadOnlySpan<byte> PopCommand(this ListEnd end) => end == ListEnd.First ? "LPOP"u8 : "RPOP"u8;

    /// <summary>The keyspace event name for a pop from the given end of a list.</summary>
    public static ReadOnlySpan<byte> PopEvent(this ListEnd end) => end == ListEnd.First ? "lpop"u8 : "rpop"u8;

    /// <summary>The keyspace event name for a push onto the given end of a list.</summary>
    public static ReadOnlySpan<byte> PushEvent(this ListEnd end) => end == ListEnd.First ? "lpush"u8 : "rpush"u8;
}
