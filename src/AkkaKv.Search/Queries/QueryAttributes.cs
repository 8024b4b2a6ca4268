using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>A name and value in a search query: an attribute such as <c>$weight: 2</c>, or an option inside a KNN clause.</summary>
/// <param name="Name">The attribute's name as the query spells it, without the dollar sign.</param>
/// <param name="Value">The attribute's value, with any parameter substituted.</param>
internal readonly record struct QueryAttribute(string Name, byte[] Value)
{
    /// <summary>The attribute's name in lower case.</summary>
    public string Key => Name.ToLowerInvariant();

    /// <summary>Reads the value of the attribute that <paramref name="name"/> names.</summary>
    public static QueryAttribute Read(QueryParserCursor reader, in QueryToken name) =>
        new(SearchErrors.Show(name.Text.Span), reader.ValueOf(reader.TakeValue()).ToArray());
}

/// <summary>Parses the attribute list of a query clause, written <c>=>{$name: value; …}</c>.</summary>
internal static class QueryAttributes
{
    /// <summary>Parses a query clause's attribute list, such as <c>=>{$weight: 2}</c>, starting at the <c>=></c>.</summary>
    public static List<QueryAttribute> Read(QueryParserCursor reader)
    {
        reader.Take();
        reader.Expect('{');
        List<QueryAttribute> attributes = [];
        do
        {
            reader.CountPart();
            if (reader.Next.Kind == TokenKind.Parameter)
            {
                QueryToken name = reader.Take();
                reader.Expect(':');
                attributes.Add(QueryAttribute.Read(reader, name));
            }
        }
        while (reader.Accept(';'));

        reader.Expect('}');
        return attributes;
    }

    /// <summary>Parses an attribute list such as <c>=>{$weight: 2}</c>, and applies it to the search query clause that precedes it.</summary>
    public static QueryNode? Apply(QueryParserCursor reader, QueryNode? node, TextClauseParser text, VectorClauseParser vectors)
    {
        foreach (QueryAttribute attribute in Read(reader))
        {
            node = node is null ? null : attribute.Key switch
            {
                "weight" => node with { Weight = WeightOf(attribute) },
                "slop" => WithPositions(reader, node, SlopOf(attribute), null),
                "inorder" => WithPositions(reader, node, null, BooleanOf(attribute)),
                "phonetic" => PhoneticAttribute.Apply(reader, node, BooleanOf(attribute), text.PhoneticFields),
                _ => node is VectorRangeQueryNode range ? vectors.Apply(range, attribute) : throw Unknown(attribute),
            };
        }

        return node;
    }

    /// <summary>The value of <c>$weight</c>.</summary>
    public static double WeightOf(QueryAttribute attribute) =>
        SearchNumberFormat.TryParse(attribute.Value, out double weight) && weight is >= 0 and <= float.MaxValue ? weight : throw Invalid(attribute);

    /// <summary>The error for a query attribute that is not supported on the clause it is attached to.</summary>
    public static SearchException Unknown(QueryAttribute attribute) => new($"Invalid attribute {attribute.Name}");

    // Applies $slop and $inorder to a search query clause. They affect only a clause of several words. A slop of -1 means the whole query's slop.
    private static QueryNode WithPositions(QueryParserCursor reader, QueryNode node, int? slop, bool? isInOrder) =>
        node is AndQueryNode words && !reader.Index.NoOffsets
            ? words with { Slop = slop >= 0 ? slop : words.Slop, IsInOrder = (isInOrder ?? words.IsInOrder) || reader.Options.IsInOrder }
            : node;

    private static int SlopOf(QueryAttribute attribute) =>
        DecimalNumber.TryParse(attribute.Value, out long slop) && slop >= -1 ? (int)Math.Min(slop, int.MaxValue) : throw Invalid(attribute);

    private static bool BooleanOf(QueryAttribute attribute) => SearchErrors.Show(attribute.Value).ToLowerInvariant() switch
    {
        "true" or "1" => true,
        "false" or "0" => false,
        _ => throw Invalid(attribute),
    };

    private static SearchException Invalid(QueryAttribute attribute) =>
        new($"Invalid value ({SearchErrors.Show(attribute.Value)}) for `{attribute.Name}`");
}
