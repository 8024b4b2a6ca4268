using AkkaKv.Protocol;

namespace AkkaKv.Search.Execution;

/// <summary>Decides which indexed keys a query may see. Keys of slots that the shard does not own are indexed, but hidden.</summary>
public delegate bool SlotFilter(int slot);

/// <summary>What a query needs to know of the server that runs it.</summary>
public sealed record QueryScope
{
    /// <summary>Unix milliseconds at the start of the query. Keys that have expired by then are left out.</summary>
    public required long NowMs { get; init; }

    /// <summary>The slots to search; null for all.</summary>
    public SlotFilter? Slots { get; init; }

    /// <summary>The text statistics of each shard, so that all shards score alike; empty: those of this index.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Statistics { get; init; } = [];

    /// <summary>Limits the rows and groups of this query and the others together.</summary>
    public QueryMemory Memory { get; init; } = new();

    /// <summary>Where the reply goes. It belongs to this query alone, and is thrown away if the query fails.</summary>
    public required ReplyWriter Reply { get; init; }
}
