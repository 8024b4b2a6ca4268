namespace AkkaKv.Replication;

/// <summary>
/// Schedules full resynchronisations: one snapshot at a time, shared by all replicas that wait when it begins, so that many reconnecting replicas
/// cost two scans of the data instead of one each. A snapshot proceeds at the speed of its slowest replica. A replica that
/// reads nothing while others wait is dropped, and reconnects later.
/// <code>
///   PSYNC ──► waiting ──Begin──► receiving (ready ◄──► busy with a chunk) ──last chunk──► removed from the queue
/// </code>
/// </summary>
/// <remarks>
/// The caller identifies each replica in the full resynchronisation queue by a number that it chooses. The `now` arguments are monotonic milliseconds.
/// </remarks>
public sealed class FullSyncQueue(FullSyncSettings settings)
{
    private const long RetryMs = 500;

    /// <summary>
    /// The minimum time that a replica may stall during a full resynchronisation before it is disconnected because its snapshot retains too much memory.
    /// </summary>
    private const long StallGraceMs = 1_000;

    private readonly List<ReplicaAwaitingFullSync> _waiting = [];
    private readonly List<SnapshotReceiver> _receivers = [];
    private bool _isRunning;
    private long _notBefore;

    /// <summary>The settings for full resynchronisations, which may change at any time.</summary>
    public FullSyncSettings Settings { get; set; } = settings;

    /// <summary>How many replicas wait for a snapshot to begin.</summary>
    public int WaitingCount => _waiting.Count;

    /// <summary>How many replicas take part in the snapshot that is under way.</summary>
    public int ReceiverCount => _receivers.Count;

    /// <summary>Queues a replica for a full resynchronisation.</summary>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="replica">The number that identifies the replica in the queue.</param>
    /// <param name="isAlone">Whether the replica needs a snapshot of its own, for example because it needs the length in advance.</param>
    /// <param name="outbox">Receives the snapshot actions that the caller must perform.</param>
    /// <param name="format">Identifies the snapshot format that the replica needs; only replicas with the same format share a snapshot.</param>
    public void Enqueue(long now, long replica, bool isAlone, List<FullSyncEffect> outbox, int format = 0)
    {
        _waiting.Add(new ReplicaAwaitingFullSync(replica, isAlone, format, now));
        BeginIfDue(now, outbox);
    }

    /// <summary>Removes a replica from the full resynchronisation queue, if it is there.</summary>
    public void Leave(long now, long replica, List<FullSyncEffect> outbox)
    {
        _waiting.RemoveAll(waiting => waiting.Replica == replica);
        if (_receivers.RemoveAll(taking => taking.Replica == replica) > 0)
        {
            Advance(now, outbox);
        }
    }

    /// <summary>Records that a replica is ready for the next chunk of the snapshot.</summary>
    public void Ready(long now, long replica, List<FullSyncEffect> outbox)
    {
        if (_receivers.Find(taking => taking.Replica == replica) is not { } ready)
        {
            return;
        }

        ready.IsReady = true;
        Advance(now, outbox);
    }

    /// <summary>Records that a chunk of the snapshot was written and handed to the replicas. After the last chunk, the next snapshot may begin.</summary>
    public void Written(long now, bool isLast, List<FullSyncEffect> outbox)
    {
        if (!isLast)
        {
            return;
        }

        _isRunning = false;
        _receivers.Clear();
        BeginIfDue(now, outbox);
    }

    /// <summary>Records that the snapshot could not be started, and returns its replicas to the front of the queue.</summary>
    public void BeginFailed(long now)
    {
        _waiting.InsertRange(0, _receivers.Select(taking => new ReplicaAwaitingFullSync(taking.Replica, taking.IsAlone, taking.Format, taking.AskedAt)));
        _receivers.Clear();
        _isRunning = false;
        _notBefore = now + RetryMs;
    }

    /// <summary>Starts snapshots that are due and drops stalled replicas. Call it several times a second.</summary>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="keptBytes">The bytes of memory that hold old versions of changed values until the running snapshot has written them.</param>
    /// <param name="outbox">Receives the snapshot actions that the caller must perform.</param>
    public void Tick(long now, long keptBytes, List<FullSyncEffect> outbox)
    {
        var isTooMuch = Settings.KeptMax > 0 && keptBytes > Settings.KeptMax;
        foreach (var slow in _receivers.Where(taking => !taking.IsReady).ToList())
        {
            var idleMs = now - slow.BusySince;
            if (isTooMuch && idleMs >= StallGraceMs)
            {
                Drop(slow, $"it is not reading its snapshot, which retains {keptBytes} bytes of memory", outbox);
            }
            else if (idleMs >= Settings.StallMs && (_receivers.Count > 1 || _waiting.Count > 0))
            {
                Drop(slow, $"it has read nothing of its snapshot for {idleMs} ms, and others wait for it", outbox);
            }
        }

        Advance(now, outbox);
    }

    private void Drop(SnapshotReceiver slow, string reason, List<FullSyncEffect> outbox)
    {
        _receivers.Remove(slow);
        outbox.Add(new FullSyncEffect.DisconnectReplica(slow.Replica, reason));
    }

    /// <summary>
    /// Writes the next chunk of the snapshot once all replicas that receive it are ready. If all of them have gone, abandons the snapshot and starts the next
    /// one when it is due.
    /// </summary>
    private void Advance(long now, List<FullSyncEffect> outbox)
    {
        if (_isRunning && _receivers.Count == 0)
        {
            _isRunning = false;
            outbox.Add(FullSyncEffect.AbandonSnapshot.Instance);
        }

        if (!_isRunning)
        {
            BeginIfDue(now, outbox);
            return;
        }

        if (!_receivers.TrueForAll(taking => taking.IsReady))
        {
            return;
        }

        foreach (var taking in _receivers)
        {
            (taking.IsReady, taking.BusySince) = (false, now);
        }

        outbox.Add(new FullSyncEffect.WriteSnapshotPiece([.. _receivers.Select(taking => taking.Replica)]));
    }

    private void BeginIfDue(long now, List<FullSyncEffect> outbox)
    {
        if (_isRunning || _waiting.Count == 0 || now < _notBefore)
        {
            return;
        }

        var isFull = Settings.ReplicasMax > 0 && _waiting.Count >= Settings.ReplicasMax;
        if (!isFull && now - _waiting[0].AskedAt < Settings.DelayMs)
        {
            return;
        }

        List<ReplicaAwaitingFullSync> chosen = _waiting[0].IsAlone
            ? [_waiting[0]]
            : [.. _waiting.Where(waiting => !waiting.IsAlone && waiting.Format == _waiting[0].Format)];
        _waiting.RemoveAll(chosen.Contains);
        _receivers.AddRange(chosen.Select(waiting => new SnapshotReceiver(waiting, now)));
        _isRunning = true;
        outbox.Add(new FullSyncEffect.BeginFullSyncSnapshot([.. chosen.Select(waiting => waiting.Replica)]));
    }

    private sealed record ReplicaAwaitingFullSync(long Replica, bool IsAlone, int Format, long AskedAt);

    private sealed class SnapshotReceiver(ReplicaAwaitingFullSync waiting, long now)
    {
        public long Replica => waiting.Replica;

        public bool IsAlone => waiting.IsAlone;

        public int Format => waiting.Format;

        public long AskedAt => waiting.AskedAt;

        public bool IsReady { get; set; }

        /// <summary>When the replica was last handed a chunk of the snapshot; before the first chunk, when the snapshot began.</summary>
        public long BusySince { get; set; } = now;
    }
}
