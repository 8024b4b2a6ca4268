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

    /// <summary>The ratio of a part to a whole, or 0 if the whole is 0.</summary>
    public static double Ratio(long part, long whole) => whole == 0 ? 0 : (double)part / whole;
}
