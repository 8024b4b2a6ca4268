namespace AkkaKv.Replication;

/// <summary>The states of a <see cref="QuorumFollower"/>. They only advance, in this order.</summary>
internal enum FollowerState
{
    /// <summary>The replica has confirmed nothing on this connection. One that has lost no writes goes straight on to <see cref="Counting"/>.</summary>
    Synchronising,

    /// <summary>The replica follows the stream, but may have lost writes that it once confirmed. The master must append a marker that names it.</summary>
    AwaitingReadmission,

    /// <summary>That marker is appended, and the replica has not confirmed it yet.</summary>
    Readmitting,

    /// <summary>The replica's confirmations count towards a majority, if it is a member.</summary>
    Counting,
}

/// <summary>What a master knows about one connection of a replica. Nothing carries over to the next connection or epoch.</summary>
/// <param name="hello">What the replica said when it connected.</param>
/// <param name="needsReadmission">Whether the replica counts only after a marker that names it.</param>
internal sealed class QuorumFollower(QuorumMemberHello hello, bool needsReadmission)
{
    /// <summary>The lowest confirmed offset that counts. It is set once; null until then.</summary>
    private long? _countsFrom = needsReadmission ? null : 0;

    public string Name => hello.Name;

    public string Token => hello.Token;

    public FollowerState State =>
        Acked < 0 ? FollowerState.Synchronising
        : _countsFrom is null ? FollowerState.AwaitingReadmission
        : Acked < _countsFrom ? FollowerState.Readmitting
        : FollowerState.Counting;

    /// <summary>The highest confirmed offset. It only grows, and is -1 exactly in <see cref="FollowerState.Synchronising"/>.</summary>
    public long Acked { get; private set; } = -1;

    /// <summary>When the last confirmation arrived.</summary>
    public long AckedAt { get; private set; }

    /// <summary>Whether a confirmation has arrived since the master's last tick.</summary>
    public bool HasAckedSinceTick { get; set; }

    /// <summary>Whether the replica has got what it missed before this connection. Once true, it stays so, however far a busy master is ahead later.</summary>
    public bool HasCaughtUp { get; set; }

    public void Acknowledge(long offset, long now) => (Acked, AckedAt, HasAckedSinceTick) = (Math.Max(Acked, offset), now, true);

    /// <summary>Records the end of the marker that readmits the replica.</summary>
    public void Readmit(long offset) => _countsFrom = offset;
}
