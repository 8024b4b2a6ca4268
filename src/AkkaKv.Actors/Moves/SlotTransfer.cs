using AkkaKv.Actors.DataNode;
using AkkaKv.Commands;
using AkkaKv.Commands.Cluster;
using AkkaKv.Commands.Host;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Moves;

/// <summary>
/// One move of slots to another shard, on the keyspace's turn: has the sentinels write down that it begins, sends the keys as they are at one moment and then every write, and when the other side is level
/// lets requests for these slots wait until the sentinels have given them to the other shard. Until that is decided the slots are this shard's: whatever fails before, nothing has happened.
/// </summary>
/// <remarks>Every step towards the handover is taken by a master that serves, in the term in which the move began (<see cref="SourceTerm"/>). Cancelling is safe for any master.</remarks>
internal sealed class SlotTransfer : IKeyspaceWork
{
    private const long AskEveryMs = 200;
    private const long RetryAfterMs = 100;
    private const long HoldMaxMs = 2_000;

    /// <summary>Time for the target's replica to catch up before writers are held for it again.</summary>
    private const long ReplicaRestMs = 1_000;

    /// <summary>So long the other side may take to become level by itself. After that writers are held up, a little at a time, so that the move ends however fast they are.</summary>
    private const long CatchUpMs = 200;
    private const long BrakeMs = 5;

    /// <summary>While there are clients, the copy rests as long after each piece as that has taken: two masters that copy at full speed leave a small machine no processor to serve them.</summary>
    private const int RestMs = 1;

    /// <summary>So long before the slots change hands routers are told of the move, so that they keep what they send until it is answered.</summary>
    private const long NoticeMs = 400;

    private readonly MoveHost _host;
    private readonly long _createdAtMs;
    private readonly long _startedAt;
    private readonly SourceTerm _term = new();
    private readonly MoveProgress _progress;
    private MoveFeed? _feed;
    private TargetFacts? _target;
    private SlotSize? _size;
    private Stage _outcome;
    private Stage _stage;
    private string _message = "";
    private long _askAt;
    private long _retryAt;
    private long _stageSince;
    private long _handOverFrom;
    private long _heldSince;
    private long _pauseMs;
    private long _keysSent;
    private int _attempt;
    private int _isTold;
    private long _commandsSeen;
    private volatile bool _rests;
    private bool _isMsetRefused;
    private bool _isStartRefused;
    private bool _isChecked;
    private bool _isCancelWanted;

    public SlotTransfer(MoveHost host, SlotMove move)
    {
        (_host, Move) = (host, move);
        (_createdAtMs, _startedAt, _stageSince) = (host.NowMs, Now, Now);
        _progress = new MoveProgress(Now);
        _attempt = host.Machine.Random.Next(1000);
    }

    private enum Stage
    {
        Starting,
        Announcing,
        Connecting,
        Clearing,
        Checking,
        Measuring,
        Copying,
        Following,
        AwaitingReplica,
        HandingOver,
        Deciding,
        Cancelling,
        Succeeded,
        Failed,
        Cancelled,
    }

    public SlotMove Move { get; }

    /// <summary>Whether nothing more is going to happen.</summary>
    public bool IsOver => _stage >= Stage.Succeeded;

    /// <summary>Whether the slots are the other shard's now.</summary>
    public bool HasSucceeded => _stage == Stage.Succeeded;

    /// <summary>Whether it has ended without effect, and no operator asked for that.</summary>
    public bool HasFailed => _stage == Stage.Failed;

    /// <summary>For operators.</summary>
    public SlotMoveReport Report => new(
        Move,
        _createdAtMs,
        _createdAtMs + _progress.ActiveAt - _startedAt,
        _stage switch
        {
            < Stage.Copying => "connecting",
            Stage.Copying => "snapshotting",
            Stage.Following => "replicating",
            Stage.AwaitingReplica or Stage.HandingOver => "failover-paused",
            Stage.Deciding => "failover-granted",
            Stage.Cancelling => "cancelling",
            Stage.Succeeded => "success",
            Stage.Failed => "failed",
            _ => "cancelled",
        },
        _message,
        _feed?.KeyCount ?? _keysSent,
        _feed?.UnsentBytes ?? 0,
        _pauseMs)
    {
        IsBeingChecked = !_isChecked && !IsOver,
    };

