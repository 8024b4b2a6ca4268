using AkkaKv.Commands.Handlers.Connection;
using AkkaKv.Engine.Execution.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>
/// Memory usage in bytes, as INFO and MEMORY STATS report it. <see cref="Used"/> is Redis's used_memory: the exactly known memory of data, clients and
/// replication. Tools subtract <see cref="NotCounted"/> and compare the rest with maxmemory. The runtime and the rest of its managed heap are excluded, like
/// code and stacks in Redis. used_memory_rss covers the whole process, and rss_overhead_bytes the part that is not data.
/// </summary>
internal sealed record MemoryBreakdown
{
    /// <summary>The memory usage figures of the store that holds the keys and values.</summary>
    public required StoreMemoryUsage Store { get; init; }

    /// <summary>The memory in bytes that the databases' tables used at startup.</summary>
    public required long Startup { get; init; }

    /// <summary>The bytes of old values and flushed databases that running snapshots still need.</summary>
    public required long Snapshots { get; init; }

    /// <summary>The bytes of removed values that wait to be freed in the background.</summary>
    public required long PendingFree { get; init; }

    /// <summary>The memory of client connections, including the master's connection.</summary>
    public required long NormalClients { get; init; }

    /// <summary>Replica connections, plus the part of the replication buffer that they retain beyond the backlog.</summary>
    public required long ReplicaClients { get; init; }

    /// <summary>The bytes of the replication buffer that belong to the replication backlog.</summary>
    public required long Backlog { get; init; }

    /// <summary>The size of the replication buffer.</summary>
    public required long ReplicationBuffers { get; init; }

    /// <summary>The memory used by keys tracked for client-side caching, and by the source code of scripts and function libraries.</summary>
    public required long TrackingAndScripts { get; init; }

    /// <summary>Bytes waiting to be written to the append-only file.</summary>
    public required long AofBuffer { get; init; }

    /// <summary>The memory of the hash table buckets in all databases.</summary>
    public required long Tables { get; init; }

    /// <summary>The memory of the expiry indexes in all databases.</summary>
    public required long ExpiryIndexes { get; init; }

    /// <summary>The number of keys in all databases.</summary>
    public required long Keys { get; init; }

    /// <summary>The resident size of the process.</summary>
    public required long Resident { get; init; }

    /// <summary>The total memory in use, reported as used_memory.</summary>
    public long Used => Store.Used + Snapshots + PendingFree + NormalClients + ReplicaClients + Backlog + TrackingAndScripts + AofBuffer;

    /// <summary>Memory that does not count against maxmemory, because evicting keys would not reduce it.</summary>
    public long NotCounted => Snapshots + PendingFree + ReplicaClients + AofBuffer;

    /// <summary>Memory used for anything other than keys and values.</summary>
    public long Overhead =>
        Startup + Snapshots + PendingFree + NormalClients + ReplicaClients + Backlog + TrackingAndScripts + AofBuffer + Tables + ExpiryIndexes;

    /// <summary>The memory used by keys and values.</summary>
    public long DataSet => Math.Max(Used - Overhead, 0);

    /// <summary>The data set's share of the memory allocated since startup, 0 to 1.</summary>
    public double DataSetShare => Ratio(DataSet, Used - Startup);

    /// <summary>The ratio of the memory in active pages to the memory in use.</summary>
    public double Fragmentation => Ratio(Store.Active, Store.Used);

    /// <summary>Measures the engine's current memory usage.</summary>
    public static MemoryBreakdown Of(CommandEngine engine)
    {
        ReplicationStatusInfo replication = engine.Replication.GetFacts();
        long backlog = MaxMemoryAccounting.BacklogOf(replication);
        long normal = 0;
        long replicas = replication.BufferBytes - backlog;
        foreach (ClientSession session in engine.Sessions.InAnyOrder)
        {
            if (session.Kind == SessionKind.Replica)
            {
                replicas += ClientMemoryUsage.Of(session);
            }
            else
            {
                normal += ClientMemoryUsage.Of(session);
            }
        }

        long keys = 0;
        long tables = 0;
        long expiryIndexes = 0;
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            keys += engine.Store[i].Count;
            tables += engine.Store[i].TableMemory;
            expiryIndexes += engine.Store[i].ExpiryMemory;
        }

        StoreMemoryUsage store = engine.Store.DescribeMemory();
        ProcessCounters process = engine.Server.GetCounters();
        var figures = new MemoryBreakdown
        {
            Store = store with { Resident = store.Resident + process.RetainedBytes },
            Startup = engine.StartupMemory,
            Snapshots = engine.Store.SnapshotMemory,
            PendingFree = engine.LazyFree.PendingBytes,
            NormalClients = normal,
            ReplicaClients = replicas,
            Backlog = backlog,
            AofBuffer = engine.Server.GetAof().BufferMemory,
            TrackingAndScripts = MaxMemoryAccounting.SharedOverhead(engine),
            ReplicationBuffers = replication.BufferBytes,
            Tables = tables,
            ExpiryIndexes = expiryIndexes,
            Keys = keys,
            Resident = process.ResidentBytes,
        };
        engine.Statistics.RecordMemory(figures.Used, engine.Server.UnixTimeMicroseconds / 1_000_000);
        return figures;
    }

    /// <summary>The ratio of a part to a whole, or 0 if the whole is 0.</summary>
    public static double Ratio(long part, long whole) => whole == 0 ? 0 : (double)part / whole;
}
