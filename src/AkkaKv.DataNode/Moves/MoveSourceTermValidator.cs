namespace AkkaKv.DataNode.Moves;

/// <summary>
/// Lets a slot move proceed only while its source master is serving, and is still in the term in which the move began. Only a serving master is known to have
/// every acknowledged write, and a new term means that another master may have accepted writes in between.
/// </summary>
/// <remarks>All timestamps passed to this class are milliseconds of the monotonic clock.</remarks>
internal sealed class MoveSourceTermValidator
{
    /// <summary>
    /// How long a slot move waits for its source master to resume serving before the move is abandoned. This is long enough to renew a lease that lapsed only
    /// because the machine was busy.
    /// </summary>
    public const long PauseMaxMs = 10_000;

    /// <summary>The error text for a master that cannot move slots because it is not serving.</summary>
    public const string NotServing = "this master does not serve its shard (it has no lease, or does not know that it has every acknowledged write); "
        + "start the shard's other nodes and check the sentinels";

    private long? _term;
    private long? _pausedSince;

    /// <summary>Why the slot move must be abandoned; null if it may continue.</summary>
    public string? Failure { get; private set; }

    /// <summary>Whether the slot move may proceed now. If false, the move must wait, or be abandoned if <see cref="Failure"/> is set.</summary>
    /// <param name="servingTerm">The term in which this node is currently serving clients as master; null if it is not serving.</param>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    public bool Allows(long? servingTerm, long now)
    {
        if (servingTerm is null)
        {
            if (now - (_pausedSince ??= now) >= PauseMaxMs)
            {
                Failure ??= NotServing;
            }

            return false;
        }

        _pausedSince = null;
        if ((_term ??= servingTerm) != servingTerm)
        {
            Failure ??= "the shard has begun a new term since the move began; start the move again";
        }

        return Failure is null;
    }
}
