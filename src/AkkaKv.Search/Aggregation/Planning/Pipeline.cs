using AkkaKv.Search.Aggregation.Reducers;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Planning;

/// <summary>
/// The processing plan of FT.AGGREGATE. A row is an array of values with a column for each property. Rows pass through the steps of a stage one by one, and are
/// collected at its end. Only the first stage reads documents, so it is the one that runs at each shard.
/// </summary>
/// <param name="Stages">The last one ends by sorting.</param>
/// <param name="LateLoads">The fields that the first stage loads only for the rows that it keeps.</param>
/// <param name="Outputs">The properties in the reply.</param>
/// <param name="Distances">The number of distances, which follow the key's column.</param>
/// <param name="HasScore">Whether the score follows the distances.</param>
internal sealed record Pipeline(PipelineStage[] Stages, LoadStep[] LateLoads, PipelineOutput[] Outputs, int Distances, bool HasScore)
{
    /// <summary>
    /// With <see cref="KeyColumn"/> it gives all rows a total order, whichever shard or index found them first. It holds the KNN distance, the row's position
    /// after an earlier stage's sort, or zero.
    /// </summary>
    public const int RankColumn = 0;

    /// <summary>The document's key, or the encoded values of a group.</summary>
    public const int KeyColumn = 1;

    /// <summary>The first column of other values.</summary>
    public const int FirstColumn = 2;
}

/// <summary>A property in the reply. One without a name is the list of names and values that <c>LOAD *</c> has read.</summary>
internal sealed record PipelineOutput(byte[]? Name, int Column);

/// <summary>Steps for each row of <paramref name="Width"/> columns, and what collects the rows.</summary>
internal sealed record PipelineStage(RowStep[] Steps, StageEnd End, int Width);

/// <summary>An operation on one row.</summary>
internal abstract record RowStep;

/// <summary>APPLY.</summary>
internal sealed record ApplyStep(int Column, Expression Expression) : RowStep;

/// <summary>FILTER.</summary>
internal sealed record FilterStep(Expression Expression) : RowStep;

/// <summary>Reads from the document into a column.</summary>
internal abstract record LoadStep(int Column) : RowStep;

/// <summary>Reads one field or path.</summary>
/// <param name="Column">Where the value goes.</param>
/// <param name="Source">Where it is.</param>
/// <param name="IsSortValue">Whether the value is that which a SORTABLE field is sorted by, as in Redis when no LOAD names the field.</param>
internal sealed record LoadFieldStep(int Column, FieldSource Source, bool IsSortValue) : LoadStep(Column);

/// <summary><c>LOAD *</c>, without the fields whose names other properties of the reply have.</summary>
internal sealed record LoadAllStep(int Column, HashSet<string> Excluded) : LoadStep(Column);

/// <summary>The final operation of a stage, which collects its rows.</summary>
internal abstract record StageEnd;

/// <summary>SORTBY and LIMIT.</summary>
/// <param name="Keys">The sort keys, which take precedence over rank and key.</param>
/// <param name="Offset">The rows that are skipped.</param>
/// <param name="Count">The rows that are kept after those; null for all.</param>
/// <param name="IsNearest">Whether this is KNN's choice among the nearest of all shards, outside of which no row counts as a match.</param>
internal sealed record SortStageEnd(SortColumn[] Keys, int Offset, int? Count, bool IsNearest = false) : StageEnd;

/// <summary>One property of SORTBY.</summary>
internal readonly record struct SortColumn(int Column, bool IsDescending);

/// <summary>GROUPBY. Its rows have the values of <paramref name="Columns"/>, and then the results of the reducers.</summary>
internal sealed record GroupStageEnd(int[] Columns, Func<QueryBudget, Reducer>[] Reducers) : StageEnd;
