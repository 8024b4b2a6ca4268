using AkkaKv.Commands.Host;

namespace AkkaKv.Commands.Execution.Eviction;

/// <summary>
/// The memory that <c>maxmemory</c> limits: the data, the connections of clients with their buffers, what they have the server remember, the backlog's part of the replication buffer. As
/// in Redis, what replicas have not fetched yet does not count: evicting for it would make more of it.
/// </summary>
/// <remarks>Every part is a sum that its owner keeps up to date, so the figure is exact whenever somebody asks, and asking costs a few additions.</remarks>
internal static class CountedMemory
{
    /// <summary>Bytes that count now.</summary>
    public static long Of(CommandEngine engine) => engine.Store.UsedMemory + engine.Replication.BacklogMemory + Remembered(engine) + OfClients(engine);

    /// <summary>Sessions of all connections, and the buffers of all but those that belong to replicas.</summary>
    public static long OfClients(CommandEngine engine) => engine.Sessions.Bytes + engine.Server.ConnectionMemory;

    /// <summary>Memory that belongs to no connection: tracked keys, the texts of scripts and libraries, search cursors and the fixed part of indexes.</summary>
    public static long Remembered(CommandEngine engine) =>
        engine.Tracking.Bytes + engine.Scripts.Cache.Bytes + engine.Scripts.Functions.Bytes + engine.Indexes.ManagedBytes;

    /// <summary>
    /// The backlog's part of the replication buffer. What is beyond its size was kept for a replica, also right after that has left and before it is cut off.
    /// </summary>
    public static long BacklogOf(ReplicationFacts replication) => replication.BacklogActive ? Math.Min(replication.BufferBytes, replication.BacklogSize) : 0;
}
