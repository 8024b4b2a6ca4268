using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>Runs this node's outgoing slot moves one at a time, and cancels moves that a former master of its shard left unfinished.</summary>
internal sealed class SlotMover
{
    private const int ReportsKept = 50;
    private const long LoadReportIntervalMs = 2_000;

    private readonly SlotMoveServices _host;
    private readonly ShardLoadMeter _load;
    private readonly SourceShardRebalancer _rebalancer;
    private readonly SlotMoveTargetBackOff _backOff = new();
    private readonly List<PendingSlotMove> _waiting = [];
    private readonly List<SlotTransfer> _transfers = [];
    private long _askAt;
    private long _loadAt;
    private bool _isLeaving;
    private int _attempt;

    public SlotMover(SlotMoveServices host)
    {
        _host = host;
        _load = new ShardLoadMeter(host.Engine);
        _rebalancer = new SourceShardRebalancer(host, (slots, shardName) => Move([(slots, shardName)]));
        Tasks = new SlotMigrationTaskList(host, this);
    }

    /// <summary>The slot migration tasks that the CLUSTER MIGRATION command manages.</summary>
    public SlotMigrationTaskList Tasks { get; }

    /// <summary>The queued slot moves, newest first.</summary>
    public IReadOnlyList<SlotMoveReport> Waiting =>
        [.. _waiting.Select(waiting =>
            new SlotMoveReport(waiting.Move, waiting.AskedAtMs, waiting.AskedAtMs, "connecting", "", 0, 0, 0) { TaskId = waiting.TaskId }).Reverse()];

    /// <summary>The slot moves that have started, newest first.</summary>
    public IReadOnlyList<SlotMoveReport> Reports => [.. _transfers.Select(transfer => transfer.Report).Reverse()];

    private long Now => _host.Now;

    private ClusterState Cluster => _host.Cluster;

    private SlotTransfer? Current => _transfers.Count > 0 && _transfers[^1].Outcome is null ? _transfers[^1] : null;

    /// <summary>The current slot map version if this node is serving as master and has no slot move in progress; otherwise null.</summary>
    private long? IdleMapVersion => _host.ServingTerm is null || Current is not null ? null : Cluster.View.Map?.Version;

    /// <summary>
    /// The error reply for a request to move slots while this master is fenced; null if it may move slots, or if the move can wait for a lease that is about to
    /// be granted.
    /// </summary>
    public string? Refusal => _host.Engine.Replication.IsFenced ? $"ERR No slots can move: {MoveSourceTermValidator.NotServing}"
        : _host.HasLostLease ? "ERR No slots can move while this master has no lease; check the sentinels"
        : null;

    /// <summary>Whether a slot is moving or queued to move.</summary>
    public bool IsMoving(int slot) =>
        Cluster.View.Map?.MoveOf(slot) is not null || Current?.Move.Has(slot) == true || _waiting.Exists(waiting => waiting.Move.Has(slot));

    /// <summary>Sets whether the shard is to be drained of all slots, or is to receive its share of the slots again.</summary>
    public void Leave(bool leaves)
    {
        (_isLeaving, _loadAt) = (leaves, 0);
        _backOff.Clear();
    }

    /// <summary>Begins to move slots to other shards. Returns an error text, or null.</summary>
    public string? Move(IReadOnlyList<(IReadOnlyList<SlotRange> Slots, string ShardName)> wanted, bool joinsWaiting = false, string? taskId = null)
    {
        if (Refusal is { } refusal)
        {
            return refusal;
        }

        var isTaken = new bool[KeySlot.Count];
        foreach (var (slots, shardName) in wanted)
        {
            if (shardName == Cluster.ShardName)
            {
                return "ERR Target node can not be this node";
            }

            foreach (var slot in slots.SelectMany(range => Enumerable.Range(range.First, range.Count)))
            {
                if (isTaken[slot])
                {
                    return $"ERR Slot {slot} specified multiple times";
                }

                isTaken[slot] = true;
                if (!Cluster.Owns(slot))
                {
                    return "ERR Slots are not served by this node";
                }

                if (IsMoving(slot))
                {
                    return $"ERR Slot {slot} is moving already";
                }
            }
        }

        foreach (var (slots, shardName) in wanted)
        {
            if (joinsWaiting && _waiting.FindIndex(waiting => waiting.Move.To == shardName && waiting.TaskId is null) is var index and >= 0)
            {
                _waiting[index] = _waiting[index].With(SlotRange.Join([.. _waiting[index].Move.Slots, .. slots]));
            }
            else
            {
                _waiting.Add(new PendingSlotMove(new SlotMove(NewId(), Cluster.ShardName, shardName, slots), _host.NowMs, taskId));
            }
        }

        BeginNext();
        return null;
    }

    /// <summary>Asks this replica's master to hand over the master role to it, with FAILOVER TO.</summary>
    public void AskForRole(ShardNode master) => ReplicaPromotionRequest.Send(_host, master, Cluster.Self);

