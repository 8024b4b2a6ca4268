using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Operations;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;

namespace AkkaKv.Actors.SentinelNode;

/// <summary>
/// <c>/user/sentinel/NAME</c>: hosts the <see cref="MasterMonitor"/> of one master. It turns messages, bytes and timers into the monitor's inputs and
/// performs its effects in order; where an effect must be durable first, the rest waits until the parent has written it.
/// </summary>
internal sealed class MonitorActor : HandlerActor, IWithTimers
{
    /// <summary>For so long everything waits for the disk; then what says nothing new goes on, for a full disk must not make a master look dead or end its lease.</summary>
    private const long DiskPatienceMs = 100;

    private readonly Machine _machine = Context.GetMachine();
    private readonly MasterMonitor _monitor;
    private readonly TrafficCounters _traffic;
    private readonly TlsContext? _tls;
    private readonly Func<long> _slotMap;
    private readonly SentinelOutbox _outbox = new();
    private readonly Queue<object> _todo = new();
    private readonly Dictionary<int, InstanceConnection> _links = [];
    private readonly HashSet<int> _connecting = [];
    private readonly Dictionary<InstanceAddress, IActorRef> _masters = [];
    private long _timerAt = long.MaxValue;
    private long _lastTicket;
    private long _awaitedTicket;
    private long _awaitedSince;
    private bool _isDiskLate;
    private string _leaseholder = "";

