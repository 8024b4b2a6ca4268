using AkkaKv.Engine.Host;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Statistics;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>Collects the <see cref="NonResettableCounters"/> from their owners.</summary>
internal sealed class NonResettableCounterReader(IServerControl server, IReplicationControl replication, Defragmentation defragmentation)
{
    /// <summary>Reads the current values of the INFO counters for sockets, replication, persistence and defragmentation.</summary>
    public NonResettableCounters Read()
    {
        ProcessCounters process = server.GetCounters();
        ReplicationStatusInfo facts = replication.GetFacts();
        AofStatusInfo aof = server.GetAof();
        return new NonResettableCounters(
            process.InputBytes, process.OutputBytes, process.Reads, process.Writes, replication.InputBytes, replication.OutputBytes,
            facts.SyncFull, facts.SyncPartialOk, facts.SyncPartialErr, server.GetPersistence().Saves, aof.Rewrites, aof.DelayedFsyncs,
            defragmentation.Moves, defragmentation.Misses, defragmentation.TotalMs);
    }

    /// <summary>Returns how much each INFO counter has grown since the last CONFIG RESETSTAT.</summary>
    public NonResettableCounters SinceReset(CommandContext context) => Read().Since(context.Statistics.CountersAtReset);
}
