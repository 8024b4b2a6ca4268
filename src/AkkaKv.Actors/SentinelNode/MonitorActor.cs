using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Operations;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Reports;

namespace AkkaKv.Actors.SentinelNode;

/// <summary><c>/user/sentinel/NAME</c>: runs the <see cref="MasterMonitor"/> of one master through a <see cref="MasterMonitorDriver"/>.</summary>
internal sealed class MonitorActor : LightweightReceiveActor, IWithTimers
{
    private readonly MasterMonitorConnections _links;
    private readonly MasterMonitorDriver _driver;

    public MonitorActor(Func<MasterMonitor> create, TlsContext? tls, RotatingSecret secret, TrafficCounters traffic, Func<long> slotMap)
    {
        var machine = Context.GetMachine();
        var turns = new ActorWorkScheduler(Self, Timers);
        var monitor = create();
        _links = new MasterMonitorConnections(Self.AsMailbox(), machine.Network, tls, traffic)
        {
            ProofFor = address => (monitor.Settings.Credentials with { ClusterSecret = secret.Value }).ProofFor(address.Host, address.Port),
        };
        _driver = new MasterMonitorDriver(monitor, _links, Context.Parent.AsMailbox(Self), slotMap, turns, machine.Clock);
        Receive<LeaseMessageForwarded>(_driver.OnLeaseMessage);
        Receive<SentinelInput>(_driver.Step);
        Receive<PeerMessage>(message => _driver.Step(new PeerMessageArrived(message)));
        Receive<ActorWorkScheduler.ScheduledActorWork>(turns.Run);
        Receive<MonitorLinkReply>(reply => _driver.Step(MasterMonitorConnections.Translate(reply)));
        Receive<MonitorLinkClosed>(OnLinkEnded);
        Receive<MonitorConnectResult>(ended => Array.ForEach(_links.OnConnectEnded(ended), _driver.Step));
        Receive<StatePersisted>(_driver.OnPersisted);
        Receive<StateNotPersisted>(_driver.OnNotPersisted);
        Receive<ExecuteSentinelCommand>(_driver.OnCommand);
        Receive<DescribeMaster>(question =>
        {
            if (question == DescribeMaster.Refreshed)
            {
                _driver.Step(new InfoRefreshRequested());
            }

            Sender.Tell(MasterReportBuilder.Of(monitor, machine.Clock.SentinelMs()) with { LostLinks = _driver.LostLinks });
        });
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The Akka props that create a <see cref="MonitorActor"/>. The master's monitor is created inside the actor, and is never shared.</summary>
    /// <param name="create">Creates the monitor of the master.</param>
    /// <param name="tls">The TLS certificates for connections to the monitored data nodes; null if TLS is not used.</param>
    /// <param name="secret">The cluster's secret.</param>
    /// <param name="traffic">Counts the bytes on the connections to the monitored instances.</param>
    /// <param name="slotMap">Returns the version of the slot map for lease grants.</param>
    public static Props Props(Func<MasterMonitor> create, TlsContext? tls, RotatingSecret secret, TrafficCounters traffic, Func<long> slotMap) =>
        Akka.Actor.Props.Create(() => new MonitorActor(create, tls, secret, traffic, slotMap));

    /// <inheritdoc/>
    protected override void PreStart() => _driver.Step(MonitorTimerElapsed.Instance);

    /// <inheritdoc/>
    protected override void PostStop() => _links.CloseAll();

    private void OnLinkEnded(MonitorLinkClosed ended)
    {
        if (_links.OnEnded(ended) is { } lost)
        {
            _driver.Step(lost);
        }
    }
}
