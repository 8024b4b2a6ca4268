using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Storage;

/// <summary>
/// The memory that <c>maxmemory</c> limits: data, client connections and buffers, tracked keys and scripts, and the replication backlog. As in Redis, output
/// pending for replicas does not count, because evicting keys would only add to it.
/// </summary>
/// <remarks>
/// Each consumer of memory keeps its own running total, so the sum that is compared with <c>maxmemory</c> is always exact and takes only a few additions.
/// </remarks>
internal sealed class MaxMemoryAccounting(
    KeyValueStore store, IServerControl server, IReplicationControl replication, SessionRegistry sessions, StoredResults stored, EngineModules modules,
    TrackingTable trackingTable)
{
    /// <summary>The bytes that count towards maxmemory now.</summary>
    public long CountedBytes => store.UsedMemory + replication.BacklogMemory + SharedOverhead + ClientBytes;

    /// <summary>The memory of all sessions, and of the connection buffers except those of replicas.</summary>
    public long ClientBytes => sessions.Bytes + server.ConnectionMemory;

    /// <summary>Memory that belongs to no connection: tracked keys, scripts and libraries, search cursors, the fixed part of indexes, and results.</summary>
    public long SharedOverhead => trackingTable.Bytes + ScriptBytes + FunctionBytes + modules.Bytes + stored.Bytes + RoundRecordBytes;

    /// <summary>The part of <see cref="ClientBytes"/> that queries have added beyond the stored data.</summary>
    public AddedReplies AddedReplies { get; } = new();

    /// <summary>The memory of the cached scripts. Their owner keeps it up to date.</summary>
    public long ScriptBytes { get; set; }

    /// <summary>The memory of the function libraries. Their owner keeps it up to date.</summary>
    public long FunctionBytes { get; set; }

    /// <summary>The memory of the records of transactions across shards. Their owner keeps it up to date.</summary>
    public long RoundRecordBytes { get; set; }

    /// <summary>
    /// Whether memory exceeded the limit before the running command and nothing could be evicted. Commands flagged deny-oom are then refused.
    /// </summary>
    public bool IsOutOfMemory { get; set; }
}
