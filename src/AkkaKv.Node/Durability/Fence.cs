using AkkaKv.Commands.Host;
using AkkaKv.Platform;
using AkkaKv.Sentinel;

namespace AkkaKv.Node.Durability;

/// <summary>
/// The master's lease as the keyspace sees it. The keyspace says here when the node becomes a master or ceases to be one, and reads whether it may write; the lease is
/// renewed on another thread (by the lease actor), so that a long command does not cost it.
/// </summary>
/// <remarks>Times are those of <see cref="IClock.LeaseMs"/>, which the fence reads itself so that no other clock gets mixed in.</remarks>
internal sealed class Fence(IClock clock)
{
    private readonly Lock _gate = new();
    private Reign _reign = new("", 0, IsMaster: false, Epoch: 0);
    private QuorumLease? _quorum;
    private long _heldUntil = long.MinValue;
    private long _refusesFrom = long.MaxValue;
    private long _slotMapNeeded;

    // What was promised before the sentinels have accepted a newer slot map holds to its end: whoever gets a slot by that map waits for it.
    private long _formerHeldUntil = long.MinValue;
    private long _formerSlotMapNeeded;
    private long _slotMapKnown;
    private string _clusterId = "";

    /// <summary>Raised when <see cref="Current"/> has changed, on the keyspace's turn.</summary>
    public event Action? ReignChanged;

    /// <summary>Raised by <see cref="NotifyRightChanged"/>.</summary>
    public event Action? RightChanged;

    /// <summary>Raised by <see cref="Establish"/>.</summary>
    public event Action? EstablishRequested;

    /// <summary>Raised by <see cref="MakeRoom"/>.</summary>
    public event Action? ReplacementRequested;

    /// <summary>What the node is.</summary>
    public Reign Current
    {
        get
        {
            lock (_gate)
                return _reign;
        }
    }

    /// <summary>What a master with a quorum must know of its lease; null: it had none yet.</summary>
    public QuorumLease? Quorum => Volatile.Read(ref _quorum);

    /// <summary>The version of the slot map by which the keyspace serves; 0: there are no shards.</summary>
    public long SlotMapKnown
    {
        get => Volatile.Read(ref _slotMapKnown);
        set => Volatile.Write(ref _slotMapKnown, value);
    }

    /// <summary>This node's cluster id, which is sent with each lease request.</summary>
    public string ClusterId
    {
        get => Volatile.Read(ref _clusterId);
        set => Volatile.Write(ref _clusterId, value);
    }

    /// <summary>The lease and its term as the last lease actor left them. Its successor goes on with the same epoch when the node has rejoined the cluster.</summary>
    public (int Term, WriteLease? Lease) KeptLease { get; set; }

    /// <summary>How many sentinels stand behind the master, for INFO.</summary>
    public int Grants { get; private set; }

    /// <summary>Asks the sentinels to write down that the shard answers by a quorum from now on. For the keyspace, until <see cref="QuorumLease.IsEstablished"/>.</summary>
    public void Establish() => EstablishRequested?.Invoke();

    /// <summary>Asks a sentinel to promote another node, which has more than this master.</summary>
    public void MakeRoom() => ReplacementRequested?.Invoke();

    /// <summary>Tells the keyspace that waiting writes may go on, or are refused from now on.</summary>
    public void NotifyRightChanged() => RightChanged?.Invoke();

    /// <summary>The node's role has changed. Whatever was granted before is void from this moment on.</summary>
    /// <param name="runId">The node's process.</param>
    /// <param name="isMaster">Its role.</param>
    /// <param name="epoch">With a quorum: an epoch that no master before has had, as far as the node knows. 0: there is no quorum.</param>
    public void Change(string runId, bool isMaster, long epoch)
    {
        lock (_gate)
        {
            _reign = new Reign(runId, _reign.Term + 1, isMaster, epoch);
            Volatile.Write(ref _quorum, null);
            Volatile.Write(ref _heldUntil, long.MinValue);
            Volatile.Write(ref _formerHeldUntil, long.MinValue);
            Volatile.Write(ref _refusesFrom, long.MaxValue);
        }

        ReignChanged?.Invoke();
    }

    /// <summary>The lease of that term is as long as this now; nothing happens if the term is over.</summary>
    public void Renew(int term, long heldUntil, long refusesFrom, int grants, QuorumLease? quorum, long slotMap)
    {
        lock (_gate)
        {
            if (_reign.Term != term)
                return;
            if (slotMap > _slotMapNeeded && SlotMapKnown >= _slotMapNeeded && _heldUntil > long.MinValue)
            {
                Volatile.Write(ref _formerSlotMapNeeded, _slotMapNeeded);
                Volatile.Write(ref _formerHeldUntil, _heldUntil);
            }

            // Whoever sees the new time sees the epoch that it belongs to.
            if (quorum != _quorum)
                Volatile.Write(ref _quorum, quorum);
            Volatile.Write(ref _slotMapNeeded, slotMap);
            Volatile.Write(ref _heldUntil, heldUntil);
            Volatile.Write(ref _refusesFrom, refusesFrom);
            Grants = grants;
        }
    }

    /// <summary>Whether a master may execute writes at this moment. Not by a slot map that may be out of date.</summary>
    public bool Holds()
    {
        var now = clock.LeaseMs;
        return (now < Volatile.Read(ref _heldUntil) && SlotMapKnown >= Volatile.Read(ref _slotMapNeeded))
            || (now < Volatile.Read(ref _formerHeldUntil) && SlotMapKnown >= Volatile.Read(ref _formerSlotMapNeeded));
    }

    /// <summary>What becomes of writes at this moment.</summary>
    public WriteRight Look() =>
        Holds() ? WriteRight.Granted : clock.LeaseMs < Volatile.Read(ref _refusesFrom) ? WriteRight.Awaited : WriteRight.Refused;

    /// <summary>How long the lease lasts if it is not renewed, milliseconds.</summary>
    public long RemainingMs() => Math.Max(0, Math.Max(0, Volatile.Read(ref _heldUntil)) - clock.LeaseMs);

    /// <summary>A time during which the node has one role.</summary>
    /// <param name="RunId">The node's process.</param>
    /// <param name="Term">Counts them.</param>
    /// <param name="IsMaster">The role.</param>
    /// <param name="Epoch">With a quorum: the epoch to ask for.</param>
    internal sealed record Reign(string RunId, int Term, bool IsMaster, long Epoch);
}

/// <summary>The lease of a master with a quorum.</summary>
/// <param name="Epoch">Its number among the masters of the shard.</param>
/// <param name="HasPast">Whether clients were answered by a quorum before.</param>
/// <param name="IsEstablished">Whether a majority of the sentinels has that written down.</param>
internal sealed record QuorumLease(long Epoch, bool HasPast, bool IsEstablished);
