using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>BLMOVE and BRPOPLPUSH, which block while the source is empty. They are propagated as LMOVE and RPOPLPUSH.</summary>
internal static class BlockingMoveCommands
{
    /// <summary>BLMOVE source destination LEFT|RIGHT LEFT|RIGHT timeout.</summary>
    public static void Move(CommandContext context)
    {
        if (!context.TryReadListEnd(3, out ListEnd from) || !context.TryReadListEnd(4, out ListEnd to) || !context.TryReadTimeoutSeconds(5, out long deadlineMs)
            || !MoveOrWait(context, from, to, deadlineMs))
        {
            return;
        }

        BeginPropagation(context, "LMOVE"u8, 5);
        context.PropagateArgument(context.Args[3]);
        context.PropagateArgument(context.Args[4]);
    }

    /// <summary>BRPOPLPUSH source destination timeout.</summary>
    public static void PopLastPushFirst(CommandContext context)
    {
        if (context.TryReadTimeoutSeconds(3, out long deadlineMs) && MoveOrWait(context, ListEnd.Last, ListEnd.First, deadlineMs))
        {
            BeginPropagation(context, "RPOPLPUSH"u8, 3);
        }
    }

    /// <summary>Moves a list element, or blocks the client if the source is empty. Returns true if an element was moved without blocking.</summary>
    private static bool MoveOrWait(CommandContext context, ListEnd from, ListEnd to, long deadlineMs)
    {
        if (!context.TryWrite(context.Args[1], DataType.List, out KeyValueEntry source))
        {
            return false;
        }

        if (source.Exists)
        {
            return ListMoveCommands.TryMove(context, from, to);
        }

        // If the client may not block, as inside MULTI, reply with a null bulk string like LMOVE. A client that blocks and times out gets the usual timeout
        // reply of blocking commands instead.
        if (!context.TryWaitForKeys(new BlockedListMoveHandler(from, to), 1, 1, deadlineMs))
        {
            context.Reply.NullBulk();
        }

        return false;
    }

    private static void BeginPropagation(CommandContext context, ReadOnlySpan<byte> command, int argumentCount)
    {
        context.PropagateInstead(argumentCount);
        context.PropagateArgument(command);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument(context.Args[2]);
    }

    private sealed class BlockedListMoveHandler(ListEnd from, ListEnd to) : BlockingCommandHandler
    {
        public override DataType Type => DataType.List;

        public override bool Serve(CommandContext context, ReadOnlySpan<byte> key)
        {
            if (!ListMoveCommands.TryMove(context, from, to))
            {
                return true;
            }

            if (context.Args.Count == 4)
            {
                BeginPropagation(context, "RPOPLPUSH"u8, 3);
                return true;
            }

            BeginPropagation(context, "LMOVE"u8, 5);
            context.PropagateArgument(from.Word());
            context.PropagateArgument(to.Word());
            return true;
        }
    }
}
