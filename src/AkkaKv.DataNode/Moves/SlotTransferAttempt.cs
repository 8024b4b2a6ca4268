using System.Globalization;
using AkkaKv.Commands.Handlers.TimeSeries;
using AkkaKv.Engine.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using static AkkaKv.DataNode.Moves.SlotExportStage;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// One attempt to transfer all keys of the moving hash slots to the target shard over one connection. It covers the stages from <see cref="Clearing"/> to
/// <see cref="HandingOver"/>. Used only inside the keyspace actor.
/// </summary>
internal sealed class SlotTransferAttempt
{
    private const long HoldMaxMs = 2_000;
    private const long StartAgainAfterMs = 10;
    private const long SnapshotAgainAfterMs = 100;

    /// <summary>
    /// If no replica of a slot move's target shard confirms the keys in time, client writes resume for this long before they are paused for another attempt at
    /// the handover.
    /// </summary>
    private const long ReplicaRetryDelayMs = 1_000;

    /// <summary>How long the target gets to catch up before writers are throttled, so that the slot move ends however fast the writers are.</summary>
    private const long CatchUpMs = 200;
    private const long ThrottleMs = 5;
    private const long CommitPollMs = 1;
    private const long OutboxPollMs = 10;
    private const string OutboxProblem = "entries of a change feed have not reached its stream";

    /// <summary>How long a handover waits for the clients that watch keys of its slots. Other clients wait with their WATCH meanwhile.</summary>
    private const long WatchWaitMaxMs = 1_000;

    /// <summary>
    /// A handover that has waited in vain is postponed by this long, because even a short transaction takes seconds on a busy machine or during a failover.
    /// </summary>
    private const long WatchRetryDelayMs = 2_000;

    /// <summary>Keeps a client that never ends its WATCH from stopping the move.</summary>
    private const int WatchRetriesMax = 3;

    private readonly SlotMoveServices _host;
    private readonly SlotMove _move;
    private readonly SlotExportStateMachine _state;
    private readonly SlotMoveRetryState _history;
    private readonly TransferPacer _pacer;
    private readonly SlotMoveSender _feed;
    private readonly MoveTargetClock _clock = new();
    private MoveTargetInfo _target = new(RoomBytes: null, HasQuorum: false);
    private SlotMoveMemoryEstimator? _size;
    private CrossSlotRuleScan? _rules;
    private long _catchUpSince;
    private long? _caughtUpAt;
    private long _resultsOffset;
    private int _watchRetries;
    private bool _isStartRefused;
    private bool _isClosed;

    /// <summary>Logs in at the slot move's target and asks the target to begin the import.</summary>
    public SlotTransferAttempt(
        SlotMoveServices host, SlotMove move, MoveLink link, SlotExportStateMachine state, SlotMoveRetryState history, TransferPacer pacer)
    {
        (_host, _move, _state, _history, _pacer) = (host, move, state, history, pacer);
        _feed = new SlotMoveSender(host, move, link);
        history.KeysSent = 0;
        var logins = host.Login();
        link.Replies.ExpectLogins(logins.Length);
        link.StartReceiving();
        foreach (var login in logins)
        {
            _feed.Send(login);
        }

        SendStart();
        Enter(Clearing);
    }

    /// <summary>The bytes that wait to be sent to the slot move's target.</summary>
    public long UnsentBytes => _feed.UnsentBytes;

    /// <summary>Whether more writes wait for the target than the slot move may keep.</summary>
    public bool IsOverrun => _state.Stage is Copying or Following && _feed.IsOverrun;

    private long Now => _host.Now;

    /// <summary>
    /// Advances the slot transfer to its next stage if the target shard is ready. Returns the attempt's result, or null while it is still running.
    /// </summary>
    public TransferAttemptResult? Advance()
    {
        // Read replies first: the target may have sent an error before it closed the connection.
        if (_feed.TakeReplies() is { } error)
        {
            return OnError(error);
        }

        if (!_feed.IsUsable(out var reason))
        {
            return new TransferAttemptResult.RetryableTransferFailure(reason);
        }

        var isAnswered = _feed.Unanswered == 0;
        return _state.Stage switch
        {
            Clearing when isAnswered && !_isStartRefused => CompareClocks(),
            Checking when _rules is { IsComplete: false } => CheckRules(),
            Checking when isAnswered => Check(),
            Measuring => Measure(),
            Copying => Copy(),
            Following => Follow(),
            AwaitingReplica when isAnswered => OnReplicaCount(),
            HandingOver when isAnswered => AwaitResults(),
            AwaitingReplica or HandingOver when Now - _history.HeldSince >= HoldMaxMs =>
                new TransferAttemptResult.RetryableTransferFailure("the target has not confirmed all keys and writes in time"),
            _ => null,
        };
    }

