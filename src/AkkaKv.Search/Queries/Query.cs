using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>A parsed query, with its parameters filled in and its fields looked up in the schema.</summary>
/// <param name="Filter">What a document must match.</param>
/// <param name="Nearest">The KNN clause, which chooses among the documents that match.</param>
public sealed record Query(QueryNode Filter, NearestClause? Nearest);

/// <summary><c>=>[KNN k @field $vector]</c>.</summary>
/// <param name="Field">The field.</param>
/// <param name="Count">k.</param>
/// <param name="Vector">The vector, of <see cref="VectorField.VectorBytes"/>.</param>
/// <param name="DistanceName">The name under which results have their distance.</param>
/// <param name="EfRuntime">Replaces the field's value.</param>
/// <param name="IsExact">HYBRID_POLICY ADHOC_BF: compare with every document that matches.</param>
public sealed record NearestClause(VectorField Field, int Count, byte[] Vector, string DistanceName, int? EfRuntime, bool IsExact);

/// <summary>The options of FT.SEARCH and FT.AGGREGATE that decide how their query is read.</summary>
public sealed record QueryOptions
{
    /// <summary>DIALECT.</summary>
    public int Dialect { get; init; } = 1;

    /// <summary>PARAMS, by their names without the dollar sign.</summary>
    public IReadOnlyDictionary<string, byte[]> Parameters { get; init; } = new Dictionary<string, byte[]>();

    /// <summary>VERBATIM: no stemming.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>NOSTOPWORDS.</summary>
    public bool KeepsStopWords { get; init; }

    /// <summary>SLOP.</summary>
    public int? Slop { get; init; }

    /// <summary>INORDER.</summary>
    public bool IsInOrder { get; init; }

    /// <summary>INFIELDS: the text fields in which words are searched; null for all.</summary>
    public IReadOnlyList<string>? InFields { get; init; }
}