    /// <summary>Moves some of this master's slots to another shard, as the sentinels request for rebalancing.</summary>
    public void Rebalance(RebalanceMove share, long mapVersion)
    {
        if (share.From == Cluster.ShardName && mapVersion == IdleMapVersion && _backOff.Allows(share.To, Now))
        {
            _rebalancer.Rebalance(share, mapVersion);
        }
    }

    /// <summary>Cancels all slot moves, except those that the sentinels have already been asked to complete.</summary>
    public void Cancel()
    {
        _waiting.Clear();
        Current?.Cancel();
    }

    /// <summary>Cancels one slot move. Returns false if the move is over, or the sentinels have already been asked to complete it.</summary>
    public bool Cancel(SlotMove move) =>
        _waiting.RemoveAll(waiting => waiting.Move == move) > 0 || (Current is { } current && current.Move == move && current.Cancel());

    /// <summary>
    /// Cancels the move of one slot, unless the sentinels have already been asked to complete it. Any other slots of the same move are restarted as a new move.
    /// </summary>
    public void Cancel(int slot)
    {
        if (Current is { } current && current.Move.Has(slot) && current.Cancel())
        {
            _waiting.Insert(0, new PendingSlotMove(current.Move with { Id = NewId() }, _host.NowMs, TaskId: null));
        }

        var index = _waiting.FindIndex(waiting => waiting.Move.Has(slot));
        if (index < 0)
        {
            return;
        }

        _waiting[index] = _waiting[index].With([.. _waiting[index].Move.Slots.SelectMany(range => range.Without([new SlotRange(slot, slot)]))]);
        if (_waiting[index].Move.Slots.Count == 0)
        {
            _waiting.RemoveAt(index);
        }
    }

    /// <summary>Called when the slot map or a shard's master may have changed.</summary>
    public void ShardsChanged(bool isNewMap)
    {
        if (isNewMap && Cluster.View.Map is { } map)
        {
            Current?.OnMap(map);
        }

        Tasks.Poll();
        EndMovesLeftBehind();
    }

    /// <summary>Advances the outgoing slot moves, and periodically reports the shard's load. Called several times a second.</summary>
    public void Cron()
    {
        _rebalancer.Cron(IdleMapVersion);
        Tasks.Poll();
        if (_host.Engine.Replication.IsReplica)
        {
            _waiting.Clear();
            _isLeaving = false;
            _load.Stop();
            Current?.RoleLost();
            return;
        }

        if (Now >= _loadAt || _load.HasGrownMuch)
        {
            _loadAt = Now + LoadReportIntervalMs;
            _host.ReportLoad(_load.Measure(Cluster.ShardName, Now) with { Leaves = _isLeaving, IsIndivisible = _rebalancer.IsIndivisible });
        }

        MoveCarrier();
        Current?.Tick();
        if (Now >= _askAt)
        {
            EndMovesLeftBehind();
        }
    }

    /// <summary>Sends one of this shard's slots to the shard where changed placement rules want its keys.</summary>
    private void MoveCarrier()
    {
        foreach (var (carrier, to) in _host.Engine.Placement.CarrierMoves)
        {
            if (IdleMapVersion is not null && _waiting.Count == 0 && Cluster.Owns(carrier) && _backOff.Allows(to, Now))
            {
                Move([([new SlotRange(carrier, carrier)], to)]);
            }
        }
    }

    private string NewId() => _host.Machine.Random.NextHex(40);

    private void OnEnded(SlotTransfer transfer)
    {
        if (transfer.Outcome is MoveOutcome.MoveFailed)
        {
            _backOff.Failed(transfer.Move.To, Now);
        }
        else if (transfer.Outcome is MoveOutcome.MoveSucceeded)
        {
            _backOff.Succeeded(transfer.Move.To);
        }

        _host.Later(0, BeginNext);
    }

    private void BeginNext()
    {
        if (Current is not null || _waiting.Count == 0)
        {
            return;
        }

        var (move, _, taskId) = _waiting[0];
        _waiting.RemoveAt(0);
        if (_transfers.Count == ReportsKept)
        {
            _transfers.RemoveAt(0);
        }

        _transfers.Add(new SlotTransfer(_host, move, OnEnded) { TaskId = taskId });
    }

    private void EndMovesLeftBehind()
    {
        if (!Cluster.HoldsAny || _host.Engine.Replication.IsReplica || _host.Engine.Replication.IsFenced || Cluster.View.Map is not { } map)
        {
            return;
        }

        _askAt = Now + SlotChangeRequester.RepeatAfterMs;
        if (Cluster.OrphanedMoves.FirstOrDefault() is { } left)
        {
            _host.Ask(new SlotMapChangeRequest(map.Version, SlotChangeKind.Cancel, left), _attempt++);
        }
    }

    private sealed record PendingSlotMove(SlotMove Move, long AskedAtMs, string? TaskId)
    {
        public PendingSlotMove With(IReadOnlyList<SlotRange> slots) => this with { Move = Move with { Slots = slots } };
    }
}