    /// <summary>
    /// Called instead of <see cref="Advance"/> while the move is paused. The master may go on serving meanwhile, so its clients must not wait for the move.
    /// </summary>
    public TransferAttemptResult? Pause()
    {
        if (_state.Stage == Following)
        {
            (_caughtUpAt, _host.Cluster.IsDraining) = (null, false);
            _host.Engine.Slots.DelayWatches(false, _host.NowMs);
            _host.HoldRequests(false);
        }

        return _state.Stage is AwaitingReplica or HandingOver && Now - _history.HeldSince >= HoldMaxMs
            ? new TransferAttemptResult.RetryableTransferFailure("this master has not renewed its lease in time")
            : null;
    }

    /// <summary>Buffers part of this node's propagated writes for the slot move's target.</summary>
    public void Append(ReadOnlySpan<byte> bytes) => _feed.Append(bytes);

    /// <summary>Marks the end of a propagated command.</summary>
    public void EndOfCommand()
    {
        _feed.EndOfCommand();
        if (_state.Stage == Following && _feed.HasWrites)
        {
            _pacer.RequestTurn();
        }
    }

    /// <summary>Closes the connection to the slot move's target and stops copying keys.</summary>
    public void Close()
    {
        _isClosed = true;
        _host.Cluster.IsDraining = false;
        if (_host.Streams.Moving == this)
        {
            _host.Streams.Moving = null;
        }

        _feed.Close();
        _host.Engine.Slots.DelayWatches(false, _host.NowMs);
    }

    private void SendStart()
    {
        if (_isClosed)
        {
            return;
        }

        _isStartRefused = false;
        string[] placement = _host.Engine.Placement.GenerationForImport is > 0 and var generation ? [$"{generation}"] : [];
        _feed.Send(["CLUSTER", "IMPORTSLOTS", "START", _move.Id, .. placement]);
    }

    private TransferAttemptResult? OnError(string error)
    {
        var reason = $"the target says: {error}";

        // Retry shortly after TRYAGAIN: the target shard does not know of the slot move yet, or still has keys from an earlier move.
        if (_state.Stage == Clearing && error.StartsWith("TRYAGAIN", StringComparison.Ordinal))
        {
            (_state.Problem, _isStartRefused) = (reason, true);
            _host.Later(StartAgainAfterMs, SendStart);
            return null;
        }

        if (!_history.IsMsetRefused && error.Contains("'mset'", StringComparison.OrdinalIgnoreCase))
        {
            _history.IsMsetRefused = true;
            return new TransferAttemptResult.RetryableTransferFailure(reason);
        }

        return MoveTargetErrorClassifier.AdviceFor(error) is { } advice
            ? new TransferAttemptResult.PermanentTransferFailure($"{reason} ({advice})")
            : new TransferAttemptResult.RetryableTransferFailure(reason);
    }

    private TransferAttemptResult? CompareClocks()
    {
        if (_host.Engine.Replication.FeatureLevel >= FeatureLevels.MoveClocks && _clock.ShouldAsk(_feed.Answer, _host.NowMs))
        {
            _feed.Ask("TIME");
            return null;
        }

        if (_clock.LeadMs != 0)
        {
            _host.Log.Info("The clock of {0} differs from this node's by {1} ms. The moving keys keep the time that they have left", _move.To, _clock.LeadMs);
            _feed.Send("CLUSTER", "IMPORTSLOTS", "CLOCK", _move.Id, _clock.LeadMs.ToString(CultureInfo.InvariantCulture));
        }

        return RequestTargetInfo();
    }

