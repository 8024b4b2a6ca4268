using AkkaKv.Engine.Host;
using AkkaKv.Engine.Scripts;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>MEMORY STATS: the figures of INFO's memory section under the names that Redis uses for this command, plus figures for each database.</summary>
internal sealed class MemoryStatsCommand(IServerControl server, ScriptEngine scripts, MemoryMeter meter)
{
    private const int PlainFields = 28;
    private const int FieldsOfRedis8 = 2;

    public void Run(CommandContext context)
    {
        var memory = meter.Measure(context);
        StoreMemoryUsage store = memory.Store;
        ReplyWriter reply = context.Reply;
        bool asRedis8 = context.Settings.RepliesAsRedis8;
        int databases = 0;
        long tables = 0;
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            databases += context.Store[i].Count > 0 ? 1 : 0;
            tables += context.Store[i].TableMemory + context.Store[i].ExpiryMemory;
        }

        reply.Map(PlainFields + (asRedis8 ? FieldsOfRedis8 : 0) + databases);
        Write(reply, "peak.allocated", context.Statistics.PeakMemory);
        Write(reply, "total.allocated", memory.Used);
        Write(reply, "startup.allocated", memory.Startup);
        Write(reply, "replication.backlog", memory.Backlog);
        Write(reply, "clients.slaves", memory.ReplicaClients);
        Write(reply, "clients.normal", memory.NormalClients);
        Write(reply, "cluster.links", 0);
        Write(reply, "aof.buffer", server.GetAof().BufferMemory);
        Write(reply, "lua.caches", asRedis8 ? scripts.Cache.Bytes : 0);
        Write(reply, "functions.caches", asRedis8 ? scripts.Functions.Bytes : 0);
        if (asRedis8)
        {
            Write(reply, "script.VMs", scripts.Cache.LuaMemory + scripts.Functions.LuaMemory);
        }

        Write(reply, "snapshots", memory.Snapshots);
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            WriteDatabase(reply, context.Store[i], asRedis8);
        }

        if (asRedis8)
        {
            Write(reply, "overhead.db.hashtable.lut", tables);
        }

        Write(reply, "overhead.total", memory.Overhead);
        Write(reply, "keys.count", memory.Keys);
        Write(reply, "keys.bytes-per-key", memory.Keys == 0 ? 0 : (memory.Used - memory.Startup) / memory.Keys);
        Write(reply, "dataset.bytes", memory.DataSet);
        Write(reply, "dataset.percentage", memory.DataSetShare * 100);
        Write(reply, "peak.percentage", MemoryBreakdown.Ratio(memory.Used, context.Statistics.PeakMemory) * 100);
        Write(reply, "allocator.allocated", store.Used);
        Write(reply, "allocator.active", store.Active);
        Write(reply, "allocator.resident", store.Resident);
        Write(reply, "allocator-fragmentation.ratio", memory.Fragmentation);
        Write(reply, "allocator-fragmentation.bytes", store.Active - store.Used);
        Write(reply, "allocator-rss.ratio", MemoryBreakdown.Ratio(store.Resident, store.Active));
        Write(reply, "allocator-rss.bytes", store.Resident - store.Active);
        Write(reply, "rss-overhead.ratio", MemoryBreakdown.Ratio(memory.Resident, store.Resident));
        Write(reply, "rss-overhead.bytes", memory.Resident - store.Resident);
        Write(reply, "fragmentation", MemoryBreakdown.Ratio(memory.Resident, memory.Used));
        Write(reply, "fragmentation.bytes", memory.Resident - memory.Used);
    }

    private static void WriteDatabase(ReplyWriter reply, Database database, bool asRedis8)
    {
        if (database.Count == 0)
        {
            return;
        }

        reply.Bulk($"db.{database.Index}");
        reply.Map(asRedis8 ? 2 : 3);
        Write(reply, "overhead.hashtable.main", database.TableMemory);
        Write(reply, "overhead.hashtable.expires", database.ExpiryMemory);
        if (!asRedis8)
        {
            // Redis 7.0 reports overhead.hashtable.slot-to-keys only in cluster mode.
            Write(reply, "overhead.hashtable.slot-to-keys", 0);
        }
    }

    private static void Write(ReplyWriter reply, string name, long value)
    {
        reply.Bulk(name);
        reply.Integer(value);
    }

    private static void Write(ReplyWriter reply, string name, double value)
    {
        reply.Bulk(name);
        reply.Double(value);
    }
}
