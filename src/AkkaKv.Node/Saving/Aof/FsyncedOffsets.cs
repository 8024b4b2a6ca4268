namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// Translates the progress of the append-only file into a replication offset, using pairs of both offsets recorded after keyspace messages. Not every pair is
/// recorded, so the result may lag by at most the commands executed during one disk operation.
/// </summary>
internal sealed class FsyncedOffsets
{
    private const int PairsMax = 64;

    private readonly Queue<(long File, long Replication)> _pairs = new(PairsMax);
    private (long File, long Replication) _last;

    /// <summary>The replication offset up to which all writes are persisted.</summary>
    public long Reached { get; private set; }

    /// <summary>Records the append-only file's offset and the replication offset after each keyspace message.</summary>
    /// <param name="file">The end offset of the append-only file's stream.</param>
    /// <param name="replication">The replication offset after the current keyspace message.</param>
    /// <param name="fsynced">The offset up to which the file's stream is persisted.</param>
    public void Note(long file, long replication, long fsynced)
    {
        while (_pairs.TryPeek(out var first) && first.File <= fsynced)
        {
            Reached = first.Replication;
            _pairs.Dequeue();
        }

        if (_last.File <= fsynced && _pairs.Count == 0)
        {
            Reached = Math.Max(Reached, _last.Replication);
        }

        _last = (file, replication);
        if (file <= fsynced)
        {
            Reached = replication;
        }
        else if (_pairs.Count < PairsMax)
        {
            _pairs.Enqueue(_last);
        }
    }

    /// <summary>Forgets the recorded offsets when a new append-only file begins.</summary>
    public void Reset()
    {
        _pairs.Clear();
        _last = default;
        Reached = 0;
    }
}