    private TransferAttemptResult? RequestTargetInfo()
    {
        _feed.SendProbe();
        _feed.Ask("INFO", "memory", "replication", "keyspace");
        _rules = _host.Quorum.IsOn ? null : CrossSlotRuleScan.Begin(_host.Engine.Store, _host.Cluster, _host.Engine.Replication.FeatureLevel);
        Enter(Checking);
        return null;
    }

    private TransferAttemptResult.PermanentTransferFailure? CheckRules()
    {
        var until = _host.Machine.Clock.Nanoseconds + _pacer.EarnedNanoseconds;
        do
        {
            _rules!.Continue();
        }
        while (!_rules.IsComplete && _host.Machine.Clock.Nanoseconds < until);

        _state.Progress.NoteActivity(Now);
        _pacer.RequestTurn();
        return _rules.Refusal is { } refusal ? new TransferAttemptResult.PermanentTransferFailure(refusal) : null;
    }

    private TransferAttemptResult? Check()
    {
        // If the slot move's target refuses INFO, for example for lack of permission, go on without checking its free memory. A target that runs out of memory
        // then answers OOM.
        _target = _feed.Answer.StartsWith('-') ? new MoveTargetInfo(RoomBytes: null, _host.Quorum.IsOn) : MoveTargetInfo.Read(_feed.Answer);
        if (_target.Refusal(_host.Engine.Store.UsedMemory) is null)
        {
            BeginCopy();
            return null;
        }

        Enter(Measuring);
        _pacer.RequestTurn();
        return null;
    }

    private TransferAttemptResult.PermanentTransferFailure? Measure()
    {
        _size ??= new SlotMoveMemoryEstimator(_host.Engine.Store, _host.Cluster.Placement, _move);
        var until = _host.Machine.Clock.Nanoseconds + _pacer.EarnedNanoseconds;
        var measured = _size.Continue();
        while (measured is null && _host.Machine.Clock.Nanoseconds < until)
        {
            measured = _size.Continue();
        }

        if (measured is not { } bytes)
        {
            _state.Progress.NoteActivity(Now);
            _pacer.RequestTurn();
            return null;
        }

        if (_target.Refusal(bytes) is { } refusal)
        {
            return new TransferAttemptResult.PermanentTransferFailure(refusal);
        }

        BeginCopy();
        return null;
    }

    private void BeginCopy()
    {
        if (!_feed.TryBeginCopy(gathersStrings: !_history.IsMsetRefused))
        {
            _state.Problem = "too many snapshots are in progress at this node";
            _pacer.TickAfter(SnapshotAgainAfterMs);
            return;
        }

        _host.Streams.Moving = this;
        (_size, _history.HasPassedChecks) = (null, true);
        Enter(Copying);
        _pacer.RequestTurn();

        // Resume any CLUSTER SETSLOT command that is waiting for the checks of the slot move's target to finish.
        _host.Engine.Slots.SetOwnMove(_move, _host.NowMs);
    }

    private TransferAttemptResult? Copy()
    {
        if (!_feed.HasRoom)
        {
            return null;
        }

        var isComplete = _feed.CopySome(_pacer.EarnedNanoseconds);
        _history.KeysSent = _feed.KeyCount;
        _state.Progress.NoteActivity(Now);
        _state.Progress.Reached((int)Copying, _feed.KeyCount, Now);
        if (isComplete)
        {
            BeginFollowing();
        }

        _pacer.RequestTurn();
        return null;
    }

    private void BeginFollowing()
    {
        Enter(Following);
        _catchUpSince = Now;
    }

