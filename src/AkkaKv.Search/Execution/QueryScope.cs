using AkkaKv.Protocol;

namespace AkkaKv.Search.Execution;

/// <summary>Decides which indexed keys a query may see. Keys of slots that the shard does not own are indexed, but hidden.</summary>
public delegate bool SlotFilter(int slot);

/// <summary>The server state that a query needs.</summary>
public sealed class QueryScope
{
    /// <summary>Unix milliseconds at the start of the query. Keys that have expired by then are left out.</summary>
    public required long NowMs { get; init; }

    /// <summary>The slots to search; null for all.</summary>
    public SlotFilter? Slots { get; init; }

    /// <summary>The text statistics of each shard, so that all shards score alike; empty: those of this index.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Statistics { get; init; } = [];

    /// <summary>Where the reply goes. It belongs to this query alone, and is thrown away if the query fails.</summary>
    public required ReplyWriter Reply { get; init; }
}
