using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>Reports errors, stalls and latency of the append-only file's disk to the operator. Used only inside the keyspace actor.</summary>
internal sealed class AofMonitor(ILog log)
{
    private string? _shownError;
    private bool _isStalled;

    /// <summary>The number of times that a slow fsync of the append-only file has held up replies to writes.</summary>
    public long Delays { get; private set; }

    /// <summary>Reports to the engine's latency monitor the longest write and the longest fsync of the append-only file since the previous call.</summary>
    public static void ObserveLatency(AofStream stream, CommandEngine engine, long nowMs)
    {
        var (write, fsync) = stream.Writer.TakeMaxLatencies();
        engine.LatencyMonitor.Observe("aof-write", write, nowMs);
        if (stream.Writer.Policy == FsyncPolicy.Always)
        {
            engine.LatencyMonitor.Observe("aof-fsync-always", fsync, nowMs);
        }
    }

    /// <summary>Forgets the last logged disk error. Called when the node starts appending to a newly opened append-only file.</summary>
    public void Reset() => _shownError = null;

    /// <summary>
    /// Logs when a write error of the append-only file begins or ends, and when its fsync stalls. Returns false while there is a write error.
    /// </summary>
    public bool Observe(AofStream stream)
    {
        var error = stream.Writer.Error;
        if (error != _shownError)
        {
            if (error is not null)
            {
                log.Error("Error writing to the AOF file: {0}. Writes of clients are refused until it succeeds again.", error);
            }
            else
            {
                log.Warning("AOF write error looks solved, client writes are accepted again.");
            }

            _shownError = error;
        }

        var isStalled = stream.IsStalled && error is null && stream.Writer.Policy != FsyncPolicy.Always;
        if (isStalled && !_isStalled)
        {
            Delays++;
            log.Warning("Asynchronous AOF fsync is taking too long (disk is busy?). This node confirms no writes until it is done.");
        }

        _isStalled = isStalled;
        return error is null;
    }
}
