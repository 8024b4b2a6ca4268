using AkkaKv.Cluster;
using AkkaKv.DataNode.Fencing;
using AkkaKv.Engine.Host;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// The master's lease as the keyspace sees it. The keyspace reports role changes here and checks whether it may write. The lease actor renews the lease on
/// another thread, so that a long command does not let it expire.
/// </summary>
/// <remarks>This class reads the time from <see cref="IClock.LeaseMs"/> itself, so that lease deadlines are never compared with a different clock.</remarks>
internal sealed class WriteFence(IClock clock)
{
    private readonly Lock _gate = new();
    private MasterTerm _term = new("", 0, IsMaster: false, Epoch: 0);
    private QuorumLease? _quorum;
    private long _heldUntil = long.MinValue;
    private long _refusesFrom = long.MaxValue;
    private long _overdueFrom;
    private long _slotMapNeeded;
    private long _slotMapKnown;
    private volatile bool _isPaired;
    private string _clusterId = "";

    /// <summary>Raised when <see cref="Current"/> has changed, inside the keyspace actor.</summary>
    public event Action? TermChanged;

    /// <summary>Raised by <see cref="NotifyPermissionChanged"/> when waiting writes may proceed, or are refused from now on.</summary>
    public event Action? PermissionChanged;

    /// <summary>Raised by <see cref="Establish"/> to have the sentinels record that the shard uses a quorum.</summary>
    public event Action? EstablishRequested;

    /// <summary>Raised by <see cref="RequestReplacement"/> to have a sentinel replace this master.</summary>
    public event Action? ReplacementRequested;

    /// <summary>The node's current term and role.</summary>
    public MasterTerm Current
    {
        get
        {
            lock (_gate)
            {
                return _term;
            }
        }
    }

    /// <summary>The write quorum state, such as the epoch, that came with this master's lease; null if no lease in the current term has included it.</summary>
    public QuorumLease? Quorum => Volatile.Read(ref _quorum);

    /// <summary>The version of the slot map that this node currently uses to serve requests; 0 if the cluster has no shards.</summary>
    public long SlotMapKnown
    {
        get => Volatile.Read(ref _slotMapKnown);
        set => Volatile.Write(ref _slotMapKnown, value);
    }

    /// <summary>The lease's <see cref="WriteLease.IsPaired"/>. It is stored before the lease's expiry time, so read it after <see cref="Holds"/>.</summary>
    public bool IsPaired => _isPaired;

    /// <summary>This node's cluster id, which is sent with each lease request.</summary>
    public string ClusterId
    {
        get => Volatile.Read(ref _clusterId);
        set => Volatile.Write(ref _clusterId, value);
    }

    /// <summary>
    /// The master's lease and term, saved when the actor that renews the lease stops. After the node has rejoined the cluster, that actor's replacement uses
    /// them to continue with the same epoch.
    /// </summary>
    public (int Term, WriteLease? Lease) KeptLease { get; set; }

    /// <summary>With a quorum: the time on <see cref="IClock.LeaseMs"/> by which the lease should have been renewed.</summary>
    public long OverdueFrom => Volatile.Read(ref _overdueFrom);

    /// <summary>What the node has heard from the cluster, without the keyspace's mailbox.</summary>
    public RejoinState? Heard { get; set; }

    /// <summary>Whether this master has a successor. A notice alone may come from a lagging sentinel, and a lost lease alone from their outage.</summary>
    public bool IsReplaced => Heard is { IsOtherMasterNamed: true } && Current.IsMaster && GetWritePermission() == MasterWritePermission.Refused;

    /// <summary>How many sentinels currently grant the lease, for INFO.</summary>
    public int Grants { get; private set; }

    /// <summary>
    /// Asks the sentinels to record that the shard acknowledges writes by a quorum from now on. The keyspace calls this until
    /// <see cref="QuorumLease.IsEstablished"/> is true.
    /// </summary>
    public void Establish() => EstablishRequested?.Invoke();

    /// <summary>Asks a sentinel to replace this master by a node with more data.</summary>
    public void RequestReplacement() => ReplacementRequested?.Invoke();

