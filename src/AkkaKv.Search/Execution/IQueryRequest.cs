using System.Buffers;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Execution;

/// <summary>
/// A parsed FT.SEARCH or FT.AGGREGATE. Either one server answers it alone, or each shard computes a partial result and one server merges those.
/// </summary>
public interface IQueryRequest
{
    /// <summary>The query that documents must match.</summary>
    Query Query { get; }

    /// <summary>Whether the reply depends on scores, so that shards must first exchange their text statistics.</summary>
    bool UsesScores { get; }

    /// <summary>The request's TIMEOUT in milliseconds; null to use the server's setting.</summary>
    long? TimeoutMs { get; }

    /// <summary>Writes the whole reply to <see cref="QueryExecutionContext.Reply"/>.</summary>
    IEnumerable<WorkYieldPoint> Answer(SearchIndex index, QueryExecutionContext scope);

    /// <summary>Writes this shard's partial query result, which <see cref="Merge"/> later combines with those of the other shards.</summary>
    IEnumerable<WorkYieldPoint> AnswerPart(SearchIndex index, QueryExecutionContext scope, IBufferWriter<byte> part);

    /// <summary>Writes the whole reply from the partial results of all shards.</summary>
    IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryExecutionContext scope);
}
