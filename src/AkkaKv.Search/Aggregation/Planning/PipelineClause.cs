namespace AkkaKv.Search.Aggregation.Planning;

/// <summary>
/// An FT.AGGREGATE clause as written in the request. Names are resolved later, because the query and parameters that they depend on may follow.
/// </summary>
internal abstract record PipelineClause;

/// <summary>One field of an FT.AGGREGATE LOAD clause.</summary>
internal sealed record LoadClause(string Path, string Name) : PipelineClause;

/// <summary>A parsed <c>LOAD *</c> clause.</summary>
internal sealed record LoadAllClause : PipelineClause;

/// <summary>A parsed APPLY clause.</summary>
internal sealed record ApplyClause(string Expression, string Name) : PipelineClause;

/// <summary>A parsed FILTER clause.</summary>
internal sealed record FilterClause(string Expression) : PipelineClause;

/// <summary>GROUPBY with its reducers.</summary>
internal sealed record GroupClause(string[] Properties, List<ReduceClause> Reducers) : PipelineClause;

/// <summary>A parsed REDUCE clause.</summary>
internal sealed record ReduceClause(string Function, string[] Arguments, string Name);

/// <summary>As in Redis, SORTBY and LIMIT without a GROUPBY between them form one clause, at the position of the first.</summary>
internal sealed record SortClause : PipelineClause
{
    /// <summary>The properties and directions of SORTBY; null without SORTBY.</summary>
    public List<(string Property, bool IsDescending)>? Keys { get; set; }

    public int Offset { get; set; }

    /// <summary>The maximum number of rows to keep, from the count of LIMIT or from SORTBY's MAX option.</summary>
    public int? Count { get; set; }
}
