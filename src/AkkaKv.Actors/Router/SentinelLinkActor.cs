using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Cluster;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Router.Host;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Router;

/// <summary>Keeps a router connected to one sentinel, and forwards the master that the sentinel names as <see cref="MasterChanged"/>.</summary>
public sealed class SentinelLinkActor : LightweightReceiveActor, IWithTimers
{
    private readonly SentinelLink _link;

    /// <summary>Creates the actor that keeps a router connected to one sentinel.</summary>
    /// <param name="sentinel">The sentinel's RESP port.</param>
    /// <param name="masterName">The name of the master whose address the sentinel is asked for.</param>
    /// <param name="tls">The certificates for TLS; null: no TLS.</param>
    public SentinelLinkActor(HostPort sentinel, string masterName, TlsContext? tls)
    {
        _link = new SentinelLink(sentinel, masterName, tls, Context.GetMachine().Network, Self.AsMailbox(), Context.GetActorLog().AsLog());
        Receive<MasterChanged>(change => Context.Parent.Tell(change));
        Receive<SentinelConnectionEstablished>(_ => Timers.StartPeriodicTimer(nameof(PollMasterAddress), new PollMasterAddress(), SentinelLink.PollInterval));
        Receive<PollMasterAddress>(_ => _link.Poll());
        Receive<SentinelLost>(OnLost);
        Receive<ReconnectToSentinel>(_ => _link.Connect());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The Akka props that create a <see cref="SentinelLinkActor"/>; see its constructor.</summary>
    public static Props Props(HostPort sentinel, string masterName, TlsContext? tls) =>
        Akka.Actor.Props.Create(() => new SentinelLinkActor(sentinel, masterName, tls));

    /// <inheritdoc/>
    protected override void PreStart() => _link.Connect();

    /// <inheritdoc/>
    protected override void PostStop() => _link.Close();

    private void OnLost(SentinelLost lost)
    {
        _link.OnLost(lost);
        Timers.Cancel(nameof(PollMasterAddress));
        Timers.StartSingleTimer(nameof(ReconnectToSentinel), new ReconnectToSentinel(), SentinelLink.RetryDelay);
    }

    private sealed record PollMasterAddress;

    private sealed record ReconnectToSentinel;
}
