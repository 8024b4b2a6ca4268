using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.DataNode;
using AkkaKv.Commands;
using AkkaKv.Commands.Cluster;
using AkkaKv.Commands.Host;
using AkkaKv.Network;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Moves;

/// <summary>
/// One move of slots to another shard, on the keyspace's turn: has the sentinels write down that it begins, sends the keys as they are at one moment and then every write, and when the other side is level
/// lets requests for these slots wait until the sentinels have given them to the other shard. Until that is decided the slots are this shard's: whatever fails before, nothing has happened.
/// </summary>
internal sealed class SlotTransfer : IKeyspaceWork
{
    private const long AskEveryMs = 200;
    private const long RetryAfterMs = 100;
    private const long PatienceMs = 30_000;
    private const long HoldMaxMs = 2_000;

    /// <summary>So long the other side may take to become level by itself. After that writers are held up, a little at a time, so that the move ends however fast they are.</summary>
    private const long CatchUpMs = 200;
    private const long BrakeMs = 5;

    /// <summary>While there are clients, the copy rests as long after each piece as that has taken: two masters that copy at full speed leave a small machine no processor to serve them.</summary>
    private const int RestMs = 1;

    /// <summary>So long before the slots change hands routers are told of the move, so that they keep what they send until it is answered.</summary>
    private const long NoticeMs = 400;

    private readonly MoveHost _host;
    private readonly long _createdAtMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
    private readonly long _startedAt = Now;
    private MoveFeed? _feed;
    private Stage _stage;
    private string _message = "";
    private long _askAt;
    private long _retryAt;
    private long _stageSince = Now;
    private long _announcedAt;
    private long _lastProgressAt = Now;
    private long _heldSince;
    private long _pauseMs;
    private long _keysSent;
    private int _attempt = RandomNumberGenerator.GetInt32(1000);
    private int _isTold;
    private long _commandsSeen;
    private volatile bool _rests;
    private bool _isMsetRefused;

    public SlotTransfer(MoveHost host, SlotMove move) => (_host, Move) = (host, move);

    private enum Stage
    {
        Announcing,
        Connecting,
        Clearing,
        Copying,
        Following,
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

    /// <summary>For operators.</summary>
    public SlotMoveReport Report => new(
        Move,
        _createdAtMs,
        _createdAtMs + _lastProgressAt - _startedAt,
        _stage switch
        {
            Stage.Announcing or Stage.Connecting or Stage.Clearing => "connecting",
            Stage.Copying => "snapshotting",
            Stage.Following => "replicating",
            Stage.HandingOver => "failover-paused",
            Stage.Deciding => "failover-granted",
            Stage.Cancelling => "cancelling",
            Stage.Succeeded => "success",
            Stage.Failed => "failed",
            _ => "cancelled",
        },
        _message,
        _feed?.KeyCount ?? _keysSent,
        _feed?.UnsentBytes ?? 0,
        _pauseMs);

    private static long Now => Environment.TickCount64;

    private CommandEngine Engine => _host.Engine;

    private ClusterState Cluster => _host.Engine.Cluster!;

    /// <summary>Begins.</summary>
    public void Start()
    {
        Engine.Slots.SetOwnMove(Move, _host.NowMs);
        _host.Log.Info("Slots {0} begin to move", Move);
        Ask(SlotChangeKind.Begin);
    }

    /// <summary>The operator does not want it any more. What the sentinels are deciding already they decide.</summary>
    public void Cancel()
    {
        if (_stage == Stage.Announcing)
            End(Stage.Cancelled, "cancelled by an operator");
        else if (_stage < Stage.Deciding)
            GiveUp("cancelled by an operator");
    }

    /// <summary>The node is a master no longer: the next one ends what is left of the move.</summary>
    public void RoleLost() => End(Stage.Failed, "this node is no longer the master of its shard");

