namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// The offsets, about a megabyte apart, at which a block of the append-only file may end. A slow disk then frees a long queue in small steps, so that writers
/// are slowed evenly instead of stopping until all of it is written. One thread adds offsets, and another takes them.
/// </summary>
internal sealed class AofBlockBoundaries
{
    private const long DistanceBytes = 1 << 20;

    private readonly Lock _gate = new();
    private readonly Queue<long> _offsets = [];
    private long _last;

    /// <summary>Offers an offset between two commands.</summary>
    public void Add(long offset)
    {
        if (offset - _last < DistanceBytes)
        {
            return;
        }

        lock (_gate)
        {
            _offsets.Enqueue(_last = offset);
        }
    }

    /// <summary>Forgets the offsets that are written, and returns the length of the next block.</summary>
    /// <param name="written">The offset at which the block begins.</param>
    /// <param name="waiting">The bytes that may be written.</param>
    /// <param name="isWhole">Whether they must form one block, for example because each block costs an fsync.</param>
    public long Limit(long written, long waiting, bool isWhole)
    {
        lock (_gate)
        {
            while (_offsets.TryPeek(out var offset))
            {
                if (offset > written)
                {
                    return isWhole ? waiting : Math.Min(waiting, offset - written);
                }

                _offsets.Dequeue();
            }

            return waiting;
        }
    }
}
