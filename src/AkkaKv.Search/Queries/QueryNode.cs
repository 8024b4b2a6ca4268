using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>A condition on a document.</summary>
public abstract record QueryNode
{
    /// <summary><c>$weight</c>: the factor of what the node adds to a document's score.</summary>
    public double Weight { get; init; } = 1;
}

/// <summary><c>*</c>.</summary>
public sealed record AllNode : QueryNode;

/// <summary>Matches nothing, as a query of stop words does.</summary>
public sealed record NothingNode : QueryNode;

/// <summary>All children match. A phrase has a slop of 0 and is in order.</summary>
/// <param name="Children">The conditions.</param>
/// <param name="Slop">How many other words may lie between the children's words; null for any number.</param>
/// <param name="IsInOrder">Whether the words must come in the order of the children.</param>
public sealed record AndNode(IReadOnlyList<QueryNode> Children, int? Slop = null, bool IsInOrder = false) : QueryNode
{
    /// <summary>Whether the children are the words of a phrase, each of which needs a position of its own.</summary>
    public bool IsPhrase { get; init; }
}

/// <summary>Some child matches.</summary>
public sealed record OrNode(IReadOnlyList<QueryNode> Children) : QueryNode;

/// <summary><c>-child</c>.</summary>
public sealed record NotNode(QueryNode Child) : QueryNode;

/// <summary><c>~child</c>: matches every document, and adds to the score of those that match the child.</summary>
public sealed record OptionalNode(QueryNode Child) : QueryNode;

/// <summary>A word in one of some text fields.</summary>
/// <param name="Fields">A bit for each text field, by its position among the text fields of the schema.</param>
/// <param name="Pattern">The word.</param>
/// <param name="Stem">If not null, words with this stem match too, in fields without NOSTEM.</param>
public sealed record WordNode(UInt128 Fields, TermPattern Pattern, byte[]? Stem) : QueryNode;

/// <summary><c>@field:{a | b*}</c>.</summary>
public sealed record TagNode(TagField Field, IReadOnlyList<TermPattern> Patterns) : QueryNode;

/// <summary><c>@field:[min max]</c>.</summary>
public sealed record RangeNode(NumericField Field, double Min, bool ExcludesMin, double Max, bool ExcludesMax) : QueryNode;

/// <summary><c>@field:[longitude latitude radius unit]</c>.</summary>
public sealed record CircleNode(GeoField Field, double Longitude, double Latitude, double RadiusMeters) : QueryNode;

/// <summary><c>@field:[VECTOR_RANGE radius $vector]</c>.</summary>
/// <param name="Field">The field.</param>
/// <param name="Radius">The largest distance.</param>
/// <param name="Vector">The vector, of <see cref="VectorField.VectorBytes"/>.</param>
/// <param name="DistanceName">The name under which results have their distance, if they have it.</param>
/// <param name="Epsilon">Replaces the field's value.</param>
public sealed record VectorRangeNode(VectorField Field, double Radius, byte[] Vector, string? DistanceName, double? Epsilon) : QueryNode;

/// <summary><c>ismissing(@field)</c>.</summary>
public sealed record MissingNode(FieldDefinition Field) : QueryNode;

/// <summary>INKEYS: the document has one of these keys.</summary>
public sealed record KeysNode(IReadOnlyList<byte[]> Keys) : QueryNode;
