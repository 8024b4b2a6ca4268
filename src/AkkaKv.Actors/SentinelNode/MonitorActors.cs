using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Host;

namespace AkkaKv.Actors.SentinelNode;

/// <summary>Runs a sentinel's monitors (one per monitored master) as child actors of the sentinel's actor, which watches them for termination.</summary>
/// <param name="context">The context of the sentinel's actor, which is the parent of the monitor actors.</param>
/// <param name="tls">The TLS certificates for connections to the monitored data nodes; null if TLS is not used.</param>
/// <param name="secret">The cluster's secret.</param>
/// <param name="traffic">Counts the bytes on the connections to the monitored instances.</param>
/// <param name="slotMap">The version of the slot map for a shard's lease grants. Called on the monitors' threads.</param>
internal sealed class MonitorActors(IActorContext context, TlsContext? tls, RotatingSecret secret, TrafficCounters traffic, Func<string, long> slotMap)
    : IMasterMonitorHost
{
    /// <summary>Wraps a monitor actor as a mailbox. The result compares equal to the mailbox that <see cref="Start"/> returned for the same actor.</summary>
    public static IMailbox MailboxOf(IActorRef monitor) => new MonitorActorMailbox(monitor);

    /// <summary>Returns the monitor actor that a mailbox from <see cref="Start"/> wraps.</summary>
    public static IActorRef ActorOf(IMailbox monitor) => ((MonitorActorMailbox)monitor).Actor;

    /// <inheritdoc/>
    public IMailbox Start(string masterName, Func<MasterMonitor> create) => new MonitorActorMailbox(context.Watch(
        context.ActorOf(
            MonitorActor.Props(create, tls, secret, traffic, () => slotMap(masterName)).WithDispatcher(ActorSystemConfiguration.MonitorDispatcher),
            ChildName(masterName))));

    /// <inheritdoc/>
    public void Stop(IMailbox monitor) => context.Stop(ActorOf(monitor));

    /// <summary>Actor names allow fewer characters than masters' names, and a removed monitor may still be stopping when its master is added again.</summary>
    private string ChildName(string masterName)
    {
        var name = Uri.EscapeDataString(masterName);
        return context.Child(name).IsNobody() ? name : $"{name}-{context.GetMachine().Random.NextHex(32)}";
    }

    private sealed record MonitorActorMailbox(IActorRef Actor) : IMailbox
    {
        public void Post(object message) => Actor.Tell(message, ActorRefs.NoSender);
    }
}
