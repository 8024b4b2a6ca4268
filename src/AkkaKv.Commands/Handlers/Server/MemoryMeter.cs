using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>Measures the server's current memory usage, for INFO and MEMORY.</summary>
internal sealed class MemoryMeter(
    IServerControl server, IReplicationControl replication, SessionRegistry sessions, MaxMemoryEnforcer memoryLimit, long startupMemory)
{
    public MemoryBreakdown Measure(CommandContext context)
    {
        ReplicationStatusInfo facts = replication.GetFacts();
        long backlog = facts.BacklogMemory;
        long normal = sessions.Bytes + server.ConnectionMemory + OfBuffersInUse(context.Session);
        long replicas = facts.BufferBytes - backlog;
        foreach (ClientSession replica in sessions.Census.Replicas)
        {
            replicas += ClientMemoryUsage.Of(replica);
            normal -= SessionMemoryEstimator.SessionBytes + replica.CountedStateBytes;
        }

        long keys = 0;
        long tables = 0;
        long expiryIndexes = 0;
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            keys += context.Store[i].Count;
            tables += context.Store[i].TableMemory;
            expiryIndexes += context.Store[i].ExpiryMemory;
        }

        StoreMemoryUsage store = context.Store.DescribeMemory();
        ProcessCounters process = server.GetCounters();
        var figures = new MemoryBreakdown
        {
            Store = store with { Resident = store.Resident + process.RetainedBytes },
            Startup = startupMemory,
            Snapshots = context.Store.SnapshotMemory,
            PendingFree = context.LazyFree.PendingBytes,
            NormalClients = normal,
            ReplicaClients = replicas,
            Backlog = backlog,
            AofBuffer = server.GetAof().BufferMemory,
            TrackingAndScripts = memoryLimit.SharedOverhead,
            ReplicationBuffers = facts.BufferBytes,
            Tables = tables,
            ExpiryIndexes = expiryIndexes,
            Keys = keys,
            Resident = process.ResidentBytes,
        };
        context.Statistics.RecordMemory(figures.Used, server.UnixTimeMicroseconds / 1_000_000);
        return figures;
    }

    /// <summary>The asking client's buffers, which no total counts because they are needed only while it is served.</summary>
    private static long OfBuffersInUse(ClientSession asker) => asker.Host.Buffers.Received + asker.Host.Buffers.ReceiveFree + asker.Output.Capacity;
}
