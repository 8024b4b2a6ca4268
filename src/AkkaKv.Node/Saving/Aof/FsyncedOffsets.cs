namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// Which replication offset the disk has reached: pairs of offsets of the file's stream and of replication, as of the ends of turns. Not every turn is noted, so the answer may be
/// older than the truth, by no more than what was executed while the disk was at one thing.
/// </summary>
internal sealed class FsyncedOffsets
{
    private const int PairsMax = 64;

    private readonly Queue<(long File, long Replication)> _pairs = new(PairsMax);
    private (long File, long Replication) _last;

    /// <summary>The replication offset up to which the disk has everything.</summary>
    public long Reached { get; private set; }

    /// <summary>A turn ends.</summary>
    /// <param name="file">The end of the file's stream.</param>
    /// <param name="replication">The replication offset.</param>
    /// <param name="fsynced">Up to where the disk has the file's stream.</param>
    public void Note(long file, long replication, long fsynced)
    {
        while (_pairs.TryPeek(out var first) && first.File <= fsynced)
        {
            Reached = first.Replication;
            _pairs.Dequeue();
        }

        if (_last.File <= fsynced && _pairs.Count == 0)
            Reached = Math.Max(Reached, _last.Replication);
        _last = (file, replication);
        if (file <= fsynced)
            Reached = replication;
        else if (_pairs.Count < PairsMax)
            _pairs.Enqueue(_last);
    }

    /// <summary>Another file begins.</summary>
    public void Reset()
    {
        _pairs.Clear();
        _last = default;
        Reached = 0;
    }
}
