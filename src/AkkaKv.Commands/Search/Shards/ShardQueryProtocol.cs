namespace AkkaKv.Commands.Search.Shards;

/// <summary>How a router asks a master for its share of FT.SEARCH or FT.AGGREGATE.</summary>
/// <remarks>
/// <code>
/// FT.SEARCH index @@shard stage fingerprint count input… FT.SEARCH index query…
/// </code>
/// It is a form of the client's own command, so it meets the same gates and needs the same rights, whether or not the router is trusted. Forged inputs change
/// only the sender's own reply. <see cref="Merge"/> is answered as the client's request is. The other stages are answered by four values: the fingerprint of
/// the index's definition (empty without the index), the stage that follows, the slots that were searched, and the input for that stage or an error.
/// </remarks>
public static class ShardQueryProtocol
{
    /// <summary>Sent instead of the query. It is not a valid query in any dialect.</summary>
    public const string Marker = "@@shard";

    /// <summary>The first stage, without inputs. A query that uses scores gives text statistics, any other its part.</summary>
    public const string Begin = "BEGIN";

    /// <summary>The inputs are the statistics of all shards, and the master gives its part.</summary>
    public const string Score = "SCORE";

    /// <summary>The inputs are the parts of all shards, and the master gives the client's reply.</summary>
    public const string Merge = "MERGE";

    /// <summary>How many arguments precede the inputs.</summary>
    public const int HeadCount = 6;
}
