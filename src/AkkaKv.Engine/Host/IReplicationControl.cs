using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Host;

/// <summary>Whether a master may change data.</summary>
public enum MasterWritePermission
{
    /// <summary>The master may write: it holds a lease or needs none.</summary>
    Granted,

    /// <summary>The master has no lease but may get one at any moment, so writes wait.</summary>
    Awaited,

    /// <summary>The wait for a lease timed out; another node may be the master.</summary>
    Refused,
}

/// <summary>
/// The interface through which commands query and control the server's replication. All calls come from the thread that runs the command engine.
/// </summary>
public interface IReplicationControl
{
    /// <summary>Whether this server is a replica: it has a configured master, whatever the state of the link.</summary>
    bool IsReplica { get; }

    /// <summary>On a replica: whether it is streaming from its master, so that its data lags only by network delay.</summary>
    bool IsMasterLinkUp { get; }

    /// <summary>The replication offset: bytes produced (master) or applied (replica).</summary>
    long Offset { get; }

    /// <summary>Names the end of the replication stream, for <see cref="CopyStreamSince"/> here or at a successor.</summary>
    string Position => "";

    /// <summary>The commands that have followed a <see cref="Position"/>; null if they are not all in the backlog, or are longer than allowed.</summary>
    byte[]? CopyStreamSince(ReadOnlySpan<byte> position, int bytesMax) => null;

    /// <summary>Whether this server, as a master, has lost the right to write: another one may be the master.</summary>
    bool IsFenced => false;

    /// <summary>Bytes of the replication buffer that belong to the backlog. Read before every command while <c>maxmemory</c> is set.</summary>
    long BacklogMemory => GetFacts().BacklogMemory;

    /// <summary>By how many bytes a new master may exceed <c>maxmemory</c>, because a replica with more memory may take over.</summary>
    long ToleratedMemoryExcess => 0;

    /// <summary>Why a value of <c>quorum-nodes</c> would be refused; null if it would not.</summary>
    string? CheckQuorumNodes(string nodes) => null;

    /// <summary>The replication bytes received from masters so far.</summary>
    long InputBytes { get; }

    /// <summary>The replication bytes sent to replicas so far, snapshots included.</summary>
    long OutputBytes { get; }

    /// <summary>How many replicas acknowledged within the last <paramref name="maxLagSeconds"/> seconds, for min-replicas-to-write.</summary>
    int CountReplicasWithin(int maxLagSeconds);

    /// <summary>How many replicas have acknowledged <paramref name="offset"/>.</summary>
    int CountReplicasAt(long offset);

    /// <summary>How many replicas have reported an fsync up to <paramref name="offset"/> (REPLCONF ACK … FACK).</summary>
    int CountReplicasFsyncedAt(long offset) => 0;

    /// <summary>Asks all replicas to acknowledge now (REPLCONF GETACK), because a client is waiting.</summary>
    void RequestAcknowledgements();

    /// <summary>The current replication state, for INFO, ROLE and CLIENT.</summary>
    ReplicationStatusInfo GetFacts();

    /// <summary>
    /// Runs REPLICAOF: makes this server a replica of the given address, or a master if <paramref name="host"/> is null. Returns an error's text, or null.
    /// </summary>
    string? ReplicaOf(string? host, int port);

    /// <summary>Runs REPLICAOF with an address on behalf of a session. An operator may name a master of another cluster, but a sentinel may not.</summary>
    string? ReplicaOf(ClientSession by, string host, int port) => ReplicaOf(host, port);

    /// <summary>Called when REPLICAOF names the current master: a replica that failed to load its data retries at once.</summary>
    void EndBackOff()
    {
    }

    /// <summary>The error for REPLICAOF or FAILOVER from another cluster's sentinel; null if the session may send them.</summary>
    string? RefusesOrder(ClientSession by) => null;

    /// <summary>
    /// Reports that the data no longer matches the replication stream, so replicas need a full resynchronisation. This happens when a command runs out of
    /// memory midway, or fails on a replica.
    /// </summary>
    void Diverged();

    /// <summary>Whether a backup or copy tool has read the replication stream since startup, and so may reconnect to continue.</summary>
    bool WasObserved => false;

    /// <summary>The feature level of the node's cluster, as far as it is stored.</summary>
    int FeatureLevel => FeatureLevels.Initial;

    /// <summary>Whether the node belongs to a cluster that has not reached a feature level. A node without a cluster waits for no level.</summary>
    bool IsBelowFeatureLevel(int level) => false;

