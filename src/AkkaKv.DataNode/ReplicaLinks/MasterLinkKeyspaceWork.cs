using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>A work item that a replica's replication link sends to the keyspace actor.</summary>
internal abstract class MasterLinkKeyspaceWork(FollowedMaster master, int generation) : IKeyspaceWorkItem
{
    protected FollowedMaster Master { get; } = master;

    protected int Generation { get; } = generation;

    public abstract void Execute(KeyspaceWorkContext turn);

    /// <summary>
    /// Asks the keyspace for the replication position from which to resync with the master. It is answered only after all earlier messages to the keyspace have
    /// been handled.
    /// </summary>
    internal sealed class ResyncPositionRequest(FollowedMaster master, int generation) : MasterLinkKeyspaceWork(master, generation)
    {
        public override void Execute(KeyspaceWorkContext turn) => Master.SendPosition(Generation);
    }

    /// <summary>The master has accepted a partial resynchronisation under this replication id.</summary>
    internal sealed class PartialResyncAccepted(FollowedMaster master, int generation, ReplicationId id) : MasterLinkKeyspaceWork(master, generation)
    {
        public override void Execute(KeyspaceWorkContext turn) => Master.Continue(Generation, id);
    }

    /// <summary>Replaces the replica's data with the snapshot that it has received and loaded from its master.</summary>
    internal sealed class InstallMasterSnapshot(FollowedMaster master, int generation, SnapshotLoadInProgress load) : MasterLinkKeyspaceWork(master, generation)
    {
        public override void Execute(KeyspaceWorkContext turn) => Master.Adopt(Generation, load, turn.NowMs);
    }

    /// <summary>Reports that a planned failover's target has taken over, or has refused.</summary>
    internal sealed class HandoverAnswerWork(FollowedMaster master, int generation, bool accepted) : MasterLinkKeyspaceWork(master, generation)
    {
        public override void Execute(KeyspaceWorkContext turn) => Master.AnswerFailover(Generation, accepted);
    }

    /// <summary>Tells the keyspace actor that the replica's link to its master has gone up or down.</summary>
    internal sealed class MasterLinkStateChanged(FollowedMaster master, int generation, bool isUp) : MasterLinkKeyspaceWork(master, generation)
    {
        public override void Execute(KeyspaceWorkContext turn) => Master.ChangeLink(Generation, isUp, turn.NowMs);
    }
}

/// <summary>
/// A batch of commands from the master's replication stream, to be executed by the keyspace actor. Each replication link reuses one instance for all its
/// batches.
/// </summary>
internal sealed class MasterCommandBatch(FollowedMaster master, int generation, MasterConnection connection) : IKeyspaceWorkItem
{
    /// <summary>The replication offset that the replica has reached after it has applied this batch of commands.</summary>
    public long Offset { get; set; }

    /// <summary>
    /// The replication offset at which the master requested an acknowledgement (REPLCONF GETACK) in this batch of commands; -1 if it did not.
    /// </summary>
    public long AckRequestedAt { get; set; } = -1;

    public int Generation => generation;

    public MasterConnection Connection => connection;

    public void Execute(KeyspaceWorkContext turn) => master.Apply(this, turn.NowMs);
}
