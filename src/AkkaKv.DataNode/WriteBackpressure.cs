using AkkaKv.Cluster;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine;
using AkkaKv.Replication;

namespace AkkaKv.DataNode;

/// <summary>
/// Bounds the writes that wait for the disk or for a majority: a master holds its writers back, and a replica stops reading from its master. Only the
/// majority's offset counts, so a dead or slow replica that is not needed slows nobody. The <see cref="GrowthPacer"/> holds writers back in the same way.
/// Used only inside the keyspace actor.
/// </summary>
internal sealed class WriteBackpressure(DataNodeContext context, CommandEngine engine, ReplicationController replication, NodeAof aof) : IKeyspaceWorkItem
{
    /// <summary>When writers have waited this long for a stalled disk, the sentinels' <c>down-after</c> begins.</summary>
    private const long BlockingStallMaxMs = 500;

    /// <summary>The same while the replicas commit without this node's disk, which costs only redundancy.</summary>
    private const long StallMaxMs = 10_000;

    /// <summary>Every writer of the shard waits for a slowed bulk load, so the ceiling rises in smaller steps than <see cref="Cron"/> would take.</summary>
    private const long PacedWaitMs = 5;

    private const string WritesAreSlowed = "Memory is filling up, so this master slows writes while the cluster moves keys to make room";

    private static readonly byte[] MajorityIsBehind = "NOREPLICAS No majority of the data nodes is confirming writes. Nothing was executed."u8.ToArray();
    private static readonly byte[] DiskIsBehind = "MISCONF Too many writes are waiting for the AOF file. Nothing was executed."u8.ToArray();

    private readonly UnconfirmedWindow _window = new();
    private readonly GrowthPacer _growth = new();
    private readonly LogThrottle _logThrottle = new();
    private (long ImportedWrites, long UsedBytes, bool HadMovedKeys) _lastTurn;
    private bool _isPosted;
    private bool _isRaiseDue;

    private long FileRoom => aof.Stream?.Room ?? long.MaxValue;

    /// <summary>Further writes would most likely end with an unknown outcome, which is worse for a client than a refusal.</summary>
    private bool IsMajoritySilent => replication.Quorum.IsOn && _window.SilentMs >= replication.Quorum.ReplyTimeout.TotalMilliseconds;

    /// <inheritdoc cref="GrowthPacer.OnOffer"/>
    public void OnRoomOffer() => _growth.OnOffer(context.MonotonicMs);

    /// <summary>Updates the room for writes after each keyspace message.</summary>
    public void EndTurn()
    {
        if (replication.Quorum.IsOn)
        {
            var leads = replication is { IsReplica: false, MayServe: true };
            _window.Update(replication.Offset, leads ? replication.Quorum.AnswerableOffset : replication.Offset);
            replication.KeepStreamAfter(leads ? _window.ConfirmedOffset : long.MaxValue);
        }

        replication.PauseMasterStream(FileRoom <= 0);
        ExemptMoves();
        PaceRounds();
        if (!engine.Throttle.IsOn)
        {
            engine.Throttle.RoomBytes = CountRoom();
        }
        else if (!_isPosted && CountRoom() > 0)
        {
            // The held writes need a message of their own, at whose end they go to the replicas and the file. No new write overtakes them meanwhile.
            _isPosted = true;
            context.Shell.Keyspace.Post(this);
        }

        if (engine.Throttle.IsOn && !_isRaiseDue && _growth.CountRoom(engine.Store.UsedMemory) <= 0)
        {
            RaiseCeilingSoon();
        }
    }

