using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Platform;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary>The base actor for a replication link. It gives the link's logic a mailbox, a log and a timer.</summary>
internal abstract class ReplicationLinkActor : LightweightReceiveActor, IWithTimers, IReplicationLinkActor
{
    private const string TimerKey = "tick";

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    public IMailbox Mailbox { get; } = Context.Self.AsMailbox();

    /// <inheritdoc/>
    public ILog Log { get; } = Context.GetActorLog().AsLog();

    /// <inheritdoc/>
    public void StartTimer(object message, TimeSpan delay) => Timers.StartSingleTimer(TimerKey, message, delay);

    /// <inheritdoc/>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "It changes no state, so a simulation cannot observe it.")]
    public void YieldProcessor() => Thread.Yield();
}
