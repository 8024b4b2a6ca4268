using AkkaKv.Definitions;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>DBSIZE, FLUSHDB, FLUSHALL, SWAPDB, TIME.</summary>
internal static class DatabaseWideCommands
{
    public static void DatabaseSize(CommandContext context) =>
        context.Reply.Integer(context.Database.Count - context.Engine.ForeignKeys.CountIn(context.Database));

    public static void Time(CommandContext context)
    {
        long microseconds = context.Engine.Server.UnixTimeMicroseconds;
        context.Reply.Array(2);
        context.Reply.BulkInteger(microseconds / 1_000_000);
        context.Reply.BulkInteger(microseconds % 1_000_000);
    }

    public static void FlushDatabase(CommandContext context)
    {
        if (!TryReadMode(context, out bool inBackground))
        {
            return;
        }

        Database database = context.Database;
        FlushAuditRecorder.Record(context, $"FLUSHDB of database {database.Index}", database.Count);
        if (database.Index == 0)
        {
            DropIndexes(context);
        }

        context.Engine.KeyChanges.AllKeysChanged(database, replacement: null, context.NowMs);
        context.SignalChanged(database.Count);
        context.Engine.LazyFree.Free(database.ClearDetached(), inBackground);
        context.Engine.AwaitedKeys.SignalAll(database);
        context.Engine.Tracking.InvalidateAll();
        Finish(context);
    }

    public static void FlushAll(CommandContext context)
    {
        if (!TryReadMode(context, out bool inBackground))
        {
            return;
        }

        FlushAuditRecorder.Record(context, "FLUSHALL", Enumerable.Range(0, context.Store.DatabaseCount).Sum(index => (long)context.Store[index].Count));
        DropIndexes(context);
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            context.Engine.KeyChanges.AllKeysChanged(context.Store[i], replacement: null, context.NowMs);
            context.SignalChanged(context.Store[i].Count);
        }

        context.Engine.LazyFree.Free(context.Store.ClearDetached(), inBackground);
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            context.Engine.AwaitedKeys.SignalAll(context.Store[i]);
        }

        context.Engine.Tracking.InvalidateAll();
        context.Engine.Server.DataSetFlushed();
        Finish(context);
    }

    public static void SwapDatabases(CommandContext context)
    {
        if (!TryReadIndex(context, 1, "ERR invalid first DB index"u8, out int first)
            || !TryReadIndex(context, 2, "ERR invalid second DB index"u8, out int second))
        {
            return;
        }

        if ((uint)first >= (uint)context.Store.DatabaseCount || (uint)second >= (uint)context.Store.DatabaseCount)
        {
            context.Reply.Error(CommonErrorReplies.DatabaseOutOfRange);
            return;
        }

        if (first != second)
        {
            context.Engine.KeyChanges.AllKeysChanged(context.Store[first], context.Store[second], context.NowMs);
            context.Engine.KeyChanges.AllKeysChanged(context.Store[second], context.Store[first], context.NowMs);
            context.Store.Swap(first, second);
            context.Engine.AwaitedKeys.SignalAll(context.Store[first]);
            context.Engine.AwaitedKeys.SignalAll(context.Store[second]);
        }

        context.SignalChanged();
        context.Reply.Ok();
    }

    /// <summary>As in Redis, a flush also drops the search indexes.</summary>
    private static void DropIndexes(CommandContext context)
    {
        context.SignalChanged(context.Engine.Indexes.All.Count);
        context.Engine.Indexes.DropAll();
    }

    private static bool TryReadMode(CommandContext context, out bool inBackground)
    {
        inBackground = context.Settings.LazyFreeLazyUserFlush;
        if (context.Args.Count == 1)
        {
            return true;
        }

        inBackground = context.IsWord(1, "ASYNC"u8);
        if (context.Args.Count == 2 && (inBackground || context.IsWord(1, "SYNC"u8)))
        {
            return true;
        }

        context.Reply.Error(CommonErrorReplies.Syntax);
        return false;
    }

    /// <summary>A flush is propagated even if the database was empty, because a replica may still hold keys that the master has already expired.</summary>
    private static void Finish(CommandContext context)
    {
        context.PropagateVerbatim();
        context.Reply.Ok();
    }

    private static bool TryReadIndex(CommandContext context, int index, ReadOnlySpan<byte> error, out int value)
    {
        bool valid = Protocol.DecimalNumber.TryParse(context.Args[index], out long number) && number is >= int.MinValue and <= int.MaxValue;
        value = (int)number;
        if (!valid)
        {
            context.Reply.Error(error);
        }

        return valid;
    }
}
