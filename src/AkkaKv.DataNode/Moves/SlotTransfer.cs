using AkkaKv.Engine.Host;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using static AkkaKv.DataNode.Moves.SlotExportStage;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// One move of slots to another shard, inside the keyspace actor. It has the sentinels record the move, makes attempts until one has delivered all keys
/// (<see cref="SlotTransferAttempt"/>), and asks the sentinels to give the slots to the target. Until they decide, this shard owns the slots, so a failure
/// before that changes nothing.
/// </summary>
/// <remarks>
/// The slot move advances towards the transfer of ownership only while this node is a serving master, and has been since the move began
/// (<see cref="MoveSourceTermValidator"/>). Cancelling the move is safe for any master.
/// <para>The slot map lists a <c>SlotMove</c> for as long as the move runs. It goes through the stages of <c>SlotExportStateMachine</c>:</para>
/// <list type="number">
/// <item>The sentinels record the move and the master that runs it. A successor of that master ends the move before it serves the slots, so a delayed request
/// of the old master is harmless.</item>
/// <item>The source sends a snapshot of the slots' keys (<c>SnapshotCommandDump</c>), then every later write to them (<c>SlotMoveStream</c>). The target
/// (<c>SlotImportCoordinator</c>) hides these keys and neither expires nor evicts them (<c>ForeignSlotKeys</c>); its replicas publish no events for them
/// (<c>SlotMoveWriteTagger</c>). Attributes that no Redis command can set, such as LRU access times, follow as a record
/// (<c>CopiedKeyMetadataBatch</c>).</item>
/// <item>When the target has caught up, the source holds requests for these slots. The sentinels change the map, and the held requests get <c>MOVED</c>. A
/// router follows that redirection itself.</item>
/// <item>The keys left at the source are deleted a few at a time, and only by a node that saw the move (<c>ForeignSlotDeletionTracker</c>).</item>
/// </list>
/// <para><c>CLUSTER MIGRATION IMPORT</c> at a target only asks the source for such a move, and polls its state (<c>SlotImportTask</c>).</para>
/// </remarks>
internal sealed class SlotTransfer
{
    private const long FindTargetAgainAfterMs = 100;
    private const string PausedProblem = "the move waits for the end of a CLIENT PAUSE";

    /// <summary>
    /// How many milliseconds in advance the routers are warned that slots will change owner. Once warned, they keep a copy of each request until it is
    /// answered.
    /// </summary>
    private const long NoticeMs = 400;

    /// <summary>How long a cluster's first move waits for learned placement rules. Those that come later must move their keys.</summary>
    private const long LearningWaitMaxMs = 10_000;

    private readonly SlotMoveServices _host;
    private readonly Action<SlotTransfer> _ended;
    private readonly long _createdAtMs;
    private readonly long _startedAt;
    private readonly SlotExportStateMachine _state;
    private readonly MoveSourceTermValidator _term = new();
    private readonly SlotMoveRetryState _history = new();
    private readonly SlotChangeRequester _sentinels;
    private readonly TransferPacer _pacer;
    private SlotTransferAttempt? _attempt;
    private (MoveLink Link, HostPort Master)? _target;
    private HostPort? _relay;
    private long? _connectAt;
    private long _pauseMs;
    private bool _isCancelRequested;

    /// <summary>Creates a slot move, which starts running once the command that requested it has finished.</summary>
    /// <param name="host">The data node's services for slot moves.</param>
    /// <param name="move">The slots to move and their target shard.</param>
    /// <param name="ended">Called when the move is over and has released its resources.</param>
    public SlotTransfer(SlotMoveServices host, SlotMove move, Action<SlotTransfer> ended)
    {
        (_host, Move, _ended) = (host, move, ended);
        (_createdAtMs, _startedAt) = (host.NowMs, Now);
        _state = new SlotExportStateMachine(_startedAt);
        _sentinels = new SlotChangeRequester(host, move);
        _pacer = new TransferPacer(host, _state, Step, Tick);
        _pacer.TickAfter(0);
    }

    /// <summary>The slots being moved and their target shard.</summary>
    public SlotMove Move { get; }

    /// <inheritdoc cref="SlotMoveReport.TaskId"/>
    public string? TaskId { get; init; }

    /// <summary>The slot move's outcome; null while the move is running.</summary>
    public MoveOutcome? Outcome => Stage == Over ? _state.Outcome : null;

    /// <summary>The slot move's status, for operators.</summary>
    public SlotMoveReport Report => new(
        Move, _createdAtMs, _createdAtMs + _state.Progress.ActiveAt - _startedAt, _state.Name,
        _state.Outcome?.Reason ?? (AwaitsUnpause ? PausedProblem : _state.Problem), _history.KeysSent, _attempt?.UnsentBytes ?? 0, _pauseMs)
    {
        IsBeingChecked = !_history.HasPassedChecks && Stage != Over,
        TaskId = TaskId,
    };

    private SlotExportStage Stage => _state.Stage;