    private long Now => _host.Now;

    private CommandEngine Engine => _host.Engine;

    private ClusterState Cluster => _host.Engine.Cluster!;

    /// <summary>Begins, after the command that asked for it.</summary>
    public void Start() => _host.Later(0, Tick);

    /// <summary>The operator does not want it any more. False: that comes too late, because the sentinels are deciding or it is ending already.</summary>
    public bool Cancel()
    {
        if (_stage >= Stage.Deciding || _isCancelWanted)
            return false;

        // Requests that wait for the move cannot be executed inside the operator's command.
        _isCancelWanted = true;
        _host.Later(0, Tick);
        return true;
    }

    /// <summary>The node is a master no longer: the next one ends what is left of the move.</summary>
    public void RoleLost() =>
        End(Stage.Failed, $"this node is no longer the master of its shard{(_stage == Stage.Deciding ? "; the sentinels may still complete the move, see CLUSTER SHARDS" : "")}");

    /// <summary>There is a newer slot map.</summary>
    public void OnMap(SlotMap map)
    {
        var isUnderWay = map.Moves.Contains(Move);
        switch (_stage)
        {
            case Stage.Starting:
                break;
            case Stage.Announcing when isUnderWay:
                _handOverFrom = Now + NoticeMs;
                Enter(Stage.Connecting);
                Connect();
                break;
            case Stage.Announcing:
            case Stage.Deciding when isUnderWay:
                if (MayGoOn())
                    Ask();
                break;
            case Stage.Cancelling when isUnderWay:
                Ask();
                break;
            case Stage.Deciding or Stage.Cancelling when map.OwnerOf(Move.Slots[0].First) == Move.To:
                End(Stage.Succeeded, "");
                break;
            case Stage.Cancelling:
                End(_outcome, _message);
                break;
            default:
                if (!isUnderWay && !IsOver)
                    End(Stage.Failed, "the sentinels have ended the move");
                break;
        }
    }

    /// <summary>To be called several times a second, and whenever a time is over that was asked for.</summary>
    public void Tick()
    {
        if (IsOver || (_stage != Stage.Cancelling && !MayGoOn()))
            return;
        if (_stage == Stage.Starting)
            Announce();
        else if (_stage < Stage.Deciding && _progress.IsStalled(Now))
            GiveUpForLackOfProgress(_stage == Stage.Announcing ? "the sentinels do not answer" : _message);
        else if (_stage is Stage.Announcing or Stage.Deciding or Stage.Cancelling && Now >= _askAt)
            Ask();
        else if (_stage == Stage.Connecting && _feed is null && _retryAt > 0 && Now >= _retryAt)
            Connect();
        else
            Advance();
    }

    /// <inheritdoc/>
    public void Execute(KeyspaceTurn turn)
    {
        var commands = Engine.Statistics.CommandsProcessed;
        (_rests, _commandsSeen) = (_stage is Stage.Measuring or Stage.Copying && commands != _commandsSeen, commands);
        Volatile.Write(ref _isTold, 0);
        if (_stage < Stage.Deciding && MayGoOn())
            Advance();
    }

    /// <summary>
    /// There is more to do, on the keyspace's turn. It is told from another thread: whoever brings a client's request executes what is in the mailbox, and would be kept from its other clients.
    /// </summary>
    public void GoOn()
    {
        if (Interlocked.Exchange(ref _isTold, 1) != 0)
            return;
        if (_rests)
            _host.Machine.Workers.RunAfter(TimeSpan.FromMilliseconds(RestMs), TellKeyspace);
        else
            _host.Machine.Workers.Run(TellKeyspace);
    }