    /// <summary>The generation of the quorum's epoch, which changes when a loss is accepted; null if the shard has no quorum.</summary>
    long? QuorumGeneration => null;

    /// <summary>Whether this node serves as the master of a quorum, and has proved that it has every acknowledged write.</summary>
    bool LeadsQuorum => false;

    /// <summary>The offset up to which a quorum has the stream, so that no failover undoes it. Unlimited on a replica, and without a quorum.</summary>
    long AnswerableOffset => long.MaxValue;

    /// <summary>Whether a failover that FAILOVER began is under way.</summary>
    bool IsFailingOver { get; }

    /// <summary>FAILOVER: hands the master role to a replica once it has caught up. Returns an error, or null if the failover has started.</summary>
    /// <param name="host">The replica's address; null for the first replica to catch up.</param>
    /// <param name="port">The replica's port.</param>
    /// <param name="isForced">Whether the replica takes over at the timeout even if it has not caught up.</param>
    /// <param name="timeoutMs">How long to wait for the replica; null for no limit.</param>
    string? BeginFailover(string? host, long port, bool isForced, long? timeoutMs);

    /// <summary>Aborts a running FAILOVER. Returns an error's text, or null.</summary>
    string? AbortFailover();

    /// <summary>
    /// Handles PSYNC or SYNC from <paramref name="session"/>, whose connection is used only for replication from then on. The implementation writes the reply,
    /// including any error, and the replication stream.
    /// </summary>
    void BeginSync(ClientSession session, in RequestArguments request);

    /// <summary>
    /// Handles REPLCONF from <paramref name="session"/>, which carries a replica's options before PSYNC and its acknowledgements afterwards. The implementation
    /// writes the reply, if any.
    /// </summary>
    void ReplicaConfiguration(ClientSession session, in RequestArguments request);

    /// <summary>Reports that the connection of a replica, handed over with <see cref="BeginSync"/>, has closed.</summary>
    void EndSync(ClientSession session)
    {
    }
}

/// <summary>A replica as its master sees it.</summary>
/// <param name="Host">The address that the replica announced, or else the address it connected from.</param>
/// <param name="Port">The replica's port for clients.</param>
/// <param name="State">The replica's state as INFO shows it: <c>wait_bgsave</c>, <c>send_bulk</c> or <c>online</c>.</param>
/// <param name="Offset">The last replication offset that the replica acknowledged.</param>
/// <param name="LagSeconds">The seconds since the replica's last acknowledgement.</param>
public sealed record ConnectedReplicaInfo(string Host, int Port, string State, long Offset, long LagSeconds);

/// <summary>The state of a replica's link to its master.</summary>
public sealed record MasterLinkInfo
{
    /// <summary>Whether a command from the master failed here, so that the data may differ until a full resynchronisation.</summary>
    public bool MayDiffer { get; init; }

    /// <summary>The master's host as configured.</summary>
    public required string Host { get; init; }

    /// <summary>The master's port.</summary>
    public required int Port { get; init; }

    /// <summary>
    /// The state of the link to the master as ROLE shows it: <c>connect</c>, <c>connecting</c>, <c>handshake</c>, <c>sync</c> or <c>connected</c>.
    /// </summary>
    public required string State { get; init; }

    /// <summary>Seconds since this replica last received anything from its master; -1 if it is not connected.</summary>
    public long LastIoSecondsAgo { get; init; } = -1;

    /// <summary>Whether a snapshot is being received from the master.</summary>
    public bool SyncInProgress { get; init; }

    /// <summary>The snapshot's size in bytes; 0 if unknown.</summary>
    public long SyncTotalBytes { get; init; }

    /// <summary>The bytes of the snapshot received so far.</summary>
    public long SyncReadBytes { get; init; }

    /// <summary>Seconds since the snapshot transfer last made progress.</summary>
    public long SyncLastIoSecondsAgo { get; init; }

    /// <summary>The seconds since the link to the master broke; -1 if it was never up.</summary>
    public long DownSinceSeconds { get; init; } = -1;

    /// <summary>The offset up to which this replica has received the master's replication stream.</summary>
    public long ReadOffset { get; init; }
}

/// <summary>The state of a master's write lease.</summary>
/// <param name="Right">Whether the master may write.</param>
/// <param name="RemainingMs">The milliseconds for which the lease lasts if it is not renewed.</param>
/// <param name="Sentinels">How many sentinels grant the lease.</param>
public sealed record WriteLeaseInfo(MasterWritePermission Right, long RemainingMs, int Sentinels);