    private TransferAttemptResult? Follow()
    {
        _feed.SendWrites();

        // While writes are forwarded to the target shard, the slot move counts as making progress only if the backlog of writes is shrinking.
        _state.Progress.Reached((int)Following, -_feed.Backlog, Now);
        if (Now - _caughtUpAt >= WatchWaitMaxMs && _watchRetries < WatchRetriesMax && _host.Engine.Slots.IsWatched(_move))
        {
            _watchRetries++;
            _history.HandOverFrom = Now + WatchRetryDelayMs;
        }

        _caughtUpAt = Now < _history.HandOverFrom ? null : _caughtUpAt ?? (_feed.IsNearlyCaughtUp ? Now : null);
        var awaitsWatches = Now - _caughtUpAt < WatchWaitMaxMs && _host.Engine.Slots.IsWatched(_move);
        _host.Engine.Slots.DelayWatches(Now - _caughtUpAt < HoldMaxMs, _host.NowMs);
        _host.Cluster.IsDraining = _caughtUpAt is not null && !awaitsWatches;
        if (Now < _history.HandOverFrom)
        {
            _catchUpSince = Now;
            _host.HoldRequests(false);
        }
        else if (awaitsWatches)
        {
            // The target could not tell whether a watched key has changed, so the handover would abort these transactions. They cannot end while throttled.
            _host.HoldRequests(false);
            _pacer.TickAfter(CommitPollMs);
        }
        else if (_feed.IsNearlyCaughtUp && _host.Engine.CrossShard.Uses(_move))
        {
            // Locks do not move with the slots, and what their rounds write must still reach the target.
            _host.HoldRequests(false);
            _pacer.TickAfter(CommitPollMs);
        }
        else if (_feed.IsNearlyCaughtUp && !_host.Engine.Feeds.Handover.TryBegin(_move))
        {
            _state.Problem = OutboxProblem;
            _host.HoldRequests(false);
            _pacer.TickAfter(OutboxPollMs);
        }
        else if (_feed.IsNearlyCaughtUp)
        {
            HandOver();
        }
        else if (Now - _catchUpSince >= CatchUpMs)
        {
            // Clients write too fast for the slot move's target shard to catch up. Throttle them by alternately pausing and resuming their requests.
            _host.HoldRequests(!_host.Cluster.IsHolding);
            _pacer.TickAfter(ThrottleMs);
        }

        return null;
    }

    private void HandOver()
    {
        if (_host.Engine.Slots.IsWatched(_move))
        {
            _host.Log.Info("Slots {0} move although clients still watch their keys. The next EXEC of these clients returns null", _move);
        }

        _host.HoldRequests(true);
        _history.HeldSince = Now;

        // A feed's stream in these slots has entries for the keys that stay, whose changes must not be undone afterwards.
        _resultsOffset = _host.Engine.Settings.Feeds.Count > 0 ? _host.Quorum.Offset : Math.Min(_host.Engine.Recorder.RecordedOffset, _host.Quorum.Offset);
        _feed.SendRest();

        // Before the slots are handed over, make sure that the target shard has replicated their data. With a quorum, its replies already prove that; without
        // one, WAIT for one of its replicas, if any is up.
        if (!_target.HasQuorum && _host.Cluster.View.Find(_move.To)?.Replicas.Any(replica => !replica.IsDown) == true)
        {
            _feed.Ask("WAIT", "1", "500");
            Enter(AwaitingReplica);
        }
        else
        {
            SendEnd();
        }
    }

    private TransferAttemptResult? OnReplicaCount()
    {
        var answer = _feed.Answer.TrimEnd();
        if (answer.StartsWith('-'))
        {
            return OnError(answer[1..]);
        }

        if (answer == ":0")
        {
            (_state.Problem, _history.HandOverFrom) = ("no replica of the target has confirmed the keys", Now + ReplicaRetryDelayMs);
            BeginFollowing();
            _host.HoldRequests(false);
        }
        else
        {
            SendEnd();
        }

        return null;
    }

    private void SendEnd()
    {
        _feed.Send("CLUSTER", "IMPORTSLOTS", "END", _move.Id);
        _feed.SendProbe();
        Enter(HandingOver);
    }

    /// <summary>
    /// Results stay at the source, so its majority must have them before the target takes over their writes. Otherwise a successor of this master could tell a
    /// router that such a write has had no effect.
    /// </summary>
    private TransferAttemptResult? AwaitResults()
    {
        var areFeedsComplete = _host.Engine.Feeds.Handover.IsComplete;
        if (areFeedsComplete && (_resultsOffset == 0 || _host.Quorum.AnswerableOffset >= _resultsOffset))
        {
            return new TransferAttemptResult.KeysDelivered();
        }

        _pacer.TickAfter(CommitPollMs);
        return Now - _history.HeldSince < HoldMaxMs
            ? null
            : new TransferAttemptResult.RetryableTransferFailure(
                areFeedsComplete ? "a majority of this shard has not confirmed the last writes in time" : OutboxProblem);
    }

    private void Enter(SlotExportStage stage) => _state.Enter(stage, Now);
}