    private void TellKeyspace() => _host.Keyspace.Post(this);

    /// <summary>Whether a step may be taken now. Gives the move up if none ever may.</summary>
    private bool MayGoOn()
    {
        if (_isCancelWanted)
        {
            GiveUp("cancelled by an operator", Stage.Cancelled);
            return false;
        }

        if (_term.Allows(_host.ServingTerm, Now))
            return true;
        if (_term.Failure is { } failure)
            GiveUp(failure);
        return false;
    }

    private void Announce()
    {
        Enter(Stage.Announcing);
        Engine.Slots.SetOwnMove(Move, _host.NowMs);
        _host.Log.Info("Slots {0} begin to move", Move);
        Ask();
    }

    private void Advance()
    {
        if (_feed is not { } feed || _stage >= Stage.Deciding)
            return;

        // A target may say why before it hangs up.
        if (feed.TakeReplies() is { } error)
        {
            OnError(feed, error);
            return;
        }

        if (!feed.IsUsable(out var reason))
        {
            Retry(reason);
            return;
        }

        switch (_stage)
        {
            case Stage.Clearing when feed.Unanswered == 0 && !_isStartRefused:
                feed.SendProbe();
                feed.Ask("INFO", "memory", "replication", "keyspace");
                Enter(Stage.Checking);
                break;
            case Stage.Checking when feed.Unanswered == 0:
                Check(feed);
                break;
            case Stage.Measuring:
                Measure(feed);
                break;
            case Stage.Copying or Stage.Following when feed.IsOverrun:
                GiveUp("more was written to the slots than can be kept while they are copied: move fewer at a time");
                break;
            case Stage.Copying:
                Copy(feed);
                break;
            case Stage.Following:
                Follow(feed);
                break;
            case Stage.AwaitingReplica when feed.Unanswered == 0:
                OnReplicaCount(feed);
                break;
            case Stage.HandingOver when feed.Unanswered == 0:
                // From here on only the sentinels know who has the slots.
                Enter(Stage.Deciding);
                Ask();
                break;
            case Stage.AwaitingReplica or Stage.HandingOver when Now - _heldSince >= HoldMaxMs:
                Retry("the target has not confirmed everything in time");
                break;
        }
    }

    private void Connect()
    {
        _retryAt = 0;
        if (Cluster.View.Find(Move.To)?.Master is not { } master)
        {
            _retryAt = Now + RetryAfterMs;
            return;
        }

        _host.Machine.Network.Connect(new ConnectRequest(master.Host, master.Port, _host.Tls()), result => _host.Keyspace.Post(
            result.IsConnected ? new Connected(this, new MoveLink(result.Socket, _host.Traffic, GoOn)) : new NotConnected(this, result.Error.Message)));
    }

    private void OnConnected(MoveLink link)
    {
        if (_stage != Stage.Connecting || _feed is not null)
        {
            link.Close();
            return;
        }

        _feed = new MoveFeed(_host, Move, link);
        link.StartReceiving();
        foreach (var login in _host.Login())
            _feed.Send(login);
        SendStart(_feed);
        Enter(Stage.Clearing);
    }

    private void SendStart(MoveFeed feed)
    {
        _isStartRefused = false;
        feed.Send("CLUSTER", "IMPORTSLOTS", "START", Move.Id);
    }

    private void OnError(MoveFeed feed, string error)
    {
        var reason = $"the target says: {error}";

        // The new master has not heard of the move yet, or has something left of an earlier one.
        if (_stage == Stage.Clearing && error.StartsWith("TRYAGAIN", StringComparison.Ordinal))
        {
            (_message, _isStartRefused) = (reason, true);
            _host.Later(10, () =>
            {
                if (_feed == feed)
                    SendStart(feed);
            });
        }
        else if (!_isMsetRefused && error.Contains("'mset'", StringComparison.OrdinalIgnoreCase))
        {
            // It may be renamed there, or not allowed to this node's user.
            _isMsetRefused = true;
            Retry(reason);
        }
        else if (TargetErrors.AdviceFor(error) is { } advice)
        {
            GiveUp($"{reason} ({advice})");
        }
        else
        {
            Retry(reason);
        }
    }

