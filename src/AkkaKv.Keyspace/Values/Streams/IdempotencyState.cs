namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>A stream's limits and counters for idempotent XADD. All zero for a stream that has never used it.</summary>
/// <param name="DurationSeconds">
/// How long the deduplication id of an idempotent XADD is kept, counted from the timestamp in its stream entry's id; 0 if the server's setting applies.
/// </param>
/// <param name="MaxSize">How many deduplication ids of idempotent XADD the stream keeps per producer; 0 if the server's setting applies.</param>
/// <param name="ProducerCount">The number of the stream's producers that have idempotent ids.</param>
/// <param name="IdCount">The number of idempotent ids of all the stream's producers.</param>
/// <param name="Added">The number of idempotent ids ever recorded in the stream.</param>
/// <param name="Duplicates">The number of XADD requests that were recognized as retries.</param>
public readonly record struct IdempotencyState(int DurationSeconds, int MaxSize, long ProducerCount, long IdCount, long Added, long Duplicates)
{
    /// <summary>Redis's default for both idempotency limits: the duration in seconds and the ids per producer.</summary>
    public const int DefaultLimit = 100;

    /// <summary>The upper limit for <see cref="DurationSeconds"/>, the time for which an idempotent XADD id is kept.</summary>
    public const int DurationLimit = 86_400;

    /// <summary>The upper limit for <see cref="MaxSize"/>, the number of idempotent XADD ids kept per producer.</summary>
    public const int SizeLimit = 10_000;

    /// <summary>Whether the stream has its own idempotency limits instead of the server's.</summary>
    public bool HasLimits => MaxSize > 0;

    /// <summary>
    /// Whether a stream's state for idempotent XADD must be saved, which is the case if XADD would behave differently without it. Its statistics alone do not
    /// justify using a newer RDB type.
    /// </summary>
    public bool MustBeSaved => ProducerCount > 0 || (HasLimits && (DurationSeconds != DefaultLimit || MaxSize != DefaultLimit));
}