    public MonitorActor(Func<MasterMonitor> create, TlsContext? tls, TrafficCounters traffic, Func<long> slotMap)
    {
        _slotMap = slotMap;
        _monitor = create();
        _traffic = traffic;
        _tls = tls;
        Receive<LeaseMessageArrived>(OnLeaseMessage);
        Receive<SentinelInput>(Step);
        Receive<PeerMessage>(message => Step(new PeerMessageArrived(message)));
        Receive<Deadline>(_ => OnDeadline());
        Receive<LinkReply>(OnReply);
        Receive<LinkEnded>(OnLinkEnded);
        Receive<ConnectEnded>(OnConnectEnded);
        Receive<StatePersisted>(OnPersisted);
        Receive<StateNotPersisted>(OnNotPersisted);
        Receive<ExecuteCommand>(OnCommand);
        Receive<DescribeMaster>(_ => Sender.Tell(MasterReport.Of(_monitor, _machine.Clock.SentinelMs())));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>How to make one; the monitor is created in the actor, and never leaves it.</summary>
    /// <param name="create">Creates the monitor.</param>
    /// <param name="tls">Instances are connected to with TLS, by these certificates; null: without.</param>
    /// <param name="traffic">Counts the bytes of the links.</param>
    /// <param name="slotMap">The version of the slot map that the sentinel has accepted last.</param>
    public static Props Props(Func<MasterMonitor> create, TlsContext? tls, TrafficCounters traffic, Func<long> slotMap) =>
        Akka.Actor.Props.Create(() => new MonitorActor(create, tls, traffic, slotMap));

    /// <inheritdoc/>
    protected override void PreStart() => Step(TimePassed.Instance);

    /// <inheritdoc/>
    protected override void PostStop()
    {
        foreach (var connection in _links.Values)
            connection.Drop();
    }

    private void Step(SentinelInput input)
    {
        _monitor.Step(_machine.Clock.SentinelMs(), input, _outbox);
        Flush();
    }

    /// <summary>The reply takes its place behind the effects of the command: a vote is not answered before it is written down.</summary>
    private void OnCommand(ExecuteCommand command)
    {
        var output = new OutputBuffer();
        var reply = new ReplyWriter(output) { RespVersion = command.RespVersion };
        MasterCommands.Execute(_monitor, _machine.Clock.SentinelMs(), command.Request, reply, _outbox);
        var isChange = _outbox.Any(effect => effect is Persist);
        TakeOver();
        PerformOrKeep(new HeldAnswer(new CommandAnswered(command.Ticket, _monitor.Name, output.ToArray()), isChange, command.Request.Is(1, "is-master-down-by-addr")));
        output.Clear();
        Perform();
        ScheduleDeadline();
    }

    private void OnLeaseMessage(LeaseMessageArrived arrived)
    {
        if (arrived.Message is LeaseRequest request)
            _masters[request.Address] = Sender;
        Step(arrived);
    }

    private void OnReply(LinkReply reply)
    {
        if (reply.Tag == CommandTag.Opinion && reply.Value is { Kind: RespKind.Array, Items.Count: 3 } opinion)
        {
            var leader = opinion[1].Text;
            Step(new OpinionArrived(reply.Link, opinion[0].Integer == 1, leader == "*" ? "" : leader, opinion[2].Integer));
        }
        else
        {
            Step(new ReplyArrived(reply.Link, reply.Tag, KindOf(reply.Value), TextOf(reply.Value)));
        }
    }

    private void OnPersisted(StatePersisted persisted)
    {
        if (persisted.Ticket == _awaitedTicket)
            (_awaitedTicket, _isDiskLate) = (0, false);
        Perform();
    }

    /// <summary>Who has changed something hears that it may be forgotten, instead of nothing for as long as the disk is full. Votes are withheld.</summary>
    private void OnNotPersisted(StateNotPersisted failed)
    {
        if (_awaitedTicket == 0)
            return;
        _isDiskLate = true;
        for (var count = _todo.Count; count > 0; count--)
        {
            var effect = _todo.Dequeue();
            if (effect is HeldAnswer { IsChange: true, IsVote: false } answer)
                Context.Parent.Tell(answer.Answered with { Reply = Encoding.UTF8.GetBytes($"-{SentinelCommands.NotSaved(failed.Problem)}\r\n") });
            else
                PerformOrKeep(effect);
        }
    }

    private void Flush()
    {
        TakeOver();
        Perform();
        ScheduleDeadline();
    }

    private void TakeOver()
    {
        if (!_isDiskLate && _awaitedTicket != 0 && _machine.Clock.SentinelMs() - _awaitedSince >= DiskPatienceMs)
        {
            _isDiskLate = true;
            // What waits already comes first: a PING is not understood before AUTH.
            for (var count = _todo.Count; count > 0; count--)
                PerformOrKeep(_todo.Dequeue());
        }
        foreach (var effect in _outbox)
            PerformOrKeep(effect);
        _outbox.Clear();
    }

    private void PerformOrKeep(object effect)
    {
        if (_isDiskLate && SaysNothingNew(effect))
            Perform(effect);
        else
            _todo.Enqueue(effect);
    }

    /// <summary>Whether it may be done before what the monitor has decided since is written down: a restart would forget nothing that somebody was told.</summary>
    private bool SaysNothingNew(object effect) => effect switch
    {
        OpenLink or CloseLink => true,
        SendCommand send => send.Tag is CommandTag.Introduction or CommandTag.Ping or CommandTag.Info,
        GrantLease grant => grant.Grant.RunId == _leaseholder,
        HeldAnswer answer => !answer.IsChange && !answer.IsVote,
        _ => false,
    };

    private void Perform()
    {
        while (_awaitedTicket == 0 && _todo.TryDequeue(out var effect))
            Perform(effect);
    }

    private void Perform(object effect)
    {
        switch (effect)
        {
            case OpenLink open:
                Open(open);
                break;
            case CloseLink close:
                Close(close.Link);
                break;
            case SendCommand send:
                if (_links.TryGetValue(send.Link, out var connection))
                    connection.SendCommand(send.Tag, send.Arguments);
                break;
            case GrantLease grant:
                _leaseholder = grant.Grant.RunId;
                _masters[grant.Address].Tell(_slotMap() is var version && version > 0 ? grant.Grant with { SlotMap = version } : grant.Grant);
                break;
            case Persist persist:
                _awaitedTicket = ++_lastTicket;
                _awaitedSince = _machine.Clock.SentinelMs();
                Context.Parent.Tell(new PersistState(persist.State, _awaitedTicket));
                break;
            case HeldAnswer answer:
                Context.Parent.Tell(answer.Answered);
                break;
            default:
                // Messages to peers, events, announcements and replies: the parent knows to whom.
                Context.Parent.Tell(effect);
                break;
        }
    }

    private void Open(OpenLink open)
    {
        _connecting.Add(open.Link);
        var self = Self;
        _machine.Network.Connect(new ConnectRequest(open.Address.Host, open.Address.Port, _tls), result => self.Tell(new ConnectEnded(open, result), ActorRefs.NoSender));
    }

    private void OnConnectEnded(ConnectEnded ended)
    {
        var (link, host, result) = (ended.Open.Link, ended.Open.Address.Host, ended.Result);
        if (!_connecting.Remove(link))
        {
            // The monitor has stopped waiting for it.
            result.Socket?.Dispose();
            return;
        }
        if (result.Socket is not { } socket)
        {
            Step(new LinkLost(link, result.Error is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? LinkFailure.Refused : LinkFailure.Unreachable));
            return;
        }
        var (remote, local) = (socket.RemoteEndPoint.Address, socket.LocalEndPoint.Address);
        var connection = new InstanceConnection(socket, _traffic, link, Self);
        _links.Add(link, connection);
        connection.StartReceiving();
        if (!IPAddress.TryParse(host, out _))
            Step(new HostReached(host, remote.ToString()));
        Step(new LinkOpened(link) { LocalHost = local.ToString() });
    }

    private void OnLinkEnded(LinkEnded ended)
    {
        if (_links.Remove(ended.Link))
            Step(new LinkLost(ended.Link, LinkFailure.Reset));
    }

    private void Close(int link)
    {
        _connecting.Remove(link);
        if (_links.Remove(link, out var connection))
            connection.Drop();
    }

    /// <summary>Most steps leave the deadline where it is, or put it off. A timer that comes too early costs one step, which is less than a new one for each.</summary>
    private void ScheduleDeadline()
    {
        if (_monitor.NextDeadline >= _timerAt)
            return;
        _timerAt = _monitor.NextDeadline;
        Timers.StartSingleTimer(Deadline.Instance, Deadline.Instance, TimeSpan.FromMilliseconds(Math.Max(1, _timerAt - _machine.Clock.SentinelMs())));
    }

    private void OnDeadline()
    {
        _timerAt = long.MaxValue;
        Step(TimePassed.Instance);
    }

    private static ReplyKind KindOf(RespValue value) => value.Kind switch
    {
        RespKind.SimpleString => ReplyKind.Status,
        RespKind.Error => ReplyKind.Error,
        RespKind.Bulk or RespKind.Verbatim => ReplyKind.Text,
        _ => ReplyKind.Other,
    };

    private static string TextOf(RespValue value) => KindOf(value) == ReplyKind.Other ? "" : value.Text;

    /// <summary>A reply behind the effects of its command.</summary>
    /// <param name="Answered">The reply.</param>
    /// <param name="IsChange">The command has changed what is to be written down.</param>
    /// <param name="IsVote">It may say for whom this sentinel has voted, which must never be forgotten once it was said.</param>
    private sealed record HeldAnswer(CommandAnswered Answered, bool IsChange, bool IsVote);

    private sealed class Deadline
    {
        public static readonly Deadline Instance = new();
    }
}
