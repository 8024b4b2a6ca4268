namespace AkkaKv.Engine.Sessions;

/// <summary>
/// The registration of one event loop of a router at this shard. While it exists, every write of its links has a result here until the router releases
/// it, so a request without a result has had no effect. One registration serves all links, which spares each connection a round trip to the quorum.
/// </summary>
/// <param name="id">A random number that is never used again.</param>
/// <param name="generation">The generation of the master's epoch. An accepted loss begins another one.</param>
internal sealed class RouterRegistration(long id, long generation)
{
    public long Id => id;

    public long Generation => generation;

    /// <summary>The results by link. A link without results has no entry.</summary>
    public Dictionary<long, ReplyLog> Links { get; } = [];

    /// <summary>Whether the registration has ended, or a snapshot has replaced this object.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>The router's control connection to this node, which keeps the registration alive.</summary>
    public ClientSession? Holder { get; set; }

    /// <summary>Since when this master has served without a connection of the router, in monotonic milliseconds.</summary>
    public long? AbandonedSinceMs { get; set; }
}