    /// <summary>There is a newer slot map.</summary>
    public void OnMap(SlotMap map)
    {
        var isUnderWay = map.Moves.Contains(Move);
        switch (_stage)
        {
            case Stage.Announcing when isUnderWay:
                _announcedAt = Now;
                Enter(Stage.Connecting);
                Connect();
                break;
            case Stage.Announcing:
                Ask(SlotChangeKind.Begin);
                break;
            case Stage.Deciding when isUnderWay:
                Ask(SlotChangeKind.Complete);
                break;
            case Stage.Deciding when map.OwnerOf(Move.Slots[0].First) == Move.To:
                End(Stage.Succeeded, "");
                break;
            case Stage.Cancelling when !isUnderWay:
                End(_message.StartsWith("cancelled", StringComparison.Ordinal) ? Stage.Cancelled : Stage.Failed, _message);
                break;
            case Stage.Cancelling:
                Ask(SlotChangeKind.Cancel);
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
        if (IsOver)
            return;
        if (_stage is Stage.Announcing or Stage.Deciding or Stage.Cancelling && Now >= _askAt)
            Ask(_stage switch { Stage.Announcing => SlotChangeKind.Begin, Stage.Deciding => SlotChangeKind.Complete, _ => SlotChangeKind.Cancel });
        if (_stage == Stage.Announcing && Now - _lastProgressAt >= PatienceMs)
            End(Stage.Failed, "the sentinels do not answer");
        else if (_stage is > Stage.Announcing and < Stage.Deciding && Now - _lastProgressAt >= PatienceMs)
            GiveUp($"no progress for {PatienceMs / 1000} s: {_message}");
        else if (_stage == Stage.Connecting && _feed is null && _retryAt > 0 && Now >= _retryAt)
            Connect();
        else
            Advance();
    }

    /// <inheritdoc/>
    public void Execute(KeyspaceTurn turn)
    {
        var commands = Engine.Statistics.CommandsProcessed;
        (_rests, _commandsSeen) = (_stage == Stage.Copying && commands != _commandsSeen, commands);
        Volatile.Write(ref _isTold, 0);
        if (!IsOver)
            Advance();
    }

    /// <summary>
    /// There is more to do, on the keyspace's turn. It is told from another thread: whoever brings a client's request executes what is in the mailbox, and would be kept from its other clients.
    /// </summary>
    public void GoOn()
    {
        if (Interlocked.Exchange(ref _isTold, 1) == 0)
            ThreadPool.UnsafeQueueUserWorkItem(static transfer => transfer.TellKeyspace(), this, preferLocal: false);
    }

    private void TellKeyspace()
    {
        // No timer is that exact.
        if (_rests)
            Thread.Sleep(RestMs);
        _host.Keyspace.Tell(this, ActorRefs.NoSender);
    }

    private void Advance()
    {
        if (_feed is not { } feed)
            return;
        if (_stage is > Stage.Connecting and < Stage.Deciding)
        {
            if (!feed.IsUsable(out var reason))
            {
                Retry(reason);
                return;
            }

            if (feed.TakeError() is { } error)
            {
                OnError(error);
                return;
            }
        }

        switch (_stage)
        {
            case Stage.Clearing when feed.Unanswered == 0:
                BeginCopy();
                break;
            case Stage.Copying:
                Copy(feed);
                break;
            case Stage.Following:
                Follow(feed);
                break;
            case Stage.HandingOver when feed.Unanswered == 0:
                // From here on only the sentinels know who has the slots.
                Enter(Stage.Deciding);
                Ask(SlotChangeKind.Complete);
                break;
            case Stage.HandingOver when Now - _heldSince >= HoldMaxMs:
                Retry("the new master has not confirmed everything in time");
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

        // Not on this thread, which is the keyspace's.
        _ = Task.Run(async () =>
        {
            try
            {
                var connected = await Connector.ConnectAsync(master.Host, master.Port, _host.Tls()).ConfigureAwait(false);
                _host.Keyspace.Tell(new Connected(this, new MoveLink(connected, _host.Traffic, GoOn)), ActorRefs.NoSender);
            }
            catch (Exception problem) when (Connector.IsFailure(problem))
            {
                _host.Keyspace.Tell(new NotConnected(this, problem.Message), ActorRefs.NoSender);
            }
        });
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
        _feed.Send("CLUSTER", "IMPORTSLOTS", "START", Move.Id);
        Enter(Stage.Clearing);
    }

    private void OnError(string error)
    {
        // The new master has not heard of the move yet, or has something left of an earlier one.
        if (_stage == Stage.Clearing && error.StartsWith("TRYAGAIN", StringComparison.Ordinal))
        {
            _message = error;
            _host.Later(10, () =>
            {
                if (_stage == Stage.Clearing)
                    _feed?.Send("CLUSTER", "IMPORTSLOTS", "START", Move.Id);
            });
            return;
        }

        // It may be renamed there, or not allowed to this node's user.
        _isMsetRefused |= error.Contains("'mset'", StringComparison.OrdinalIgnoreCase);
        Retry($"the new master says: {error}");
    }

    private void BeginCopy()
    {
        if (!_feed!.TryBeginCopy(gathersStrings: !_isMsetRefused))
        {
            _host.Later(RetryAfterMs, Tick);
            return;
        }

        _host.Streams.Moving = this;
        Enter(Stage.Copying);
        GoOn();
    }

    private void Copy(MoveFeed feed)
    {
        if (feed.IsOverrun)
        {
            GiveUp("more was written to the slots than can be kept while they are copied: move fewer at a time");
            return;
        }

        if (!feed.HasRoom)
            return;
        _lastProgressAt = Now;
        if (feed.CopySome())
            Enter(Stage.Following);
        GoOn();
    }

    private void Follow(MoveFeed feed)
    {
        if (feed.SendWrites())
            _lastProgressAt = Now;
        if (Now - _announcedAt < NoticeMs)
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
        feed.SendWrites(everything: true);

        // With a quorum its replies say that a majority has everything; otherwise one replica is to have it, if there is one.
        if (!_host.HasQuorum() && Cluster.View.Find(Move.To)!.Replicas.Any(replica => !replica.IsDown))
            feed.Send("WAIT", "1", "500");
        feed.Send("CLUSTER", "IMPORTSLOTS", "END", Move.Id);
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

    private void Ask(SlotChangeKind kind)
    {
        // The one that has made the last change needs one round less for the next one.
        if (_askAt > 0 && Now >= _askAt)
            _attempt++;
        _askAt = Now + AskEveryMs;
        if (Cluster.View.Map is { } map)
            _host.Ask(new SlotChange(map.Version, kind, Move), _attempt);
    }

    private void Retry(string reason)
    {
        if (reason != _message)
            _host.Log.Warning("Slots {0} move anew: {1}", Move, reason);
        _message = reason;
        Disconnect();
        Enter(Stage.Connecting, isProgress: false);
        _retryAt = Now + RetryAfterMs;
        _host.Later(RetryAfterMs, Tick);
    }

    private void GiveUp(string reason)
    {
        _message = reason;
        Disconnect();
        Enter(Stage.Cancelling);
        Ask(SlotChangeKind.Cancel);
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
        Disconnect(isDecided: true);
        if (_stage == Stage.Succeeded)
            _host.Log.Info("Slots {0} have moved, {1} keys; requests for them had to wait {2} ms at the end", Move, _keysSent, _pauseMs);
        else
            _host.Log.Warning("Slots {0} have not moved: {1}", Move, _message);
        _host.Ended();
    }

    private void Disconnect(bool isDecided = false)
    {
        if (_host.Streams.Moving == this)
            _host.Streams.Moving = null;
        _keysSent = _feed?.KeyCount ?? _keysSent;
        _feed?.Close();
        _feed = null;
        if (!isDecided)
            Engine.Slots.Hold(false, _host.NowMs);
    }

    private void Enter(Stage stage, bool isProgress = true)
    {
        (_stage, _stageSince, _askAt) = (stage, Now, 0);
        if (isProgress)
            _lastProgressAt = Now;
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
