using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Hybrid;

/// <summary>A parsed FT.HYBRID.</summary>
/// <param name="Text">The query of SEARCH.</param>
/// <param name="Scorer">Its scorer.</param>
/// <param name="Vector">The query of VSIM. Its first distance is the one to rank by.</param>
/// <param name="Fusion">How the two lists are combined.</param>
/// <param name="Pipeline">What happens to the combined list. Its first stage ends with the fusion.</param>
/// <param name="TimeoutMs">TIMEOUT; null for the server's setting.</param>
internal sealed record HybridPlan(Query Text, Scorer Scorer, Query Vector, FusionStageTerminator Fusion, AggregationPipeline Pipeline, long? TimeoutMs)
{
    /// <summary>With WITHCURSOR the lists are not combined: <see cref="Pipeline"/> gives that of SEARCH, and this pipeline that of VSIM.</summary>
    public (CursorOptions Options, AggregationPipeline VectorPipeline)? Cursors { get; init; }
}

/// <summary>Ends the first stage of FT.HYBRID: ranks its rows by text and by vector, and orders those that are high in either list.</summary>
internal sealed record FusionStageTerminator : PipelineStageTerminator
{
    /// <summary>The column of a row's text score; missing if the text query has not found it.</summary>
    public const int TextColumn = AggregationPipeline.FirstColumn;

    /// <summary>The column of a row's vector distance before the fusion, and of its similarity after it.</summary>
    public const int VectorColumn = TextColumn + 1;

    /// <summary>The column of the combined score.</summary>
    public const int ScoreColumn = TextColumn + 2;

    public VectorMetric Metric { get; init; }

    /// <summary>WINDOW: how many rows of each list count.</summary>
    public int Window { get; init; } = 20;

    /// <summary>K of a KNN search, which can make its list shorter than the window.</summary>
    public int NearestMax { get; init; } = int.MaxValue;

    /// <summary>Whether the scores are added with weights (LINEAR), and not the reciprocals of the ranks (RRF).</summary>
    public bool IsLinear { get; init; }

    /// <summary>What RRF adds to each rank.</summary>
    public double Constant { get; init; } = 60;

    /// <summary>ALPHA of LINEAR.</summary>
    public double TextWeight { get; init; } = 0.3;

    /// <summary>BETA of LINEAR.</summary>
    public double VectorWeight { get; init; } = 0.7;

    /// <summary>Whether the list of the text query is left out.</summary>
    public bool OmitsText { get; init; }

    public int VectorWindow => Math.Min(Window, NearestMax);
}
