using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>BZPOPMIN, BZPOPMAX and BZMPOP, which block while the sets are empty. They are propagated as ZPOPMIN or ZPOPMAX.</summary>
internal static class BlockingPopCommands
{
    private static readonly BlockedPopHandler LowestWait = new(fromTop: false);
    private static readonly BlockedPopHandler HighestWait = new(fromTop: true);

    /// <summary>BZPOPMIN key [key ...] timeout.</summary>
    public static void PopLowest(CommandContext context) => Pop(context, LowestWait);

    /// <summary>BZPOPMAX key [key ...] timeout.</summary>
    public static void PopHighest(CommandContext context) => Pop(context, HighestWait);

    /// <summary>BZMPOP timeout numkeys key [key ...] MIN|MAX [COUNT count].</summary>
    public static void PopFromFirst(CommandContext context)
    {
        if (SortedSetMultiPopArguments.TryRead(context, 2, out SortedSetMultiPopArguments request) && context.TryReadTimeoutSeconds(1, out long deadlineMs))
        {
            ServeOrWait(context, new BlockedMultiPopHandler(request), request.FirstKey, request.KeyCount, deadlineMs);
        }
    }

    private static void Pop(CommandContext context, BlockedPopHandler wait)
    {
        int last = context.Args.Count - 1;
        if (context.TryReadTimeoutSeconds(last, out long deadlineMs))
        {
            ServeOrWait(context, wait, 1, last - 1, deadlineMs);
        }
    }

    private static void ServeOrWait(CommandContext context, BlockingCommandHandler wait, int firstKey, int keyCount, long deadlineMs)
    {
        if (!SortedSetPopCommands.TryFindFirst(context, firstKey, keyCount, out int key, out KeyValueEntry entry))
        {
            return;
        }

        if (entry.Exists)
        {
            wait.Serve(context, context.Args[key]);
        }
        else
        {
            context.WaitForKeys(wait, firstKey, keyCount, deadlineMs);
        }
    }

    /// <summary>BZPOPMIN and BZPOPMAX pop one member, and reply with an array of the key, the member and its score.</summary>
    private sealed class BlockedPopHandler(bool fromTop) : BlockingCommandHandler
    {
        public override DataType Type => DataType.ZSet;

        public override bool Serve(CommandContext context, ReadOnlySpan<byte> key)
        {
            context.Reply.Array(3);
            context.Reply.Bulk(key);
            SortedSetPopCommands.Take(context, key, context.LookupWrite(key), fromTop, 1, asPairs: false, withHeader: false);
            context.PropagateInstead(fromTop ? "ZPOPMAX"u8 : "ZPOPMIN"u8, key);
            return true;
        }
    }

    /// <summary>BZMPOP: pops the requested number of members from one key.</summary>
    private sealed class BlockedMultiPopHandler(SortedSetMultiPopArguments request) : BlockingCommandHandler
    {
        public override DataType Type => DataType.ZSet;

        public override bool Serve(CommandContext context, ReadOnlySpan<byte> key)
        {
            SortedSetPopCommands.BeginKeyedReply(context, key);
            long taken = SortedSetPopCommands.Take(
                context, key, context.LookupWrite(key), request.FromTop, request.Count, asPairs: true, withHeader: true);
            SortedSetPopCommands.Propagate(context, key, request.FromTop, taken);
            return true;
        }
    }
}