    /// <summary>Notifies the keyspace that the master's permission to write has changed: waiting writes can now either proceed or be refused.</summary>
    public void NotifyPermissionChanged() => PermissionChanged?.Invoke();

    /// <summary>Begins a new term after a role change. Any earlier lease is void from this moment on.</summary>
    /// <param name="runId">The run id of the node's process.</param>
    /// <param name="isMaster">Whether the node is now a master.</param>
    /// <param name="epoch">
    /// If the shard uses a write quorum, the epoch to request with the lease: one that, as far as this node knows, no earlier master has used. Otherwise 0.
    /// </param>
    public void BeginTerm(string runId, bool isMaster, long epoch)
    {
        lock (_gate)
        {
            _term = new MasterTerm(runId, _term.Term + 1, isMaster, epoch);
            Volatile.Write(ref _quorum, null);
            Volatile.Write(ref _heldUntil, long.MinValue);
            Volatile.Write(ref _refusesFrom, long.MaxValue);
        }

        TermChanged?.Invoke();
    }

    /// <summary>Stores the renewed lease of a term. Does nothing if that term is over.</summary>
    public void Renew(int term, long heldUntil, long refusesFrom, int grants, QuorumLease? quorum, long slotMap, bool isPaired)
    {
        lock (_gate)
        {
            if (_term.Term != term)
            {
                return;
            }

            // Store the lease's quorum state before its expiry time, so that a thread that sees the new expiry time also sees the new epoch, which is part of
            // that state.
            if (quorum != _quorum)
            {
                Volatile.Write(ref _quorum, quorum);
            }

            if (heldUntil > _heldUntil && quorum is not null)
            {
                // A lease is renewed after a quarter of its length, so the answers should have come after two fifths.
                var renewedAt = clock.LeaseMs;
                Volatile.Write(ref _overdueFrom, renewedAt + ((heldUntil - renewedAt) * 2 / 5));
            }

            _isPaired = isPaired;
            Volatile.Write(ref _slotMapNeeded, slotMap);
            Volatile.Write(ref _heldUntil, heldUntil);
            Volatile.Write(ref _refusesFrom, refusesFrom);
            Grants = grants;
        }
    }

    /// <summary>Whether the master may execute writes now: its lease is valid, and it has the slot map version that the lease requires.</summary>
    public bool Holds()
    {
        var now = clock.LeaseMs;
        return now < Volatile.Read(ref _heldUntil) && SlotMapKnown >= Volatile.Read(ref _slotMapNeeded);
    }

    /// <summary>Whether writes are executed, delayed or refused at this moment.</summary>
    public MasterWritePermission GetWritePermission() =>
        Holds() ? MasterWritePermission.Granted : clock.LeaseMs < Volatile.Read(ref _refusesFrom)
            ? MasterWritePermission.Awaited
            : MasterWritePermission.Refused;

    /// <summary>How long the lease lasts if it is not renewed, milliseconds.</summary>
    public long RemainingMs() => Math.Max(0, Math.Max(0, Volatile.Read(ref _heldUntil)) - clock.LeaseMs);

    /// <summary>A term: the period between two of this node's role changes (master or replica).</summary>
    /// <param name="RunId">The run id of the node's process.</param>
    /// <param name="Term">The term's number, which grows with each role change.</param>
    /// <param name="IsMaster">Whether the node is a master in this term.</param>
    /// <param name="Epoch">The epoch to request with the lease, if the shard has a quorum.</param>
    internal sealed record MasterTerm(string RunId, int Term, bool IsMaster, long Epoch);
}

/// <summary>The write quorum state that comes with a master's lease, if its shard uses a quorum.</summary>
/// <param name="Epoch">The lease's epoch, which orders the masters of the shard.</param>
/// <param name="HasPast">Whether the shard has ever used a quorum to acknowledge writes.</param>
/// <param name="IsEstablished">Whether a majority of the sentinels has recorded that the shard uses a quorum.</param>
internal sealed record QuorumLease(long Epoch, bool HasPast, bool IsEstablished);
