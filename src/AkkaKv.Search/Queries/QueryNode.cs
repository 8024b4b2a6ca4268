using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>A node of a parsed query: a condition on a document.</summary>
public abstract record QueryNode
{
    /// <summary>The <c>$weight</c> attribute: the factor by which this query clause's contribution to a document's score is multiplied.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>The conditions that this one is made of.</summary>
    public IReadOnlyList<QueryNode> Operands() => this switch
    {
        AndQueryNode and => and.Children,
        OrQueryNode or => or.Children,
        NotQueryNode not => [not.Child],
        OptionalQueryNode optional => [optional.Child],
        _ => [],
    };
}

/// <summary>The query <c>*</c>, which matches every document.</summary>
public sealed record MatchAllQueryNode : QueryNode;

/// <summary>A query node that matches no document, such as a query of only stop words.</summary>
public sealed record MatchNothingQueryNode : QueryNode;

/// <summary>A query node that matches if all its children match. A phrase has a slop of 0 and is in order.</summary>
/// <param name="Children">The conditions that must all match.</param>
/// <param name="Slop">How many other words may lie between the children's words; null for any number.</param>
/// <param name="IsInOrder">Whether the words must appear in the document in the same order as in the query.</param>
public sealed record AndQueryNode(IReadOnlyList<QueryNode> Children, int? Slop = null, bool IsInOrder = false) : QueryNode
{
    /// <summary>Whether the child query nodes are the words of a phrase. If so, each must match at a different word position in the document.</summary>
    public bool IsPhrase { get; init; }
}

/// <summary>A query node that matches if any of its children matches.</summary>
public sealed record OrQueryNode(IReadOnlyList<QueryNode> Children) : QueryNode;

/// <summary>A negation, written <c>-child</c>.</summary>
public sealed record NotQueryNode(QueryNode Child) : QueryNode;

/// <summary><c>~child</c>: matches every document, and adds to the score of those that match the child.</summary>
public sealed record OptionalQueryNode(QueryNode Child) : QueryNode;

/// <summary>A query node that matches a word in one of the given text fields.</summary>
/// <param name="Fields">A bit mask of the text fields to search; bit n stands for the schema's nth text field.</param>
/// <param name="Pattern">The word or word pattern to search for.</param>
/// <param name="Stem">The word's stem, or null. Words with the same stem match too, in fields without NOSTEM.</param>
public sealed record WordQueryNode(UInt128 Fields, TermPattern Pattern, byte[]? Stem) : QueryNode
{
    /// <summary>Whether the query names the word's fields. If it does not, Redis also looks for the stem as a word of NOSTEM fields.</summary>
    public bool NamesFields { get; init; }

    /// <summary>The word's phonetic code, by which it matches too; null if it is not sought by its sound.</summary>
    public byte[]? Sound { get; init; }

    /// <summary>The other words of the groups that the word is in. They match as they are, without their stems.</summary>
    public IReadOnlyList<byte[]> Synonyms { get; init; } = [];
}

/// <summary>A tag query, written <c>@field:{a | b*}</c>.</summary>
public sealed record TagQueryNode(TagField Field, IReadOnlyList<TermPattern> Patterns) : QueryNode;

/// <summary>A numeric range query, written <c>@field:[min max]</c>.</summary>
public sealed record NumericRangeQueryNode(NumericField Field, double Min, bool ExcludesMin, double Max, bool ExcludesMax) : QueryNode;

/// <summary>A geographic radius query, written <c>@field:[longitude latitude radius unit]</c>.</summary>
public sealed record GeoRadiusQueryNode(GeoField Field, double Longitude, double Latitude, double RadiusMeters) : QueryNode;

/// <summary>How a document's shape must lie to that of a query.</summary>
public enum ShapeRelation
{
    /// <summary>It lies in the query's.</summary>
    Within,

    /// <summary>The query's lies in it.</summary>
    Contains,

    /// <summary>They have a point in common.</summary>
    Intersects,

    /// <summary>They have no point in common.</summary>
    Disjoint,
}

/// <summary>A query for shapes, written <c>@field:[WITHIN $shape]</c>. The shape has the form in which it would be indexed.</summary>
public sealed record GeoShapeQueryNode(GeoShapeField Field, ShapeRelation Relation, byte[] Shape) : QueryNode;

/// <summary>A vector range query, written <c>@field:[VECTOR_RANGE radius $vector]</c>.</summary>
/// <param name="Field">The vector field to search.</param>
/// <param name="Radius">The largest vector distance that matches.</param>
/// <param name="Vector">The query vector, <see cref="VectorField.VectorBytes"/> long.</param>
/// <param name="DistanceName">The name of the distance in the results; null if the distance is not returned.</param>
/// <param name="Epsilon">The query's EPSILON, which overrides the field's setting.</param>
public sealed record VectorRangeQueryNode(VectorField Field, double Radius, byte[] Vector, string? DistanceName, double? Epsilon) : QueryNode;

/// <summary>A query for documents that lack a field, written <c>ismissing(@field)</c>.</summary>
public sealed record MissingFieldQueryNode(FieldDefinition Field) : QueryNode;

/// <summary>INKEYS: the document has one of these keys.</summary>
public sealed record InKeysQueryNode(IReadOnlyList<byte[]> Keys) : QueryNode;
