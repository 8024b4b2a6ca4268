using Akka;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Operations;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.DataNode;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Actors.DataNode;

/// <summary>
/// <c>/user/keyspace</c>: runs a <see cref="DataNodeCore"/>. Its dispatcher is inline, so a batch of requests is executed on the thread that delivers it.
/// </summary>
internal sealed class KeyspaceActor : UntypedActor, IWithTimers, IDataNodeHost
{
    private readonly Action _shutdown;
    private readonly Action<ManualClusterMembership> _joined;
    private readonly DataNodeCore _node;

    /// <summary>Creates the keyspace actor with an empty keyspace.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="traffic">Counts the bytes on the node's sockets.</param>
    /// <param name="setup">The objects shared with the node's other actors.</param>
    /// <param name="shutdown">Stops the node; called for the SHUTDOWN command.</param>
    /// <param name="joined">Restarts the node as a member of a cluster that an operator has assembled with commands.</param>
    public KeyspaceActor(NodeSettings settings, TrafficCounters traffic, DataNodeSharedServices setup, Action shutdown, Action<ManualClusterMembership> joined)
    {
        (_shutdown, _joined) = (shutdown, joined);
        _node = new DataNodeCore(
            new DataNodeContext(settings, Context.GetMachine(), Context.GetActorLog().AsLog(), traffic, this) { Status = StatusCollector.Of(Context) }, setup);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    public IMailbox Keyspace { get; } = Context.Self.AsMailbox();

    /// <inheritdoc/>
    public IMailbox Announcer { get; } = Context.ActorSelection("/user/node").AsMailbox(Context.Self);

    /// <inheritdoc/>
    public IMailbox Placement { get; } = Context.ActorSelection("/user/place").AsMailbox(Context.Self);

    /// <inheritdoc/>
    public IReplicationActors ReplicationActors { get; } = new ReplicationActors(Context);

    IMailbox IDataNodeHost.Sender => Sender.AsMailbox(Self);

    /// <summary>
    /// The Akka props that create the keyspace actor, for use with the inline dispatcher. See the constructor and <see cref="DataNodeSharedServices"/>.
    /// </summary>
    public static Props Props(
        NodeSettings settings, ServerSettings inForce, TlsContext tls, TrafficCounters traffic, BusyScriptResponder desk, WriteFence? fence, Action shutdown,
        Action<ManualClusterMembership> joined)
    {
        var setup = new DataNodeSharedServices(inForce, tls, desk, fence);
        return Akka.Actor.Props.Create(() => new KeyspaceActor(settings, traffic, setup, shutdown, joined));
    }

    void IDataNodeHost.SetCronInterval(TimeSpan interval) => Timers.StartPeriodicTimer(nameof(KeyspaceCron), KeyspaceCron.Instance, interval);

    void IDataNodeHost.SetLogLevel(LogThreshold level)
    {
        // The log level is set on Akka's event stream, so that log lines below the level are not even formatted.
        Context.System.EventStream.SetLogLevel(level switch
        {
            < LogThreshold.Info => LogLevel.DebugLevel,
            LogThreshold.Info => LogLevel.InfoLevel,
            LogThreshold.Nothing => Logging.LogLevelFor("OFF"),
            _ => LogLevel.WarningLevel,
        });
        Context.ActorSelection("/user/log-level").Tell(Context.System.EventStream.LogLevel);
    }

    void IDataNodeHost.EndNode() => _shutdown();

    void IDataNodeHost.RestartDataNode() => Context.RestartDataNode();

    void IDataNodeHost.AbortNode(BrokenInvariantException defect) => Context.AbortNode(defect);

    void IDataNodeHost.Join(ManualClusterMembership membership) => _joined(membership);

    /// <inheritdoc/>
    protected override void PreStart() => _node.Start();

    /// <inheritdoc/>
    protected override void PostStop() => _node.Dispose();

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        if (message is AwaitDataLoaded)
        {
            AnswerWhenLoaded(Sender);
        }
        else if (!_node.Receive(message))
        {
            Unhandled(message);
        }
    }

    private void AnswerWhenLoaded(IActorRef asker) => _node.AwaitData(failure => asker.Tell(failure is null ? Done.Instance : new Status.Failure(failure)));
}
