namespace AkkaKv.Sentinel;

/// <summary>
/// All timeouts and periods of the sentinel, in milliseconds. Those that Redis Sentinel also has use its names in SENTINEL DEBUG; the defaults differ only
/// where we use events and Redis polls.
/// </summary>
public sealed record SentinelTimings
{
    /// <summary>The normal interval between INFO requests to an instance.</summary>
    public long InfoPeriodMs { get; init; } = 10_000;

    /// <summary>The interval at which a data node pushes its status. Changes are pushed at once.</summary>
    public long StatusPeriodMs { get; init; } = 1_000;

    /// <summary>The interval between INFO requests during a failover, or while a replica's state is in doubt.</summary>
    public long UrgentInfoPeriodMs { get; init; } = 100;

    /// <summary>Longest time between two PINGs; a short down-after-milliseconds shortens it to a fifth of that.</summary>
    public long PingPeriodMs { get; init; } = 1_000;

    /// <summary>How often a sentinel repeats to its peers that it sees the master down. Such a report expires after five of these intervals.</summary>
    public long AskPeriodMs { get; init; } = 1_000;

    /// <summary>Longest time between two hellos to a peer when nothing changes; a short down-after-milliseconds shortens it to a quarter of that.</summary>
    public long PublishPeriodMs { get; init; } = 1_000;

    /// <summary>down-after-milliseconds of a master that SENTINEL MONITOR adds.</summary>
    public long DefaultDownAfterMs { get; init; } = 30_000;

    /// <summary>failover-timeout of a master that SENTINEL MONITOR adds.</summary>
    public long DefaultFailoverTimeoutMs { get; init; } = 180_000;

    /// <summary>How late a monitor's timer may fire before the sentinel distrusts its own clock (TILT).</summary>
    public long TiltTriggerMs { get; init; } = 2_000;

    /// <summary>How long TILT mode lasts after the last clock jump or process pause.</summary>
    public long TiltPeriodMs { get; init; } = 5_000;

    /// <summary>How long a replica may take to obey REPLICAOF before the failover goes on without it.</summary>
    public long ReplicaReconfigurationTimeoutMs { get; init; } = 10_000;

    /// <summary>How long a connection attempt may take.</summary>
    public long ConnectTimeoutMs { get; init; } = 1_000;

    /// <summary>
    /// How much longer a new connection may take with TLS, until it is open and again until its first reply. Handshakes that are given up early and repeated
    /// keep a busy machine too busy to finish any.
    /// </summary>
    public long HandshakeMs { get; init; }

    /// <summary>Longest pause between two connection attempts.</summary>
    public long ReconnectPauseMaxMs { get; init; } = 1_000;

    /// <summary>Upper limit of the adaptive down timeout, which exceeds down-after-milliseconds while replies are usually late.</summary>
    public long DownTimeoutMaxMs { get; init; } = 10_000;

    /// <summary>How long after its own start a sentinel waits for the master's first answer before it starts a failover.</summary>
    public long FirstContactMs { get; init; } = 10_000;

    /// <summary>How long a candidate waits for its votes, and a voter for the candidate it voted for.</summary>
    public long ElectionTimeoutMs { get; init; } = 500;

    /// <summary>How long an elected Redis Sentinel is given to promote a replica before another election is tried.</summary>
    public long RedisLeaderTimeoutMs { get; init; } = 10_000;

    /// <summary>The delay between the candidacies of consecutive sentinels, which are ranked by id to avoid split votes.</summary>
    public long ElectionStaggerMs { get; init; } = 30;

    /// <summary>Longest pause before a lost election is repeated.</summary>
    public long ElectionBackOffMaxMs { get; init; } = 500;

    /// <summary>The interval at which a vote request is repeated.</summary>
    public long VoteRequestPeriodMs { get; init; } = 100;

    /// <summary>
    /// The longest pause between failover attempts that keep failing under unchanged conditions, as a multiple of failover-timeout. Redis Sentinel already
    /// waits that long after the first failure.
    /// </summary>
    public long FailoverBackOffMaxFactor { get; init; } = 2;

    /// <summary>After the sentinel has killed a master's long-running script, how long it waits for the master to answer before failing it over.</summary>
    public long ScriptKillGraceMs { get; init; } = 1_000;

    /// <summary>How long a leader waits for every replica's newest offset before it chooses among those that answered.</summary>
    public long SelectionWaitMs { get; init; } = 250;

    /// <summary>
    /// How long a leader waits for the final offsets of the replicas that it has disconnected from a running master. A choice without them may need a second
    /// failover, which takes longer than this wait.
    /// </summary>
    public long DetachmentWaitMs { get; init; } = 1_000;

    /// <summary>How long the chosen replica may take to become a master.</summary>
    public long PromotionTimeoutMs { get; init; } = 5_000;

    /// <summary>The delay between announcing a handover to the routers and starting it, so that their requests in flight are answered.</summary>
    public long HandoverNoticeMs { get; init; } = 10;

    /// <summary>How long a master pauses writes for its successor to catch up, before it cancels the handover.</summary>
    public long HandoverPauseMaxMs { get; init; } = 1_000;

    /// <summary>The polling interval during a handover, for replicas that do not push their status.</summary>
    public long HandoverPollMs { get; init; } = 10;

    /// <summary>How long a replica may still take over after the old master has exited, because the takeover request may be in transit.</summary>
    public long HandoverGraceMs { get; init; } = 250;

    /// <summary>How long to wait before retrying a failover that found no replica to promote. The wait ends early if a suitable replica appears.</summary>
    public long NoReplicaPauseMs { get; init; } = 10_000;

    /// <summary>
    /// Shortest lease of a master. Within the limits, a lease is four fifths of the down timeout, so that no failover waits for it to expire.
    /// </summary>
    public long LeaseMinMs { get; init; } = 250;

    /// <summary>Longest lease of a master.</summary>
    public long LeaseMaxMs { get; init; } = 5_000;

    /// <summary>
    /// How long it takes at most to receive a hello message from every sentinel that watches the same master. A Redis Sentinel sends one every two seconds.
    /// </summary>
    public long FirstHellosMs { get; init; } = 2_500;

    /// <summary>How long a sentinel that lost its state withholds votes, unless it hears from every voter sooner.</summary>
    public long LostStateGraceMs { get; init; } = 10_000;

    /// <summary>
    /// How many epochs a sentinel that lost its state skips if it has not heard from every voter. It may have voted in epochs that only the silent voters know.
    /// </summary>
    public long LostStateEpochs { get; init; } = 1_000;

    /// <summary>How long a sentinel's notification or reconfiguration script may run.</summary>
    public long ScriptMaxRuntimeMs { get; init; } = 60_000;

    /// <summary>Pause before a failed script is run again.</summary>
    public long ScriptRetryDelayMs { get; init; } = 30_000;
}
