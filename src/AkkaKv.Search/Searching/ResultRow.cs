using AkkaKv.Search.Documents;

namespace AkkaKv.Search.Searching;

/// <summary>
/// The values by which FT.SEARCH sorts a document, referenced in place so that nothing is copied for a match that does not make it into the requested page of
/// results.
/// </summary>
internal readonly ref struct ResultSortKey
{
    public required ReadOnlySpan<byte> Key { get; init; }

    public required double Score { get; init; }

    /// <summary>The document's KNN distance; 0 without a KNN clause.</summary>
    public required double Nearness { get; init; }

    /// <summary>Whether the document's SORTBY value is missing, a number or text.</summary>
    public FieldValueKind Kind { get; init; }

    public double Number { get; init; }

    public ReadOnlySpan<byte> Text { get; init; }
}

/// <summary>One document of an FT.SEARCH result.</summary>
internal sealed class ResultRow
{
    // The bytes that a row takes in a reply or a shard's partial result, besides its key, sort value and fields.
    private const int OverheadBytes = 48;

    public required ReadOnlyMemory<byte> Key { get; init; }

    public required double Score { get; init; }

    /// <inheritdoc cref="ResultSortKey.Nearness"/>
    public required double Nearness { get; init; }

    /// <inheritdoc cref="ResultSortKey.Kind"/>
    public required FieldValueKind Kind { get; init; }

    public required double Number { get; init; }

    public required ReadOnlyMemory<byte> Text { get; init; }

    /// <summary>The row's sort key as FT.SEARCH returns it for WITHSORTKEYS; empty if the reply has a null in its place.</summary>
    public ReadOnlyMemory<byte> SortKey { get; set; }

    /// <summary>The row's explanation, payload and returned fields, as <see cref="SearchResultFieldLoader"/> packs them.</summary>
    public ReadOnlyMemory<byte> Content { get; set; }

    public ResultSortKey Rank => new() { Key = Key.Span, Score = Score, Nearness = Nearness, Kind = Kind, Number = Number, Text = Text.Span };

    public long Bytes => (long)OverheadBytes + Key.Length + Text.Length + SortKey.Length + Content.Length;

    public static ResultRow CopyOf(in ResultSortKey rank) => new()
    {
        Key = rank.Key.ToArray(),
        Score = rank.Score,
        Nearness = rank.Nearness,
        Kind = rank.Kind,
        Number = rank.Number,
        Text = rank.Text.ToArray(),
    };
}
