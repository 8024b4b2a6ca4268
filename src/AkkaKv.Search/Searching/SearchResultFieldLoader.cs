using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Highlighting;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Searching;

/// <summary>Loads the sort values and the returned fields of the documents that match an FT.SEARCH.</summary>
internal sealed class SearchResultFieldLoader(SearchPlan plan, SearchIndex index, long nowMs, QueryYieldCounter meter, SharedQueryMemoryBudget memory)
{
    // A larger row keeps the buffer in which it was packed, instead of a copy.
    private const int CopiedRowBytesMax = 64 * 1024;

    private readonly DocumentReader _reader = new(index.Database, plan.Definition, nowMs, meter) { PrintsAllMatches = plan.PrintsAllMatches, Memory = memory };
    private readonly HiddenFields _hidden = new(plan.Definition);
    private readonly DocumentFieldLocation? _payload = plan is { WithPayloads: true, Definition.PayloadField: { } name } ? new(plan.Definition, name) : null;
    private readonly FieldHighlighter? _highlighter = plan is { Highlight: null, Summary: null } ? null : new(plan, meter, memory);
    private readonly List<(byte[] Name, byte[]? Value)> _fields = [];
    private ArrayBufferWriter<byte> _packed = new();

    /// <summary>
    /// Reads the values by which a matching document is sorted; they are valid only until the search continues. Distances, numbers and SORTABLE fields come
    /// from the index, and other fields from the stored hash or JSON value.
    /// </summary>
    public ResultSortKey RankOf(ScoredDocumentMatch match)
    {
        var rank = new ResultSortKey
        {
            Key = index.Documents.KeyOf(match.Document),
            Score = match.Score,
            Nearness = plan.Query.Nearest is null ? 0 : match.Distances[0],
        };
        if (plan.SortBy is not { } column)
        {
            return rank;
        }

        if (column.Source?.Field is NumericField numeric)
        {
            return index.Documents.TryGetNumber(match.Document, numeric, nowMs, out double number)
                ? rank with { Kind = FieldValueKind.Number, Number = number }
                : rank;
        }

        if (column.Source?.Field is { IsSortable: true } sortable and not (VectorField or GeoShapeField))
        {
            return index.Documents.TryGetSortText(match.Document, sortable, nowMs, out ReadOnlySpan<byte> text)
                ? rank with { Kind = FieldValueKind.Text, Text = text }
                : rank;
        }

        FieldValue value = column.Source is null || _reader.TryOpen(rank.Key) ? ValueOf(column, match) : default;
        return value.Kind == FieldValueKind.Null ? rank : rank with { Kind = value.Kind, Number = value.Number, Text = value.Text };
    }

    /// <summary>Loads the returned fields and the sort key of a search result row. Returns false if the document's Redis key no longer exists.</summary>
    public bool TryLoad(ResultRow row, ScoredDocumentMatch match, QueryMatcher matcher)
    {
        if ((plan.WithContent || plan.WithPayloads) && !_reader.TryOpen(row.Key.Span))
        {
            return false;
        }

        _packed.ResetWrittenCount();
        if (plan.ExplainsScores)
        {
            matcher.Explain(match.Document).Pack(_packed);
        }

        if (plan.WithPayloads)
        {
            Pack(_payload is null ? null : _reader.Read(_payload).Text);
        }

        if (plan.WithContent)
        {
            ReadFields(match, _highlighter is null ? null : matcher.MatchedTermsOf(match.Document));
            PackFields();
        }

        meter.AddBytes(_packed.WrittenCount);
        row.Content = TakePacked();
        if (plan.WithSortKeys && row.Kind != FieldValueKind.Missing)
        {
            row.SortKey = SortKeyOf(row);
        }

        return true;
    }

    private ReadOnlyMemory<byte> TakePacked()
    {
        ReadOnlyMemory<byte> packed = _packed.WrittenMemory;
        if (packed.Length <= CopiedRowBytesMax)
        {
            return packed.ToArray();
        }

        _packed = new ArrayBufferWriter<byte>();
        return packed;
    }

