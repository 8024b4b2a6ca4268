using System.Buffers;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Matching;

/// <summary>What scores depend on besides the document.</summary>
public sealed class TextStatistics
{
    /// <summary>Writes one shard's statistics for a query, for <see cref="QueryScope.Statistics"/>.</summary>
    public static IEnumerable<Step> Collect(SearchIndex index, Query query, IBufferWriter<byte> output) => [];
}
