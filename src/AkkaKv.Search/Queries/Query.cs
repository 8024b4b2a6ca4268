using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>A parsed query, with its parameters filled in and its fields looked up in the schema.</summary>
/// <param name="Filter">The condition that a document must match.</param>
/// <param name="Nearest">The KNN clause, which chooses among the documents that match.</param>
public sealed record Query(QueryNode Filter, KnnClause? Nearest);

/// <summary>A parsed KNN clause, written <c>=>[KNN k @field $vector]</c>.</summary>
/// <param name="Field">The vector field to search.</param>
/// <param name="Count">The number of nearest documents wanted (k).</param>
/// <param name="Vector">The query vector, <see cref="VectorField.VectorBytes"/> long.</param>
/// <param name="DistanceName">The name of the result field that holds each document's distance from the query vector.</param>
/// <param name="EfRuntime">The query's EF_RUNTIME, which overrides the field's setting.</param>
/// <param name="IsExact">
/// Whether the KNN search is brute force (HYBRID_POLICY ADHOC_BF), comparing the query vector with every document that matches the filter.
/// </param>
public sealed record KnnClause(VectorField Field, int Count, byte[] Vector, string DistanceName, int? EfRuntime, bool IsExact);

/// <summary>The options of FT.SEARCH and FT.AGGREGATE that decide how their query is read.</summary>
public sealed record QueryOptions
{
    /// <summary>The query syntax version, from DIALECT.</summary>
    public int Dialect { get; init; } = 1;

    /// <summary>The query parameters from PARAMS, by name without the dollar sign.</summary>
    public IReadOnlyDictionary<string, byte[]> Parameters { get; init; } = new Dictionary<string, byte[]>();

    /// <summary>VERBATIM: no stems, sounds or synonyms.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>EXPANDER: what words find besides themselves, unless the query is VERBATIM.</summary>
    public WordExpansions Expansions { get; init; } = WordExpansions.All;

    /// <summary>LANGUAGE: the language in which words are stemmed; null for that of the index.</summary>
    public SearchLanguage? Language { get; init; }

    /// <summary>NOSTOPWORDS: stop words are not removed from the query.</summary>
    public bool KeepsStopWords { get; init; }

    /// <summary>SLOP: how many other words may lie between the query's words; null for any number.</summary>
    public int? Slop { get; init; }

    /// <summary>INORDER: the words must occur in the query's order.</summary>
    public bool IsInOrder { get; init; }

    /// <summary>INFIELDS: the text fields in which words are searched; null for all.</summary>
    public IReadOnlyList<string>? InFields { get; init; }
}
