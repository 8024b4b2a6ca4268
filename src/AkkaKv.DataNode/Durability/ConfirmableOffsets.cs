namespace AkkaKv.DataNode.Durability;

/// <summary>
/// The replication offsets that a replica may confirm to its master. The keyspace writes the offsets; the link to the master reads them on its own thread.
/// </summary>
internal sealed class ConfirmableOffsets(ShardQuorum quorum)
{
    private long _durable = long.MaxValue;
    private long _fsynced = -1;
    private long _fsyncAwaited = -1;

    /// <summary>Whether the master has asked for a confirmation of an offset that is not fsynced yet.</summary>
    public bool AwaitsFsync => _fsyncAwaited >= 0;

    /// <summary>The replication offset up to which this node has fsynced the stream; null without an append-only file. Safe from any thread.</summary>
    public long? Fsynced => Volatile.Read(ref _fsynced) is var offset and >= 0 ? offset : null;

    /// <summary>
    /// The highest offset that this node may confirm to its master: unlimited without an append-only file, -1 if it may confirm nothing. Safe from any thread.
    /// </summary>
    /// <remarks>The offset is read first, because the keyspace withdraws the permission before it raises the offset.</remarks>
    public long Durable => Volatile.Read(ref _durable) is var offset && quorum.MayConfirm ? offset : -1;

    /// <summary>Whether a disk error would make this replica refuse writes as a master, which its confirmations say. Safe from any thread.</summary>
    public bool CannotWrite
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether the master's clients wait for this node's confirmations. Safe from any thread.</summary>
    public bool HasQuorum => quorum.IsOn;

    /// <summary>
    /// Sets the replication offset up to which this quorum member has written the append-only file, and so may confirm writes. Pass null if there is no such
    /// file. Returns whether the offset has changed.
    /// </summary>
    public bool SetDurable(long? offset)
    {
        var kept = offset ?? long.MaxValue;
        if (kept == _durable)
        {
            return false;
        }

        Volatile.Write(ref _durable, kept);
        return true;
    }

    /// <summary>
    /// Sets the replication offset up to which the append-only file is fsynced; pass null if there is no such file. Returns true if the offset that the master
    /// asked this replica to confirm is now reached.
    /// </summary>
    public bool SetFsynced(long? offset)
    {
        Volatile.Write(ref _fsynced, offset ?? -1);
        if (_fsyncAwaited < 0 || (offset is { } reached && reached < _fsyncAwaited))
        {
            return false;
        }

        _fsyncAwaited = -1;
        return true;
    }

    /// <summary>
    /// Resets the fsynced offset after a snapshot has replaced the data in memory. The reset cannot be left to the next <see cref="SetFsynced"/> call, because
    /// the replication link could confirm the stale offset to the master before then.
    /// </summary>
    public void DataReplaced()
    {
        if (Fsynced is not null)
        {
            Volatile.Write(ref _fsynced, 0);
        }
    }

    /// <summary>Records that the master has asked for a confirmation of the given replication offset.</summary>
    public void AckRequested(long offset)
    {
        if (Fsynced is not null)
        {
            _fsyncAwaited = offset;
        }
    }
}
