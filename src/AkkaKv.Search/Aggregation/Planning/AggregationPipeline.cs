using AkkaKv.Search.Aggregation.Reducers;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Planning;

/// <summary>
/// The processing plan of FT.AGGREGATE. A row is an array of values with a column for each property. Rows pass through the steps of a stage one by one, and are
/// collected at its end. Only the first stage reads documents, so it is the one that runs at each shard.
/// </summary>
/// <param name="Stages">The pipeline's stages, of which the last ends with a sort.</param>
/// <param name="LateLoads">The fields that the first stage loads only for the rows that it keeps.</param>
/// <param name="Outputs">The properties in the reply.</param>
/// <param name="Distances">The number of vector distance columns, which follow the key's column.</param>
/// <param name="HasScore">Whether a score column follows the distance columns.</param>
internal sealed record AggregationPipeline(PipelineStage[] Stages, DocumentLoadStep[] LateLoads, PipelineOutput[] Outputs, int Distances, bool HasScore)
{
    /// <summary>
    /// The index of the rank column, which holds a row's KNN distance, its position after an earlier sort, or zero. Together with <see cref="KeyColumn"/> it
    /// orders all rows, whichever shard or index found them first.
    /// </summary>
    public const int RankColumn = 0;

    /// <summary>The index of the aggregation column that holds the document's key or, after GROUPBY, the group's encoded values.</summary>
    public const int KeyColumn = 1;

    /// <summary>The index of an aggregation row's first data column, after the two columns reserved for the row's rank and its document key.</summary>
    public const int FirstColumn = 2;
}

/// <summary>
/// A property in the FT.AGGREGATE reply, with the pipeline column that holds its value. A null name stands for all the fields read by <c>LOAD *</c>.
/// </summary>
internal sealed record PipelineOutput(byte[]? Name, int Column);

/// <summary>
/// A stage of an aggregation pipeline: the operations applied to each row, which has <paramref name="Width"/> columns, and the final sort or grouping that
/// collects the rows.
/// </summary>
internal sealed record PipelineStage(PipelineRowOperation[] Steps, PipelineStageTerminator End, int Width);

/// <summary>An operation that an FT.AGGREGATE pipeline applies to each row: LOAD, APPLY or FILTER.</summary>
internal abstract record PipelineRowOperation;

/// <summary>An APPLY step, which stores an expression's value in a column.</summary>
internal sealed record ApplyStep(int Column, AggregateRowExpression Expression) : PipelineRowOperation;

/// <summary>A FILTER step, which drops the rows for which an expression is false.</summary>
internal sealed record FilterStep(AggregateRowExpression Expression) : PipelineRowOperation;

/// <summary>A pipeline step that loads a value from the document into a column.</summary>
internal abstract record DocumentLoadStep(int Column) : PipelineRowOperation;

/// <summary>A pipeline step that loads one hash field or JSON path.</summary>
/// <param name="Column">The column that receives the loaded value.</param>
/// <param name="Source">The document field or path to load.</param>
/// <param name="IsSortValue">
/// Whether to load a SORTABLE field's normalized sort value instead of its original value. Redis does so for a field that no LOAD clause names.
/// </param>
internal sealed record LoadFieldStep(int Column, DocumentFieldLocation Source, bool IsSortValue) : DocumentLoadStep(Column);

/// <summary>A pipeline step for <c>LOAD *</c>. It omits fields that have the same name as another property of the reply.</summary>
internal sealed record LoadAllFieldsStep(int Column, HashSet<string> Excluded) : DocumentLoadStep(Column);

/// <summary>The operation that ends a stage of an aggregation pipeline and collects its rows: a sort or a GROUPBY.</summary>
internal abstract record PipelineStageTerminator;

/// <summary>Ends a pipeline stage by applying SORTBY and LIMIT.</summary>
/// <param name="Keys">
/// The SORTBY keys. Rows that are equal in these are ordered by their rank (KNN distance or earlier sort position), and then by their key.
/// </param>
/// <param name="Offset">The number of sorted rows to skip.</param>
/// <param name="Count">The number of rows to keep after the offset; null for all.</param>
/// <param name="IsNearest">
/// Whether this sort selects the k nearest rows of a KNN query from all shards' results. Rows beyond those k are not counted as matches.
/// </param>
internal sealed record SortStageTerminator(SortColumn[] Keys, int Offset, int? Count, bool IsNearest = false) : PipelineStageTerminator;

/// <summary>One property of SORTBY.</summary>
internal readonly record struct SortColumn(int Column, bool IsDescending);

/// <summary>Ends a stage with GROUPBY. Each output row has the values of <paramref name="Columns"/>, then the reducers' results.</summary>
internal sealed record GroupByStageTerminator(int[] Columns, Func<AggregationBudget, Reducer>[] Reducers) : PipelineStageTerminator;
