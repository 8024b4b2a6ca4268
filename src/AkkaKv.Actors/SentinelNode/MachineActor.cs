using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Operations;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Sentinel.Routers;
using AkkaKv.Settings;

namespace AkkaKv.Actors.SentinelNode;

/// <summary>
/// <c>/user/sentinel</c> in a cluster with a roster: runs the <see cref="MachineCore"/>, and passes all other messages to the <see cref="SentinelActor"/> of
/// the present generation, which is its child. The <see cref="SentinelPort"/> and its clients outlast the generations.
/// </summary>
/// <remarks>
/// <para>In a cluster of <c>akkakv start</c>, the machines and voters are a part of the catalog: the <c>Roster</c>. Each set of voters is a generation, and
/// runs ordinary sentinels with a fixed list of voters (<c>VoterSeat</c>). A machine without a vote runs a sentinel that stands by.</para>
/// <list type="number">
/// <item><c>SentinelRoster</c> admits a machine whose hello arrives and whose port answers. <c>RosterPlanner</c> chooses the voters, and the present ones
/// agree on them.</item>
/// <item><c>VoterSuccession</c> hands the state over to the next generation. Masters count the grants of only one generation.</item>
/// <item><c>MachineDepartures</c> has a leaving machine's data node replaced, or a shard drained. The next roster then drops the machine, and its process
/// ends.</item>
/// </list>
/// <para>A slow command must not stall the router or the sentinel of such a process. So the data node's sockets have their own socket threads
/// (<c>ServesKeyspace</c>), and the keyspace runs inline only on those. Messages from any other thread run on <c>DedicatedThreads</c>.</para>
/// </remarks>
internal sealed class MachineActor : LightweightReceiveActor, IWithTimers, IMachineHost
{
    private readonly ILog _log = Context.GetActorLog().AsLog();
    private readonly IMembership _membership = Context.GetMembership();
    private readonly TrafficCounters _traffic = new();
    private readonly TlsContext _tls;
    private readonly INodeControl _node;
    private readonly IActorRef _router;
    private readonly ActorClusterLinks _links;
    private readonly MachineCore _core;
    private readonly SentinelPort _port;

    /// <summary>What clients have asked between two seats. Other nodes repeat their messages, so those are not kept.</summary>
    private readonly Queue<(object Message, IActorRef Sender)> _held = new();
    private IActorRef _sentinel = ActorRefs.Nobody;
    private IActorRef _portAsker = ActorRefs.Nobody;
    private bool _isStopExpected;
    private bool _isPortWanted;
    private bool _isLeaving;

    public MachineActor(NodeSettings settings, TlsContext tls, INodeControl node, IActorRef router, SecretKeeper? secrets)
    {
        var turns = new ActorWorkScheduler(Self, Timers);
        (_tls, _node, _router, _links) = (tls, node, router, new ActorClusterLinks(Context, Self));
        _port = new SentinelPort(settings, Self.AsMailbox(), tls, _traffic, Context.GetMachine(), _log);
        _core = new MachineCore(settings, this, _links, turns, Context.GetMachine(), _log) { Secrets = secrets };
        Receive<ActorWorkScheduler.ScheduledActorWork>(turns.Run);
        Receive<MachineMessage>(message => _core.OnMessage(message.Body, _membership.At(Sender).AsMailbox(Self)));
        Receive<Roster>(_core.OnRoster);
        Receive<ClusterRecordUpdate>(_core.OnCluster);
        Receive<RouterState>(_core.OnRouterState);
        Receive<Terminated>(_ => OnSentinelEnded());
        Receive<OpenPortsRequest>(request =>
        {
            // This actor answers, because the sentinel may be replaced before it does.
            (_isPortWanted, _portAsker) = (true, Sender);
            _sentinel.Tell(request, Self);
        });
        Receive<PortsOpened>(opened =>
        {
            _portAsker.Tell(opened, Self);
            _portAsker = ActorRefs.Nobody;
        });
        Receive<Status.Failure>(failure => _node.Abort(PortBindErrors.NameSetting(failure.Cause, "akkakv.sentinel")));
        Receive<DescribeSentinel>(PassOnOrHold);
        Receive<ClientAccepted>(PassOnOrHold);
        Receive<RequestsArrived>(PassOnOrHold);
        Receive<ClientDisconnected>(PassOnOrHold);
        Receive<DataNodeStatus>(status =>
        {
            _core.OnStatus(status);
            PassOn(status);
        });
        Receive<object>(PassOn);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The Akka props that create a <see cref="MachineActor"/>.</summary>
    /// <exception cref="NodeStartException">The machine's files cannot be read or written.</exception>
    public static Props Props(MachineServices machine, NodeSettings settings, TlsContext tls, INodeControl node, IActorRef router, SecretKeeper? secrets)
    {
        try
        {
            MachineDirectory.Open(machine.Disk, settings, machine.Random);
        }
        catch (FormatException problem)
        {
            throw new NodeStartException($"akkakv.data-dir: {problem.Message}", problem);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"akkakv.data-dir: the machine's state cannot be read or written: {problem.Message}", problem);
        }

        return Akka.Actor.Props.Create(() => new MachineActor(settings, tls, node, router, secrets))
            .WithDispatcher(ActorSystemConfiguration.MonitorDispatcher);
    }

