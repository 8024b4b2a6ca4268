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
    public NonResettableCounters Since(in NonResettableCounters start) => new(
        InputBytes - start.InputBytes, OutputBytes - start.OutputBytes, Reads - start.Reads, Writes - start.Writes,
        ReplicationInputBytes - start.ReplicationInputBytes, ReplicationOutputBytes - start.ReplicationOutputBytes,
        SyncFull - start.SyncFull, SyncPartialOk - start.SyncPartialOk, SyncPartialErr - start.SyncPartialErr,
        Saves - start.Saves, AofRewrites - start.AofRewrites, DelayedFsyncs - start.DelayedFsyncs,
        DefragmentationMoves - start.DefragmentationMoves, DefragmentationMisses - start.DefragmentationMisses, DefragmentationMs - start.DefragmentationMs);
}
