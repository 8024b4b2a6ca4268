using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>DBSIZE, FLUSHDB, FLUSHALL, SWAPDB, TIME.</summary>
internal sealed class DatabaseWideCommands(IServerControl server, ForeignSlotKeys foreignKeys, FlushAuditRecorder flushAuditRecorder)
{
    public void DatabaseSize(CommandContext context) =>
        context.Reply.Integer(context.Database.Count - foreignKeys.CountIn(context.Database));

    public void Time(CommandContext context)
    {
        long microseconds = server.UnixTimeMicroseconds;
        context.Reply.Array(2);
        context.Reply.BulkInteger(microseconds / 1_000_000);
        context.Reply.BulkInteger(microseconds % 1_000_000);
    }

    public void FlushDatabase(CommandContext context)
    {
        if (!TryReadMode(context, out bool inBackground))
        {
            return;
        }

        Database database = context.Database;
        flushAuditRecorder.Record(context, $"FLUSHDB of database {database.Index}", database.Count);
        context.Effects.NotifyFeeds("flushdb"u8, database);
        if (database.Index == 0)
        {
            DropIndexes(context);
        }

        if (context.Effects.IsTentative)
        {
            FlushTentatively(context, [database]);
            return;
        }

        context.Effects.AllKeysChanged(database, replacement: null, context.NowMs);
        context.SignalChanged(database.Count);
        context.LazyFree.Flush(database, inBackground);
        context.Effects.WakeAll(database);
        context.Effects.InvalidateAll();
        Finish(context);
    }

    public void FlushAll(CommandContext context)
    {
        if (!TryReadMode(context, out bool inBackground))
        {
            return;
        }

        flushAuditRecorder.Record(context, "FLUSHALL", Enumerable.Range(0, context.Store.DatabaseCount).Sum(index => (long)context.Store[index].Count));
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            context.Effects.NotifyFeeds("flushall"u8, context.Store[i]);
        }

        DropIndexes(context);
        if (context.Effects.IsTentative)
        {
            FlushTentatively(context, [.. Enumerable.Range(0, context.Store.DatabaseCount).Select(index => context.Store[index])]);
            context.Effects.WhenCommitted(server.DataSetFlushed);
            return;
        }

        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            context.Effects.AllKeysChanged(context.Store[i], replacement: null, context.NowMs);
            context.SignalChanged(context.Store[i].Count);
        }

        context.LazyFree.Free(context.Store.ClearDetached(), inBackground);
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            context.Effects.WakeAll(context.Store[i]);
        }

        context.Effects.InvalidateAll();
        server.DataSetFlushed();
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
            context.Effects.AllKeysChanged(context.Store[first], context.Store[second], context.NowMs);
            context.Effects.AllKeysChanged(context.Store[second], context.Store[first], context.NowMs);
            context.Store.Swap(first, second);
            context.Effects.NotifyFeeds("swapdb"u8, context.Store[first]);
            context.Effects.NotifyFeeds("swapdb"u8, context.Store[second]);
            context.Effects.WakeAll(context.Store[first]);
            context.Effects.WakeAll(context.Store[second]);
        }

        context.SignalChanged();
        context.Reply.Ok();
    }

    /// <summary>Whether the arguments of FLUSHDB or FLUSHALL are valid.</summary>
    public static bool IsValidFlush(in RequestArguments request) =>
        request.Count == 1 || (request.Count == 2 && (Ascii.EqualsIgnoreCase(request[1], "ASYNC"u8) || Ascii.EqualsIgnoreCase(request[1], "SYNC"u8)));

    /// <summary>As in Redis, a flush also drops the search indexes.</summary>
    private static void DropIndexes(CommandContext context)
    {
        context.SignalChanged(context.Indexes.All.Count + context.Indexes.DictionaryCount);
        if (context.IsInRound)
        {
            context.Effects.WhenCommitted(context.Indexes.Agreed.BeforeFlushOfAllShards);
        }

        context.Effects.WhenCommitted(context.Indexes.DropAll);
    }

    /// <summary>Removes the keys one by one, because only that can be undone.</summary>
    private static void FlushTentatively(CommandContext context, List<Database> databases)
    {
        long nowMs = context.NowMs;
        List<byte[]> keys = [];
        foreach (Database database in databases)
        {
            context.Effects.WhenCommitted(() => context.Effects.AllKeysChanged(database, replacement: null, nowMs));
            context.SignalChanged(database.Count);
            for (ulong cursor = 0; database.Count > 0; keys.Clear())
            {
                cursor = database.Scan(cursor, ref keys, static (ref List<byte[]> found, KeyValueEntry entry) => found.Add(entry.Key.ToArray()));
                foreach (byte[] key in keys)
                {
                    database.Remove(key);
                    context.Effects.KeyChanged(context.Session, database, key);
                }
            }
        }

        context.Effects.WhenCommitted(context.Effects.InvalidateAll);
        Finish(context);
    }

    private static bool TryReadMode(CommandContext context, out bool inBackground)
    {
        inBackground = context.Args.Count == 1 ? context.Settings.LazyFreeLazyUserFlush : context.IsWord(1, "ASYNC"u8);
        if (IsValidFlush(context.Args))
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.Syntax);
    }

    /// <summary>A flush is propagated even if the database was empty, because a replica may still hold keys that the master has already expired.</summary>
    private static void Finish(CommandContext context)
    {
        context.PropagateVerbatim();
        context.Reply.Ok();
    }

    private static bool TryReadIndex(CommandContext context, int index, ReadOnlySpan<byte> error, out int value)
    {
        bool valid = DecimalNumber.TryParse(context.Args[index], out long number) && number is >= int.MinValue and <= int.MaxValue;
        value = (int)number;
        if (!valid)
        {
            context.Reply.Error(error);
        }

        return valid;
    }
}
