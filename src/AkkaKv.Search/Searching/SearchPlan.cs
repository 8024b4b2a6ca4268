using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Highlighting;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Searching;

/// <summary>A named value in each FT.SEARCH result row: either a field of the document or a vector distance that the query computes.</summary>
/// <param name="Name">The column's name in the reply.</param>
/// <param name="Source">The document field or path that holds the value; null for a distance.</param>
/// <param name="Distance">
/// The index of the column's vector distance in <see cref="ScoredDocumentMatch.Distances"/>; -1 if the column is a document field.
/// </param>
internal sealed record ResultColumn(byte[] Name, DocumentFieldLocation? Source, int Distance = -1);

/// <summary>A parsed FT.SEARCH with all names resolved.</summary>
internal sealed record SearchPlan
{
    public required IndexDefinition Definition { get; init; }

    public required Query Query { get; init; }

    /// <summary>The scoring function; <see cref="Scorer.None"/> if the reply does not depend on scores.</summary>
    public required Scorer Scorer { get; init; }

    public required long? TimeoutMs { get; init; }

    public required int Offset { get; init; }

    /// <summary>The number of rows in the requested page; 0 if only the total is wanted.</summary>
    public required int Count { get; init; }

    /// <summary>The column named by SORTBY; null to sort by score.</summary>
    public required ResultColumn? SortBy { get; init; }

    public required bool IsDescending { get; init; }

    public required bool WithScores { get; init; }

    public required bool WithSortKeys { get; init; }

    public required bool WithPayloads { get; init; }

    public required bool ExplainsScores { get; init; }

    public required HighlightOptions? Highlight { get; init; }

    public required SummaryOptions? Summary { get; init; }

    /// <summary>The language in which the query's words were stemmed.</summary>
    public required SearchLanguage Language { get; init; }

    /// <summary>Whether the reply includes the documents' fields; false for NOCONTENT and RETURN 0.</summary>
    public required bool WithContent { get; init; }

    /// <summary>The columns with which each FT.SEARCH result row begins, in reply order.</summary>
    public required IReadOnlyList<ResultColumn> Columns { get; init; }

    /// <summary>Whether each FT.SEARCH result row includes the whole document after its named columns, as it does when the query has no RETURN.</summary>
    public required bool ReturnsDocument { get; init; }

    /// <summary>Whether a JSON path returns all the values that it matches, as in query dialect 3, rather than only the first.</summary>
    public required bool PrintsAllMatches { get; init; }

    /// <summary>
    /// The number of top result rows that each shard must send for merging. For a KNN query a shard sends all of its k nearest documents, because only the
    /// merge can tell which of them are among the global k nearest. That is unnecessary if the result is sorted by distance.
    /// </summary>
    public int RowsPerShard =>
        Count > 0 && Query.Nearest is { } nearest && !IsSortedByDistance ? nearest.Count : int.CreateSaturating((long)Offset + Count);

    private bool IsSortedByDistance => SortBy is null ? Scorer == Scorer.None : SortBy.Distance == 0 && !IsDescending;
}