    private FieldValue ValueOf(ResultColumn column, ScoredDocumentMatch match) =>
        column.Source is { } source ? _reader.Read(source)
        : double.IsNaN(match.Distances[column.Distance]) ? default
        : FieldValue.Of(match.Distances[column.Distance]);

    private void ReadFields(ScoredDocumentMatch match, Dictionary<byte[], double>? terms)
    {
        _fields.Clear();
        _highlighter?.BeginDocument();
        foreach (ResultColumn column in plan.Columns)
        {
            if (ValueOf(column, match) is { Kind: not FieldValueKind.Missing } value)
            {
                bool isText = value is { Kind: FieldValueKind.Text, Printed: null } && column.Source is { IsKey: false };
                _fields.Add((column.Name, isText ? Highlighted(column.Name, column.Source!.Identifier, value.Text!, terms) : value.ToBytes()));
            }
        }

        if (!plan.ReturnsDocument)
        {
            return;
        }

        int columns = _fields.Count;
        foreach ((byte[] name, byte[] value) in _reader.ReadAll())
        {
            int same = IndexOfField(name, columns);
            if (same < 0 && !_hidden.Has(name))
            {
                _fields.Add((name, Highlighted(name, name, value, terms)));
            }
            else if (same >= 0 && plan.SortBy?.Source is { } sorted && name.AsSpan().SequenceEqual(sorted.Identifier))
            {
                // When the whole hash is returned, every field keeps its stored text, including a numeric SORTBY field.
                _fields[same] = (name, Highlighted(name, name, value, terms));
            }
        }
    }

    /// <summary>A whole JSON document stays as it is, so that it can still be parsed.</summary>
    private byte[] Highlighted(byte[] name, byte[] identifier, byte[] value, Dictionary<byte[], double>? terms) =>
        terms is null || identifier is [(byte)'$'] ? value : _highlighter!.Apply(name, identifier, value, terms);

    private int IndexOfField(ReadOnlySpan<byte> name, int count)
    {
        meter.Add(count);
        for (int i = 0; i < count; i++)
        {
            if (name.SequenceEqual(_fields[i].Name))
            {
                return i;
            }
        }

        return -1;
    }

    private void PackFields()
    {
        long bytes = PartialResultWriter.CountBytesMax;
        foreach ((byte[] name, byte[]? value) in _fields)
        {
            bytes += name.Length + (value?.Length ?? 0) + (3 * PartialResultWriter.CountBytesMax);
        }

        SearchLimits.CheckResultBytes(bytes);
        memory.RequireRoom(bytes);

        // Grow the buffer once, instead of doubling it.
        _ = _packed.GetSpan((int)bytes);
        _packed.WriteCount(_fields.Count);
        foreach ((byte[] name, byte[]? value) in _fields)
        {
            _packed.WriteBytes(name);
            Pack(value);
        }
    }

    private void Pack(byte[]? value)
    {
        _packed.WriteCount(value is null ? 0 : 1);
        if (value is not null)
        {
            _packed.WriteBytes(value);
        }
    }

    /// <summary>Formats a row's sort key for WITHSORTKEYS: <c>#</c> and a number with 17 digits, or <c>$</c> and a text.</summary>
    private byte[] SortKeyOf(ResultRow row)
    {
        if (row.Kind == FieldValueKind.Text)
        {
            return [(byte)'$', .. row.Text.Span];
        }

        // Match Redis: for a field that is not SORTABLE, it takes the sort key from the returned fields. When the whole hash is returned, a numeric sort key is
        // therefore sent as text.
        if (plan is { WithContent: true, ReturnsDocument: true, Definition.On: DocumentType.Hash, SortBy.Source: { Field.IsSortable: false } source }
            && IndexOfField(source.Identifier, _fields.Count) is >= 0 and int position && source.Field.Name == source.Field.Identifier)
        {
            return [(byte)'$', .. _fields[position].Value ?? []];
        }

        Span<byte> digits = stackalloc byte[SearchNumberFormat.LengthMax];
        return [(byte)'#', .. digits[..ReplyWriter.FormatDouble(row.Number, digits)]];
    }
}
