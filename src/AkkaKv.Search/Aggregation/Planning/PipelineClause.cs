namespace AkkaKv.Search.Aggregation.Planning;

/// <summary>
/// A part of the pipeline as the request has it. Names are looked up later, because the query and the parameters that they depend on may
/// follow.
/// </summary>
internal abstract record PipelineClause;

/// <summary>One field after LOAD.</summary>
internal sealed record LoadClause(string Path, string Name) : PipelineClause;

/// <summary><c>LOAD *</c>.</summary>
internal sealed record LoadAllClause : PipelineClause;

/// <summary>APPLY.</summary>
internal sealed record ApplyClause(string Expression, string Name) : PipelineClause;

/// <summary>FILTER.</summary>
internal sealed record FilterClause(string Expression) : PipelineClause;

/// <summary>GROUPBY with its reducers.</summary>
internal sealed record GroupClause(string[] Properties, List<ReduceClause> Reducers) : PipelineClause;

/// <summary>REDUCE.</summary>
internal sealed record ReduceClause(string Function, string[] Arguments, string Name);

/// <summary>As in Redis, SORTBY and LIMIT without a GROUPBY between them form one clause, at the position of the first.</summary>
internal sealed record SortClause : PipelineClause
{
    /// <summary>Null without SORTBY.</summary>
    public List<(string Property, bool IsDescending)>? Keys { get; set; }

    public int Offset { get; set; }

    /// <summary>The count of LIMIT, or MAX.</summary>
    public int? Count { get; set; }
}
