using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>BLPOP, BRPOP and BLMPOP, which block while the lists are empty. They are propagated as LPOP or RPOP.</summary>
internal static class BlockingPopCommands
{
    private static readonly BlockedPopHandler WaitFirst = new(ListEnd.First);
    private static readonly BlockedPopHandler WaitLast = new(ListEnd.Last);

    /// <summary>BLPOP key… timeout.</summary>
    public static void PopFirst(CommandContext context) => Pop(context, WaitFirst);

    /// <summary>BRPOP key… timeout.</summary>
    public static void PopLast(CommandContext context) => Pop(context, WaitLast);

    /// <summary>BLMPOP timeout numkeys key… LEFT|RIGHT [COUNT n].</summary>
    public static void PopFromMany(CommandContext context)
    {
        if (!ListMultiPopRequest.TryRead(context, 2, out ListMultiPopRequest request) || !context.TryReadTimeoutSeconds(1, out long deadlineMs)
            || FindListOrReplyError(context, request.FirstKey, request.KeyCount, out int index, out KeyValueEntry entry))
        {
            return;
        }

        if (index > 0)
        {
            ListEndOperations.PopRangeWithKey(context, context.Args[index], entry, request.End, request.Count);
            return;
        }

        context.WaitForKeys(new BlockedListMultiPopHandler(request.End, request.Count), request.FirstKey, request.KeyCount, deadlineMs);
    }

    private static void Pop(CommandContext context, BlockedPopHandler wait)
    {
        int last = context.Args.Count - 1;
        if (!context.TryReadTimeoutSeconds(last, out long deadlineMs) || FindListOrReplyError(context, 1, last - 1, out int index, out KeyValueEntry entry))
        {
            return;
        }

        if (index > 0)
        {
            ListEndOperations.PopOneWithKey(context, context.Args[index], entry, wait.End);
            return;
        }

        context.WaitForKeys(wait, 1, last - 1, deadlineMs);
    }

    /// <summary>
    /// Finds the first of the command's keys that exists and returns its argument index in <paramref name="index"/>, or 0 if none exists. If that key is not a
    /// list, writes the error reply and returns true.
    /// </summary>
    private static bool FindListOrReplyError(CommandContext context, int firstKey, int keyCount, out int index, out KeyValueEntry entry)
    {
        index = 0;
        entry = default;
        for (int i = firstKey; i < firstKey + keyCount; i++)
        {
            if (!context.TryWrite(context.Args[i], DataType.List, out entry))
            {
                return true;
            }

            if (entry.Exists)
            {
                index = i;
                return false;
            }
        }

        return false;
    }

    private sealed class BlockedPopHandler(ListEnd end) : BlockingCommandHandler
    {
        public ListEnd End => end;

        public override DataType Type => DataType.List;

        public override bool Serve(CommandContext context, ReadOnlySpan<byte> key)
        {
            ListEndOperations.PopOneWithKey(context, key, context.LookupWrite(key), end);
            return true;
        }
    }

    private sealed class BlockedListMultiPopHandler(ListEnd end, long count) : BlockingCommandHandler
    {
        public override DataType Type => DataType.List;

        public override bool Serve(CommandContext context, ReadOnlySpan<byte> key)
        {
            ListEndOperations.PopRangeWithKey(context, key, context.LookupWrite(key), end, count);
            return true;
        }
    }
}