    private void Check(MoveFeed feed)
    {
        // A user without INFO can still move slots. A full target then shows by its OOM.
        _target = feed.Answer.StartsWith('-') ? new TargetFacts(RoomBytes: null, _host.Quorum.IsOn) : TargetFacts.Read(feed.Answer);
        if (_target.Refusal(Engine.Store.UsedMemory) is null)
        {
            BeginCopy(feed);
            return;
        }

        _size = new SlotSize(Engine.Store, Move);
        Enter(Stage.Measuring);
        GoOn();
    }

    private void Measure(MoveFeed feed)
    {
        if (_size!.Continue() is not { } bytes)
        {
            _progress.Worked(Now);
            GoOn();
        }
        else if (_target!.Refusal(bytes) is { } refusal)
        {
            GiveUp(refusal);
        }
        else
        {
            BeginCopy(feed);
        }
    }

    private void BeginCopy(MoveFeed feed)
    {
        if (!feed.TryBeginCopy(gathersStrings: !_isMsetRefused))
        {
            _message = "too many snapshots are in progress at this node";
            _host.Later(RetryAfterMs, Tick);
            return;
        }

        _host.Streams.Moving = this;
        (_size, _isChecked) = (null, true);
        Enter(Stage.Copying);
        GoOn();

        // Resumes a CLUSTER SETSLOT that waits for the checks.
        Engine.Slots.SetOwnMove(Move, _host.NowMs);
    }

    private void Copy(MoveFeed feed)
    {
        if (!feed.HasRoom)
            return;
        var isComplete = feed.CopySome();
        _progress.Worked(Now);
        _progress.Reached((int)_stage, feed.KeyCount, Now);
        if (isComplete)
            Enter(Stage.Following);
        GoOn();
    }

    private void Follow(MoveFeed feed)
    {
        feed.SendWrites();

        // Passing writes on is progress only while the target gains on the writers.
        _progress.Reached((int)_stage, -feed.Backlog, Now);
        if (Now < _handOverFrom)
        {
            _stageSince = Now;
            return;
        }

        if (feed.IsNearlyLevel)
        {
            HandOver(feed);
            return;
        }

        if (Now - _stageSince < CatchUpMs)
            return;

        // Writers are faster than the other side: they wait every other moment.
        Engine.Slots.Hold(!Cluster.IsHolding, _host.NowMs);
        _host.Later(BrakeMs, Tick);
    }

    private void HandOver(MoveFeed feed)
    {
        Engine.Slots.Hold(true, _host.NowMs);
        _heldSince = Now;
        feed.SendRest();

        // With a quorum its replies say that a majority has everything; otherwise one replica is to have it, if there is one.
        if (!_target!.HasQuorum && Cluster.View.Find(Move.To)?.Replicas.Any(replica => !replica.IsDown) == true)
        {
            feed.Ask("WAIT", "1", "500");
            Enter(Stage.AwaitingReplica);
        }
        else
        {
            SendEnd(feed);
        }
    }

    private void OnReplicaCount(MoveFeed feed)
    {
        var answer = feed.Answer.TrimEnd();
        if (answer.StartsWith('-'))
        {
            OnError(feed, answer[1..]);
        }
        else if (answer == ":0")
        {
            (_message, _handOverFrom) = ("no replica of the target has confirmed the keys", Now + ReplicaRestMs);
            Enter(Stage.Following);
            Engine.Slots.Hold(false, _host.NowMs);
        }
        else
        {
            SendEnd(feed);
        }
    }

