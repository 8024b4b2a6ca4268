using AkkaKv.Commands;
using AkkaKv.Commands.Cluster;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Cluster;
using AkkaKv.Node.DataNode;
using AkkaKv.Node.Durability;
using AkkaKv.Node.ReplicaLinks;
using AkkaKv.Slots;

namespace AkkaKv.Node.Moves;

/// <summary>The node's services that slot moves use.</summary>
internal sealed class SlotMoveServices(DataNodeContext context, CommandEngine engine, ReplicationController replication, WritePropagationTargets streams)
{
    public Machine Machine => context.Machine;

    public ILog Log => context.Log;

    public TrafficCounters Traffic => context.Traffic;

    /// <summary>The mailbox through which slot moves run work inside the keyspace actor.</summary>
    public IMailbox Keyspace => context.Shell.Keyspace;

    public CommandEngine Engine => engine;

    /// <summary>The shards and their slots. Only a node of a cluster moves slots.</summary>
    public ClusterState Cluster => engine.Cluster!;

    /// <summary>The streams that receive the node's propagated writes.</summary>
    public WritePropagationTargets Streams => streams;

    /// <summary>This node's membership in the write quorum of its shard.</summary>
    public ShardQuorum Quorum => replication.Quorum;

    /// <summary>The term in which this node serves as master, always 0 without a quorum; null if it is not serving now.</summary>
    public long? ServingTerm =>
        Engine.Replication.IsReplica || Engine.Replication.IsFenced || Engine.Pause.AwaitsLease || Engine.Server.Loading is not null ? null
        : !Quorum.IsOn ? 0
        : Quorum.AnswerableOffset >= 0 ? Quorum.MemberState.Epoch : null;

    /// <summary>The current monotonic time in milliseconds.</summary>
    public long Now => context.MonotonicMs;

    /// <summary>The current time in Unix milliseconds.</summary>
    public long NowMs => Engine.Server.UnixTimeMicroseconds / 1000;

    /// <summary>The certificates for links to other nodes; null: without TLS.</summary>
    public TlsContext? Tls() => replication.OutgoingTls;

    /// <inheritdoc cref="Protocol.Credentials.ToCommands"/>
    public string[][] Login() => replication.Credentials.ToCommands();

    /// <summary>Asks a sentinel for a change of the slot map. The next attempt goes to the next sentinel.</summary>
    public void Ask(SlotChange change, int attempt) => context.Shell.Announcer.Post(new SlotChangeRequest(change, attempt));

    /// <summary>Reports this master's load to the sentinels.</summary>
    public void ReportLoad(ShardLoad load) => context.Shell.Announcer.Post(new ShardLoadReport(load));

    /// <summary>Holds back requests for the moving slots, or executes those that have waited.</summary>
    public void HoldRequests(bool holds) => Engine.Slots.Hold(holds, NowMs);

    /// <inheritdoc cref="DataNodeContext.Later"/>
    public void Later(long delayMs, Action action) => context.Later(delayMs, action);
}
