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

    /// <summary>Writes the whole reply to <see cref="QueryScope.Reply"/>.</summary>
    IEnumerable<WorkStep> Answer(SearchIndex index, QueryScope scope);

    /// <summary>Writes one shard's share of the result, for <see cref="Merge"/>.</summary>
    IEnumerable<WorkStep> AnswerPart(SearchIndex index, QueryScope scope, IBufferWriter<byte> part);

    /// <summary>Writes the whole reply from the partial results of all shards.</summary>
    IEnumerable<WorkStep> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryScope scope);
}
