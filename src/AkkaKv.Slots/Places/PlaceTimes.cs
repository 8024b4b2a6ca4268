namespace AkkaKv.Slots;

/// <summary>The times that the parts of <see cref="ShardPlaces"/> have in common.</summary>
/// <param name="replaceAfterMs">So long a node is away before another one gets its place.</param>
/// <param name="turn">This sentinel's place among the voters, from 0.</param>
internal sealed class PlaceTimes(long replaceAfterMs, int turn)
{
    /// <summary>Nodes speak every second. One that was silent for so long is not there.</summary>
    public const long SilenceMaxMs = 5_000;

    /// <summary>Nodes that are started or stopped together are to be seen together.</summary>
    public const long GatherMs = 1_000;

    /// <summary>A node that has got its place starts anew, and is heard of again within this time.</summary>
    public const long RestartMs = 15_000;

    private const long WarmUpMs = 3_000;
    private const long TurnStepMs = 3_000;

    private long? _startedAt;

    /// <summary>So long a node is away before another one gets its place.</summary>
    public long ReplaceAfterMs => replaceAfterMs;

    /// <summary>So much later than the first sentinel this one acts.</summary>
    public long TurnMs => TurnStepMs * turn;

    /// <summary>The sentinel is at work. Only the first call counts.</summary>
    public void Start(long now) => _startedAt ??= now;

    /// <summary>A sentinel that has just started lets no node stop and forgets no shard: it has yet to hear of the shards and their quorums.</summary>
    public bool IsWarm(long now) => now - _startedAt >= WarmUpMs;
}
