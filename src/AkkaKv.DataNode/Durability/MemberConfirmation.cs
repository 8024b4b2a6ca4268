using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// Lets a master whose lease has lapsed go on serving. Each reply then waits until a majority has acknowledged a part of the stream that was written after its
/// request ran. Used only inside the keyspace actor.
/// </summary>
/// <remarks>
/// Such an acknowledgement proves that there was no successor when the request ran. A member's link is admitted only under this epoch's lease, when no
/// successor can have one. A successor needs reports from a majority, made under its own lease, and a member leaves its link before it reports. So the two
/// majorities cannot both exist. The times in this class play no part in that proof; they only keep a master that cannot commit from executing writes.
/// <para>Meanwhile INFO replication has write_lease:lost and quorum_replaces_lease:1, and a running slot move is given up after 10 s.</para>
/// </remarks>
internal sealed class MemberConfirmation(ReplicationHistory history, IQuorumHost host, ILog log) : IKeyspaceWorkItem
{
    /// <summary>The time in which a late lease may still arrive, and in which a master that was frozen finds out that its members have left.</summary>
    private const long SettleMs = 50;

    private long? _lapsedAt;
    private long _proofOffset;
    private bool _isTurnPosted;

    /// <summary>Whether the master serves without a lease.</summary>
    public bool IsActive { get; private set; }

    /// <summary>Decides whether a master that has served under a lease of its epoch, and has none now, serves.</summary>
    /// <param name="leadership">The master's leadership.</param>
    /// <param name="overdueFrom">When the sentinels fell silent. If the members have been silent too, it is the master that is cut off.</param>
    /// <param name="now">The current time on the lease's clock.</param>
    public bool Check(QuorumLeadership leadership, long overdueFrom, long now)
    {
        var isConfirmed = now - (_lapsedAt ??= now) >= SettleMs && !leadership.IsCutOff
            && leadership.CountPresent(IsActive ? long.MinValue : overdueFrom) >= leadership.Majority;
        if (isConfirmed && !IsActive)
        {
            // A slow change of the voters causes this too. The lease's renewer warns if it lasts for a second.
            log.Info("This master serves without a lease, as long as a majority of its data nodes stays connected");
        }
        else if (!isConfirmed && IsActive)
        {
            log.Warning("This master has neither a lease nor a majority of its data nodes, and stops serving. Check the sentinels");
        }

        return IsActive = isConfirmed;
    }

    /// <summary>Called when a member has acknowledged, which may be what the master waits for.</summary>
    public void OnAcknowledged()
    {
        if (_lapsedAt is not null && !IsActive)
        {
            PostTurn();
        }
    }

    /// <summary>Called when the master has a lease, or may not serve without one.</summary>
    public void End() => (IsActive, _lapsedAt) = (false, null);

    /// <summary>Called when the node's role has changed, so that no reply waits for a proof any more.</summary>
    public void Reset() => (IsActive, _lapsedAt, _proofOffset) = (false, null, 0);

    /// <summary>Returns the offset of the stream's next byte. Unless a write supplies it first, <see cref="AppendMarker"/> does.</summary>
    public long RequestProof()
    {
        PostTurn();
        return _proofOffset = history.Offset + 1;
    }

    /// <summary>Appends a PING if replies wait for one. It waits for the posted turn, so that all batches ahead of that turn share it.</summary>
    public void AppendMarker()
    {
        if (history.Offset < _proofOffset && !_isTurnPosted)
        {
            history.Buffer.Append(ReplicationStreamCommands.Ping);
        }
    }

    void IKeyspaceWorkItem.Execute(KeyspaceWorkContext turn) => _isTurnPosted = false;

    private void PostTurn()
    {
        if (!_isTurnPosted)
        {
            _isTurnPosted = true;
            host.Keyspace.Post(this);
        }
    }
}