    void IMachineHost.TakeSeat(VoterSeat seat)
    {
        var (tls, traffic, stop, port) = (_tls, _traffic, (Action)_node.Stop, _port);
        var props = Akka.Actor.Props.Create(() => new SentinelActor(seat.Settings, tls, traffic, stop, seat, port));
        _sentinel = Context.Watch(Context.ActorOf(props.WithDispatcher(ActorSystemConfiguration.SentinelDispatcher), $"generation-{seat.Generation}"));
        if (_isPortWanted)
        {
            _sentinel.Tell(OpenPortsRequest.Instance, Self);
        }

        while (_held.TryDequeue(out var held))
        {
            _sentinel.Tell(held.Message, held.Sender);
        }
    }

    void IMachineHost.LeaveSeat()
    {
        // The child still handles the clients' requests that are in its mailbox.
        _sentinel.Tell(PoisonPill.Instance, Self);
        (_sentinel, _isStopExpected) = (ActorRefs.Nobody, true);
    }

    void IMachineHost.TellSentinel(object message) => _sentinel.Tell(message, Self);

    void IMachineHost.CheckRouter(RouterCheck check) => _router.Tell(check, Self);

    void IMachineHost.NameRouter(NamedRouter router)
    {
        if (_sentinel.IsNobody())
        {
            _held.Enqueue((router, Self));
        }
        else
        {
            _sentinel.Tell(router, Self);
        }
    }

    void IMachineHost.ReportReady() => _node.OnMachineReady();

    void IMachineHost.Leave()
    {
        if (!_isLeaving)
        {
            _isLeaving = true;
            _log.Info("This machine was removed from the cluster, and stops. Its directory is not needed any more");
            _node.Stop();
        }
    }

    void IMachineHost.Refuse(string reason) => _node.Abort(new NodeStartException(reason));

    /// <inheritdoc/>
    protected override void PreStart() => _core.Start();

    /// <inheritdoc/>
    protected override void PostRestart(Exception reason)
    {
        _isPortWanted = true;
        base.PostRestart(reason);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _port.Close();
        _core.Close();
    }

    private void OnSentinelEnded()
    {
        _sentinel = ActorRefs.Nobody;
        if (_isStopExpected)
        {
            _isStopExpected = false;
            _core.OnSeatLeft();
        }
        else
        {
            _node.Abort(new NodeStartException("The sentinel could not be started. The log says why."));
        }
    }

    private void PassOnOrHold(object message)
    {
        if (_sentinel.IsNobody())
        {
            _held.Enqueue((message, Sender));
        }
        else
        {
            _sentinel.Forward(message);
        }
    }

    private void PassOn(object message)
    {
        if (_core.Seat is { Generation: > 0 } seat)
        {
            if (seat.Admit(message, _links.NodeOf(Sender)) is { } admitted)
            {
                _sentinel.Forward(admitted);
            }
        }
        else if (message is SlotChangeRequest { Attempt: >= 0 } request && _core.ChooseVoter(request.Attempt) is { } voter)
        {
            // A master sends each attempt to one sentinel. The mark keeps two machines with different rosters from passing it back and forth.
            _links.At(voter, ActorNames.Sentinel).Post(request with { Attempt = -1 });
        }
    }
}
