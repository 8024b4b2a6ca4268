using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Search.Execution;

/// <summary>Decides which indexed keys a query may see. Keys of slots that the shard does not own are indexed, but hidden.</summary>
public delegate bool SlotFilter(int slot);

/// <summary>The server-side context of one query: time, visible slots, statistics, memory and reply buffer.</summary>
public sealed record QueryExecutionContext
{
    /// <summary>Unix milliseconds at the start of the query. Keys that have expired by then are left out.</summary>
    public required long NowMs { get; init; }

    /// <summary>Reads a monotonic clock in milliseconds, for replies that report a duration.</summary>
    public Func<double> ReadClockMs { get; init; } = () => 0;

    /// <summary>The slots to search; null for all.</summary>
    public SlotFilter? Slots { get; init; }

    /// <summary>Gives the slot of a document's key.</summary>
    public KeyPlacement Placement { get; init; } = KeyPlacement.None;

    /// <summary>
    /// The full-text statistics of all shards, so that every shard computes relevance scores from the same numbers. If empty, the local index's statistics are
    /// used.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Statistics { get; init; } = [];

    /// <summary>The memory budget that all running queries share for their rows and groups.</summary>
    public SharedQueryMemoryBudget Memory { get; init; } = new();

    /// <summary>The query's private reply buffer, which is discarded if the query fails.</summary>
    public required ReplyWriter Reply { get; init; }
}