    /// <summary>Checks the deadlines of writers and of the disk; call several times a second.</summary>
    public void Cron()
    {
        _window.Tick(context.MonotonicMs);
        if (engine.Throttle.IsOn && _growth.CountRoom(engine.Store.UsedMemory) <= 0 && _logThrottle.IsDue(WritesAreSlowed, context.MonotonicMs))
        {
            context.Log.Info(WritesAreSlowed);
        }

        RaiseCeiling();
        engine.Throttle.Refusal = !engine.Throttle.IsOn ? null
            : FileRoom <= 0 && aof.Stream?.Writer.Error is not null ? DiskIsBehind
            : IsMajoritySilent ? MajorityIsBehind
            : null;

        var blocksWriters = FileRoom <= 0 || (!replication.Quorum.IsOn && aof.IsComplete);
        var isUnfit = aof.Stream?.StalledMs >= (blocksWriters ? BlockingStallMaxMs : StallMaxMs) && replication.HasSuccessor;
        if (isUnfit && !engine.Throttle.FailsSentinelPings)
        {
            context.Log.Warning("The disk of the append-only file does not respond. If that lasts, sentinels replace this master. Check the disk");
        }

        engine.Throttle.FailsSentinelPings = isUnfit;
    }

    /// <inheritdoc/>
    public void Execute(KeyspaceWorkContext turn)
    {
        _isPosted = false;
        (engine.Throttle.RoomBytes, engine.Throttle.Refusal) = (CountRoom(), null);
        engine.Events.WritePermissionChanged(turn.NowMs);
    }

    /// <summary>
    /// Where shards share machines, a move changes nothing on those that have both. So the target slows only its clients, and the source gains no room by
    /// removing the keys.
    /// </summary>
    private void ExemptMoves()
    {
        if (engine.Settings.SharedMemoryLimit == long.MaxValue)
        {
            engine.Throttle.AdmitsImport = false;
            return;
        }

        var (writes, usedBytes) = (engine.Cluster?.ImportedWrites ?? 0, engine.Store.UsedMemory);
        if (writes > _lastTurn.ImportedWrites || (usedBytes < _lastTurn.UsedBytes && (_lastTurn.HadMovedKeys || engine.Slots.HasMovedKeys)))
        {
            _growth.OnMoved(usedBytes - _lastTurn.UsedBytes, context.MonotonicMs);
        }

        _lastTurn = (writes, usedBytes, engine.Slots.HasMovedKeys);
        engine.Throttle.AdmitsImport = CountDurableRoom() > 0;
    }

    private void PaceRounds()
    {
        if (engine.Throttle.RoundGrowthBytes > 0)
        {
            _growth.OnRoundGrowth(engine.Throttle.RoundGrowthBytes, context.MonotonicMs);
        }

        engine.Throttle.RoundGrowthBytes = 0;
        engine.Throttle.DefersRounds = _growth.IsOn && _growth.DefersRounds(engine.Store.UsedMemory, context.MonotonicMs);
    }

    private void RaiseCeiling()
    {
        var limitBytes = engine.Settings.ExpectedMemoryLimit - engine.OverheadBytes + engine.ClientBytes;
        var freeBytes = Math.Max(0, limitBytes - engine.Store.UsedMemory);

        // Some room must be left, because a shard at its limit is not slowed.
        limitBytes -= Math.Min(context.Settings.MemoryBudget.MaxMemory.BacklogToComeBytes, freeBytes * 3 / 4);
        _growth.Tick(engine.Store.UsedMemory, limitBytes, context.MonotonicMs);
        engine.Throttle.AwaitsRoom = _growth.IsOn && !replication.IsReplica;
        engine.Throttle.IsRoomOffered = _growth.HasOffer(context.MonotonicMs);
        engine.Throttle.LargeWrites.Update(_growth.CountRoom(engine.Store.UsedMemory), _growth.StepBytes);
    }

    private void RaiseCeilingSoon()
    {
        _isRaiseDue = true;
        context.Later(PacedWaitMs, () =>
        {
            _isRaiseDue = false;
            RaiseCeiling();
        });
    }

    private long CountRoom() => replication.IsReplica ? long.MaxValue : Math.Min(CountDurableRoom(), _growth.CountRoom(engine.Store.UsedMemory));

    private long CountDurableRoom() => !replication.Quorum.IsOn ? FileRoom
        : IsMajoritySilent ? 0
        : Math.Min(FileRoom, _window.CountRoom(replication.LinkSettings));
}
