using System.Text;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// Loads documents' values into the rows that enter an FT.AGGREGATE pipeline. It reads a document's key from the database only if the index lacks a value that
/// the row needs.
/// </summary>
internal sealed class DocumentLoader(AggregationPipeline pipeline, SearchIndex index, long nowMs, QueryYieldCounter meter, SharedQueryMemoryBudget memory)
{
    private readonly DocumentReader _reader = new(index.Database, index.Definition, nowMs, meter) { Memory = memory };
    private readonly bool _isHash = index.Definition.On == DocumentType.Hash;
    private int _document;
    private bool? _isOpen;

    /// <summary>
    /// Starts the FT.AGGREGATE row for a matching document, and fills the columns that can be set without reading the document from the database.
    /// </summary>
    public void Begin(in ScoredDocumentMatch match, RowExpressionContext evaluation)
    {
        (_document, _isOpen) = (match.Document, null);
        ExpressionValue[] row = evaluation.Row;
        row[AggregationPipeline.RankColumn] = ExpressionValue.Of(pipeline.Stages[0].End is SortStageTerminator { IsNearest: true } ? match.Distances[0] : 0);
        row[AggregationPipeline.KeyColumn] = evaluation.Texts.Copy(index.Documents.KeyOf(match.Document));
        meter.AddBytes(row[AggregationPipeline.KeyColumn].Length);
        for (int i = 0; i < pipeline.Distances; i++)
        {
            row[AggregationPipeline.FirstColumn + i] = double.IsNaN(match.Distances[i]) ? default : ExpressionValue.Of(match.Distances[i]);
        }

        if (pipeline.HasScore)
        {
            row[AggregationPipeline.FirstColumn + pipeline.Distances] = ExpressionValue.Of(match.Score);
        }
    }

    /// <summary>Loads a value from a document into its FT.AGGREGATE row. Returns false if the document's key no longer exists.</summary>
    public bool TryLoad(DocumentLoadStep load, RowExpressionContext evaluation)
    {
        ref ExpressionValue target = ref evaluation.Row[load.Column];
        if (load is LoadFieldStep { Source.Field: NumericField field } numeric && (_isHash || numeric.IsSortValue))
        {
            target = index.Documents.TryGetNumber(_document, field, nowMs, out double number) ? ExpressionValue.Of(number) : default;
            return true;
        }

        _isOpen ??= _reader.TryOpen(evaluation.Row[AggregationPipeline.KeyColumn].Bytes);
        if (_isOpen.Value)
        {
            target = load is LoadFieldStep one ? Read(one) : ReadAll(((LoadAllFieldsStep)load).Excluded, evaluation.Texts);
        }

        return _isOpen.Value;
    }

    private ExpressionValue Read(LoadFieldStep load)
    {
        FieldValue value = _reader.Read(load.Source);
        bool isFolded = load.IsSortValue && _isHash
            && load.Source.Field is StringField { IsUnnormalized: false } and not TagField { IsCaseSensitive: true };
        return value.Kind switch
        {
            FieldValueKind.Text => ExpressionValue.Of(isFolded ? SortTextFolding.Fold(value.Text) : value.Text!),
            FieldValueKind.Number => ExpressionValue.Of(value.Number),
            FieldValueKind.Null => ExpressionValue.Null,
            _ => default,
        };
    }

    private ExpressionValue ReadAll(HashSet<string> excluded, ExpressionValueWriter texts)
    {
        int count = 0;
        List<(byte[] Name, byte[] Value)> fields = _reader.ReadAll();
        long size = fields.Sum(static field => ExpressionValueWriter.SizeOf([ExpressionValue.Of(field.Name), ExpressionValue.Of(field.Value)]));
        texts.Reserve((int)size);
        foreach ((byte[] name, byte[] value) in fields)
        {
            if (excluded.Count == 0 || !excluded.Contains(Encoding.Latin1.GetString(name)))
            {
                texts.Encode([ExpressionValue.Of(name), ExpressionValue.Of(value)]);
                count += 2;
            }
        }

        return texts.Finish().AsList(count);
    }
}
