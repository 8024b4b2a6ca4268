using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Execution.Eviction;

/// <summary>
/// The memory that <c>maxmemory</c> limits: data, client connections and buffers, tracked keys and scripts, and the replication backlog. As in Redis, output
/// pending for replicas does not count, because evicting keys would only add to it.
/// </summary>
/// <remarks>
/// Each consumer of memory keeps its own running total, so the sum that is compared with <c>maxmemory</c> is always exact and takes only a few additions.
/// </remarks>
internal static class MaxMemoryAccounting
{
    /// <summary>The bytes that count towards maxmemory now.</summary>
    public static long Of(CommandEngine engine) => engine.Store.UsedMemory + engine.Replication.BacklogMemory + SharedOverhead(engine) + OfClients(engine);

    /// <summary>The memory of all sessions, and of the connection buffers except those of replicas.</summary>
    public static long OfClients(CommandEngine engine) => engine.Sessions.Bytes + engine.Server.ConnectionMemory;

    /// <summary>Memory that belongs to no connection: tracked keys, scripts and libraries, search cursors, the fixed part of indexes, and results.</summary>
    public static long SharedOverhead(CommandEngine engine) =>
        engine.Tracking.Bytes + engine.Scripts.Cache.Bytes + engine.Scripts.Functions.Bytes + engine.ModuleBytes + engine.Results.Bytes
        + engine.CrossShard.Records.Bytes;

    /// <summary>
    /// The bytes of the replication buffer that count as backlog, at most the configured backlog size. Any excess is kept for a connected or just disconnected
    /// replica, and does not count towards <c>maxmemory</c>.
    /// </summary>
    public static long BacklogOf(ReplicationStatusInfo replication) =>
        replication.BacklogActive ? Math.Min(replication.BufferBytes, replication.BacklogSize) : 0;
}