    private long Now => _host.Now;

    /// <summary>Whether the move rests, because its keys would take writes again at a shard that is not paused.</summary>
    /// <remarks>A copy's cutover relies on this. It cannot overlook a move that is being decided, because a checkpoint leaves those slots out.</remarks>
    private bool AwaitsUnpause => Stage < Deciding && _host.Engine.Pause.IsByClient(_host.NowMs);

    /// <summary>
    /// Cancels the slot move for an operator. Returns false if it is too late, because the sentinels are deciding or the move is ending already.
    /// </summary>
    public bool Cancel()
    {
        if (Stage >= Deciding || _isCancelRequested)
        {
            return false;
        }

        // Cancel the slot move later, not here: cancelling resumes the client requests that were paused for the move, and they must not run inside the
        // operator's cancel command.
        _isCancelRequested = true;
        _pacer.TickAfter(0);
        return true;
    }

    /// <summary>Ends the slot move because the node is no longer a master. The shard's next master finishes the cleanup.</summary>
    public void RoleLost() =>
        End(new MoveOutcome.MoveFailed(
            $"this node is no longer the master of its shard{(Stage == Deciding ? "; the sentinels may still complete the move, see CLUSTER SHARDS" : "")}"));

    /// <summary>Advances or ends the slot move according to a newer slot map.</summary>
    public void OnMap(SlotMap map)
    {
        var isUnderWay = map.Moves.Contains(Move);
        switch (Stage)
        {
            case Starting or Over:
                break;
            case Announcing when isUnderWay:
                _history.HandOverFrom = Now + NoticeMs;
                _state.Enter(Connecting, Now);
                Connect();
                break;
            case Announcing:
            case Deciding when isUnderWay:
                if (MayContinue())
                {
                    AskSentinels();
                }

                break;
            case Cancelling when isUnderWay:
                AskSentinels();
                break;
            case Deciding or Cancelling when map.OwnerOf(Move.Slots[0].First) == Move.To:
                End(new MoveOutcome.MoveSucceeded());
                break;
            case var _ when !isUnderWay:
                End(_state.Outcome ?? new MoveOutcome.MoveFailed("the sentinels have ended the move"));
                break;
        }
    }

    /// <summary>Checks the slot move's timeouts and advances the move. Called several times a second.</summary>
    public void Tick()
    {
        if (Stage == Over || (Stage != Cancelling && !MayContinue()))
        {
            return;
        }

        if (Stage <= Announcing && _host.Cluster.View.IsDissolved(Move.To))
        {
            GiveUp(new MoveOutcome.MoveFailed($"{Move.To} no longer exists"));
        }
        else if (Stage == Starting)
        {
            AnnounceIfRulesAllow();
        }
        else if (Stage < Deciding && _state.Progress.IsStalled(Now))
        {
            GiveUpForLackOfProgress(Stage == Announcing ? "the sentinels do not answer" : _state.Problem);
        }
        else if (Stage is Announcing or Deciding or Cancelling && _sentinels.IsDue)
        {
            AskSentinels();
        }
        else if (Stage == Connecting && Now >= _connectAt)
        {
            Connect();
        }
        else if (Stage < Deciding)
        {
            WatchRoute();
            Advance();
        }
    }

    /// <summary>Ends a link whose route has proved broken, so that the next attempt takes the new one.</summary>
    private void WatchRoute()
    {
        if (_target is not var (link, master))
        {
            return;
        }

        if (_host.Routes.RelayOf(master) is { } relay && relay != _relay)
        {
            link.Close();
        }
        else if (link.IsLosingPackets(Now))
        {
            _host.Routes.Suspect(master);
        }
    }

    private void Step()
    {
        if (Stage < Deciding && MayContinue())
        {
            Advance();
        }
    }

    /// <summary>Whether the slot move may take a step now. Abandons the move if it can never continue.</summary>
    private bool MayContinue()
    {
        if (_isCancelRequested)
        {
            GiveUp(new MoveOutcome.MoveCancelled());
            return false;
        }

        // A master without a lease pauses the move, but may go on accepting writes.
        if (_attempt is { IsOverrun: true })
        {
            GiveUp(new MoveOutcome.MoveFailed("the writes to the slots during the copy exceed the buffer: move fewer at a time"));
            return false;
        }

        var isServing = _term.Allows(_host.ServingTerm, Now);
        if (isServing && !AwaitsUnpause)
        {
            return true;
        }

        // A pause of any length is no lack of progress.
        if (isServing)
        {
            _state.Progress.NoteActivity(Now);
        }

        if (_term.Failure is { } failure)
        {
            GiveUp(new MoveOutcome.MoveFailed(failure));
        }
        else if (_attempt?.Pause() is TransferAttemptResult.RetryableTransferFailure retry)
        {
            Retry(isServing ? "a CLIENT PAUSE has interrupted the handover" : retry.Reason);
        }

        return false;
    }

