namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Maps the fsynced offset of the append-only file to a replication offset, using pairs of the two offsets recorded after the keyspace handles a message. Not
/// every pair is kept, so the result may lag, at most by the commands executed during one disk operation.
/// </summary>
internal sealed class FsyncedOffsets
{
    private const int PairsMax = 64;

    private readonly Queue<(long File, long Replication)> _pairs = new(PairsMax);
    private (long File, long Replication) _last;

    /// <summary>The replication offset up to which all writes are persisted.</summary>
    public long Reached { get; private set; }

    /// <summary>
    /// Records which replication offset corresponds to the current end of the append-only file. Called after the keyspace has handled each message.
    /// </summary>
    /// <param name="file">The append-only file's offset after the last command appended to it.</param>
    /// <param name="replication">The replication offset after the current keyspace message.</param>
    /// <param name="fsynced">The offset up to which the append-only file has been fsynced.</param>
    public void Note(long file, long replication, long fsynced)
    {
        Advance(fsynced);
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

    /// <summary>Updates <see cref="Reached"/> after the file has reached an offset.</summary>
    public void Advance(long fsynced)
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
    }

    /// <summary>Clears the recorded pairs of file offset and replication offset. Called when a new append-only file begins.</summary>
    public void Reset()
    {
        _pairs.Clear();
        _last = default;
        Reached = 0;
    }
}
