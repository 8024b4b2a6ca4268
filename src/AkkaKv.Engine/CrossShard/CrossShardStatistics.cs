namespace AkkaKv.Engine.CrossShard;

/// <summary>The counters of transactions across shards at this node.</summary>
internal sealed class CrossShardStatistics
{
    /// <summary>The requests that this node has committed as their coordinator.</summary>
    public long Requests { get; set; }

    /// <summary>The rounds that those requests took. One round can have many.</summary>
    public long Rounds { get; set; }

    /// <summary>How often a request or a round began again.</summary>
    public long Retries { get; set; }

    /// <summary>How often a request or a round waited for a lock here.</summary>
    public long LockWaits { get; set; }
}
