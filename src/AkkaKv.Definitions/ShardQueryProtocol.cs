using System.Collections.Frozen;

namespace AkkaKv.Definitions;

/// <summary>The protocol by which a router asks each shard's master for its part of an FT.SEARCH or FT.AGGREGATE query.</summary>
/// <remarks>
/// The router wraps the client's command in a request for one stage of the query:
/// <code>
/// FT.SEARCH index @@shard stage fingerprint count input… FT.SEARCH index query…
/// </code>
/// The request has the same command name as the client's, so it passes the same checks and needs the same permissions, whether or not the router is trusted. A
/// client that forges such a request can falsify only its own reply. The <see cref="Merge"/> stage returns the reply for the client. The other stages return
/// four values: the fingerprint of the index's definition (empty if the master lacks the index), the name of the next stage, the hash slots that were searched,
/// and either the input for the next stage or an error.
/// </remarks>
public static class ShardQueryProtocol
{
    /// <summary>
    /// Stands for the fingerprint in a first stage that is repeated because the shards disagree. A master that is cut off from the sentinels then answers
    /// TRYAGAIN, because it may have missed a change of the catalog.
    /// </summary>
    public const string Disputed = "disputed";

    /// <summary>
    /// The argument that a router sends instead of the query text to mark a request for one query stage. It is not a valid query in any dialect.
    /// </summary>
    public const string Marker = "@@shard";

    /// <summary>
    /// The first stage of a search query over several shards; it needs no results from other shards. Each master returns its text statistics if the query uses
    /// scores, and otherwise its partial result.
    /// </summary>
    public const string Begin = "BEGIN";

    /// <summary>
    /// The scoring stage of a search query over several shards. Each master receives the text statistics of all shards, and returns its partial result.
    /// </summary>
    public const string Score = "SCORE";

    /// <summary>The last stage of a sharded query: one master gets the partial results of all shards and returns the client's reply.</summary>
    public const string Merge = "MERGE";

    /// <summary>
    /// The number of fixed arguments at the start of a router's request for one stage of a sharded search query. The data for that stage follows them.
    /// </summary>
    public const int FixedArgumentCount = 6;

    /// <summary>
    /// The names of the FT.INFO fields, at any nesting level, whose cluster-wide value is the sum over all shards. An indexed word is therefore counted once
    /// for each shard that has it.
    /// </summary>
    public static readonly FrozenSet<string> AdditiveInfoFields =
    [
        "num_docs", "max_doc_id", "num_terms", "num_records", "inverted_sz_mb", "vector_index_sz_mb", "doc_table_size_mb",
        "total_index_memory_sz_mb", "hash_indexing_failures", "indexing failures", "global_idle", "global_total", "index_capacity", "index_total",
    ];
}