    private void SendEnd(MoveFeed feed)
    {
        feed.Send("CLUSTER", "IMPORTSLOTS", "END", Move.Id);
        feed.SendProbe();
        Enter(Stage.HandingOver);
    }

    /// <summary>Takes a piece of what is propagated here.</summary>
    public void Append(ReadOnlySpan<byte> bytes) => _feed?.Append(bytes);

    /// <summary>What was propagated is whole.</summary>
    public void EndOfCommand()
    {
        _feed?.EndOfCommand();
        if (_stage == Stage.Following && _feed is { HasWrites: true })
            GoOn();
    }

    private void Ask()
    {
        var kind = _stage switch { Stage.Announcing => SlotChangeKind.Begin, Stage.Deciding => SlotChangeKind.Complete, _ => SlotChangeKind.Cancel };

        // The one that has made the last change needs one round less for the next one.
        if (_askAt > 0 && Now >= _askAt)
            _attempt++;
        _askAt = Now + AskEveryMs;
        if (Cluster.View.Map is { } map)
            _host.Ask(new SlotChange(map.Version, kind, Move), _attempt);
    }

    private void Retry(string reason)
    {
        if (_progress.Failed(Now) is not { } delayMs)
        {
            GiveUpForLackOfProgress(reason);
            return;
        }

        if (reason != _message)
            _host.Log.Warning("Slots {0} move anew: {1}", Move, reason);
        _message = reason;
        Enter(Stage.Connecting);
        Disconnect();
        _retryAt = Now + delayMs;
        _host.Later(delayMs, Tick);
    }

    private void GiveUpForLackOfProgress(string reason) =>
        GiveUp($"no progress for {MoveProgress.PatienceMs / 1000} s: {(reason.Length > 0 ? reason : "the target does not answer, or cannot keep up with the writes")}");

    private void GiveUp(string reason, Stage outcome = Stage.Failed)
    {
        if (_stage <= Stage.Announcing)
        {
            End(outcome, reason);
            return;
        }

        // A request to complete the move may be on its way, so the slots stay held until the sentinels have decided.
        var mayComplete = _stage == Stage.Deciding;
        (_message, _outcome) = (reason, outcome);
        Enter(Stage.Cancelling);
        Disconnect(keepsHold: mayComplete);
        Ask();
    }

    private void End(Stage outcome, string message)
    {
        _message = message;
        _pauseMs = outcome == Stage.Succeeded ? Now - _heldSince : 0;
        Enter(outcome);
        Engine.Slots.SetOwnMove(null, _host.NowMs);

        // Who has waited is answered first.
        _host.Later(0, CleanUp);
    }

    private void CleanUp()
    {
        Disconnect(keepsHold: true);
        if (_stage == Stage.Succeeded)
            _host.Log.Info("Slots {0} have moved, {1} keys; requests for them had to wait {2} ms at the end", Move, _keysSent, _pauseMs);
        else
            _host.Log.Warning("Slots {0} have not moved: {1}", Move, _message);
        _host.Ended(this);
    }

    private void Disconnect(bool keepsHold = false)
    {
        if (_host.Streams.Moving == this)
            _host.Streams.Moving = null;
        _keysSent = _feed?.KeyCount ?? _keysSent;
        _feed?.Close();
        (_feed, _size) = (null, null);
        if (!keepsHold)
            Engine.Slots.Hold(false, _host.NowMs);
    }

    private void Enter(Stage stage)
    {
        (_stage, _stageSince, _askAt) = (stage, Now, 0);
        _progress.Reached((int)stage, long.MinValue, Now);
    }

    private sealed record Connected(SlotTransfer Transfer, MoveLink Link) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn) => Transfer.OnConnected(Link);
    }

    private sealed record NotConnected(SlotTransfer Transfer, string Reason) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn)
        {
            if (Transfer is { _stage: Stage.Connecting, _feed: null })
                Transfer.Retry(Reason);
        }
    }
}