    private void AnnounceIfRulesAllow()
    {
        var placement = _host.Engine.Placement;
        if (!placement.AllowsMove(_host.Quorum.AnswerableOffset) || (placement.IsLearningFirst && Now - _startedAt < LearningWaitMaxMs))
        {
            _state.Progress.NoteActivity(Now);
            return;
        }

        _state.Enter(Announcing, Now);
        _host.Engine.Slots.SetOwnMove(Move, _host.NowMs);
        _host.Log.Info("Slots {0} begin to move", Move);
        AskSentinels();
    }

    private void AskSentinels() =>
        _sentinels.Ask(Stage switch { Announcing => SlotChangeKind.Begin, Deciding => SlotChangeKind.Complete, _ => SlotChangeKind.Cancel });

    private void Connect()
    {
        _connectAt = null;
        if (_host.Cluster.View.Find(Move.To)?.Master is { } master)
        {
            _relay = _host.Routes.RelayOf(master.Address);
            _host.Routes.Connect(
                new ConnectRequest(master.Host, master.Port, _host.Tls()), result => _host.Keyspace.Post(new TargetConnectResult(this, master, result)));
        }
        else
        {
            _connectAt = Now + FindTargetAgainAfterMs;
        }
    }

    private void OnConnected(ShardNode target, ConnectResult result)
    {
        if (Stage != Connecting)
        {
            result.Socket?.Dispose();
        }
        else if (result.IsConnected)
        {
            var link = new MoveLink(result.Socket, _host.Traffic, _pacer.RequestTurn);
            link.Introduce(_host.ProofFor(target));
            _target = (link, target.Address);
            _attempt = new SlotTransferAttempt(_host, Move, link, _state, _history, _pacer);
        }
        else
        {
            Retry(result.Error.Message);
        }
    }

    private void Advance()
    {
        switch (_attempt?.Advance())
        {
            case TransferAttemptResult.KeysDelivered:
                _state.Enter(Deciding, Now);
                AskSentinels();
                break;
            case TransferAttemptResult.RetryableTransferFailure retry:
                Retry(retry.Reason);
                break;
            case TransferAttemptResult.PermanentTransferFailure refusal:
                GiveUp(new MoveOutcome.MoveFailed(refusal.Reason));
                break;
        }
    }

    private void Retry(string reason)
    {
        if (_state.Progress.Failed(Now) is not { } delayMs)
        {
            GiveUpForLackOfProgress(reason);
            return;
        }

        if (reason != _state.Problem)
        {
            _host.Log.Warning("Retrying the move of slots {0}: {1}", Move, reason);
        }

        _state.Problem = reason;
        _state.Enter(Connecting, Now);
        CloseAttempt();
        _host.HoldRequests(false);
        _connectAt = Now + delayMs;
        _pacer.TickAfter(delayMs);
    }

    private void GiveUpForLackOfProgress(string reason) => GiveUp(new MoveOutcome.MoveFailed(
        $"no progress for {MoveProgress.StallTimeoutMs / 1000} s: "
            + $"{(reason.Length > 0 ? reason : "the target does not answer, or cannot keep up with the writes")}"));

    private void GiveUp(MoveOutcome outcome)
    {
        // The sentinels may still receive a request to complete the slot move. In that case, client requests for the moving slots stay paused until the
        // sentinels have decided.
        var mayComplete = Stage == Deciding;
        _state.GiveUp(outcome, Now);
        if (Stage == Over)
        {
            Release(outcome);
            return;
        }

        CloseAttempt();
        if (!mayComplete)
        {
            _host.HoldRequests(false);
        }

        AskSentinels();
    }

    private void End(MoveOutcome outcome)
    {
        _state.End(outcome, Now);
        _pauseMs = outcome is MoveOutcome.MoveSucceeded ? Now - _history.HeldSince : 0;
        Release(outcome);
    }

    /// <summary>
    /// Ends the slot move and frees its resources. The client requests that were paused for the move are answered first; the cleanup runs later, in a separate
    /// keyspace message.
    /// </summary>
    private void Release(MoveOutcome outcome)
    {
        _host.Engine.Slots.SetOwnMove(null, _host.NowMs);
        _host.Later(0, () => CleanUp(outcome));
    }

    private void CleanUp(MoveOutcome outcome)
    {
        CloseAttempt();
        if (outcome is MoveOutcome.MoveSucceeded)
        {
            _host.Log.Info("Slots {0} have moved, {1}; requests for them had to wait {2} ms at the end", Move, Plural.Of(_history.KeysSent, "key"), _pauseMs);
        }
        else
        {
            _host.Log.Warning("Slots {0} have not moved: {1}", Move, outcome.Reason);
        }

        _ended(this);
    }

    private void CloseAttempt()
    {
        _attempt?.Close();
        _attempt = null;
        _target = null;
    }

    private sealed record TargetConnectResult(SlotTransfer Transfer, ShardNode Target, ConnectResult Result) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => Transfer.OnConnected(Target, Result);
    }
}
