namespace AkkaKv.Commands.Search.Shards;

/// <summary>The protocol by which a router asks each shard's master for its part of an FT.SEARCH or FT.AGGREGATE query.</summary>
/// <remarks>
/// <code>
/// FT.SEARCH index @@shard stage fingerprint count input… FT.SEARCH index query…
/// </code>
/// The request is a form of the client's own command, so it passes the same checks and needs the same permissions, whether or not the router is trusted. Forged
/// inputs change only the sender's own reply. <see cref="Merge"/> is answered as the client's request is. The other stages are answered by four values: the
/// fingerprint of the index's definition (empty without the index), the stage that follows, the slots that were searched, and the input for that stage or an
/// error.
/// </remarks>
public static class ShardQueryProtocol
{
    /// <summary>
    /// The argument that a router sends instead of the query text to mark a request for one query stage. It is not a valid query in any dialect.
    /// </summary>
    public const string Marker = "@@shard";

    /// <summary>
    /// The first stage of a search query over several shards; it needs no results from other shards. Each master returns its text statistics if the query uses
    /// scores, and otherwise its partial result.
    /// </summary>
    public const string Begin = "BEGIN";

    /// <summary>The scoring stage of a sharded query: the master gets the text statistics of all shards and returns its partial result.</summary>
    public const string Score = "SCORE";

    /// <summary>The last stage of a sharded query: one master gets the partial results of all shards and returns the client's reply.</summary>
    public const string Merge = "MERGE";

    /// <summary>The number of arguments that precede the inputs in a router's request for a query stage.</summary>
    public const int HeadCount = 6;
}
