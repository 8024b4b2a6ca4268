using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Statistics;

/// <summary>
/// INFO counters kept by components that never reset them: sockets, replication and files. CONFIG RESETSTAT records their values, and INFO shows the increase
/// since then.
/// </summary>
internal readonly record struct NonResettableCounters(
    long InputBytes, long OutputBytes, long Reads, long Writes, long ReplicationInputBytes, long ReplicationOutputBytes,
    long SyncFull, long SyncPartialOk, long SyncPartialErr, long Saves, long AofRewrites, long DelayedFsyncs,
    long DefragmentationMoves, long DefragmentationMisses, long DefragmentationMs)
{
    /// <summary>Reads the current values of the INFO counters for sockets, replication, persistence and defragmentation.</summary>
    public static NonResettableCounters Read(CommandEngine engine)
    {
        ProcessCounters process = engine.Server.GetCounters();
        ReplicationStatusInfo replication = engine.Replication.GetFacts();
        AofStatusInfo aof = engine.Server.GetAof();
        return new NonResettableCounters(
            process.InputBytes, process.OutputBytes, process.Reads, process.Writes, engine.Replication.InputBytes, engine.Replication.OutputBytes,
            replication.SyncFull, replication.SyncPartialOk, replication.SyncPartialErr, engine.Server.GetPersistence().Saves, aof.Rewrites, aof.DelayedFsyncs,
            engine.Defragmentation.Moves, engine.Defragmentation.Misses, engine.Defragmentation.TotalMs);
    }

    /// <summary>Returns how much each INFO counter has grown since the last CONFIG RESETSTAT.</summary>
    public static NonResettableCounters SinceReset(CommandEngine engine) => Read(engine).Since(engine.Statistics.CountersAtReset);

    private NonResettableCounters Since(in NonResettableCounters start) => new(
        InputBytes - start.InputBytes, OutputBytes - start.OutputBytes, Reads - start.Reads, Writes - start.Writes,
        ReplicationInputBytes - start.ReplicationInputBytes, ReplicationOutputBytes - start.ReplicationOutputBytes,
        SyncFull - start.SyncFull, SyncPartialOk - start.SyncPartialOk, SyncPartialErr - start.SyncPartialErr,
        Saves - start.Saves, AofRewrites - start.AofRewrites, DelayedFsyncs - start.DelayedFsyncs,
        DefragmentationMoves - start.DefragmentationMoves, DefragmentationMisses - start.DefragmentationMisses, DefragmentationMs - start.DefragmentationMs);
}