/// <summary>The quorum of a shard, as a data node sees it.</summary>
/// <param name="MemberState">
/// The node's state as a quorum member, as text for the sentinels: the epoch of its data, whether it still has every write that it confirmed, and the list of
/// quorum members.
/// </param>
public sealed record QuorumStatusInfo(string MemberState)
{
    /// <summary>The name under which the sentinels watch the shard.</summary>
    public string ShardName { get; init; } = "";

    /// <summary>The number of quorum members.</summary>
    public int Members { get; init; }

    /// <summary>On a master: how many quorum members are connected.</summary>
    public int? Present { get; init; }

    /// <summary>On a master: the members that have connected, and do not have yet what they missed.</summary>
    public IReadOnlyList<string> CatchingUp { get; init; } = [];

    /// <summary>On a master with a quorum: whether it serves clients.</summary>
    public bool? IsServing { get; init; }

    /// <summary>On a master: whether it serves although its lease has lapsed, because its members confirm it.</summary>
    public bool ServesWithoutLease { get; init; }

    /// <summary>On a master: the offset that a majority has confirmed.</summary>
    public long? CommittedOffset { get; init; }

    /// <summary>The Unix times in seconds of the last loss of power after which the shard went on by itself; null if there was none.</summary>
    public (long WritesMissingFrom, long ResumedAt)? LastPowerLoss { get; init; }

    /// <summary>Why the node does not serve clients or confirm writes, and what to do about it; null if there is no problem.</summary>
    public string? Problem { get; init; }
}

/// <summary>The replication state as INFO shows it.</summary>
public sealed record ReplicationStatusInfo
{
    /// <summary>The link to the master; null on a master.</summary>
    public MasterLinkInfo? Master { get; init; }

    /// <summary>The attached replicas.</summary>
    public IReadOnlyList<ConnectedReplicaInfo> Replicas { get; init; } = [];

    /// <summary>The state of the lease that permits a cluster's master to accept writes; null if no lease is needed.</summary>
    public WriteLeaseInfo? Lease { get; init; }

    /// <summary>The state of the shard's quorum; null if the shard has no quorum.</summary>
    public QuorumStatusInfo? Quorum { get; init; }

    /// <summary>The node's cluster id; see <see cref="Slots.ClusterIds"/>.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>The feature level of the node's cluster.</summary>
    public int FeatureLevel { get; init; }

    /// <summary>How many backup and copy tools are reading the replication stream. They are not counted as replicas.</summary>
    public int Observers { get; init; }

    /// <summary>The state of FAILOVER as INFO shows it: <c>no-failover</c>, <c>waiting-for-sync</c> or <c>failover-in-progress</c>.</summary>
    public string FailoverState { get; init; } = "no-failover";

    /// <summary>The replication id: 40 hexadecimal digits.</summary>
    public required string ReplicationId { get; init; }

    /// <summary>The replication id before the last promotion; 40 zeros if there was none.</summary>
    public string ReplicationId2 { get; init; } = new('0', 40);

    /// <summary>The replication offset.</summary>
    public long Offset { get; init; }

    /// <summary>
    /// The first replication offset for which <see cref="ReplicationId2"/> is no longer valid (second_repl_offset); -1 if there is no such id.
    /// </summary>
    public long SecondOffset { get; init; } = -1;

    /// <summary>Whether a replication backlog exists.</summary>
    public bool BacklogActive { get; init; }

    /// <summary>The replication backlog's configured size in bytes.</summary>
    public long BacklogSize { get; init; }

    /// <summary>The offset of the replication backlog's first byte; 0 without a backlog.</summary>
    public long BacklogFirstByteOffset { get; init; }

    /// <summary>How many bytes of history the replication backlog holds.</summary>
    public long BacklogHistoryLength { get; init; }

    /// <summary>
    /// Memory of the replication buffer in bytes, which the backlog and the replicas share: more than <see cref="BacklogSize"/> while a replica lags.
    /// </summary>
    public long BufferBytes { get; init; }

    /// <summary>The part of the replication buffer that is the backlog, and so counts towards maxmemory.</summary>
    internal long BacklogMemory => BacklogActive ? Math.Min(BufferBytes, BacklogSize) : 0;

    /// <summary>Full resynchronisations served.</summary>
    public long SyncFull { get; init; }

    /// <summary>Partial resynchronisations accepted.</summary>
    public long SyncPartialOk { get; init; }

    /// <summary>Partial resynchronisations refused.</summary>
    public long SyncPartialErr { get; init; }
}
