using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Remoting;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.Cluster;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Actors.Composition;

/// <summary>The actor systems of a real node, with threads, Akka.Remote and Akka.Cluster.</summary>
/// <param name="akka">The Akka configuration supplied by the user, which overrides AkkaKv's defaults.</param>
/// <param name="loggers">Where the node's log goes.</param>
public sealed class AkkaActorSystemFactory(Config akka, ILoggerFactory loggers) : IActorSystemFactory
{
    private IDisk _disk = SystemDisk.Instance;

    /// <inheritdoc/>
    public ActorSystem CreateLocal(NodeSettings settings)
    {
        var copy = settings.Gateway.Copy;
        if (copy == 0)
        {
            _disk = PinnedDirectoryDisk.Pin(SystemDisk.Instance, settings.StateDirectory);
        }

        return ForwardLog(ActorSystem.Create(settings.Cluster.Name, ActorSystemConfiguration.Local(settings, akka)), ActorLog.PrefixOf(copy));
    }

    /// <inheritdoc/>
    public ActorSystem CreateCluster(NodeSettings settings, TlsContext tls, RejoinState memory)
    {
        var cluster = settings.Cluster;
        var config = ActorSystemConfiguration.Clustered(
            settings, akka, [.. memory.Contacts, .. FormerMembersOf(settings)?.Read() ?? []], memory.IsSwitchingClusters);
        var rotating = settings.SecretFileOf("akkakv.cluster.secret") is not null || cluster.Secret.Value.Accepted.Count > 1 ? cluster.Secret : null;

        // When given a Setup object, Akka searches for an app.config even though it has its settings, which takes a tenth of the node's start time.
        var transport = new NodeTransportSetup(tls, rotating) { Addresses = cluster.Addresses };
        return ForwardLog(PortBindErrors.OpenClusterPort(cluster, () => cluster.Tls || rotating is not null || cluster.HasRoster
            ? ActorSystem.Create(cluster.Name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), transport))
            : ActorSystem.Create(cluster.Name, config)));
    }

    /// <inheritdoc/>
    public void StartMembershipActors(ActorSystem cluster, NodeSettings settings, RejoinState memory)
    {
        cluster.ActorOf(Props.Create(() => new UnreachableNodeLoggerActor()), "associations");
        cluster.ActorOf(Props.Create(() => new DowningActor()), "downing");
        cluster.ActorOf(Props.Create(() => new SplitClusterDetectorActor(settings, FormerMembersOf(settings), memory)), "seeds");
        if (cluster.Scheduler is SleepingScheduler scheduler)
        {
            scheduler.IsIdle = new GossipThrottle(Akka.Cluster.Cluster.Get(cluster)).IsIdle;
        }
    }

    /// <inheritdoc/>
    public void WarmUp(ActorSystem local, NodeSettings settings)
    {
        if (settings.Roles.HasFlag(RoleSet.Data))
        {
            local.ActorOf(FullSyncWarmUp.Props(settings.StateDirectory), "rehearsal");
        }
    }

    /// <inheritdoc/>
    public void Watch(ActorSystem system, Action ended) => _ = system.WhenTerminated.ContinueWith(_ => ended(), TaskScheduler.Default);

    /// <inheritdoc/>
    public void Terminate(ActorSystem system, Action terminated) => _ = system.Terminate().ContinueWith(_ => terminated(), TaskScheduler.Default);

    /// <summary>Only a seed node could start a second cluster by mistake, so only seed nodes keep a file of the cluster members that they have known.</summary>
    private LastKnownMembersFile? FormerMembersOf(NodeSettings settings) =>
        settings.Cluster.Seeds.Contains(settings.Cluster.Reachable) ? new LastKnownMembersFile(_disk, settings.StateDirectory) : null;

    private ActorSystem ForwardLog(ActorSystem system, string prefix = "")
    {
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new LogForwarder(loggers, prefix)), "log"), typeof(LogEvent));
        return system;
    }
}
