namespace AkkaKv.Sentinel.Assignments;

/// <summary>The timeouts for assigning data nodes to shards, shared by the components of <see cref="ShardAssigner"/>.</summary>
/// <param name="replaceAfterMs">How long a node must be down before it is replaced.</param>
/// <param name="turn">This sentinel's index among the voters, from 0.</param>
internal sealed class ShardAssignmentTimeouts(long replaceAfterMs, int turn)
{
    /// <summary>A node that is silent for this long counts as gone. Nodes announce themselves every second.</summary>
    public const long SilenceMaxMs = 5_000;

    /// <summary>How long a sentinel waits before it assigns or releases nodes, so that nodes that start or stop together are handled together.</summary>
    public const long GatherMs = 1_000;

    /// <summary>The time within which a newly assigned node restarts and announces itself again.</summary>
    public const long RestartMs = 15_000;

    private const long WarmUpMs = 3_000;
    private const long StaggerStepMs = 3_000;

    private long? _startedAt;

    /// <summary>How long a node must be down before it is replaced.</summary>
    public long ReplaceAfterMs => replaceAfterMs;

    /// <summary>
    /// How much longer this sentinel waits than the first voting sentinel before it changes shard assignments, so that the sentinels do not all act at once.
    /// </summary>
    public long StaggerMs => StaggerStepMs * turn;

    /// <summary>Records when the sentinel started working. Only the first call counts.</summary>
    public void Start(long now) => _startedAt ??= now;

    /// <summary>
    /// Whether the sentinel has run long enough to know the shards and their quorums. Until then, it does not give any node permission to stop, and does not
    /// forget any shard.
    /// </summary>
    public bool IsWarm(long now) => now - _startedAt >= WarmUpMs;
}
