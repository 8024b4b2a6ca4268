using AkkaKv.Cluster;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Engine;
using AkkaKv.Engine.Cluster;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Routes;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>The node's services that slot moves use.</summary>
internal sealed class SlotMoveServices(
    DataNodeContext context, CommandEngine engine, ReplicationController replication, WritePropagationTargets streams, MasterRoutes routes)
{
    public MachineServices Machine => context.Machine;

    public MasterRoutes Routes => routes;

    public ILog Log => context.Log;

    public TrafficCounters Traffic => context.Traffic;

    /// <summary>The mailbox through which slot moves run work inside the keyspace actor.</summary>
    public IMailbox Keyspace => context.Shell.Keyspace;

    /// <inheritdoc cref="DataNodeContext.Reserved"/>
    public ReservedWorkQueue Reserved => context.Reserved;

    public CommandEngine Engine => engine;

    /// <summary>The cluster's shards and their slots. Never null, because slot moves run only on nodes in cluster mode.</summary>
    public ClusterState Cluster => engine.Cluster!;

    /// <summary>The destinations to which this node propagates its writes.</summary>
    public WritePropagationTargets Streams => streams;

    /// <summary>This node's membership in the write quorum of its shard.</summary>
    public ShardQuorum Quorum => replication.Quorum;

    /// <summary>
    /// The epoch in which this node serves as master: 0 if the shard does not use quorum writes, and null if the node is not serving as master now.
    /// </summary>
    public long? ServingTerm =>
        Engine.Replication.IsReplica || Engine.Replication.IsFenced || Engine.Pause.AwaitsLease || Engine.Server.Loading is not null ? null
        : !Quorum.IsOn ? 0
        : Quorum.LeadsUnderLease ? Quorum.MemberState.Epoch : null;

    /// <inheritdoc cref="ReplicationController.HasLostLease"/>
    public bool HasLostLease => replication.HasLostLease;

    /// <summary>The current monotonic time in milliseconds.</summary>
    public long Now => context.MonotonicMs;

    /// <summary>The current time in Unix milliseconds.</summary>
    public long NowMs => Engine.Server.UnixTimeMicroseconds / 1000;

    /// <summary>The certificates for links to other nodes; null: without TLS.</summary>
    public TlsContext? Tls() => replication.OutgoingTls;

    /// <inheritdoc cref="Credentials.ToCommands"/>
    public string[][] Login() => replication.Credentials.ToCommands();

    /// <inheritdoc cref="Credentials.ProofFor"/>
    public MemberProof? ProofFor(ShardNode node) => replication.Credentials.ProofFor(node.Host, node.Port);

    /// <summary>Asks one sentinel to change the slot map. Each retry asks a different sentinel, in turn.</summary>
    public void Ask(SlotMapChangeRequest change, int attempt) => context.Shell.Announcer.Post(new SlotChangeRequest(change, attempt));

    /// <summary>Reports this master's load to the sentinels.</summary>
    public void ReportLoad(ShardLoad load) => context.Shell.Announcer.Post(new ShardLoadReport(load));

    /// <summary>Pauses client requests for the hash slots that are being moved, or ends the pause and executes the waiting requests.</summary>
    public void HoldRequests(bool holds) => Engine.Slots.Hold(holds, NowMs);

    /// <inheritdoc cref="DataNodeContext.Later"/>
    public void Later(long delayMs, Action action) => context.Later(delayMs, action);
}
