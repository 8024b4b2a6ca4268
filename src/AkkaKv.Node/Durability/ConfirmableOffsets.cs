namespace AkkaKv.Node.Durability;

/// <summary>How much of its master's stream a replica may confirm. The keyspace writes the offsets; the link to the master reads them on its own thread.</summary>
internal sealed class ConfirmableOffsets(ShardQuorum quorum)
{
    private long _kept = long.MaxValue;
    private long _fsynced = -1;
    private long _fsyncAwaited = -1;

    /// <summary>Whether the master has asked for a confirmation while the disk did not have everything yet.</summary>
    public bool AwaitsFsync => _fsyncAwaited >= 0;

    /// <summary>Up to where the node's own disk has the stream; null: it has no append-only file. Any thread may ask.</summary>
    public long? Fsynced => Volatile.Read(ref _fsynced) is var offset and >= 0 ? offset : null;

    /// <summary>Up to here the master may be told that this node has the stream; all that was applied, where there is no append-only file; -1: nothing. Any thread may ask.</summary>
    public long Kept => quorum.MayConfirm ? Volatile.Read(ref _kept) : -1;

    /// <summary>Whether the master's clients wait for this node's confirmations. Any thread may ask.</summary>
    public bool HasQuorum => quorum.IsOn;

    /// <summary>With a quorum: the append-only file has the stream up to here; null: there is none. Returns whether the offset has changed.</summary>
    public bool SetKept(long? offset)
    {
        var kept = offset ?? long.MaxValue;
        if (kept == _kept)
            return false;
        Volatile.Write(ref _kept, kept);
        return true;
    }

    /// <summary>The disk has the stream up to here; null: there is no append-only file. Returns whether the master's wait for an fsync has ended.</summary>
    public bool SetFsynced(long? offset)
    {
        Volatile.Write(ref _fsynced, offset ?? -1);
        if (_fsyncAwaited < 0 || (offset is { } reached && reached < _fsyncAwaited))
            return false;
        _fsyncAwaited = -1;
        return true;
    }

    /// <summary>A snapshot has replaced the data, and the disk has nothing of it. The link may confirm it before the turn ends and <see cref="SetFsynced"/> says so.</summary>
    public void DataReplaced()
    {
        if (Fsynced is not null)
            Volatile.Write(ref _fsynced, 0);
    }

    /// <summary>The master has asked for a confirmation of this offset.</summary>
    public void AckRequested(long offset)
    {
        if (Fsynced is not null)
            _fsyncAwaited = offset;
    }
}
