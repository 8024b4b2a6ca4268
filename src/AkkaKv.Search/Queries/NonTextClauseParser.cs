using AkkaKv.Search.Schema;
using AkkaKv.Search.Shapes;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Queries;

/// <summary>
/// Parses the query clauses for tag, numeric and geo fields, and <c>ismissing</c>. A clause on a field that is not searchable matches no document.
/// </summary>
internal static class NonTextClauseParser
{
    /// <summary>Reads <c>ismissing(@field)</c>.</summary>
    public static QueryNode ReadMissing(QueryParserCursor reader)
    {
        reader.Take();
        reader.Expect('(');
        QueryToken name = reader.Take(TokenKind.Field);
        reader.Expect(')');
        return reader.FieldOf<FieldDefinition>(name, "") is { IndexesMissing: true } field
            ? new MissingFieldQueryNode(field)
            : throw QueryParserCursor.Error("'ismissing' requires defining the field with 'INDEXMISSING'", name);
    }

    /// <summary>Parses the tags of a query's tag clause, which follow <c>@field:{</c>.</summary>
    public static QueryNode ReadTags(QueryParserCursor reader, in QueryToken name)
    {
        TagField? field = reader.FieldOf<TagField>(name, "TAG");
        List<TermPattern> patterns = [];
        Span<byte> buffer = stackalloc byte[TagSplitter.TagLengthMax];
        do
        {
            QueryToken first = reader.Next;
            ReadOnlySpan<byte> text = first.Kind == TokenKind.Pattern ? reader.ValueOf(reader.Take()) : ReadTagWords(reader);
            if (field is null)
            {
                continue;
            }

            byte[] tag = TagSplitter.Normalize(first.Pattern == TermPatternKind.Wildcard ? text : QueryLexer.Unescape(text), field, buffer).ToArray();
            if (first.Kind != TokenKind.Pattern)
            {
                patterns.Add(tag.Length > 0 || field.IndexesEmpty ? new TermPattern(TermPatternKind.Exact, tag) : throw TermPatterns.EmptyIsNotIndexed());
            }
            else if (TermPatterns.Of(first, tag) is { } pattern)
            {
                patterns.Add(pattern);
            }
        }
        while (reader.Accept('|'));

        reader.Expect('}');
        return field is { IsNotIndexed: false } && patterns.Count > 0 ? new TagQueryNode(field, patterns) : new MatchNothingQueryNode();
    }

    /// <summary>Parses a numeric comparison in a search query: the operator and the number that follow <c>@field</c>.</summary>
    public static QueryNode ReadComparison(QueryParserCursor reader, in QueryToken name)
    {
        ReadOnlySpan<byte> comparison = reader.Take().Text.Span;
        double value = reader.TakeNumber(out _);
        bool isStrict = comparison.Length == 1;
        return (char)comparison[0] switch
        {
            '<' => Range(reader, name, (double.NegativeInfinity, false), (value, isStrict)),
            '>' => Range(reader, name, (value, isStrict), (double.PositiveInfinity, false)),
            '=' => Range(reader, name, (value, false), (value, false)),
            _ => new NotQueryNode(Range(reader, name, (value, false), (value, false))),
        };
    }

    /// <summary>Parses the part of a query clause after <c>@field:[</c>: a single number, the two bounds of a numeric range, or a geographic circle.</summary>
    public static QueryNode ReadRange(QueryParserCursor reader, in QueryToken name)
    {
        (double Value, bool IsExclusive) first = ReadBound(reader);
        if (!reader.IsDialect1 && !first.IsExclusive && reader.Accept(']'))
        {
            return Range(reader, name, first, first);
        }

        (double Value, bool IsExclusive) second = ReadBound(reader);
        if (first.IsExclusive || second.IsExclusive || reader.Next.Sign == ']')
        {
            reader.Expect(']');
            return Range(reader, name, first, second);
        }

        double radius = reader.TakeNumber(out _);
        QueryToken unit = reader.TakeValue();
        reader.Expect(']');
        GeoField? field = reader.FieldOf<GeoField>(name, "GEO");
        double radiusMeters = RadiusMeters(first.Value, second.Value, radius, reader.ValueOf(unit));
        return field is { IsNotIndexed: false } ? new GeoRadiusQueryNode(field, first.Value, second.Value, radiusMeters) : new MatchNothingQueryNode();
    }

    /// <summary>Parses <c>WITHIN $shape]</c> or another relation; null if the next word is none.</summary>
    public static QueryNode? ReadShape(QueryParserCursor reader, in QueryToken name)
    {
        if (Array.FindAll(Enum.GetValues<ShapeRelation>(), one => reader.IsAt(one.ToString())) is not [var relation])
        {
            return null;
        }

        reader.Take();
        GeoShapeField field = reader.FieldOf<GeoShapeField>(name, "GEOSHAPE")!;
        byte[] shape = ShapeParser.Parse(reader.ValueOf(reader.Take(TokenKind.Parameter)), field.IsFlat, out string problem)
            ?? throw new SearchException($"Error querying geoshape index: {problem}");
        reader.CountBytes(shape.Length / 4);
        reader.Expect(']');
        return field.IsNotIndexed ? new MatchNothingQueryNode() : new GeoShapeQueryNode(field, relation, shape);
    }

    /// <summary>Validates the center and radius of a geographic query, and converts the radius from the query's unit.</summary>
    public static double RadiusMeters(double longitude, double latitude, double radius, ReadOnlySpan<byte> unit)
    {
        double meters = SearchErrors.Show(unit).ToUpperInvariant() switch
        {
            "M" => 1,
            "KM" => 1000,
            "FT" => 0.3048,
            "MI" => 1609.34,
            _ => throw new SearchException("Invalid GeoFilter unit"),
        };
        return Math.Abs(longitude) > 180 || Math.Abs(latitude) > 90 ? throw new SearchException("Invalid GeoFilter lat/lon")
            : radius <= 0 ? throw new SearchException("Invalid GeoFilter radius")
            : radius * meters;
    }

    // Reads consecutive words of a query as one tag, joined by single spaces regardless of how the query separates them.
    private static ReadOnlySpan<byte> ReadTagWords(QueryParserCursor reader)
    {
        ReadOnlySpan<byte> first = reader.ValueOf(reader.TakeValue());
        if (!reader.IsAtValue)
        {
            return first;
        }

        List<byte> words = [.. first];
        while (reader.IsAtValue)
        {
            words.Add((byte)' ');
            words.AddRange(reader.ValueOf(reader.Take()));
        }

        return words.ToArray();
    }

    private static (double Value, bool IsExclusive) ReadBound(QueryParserCursor reader)
    {
        bool hasParenthesis = reader.Accept('(');
        return (reader.TakeNumber(out bool isExclusive), hasParenthesis || isExclusive);
    }

    private static QueryNode Range(QueryParserCursor reader, in QueryToken name, (double Value, bool IsExclusive) min, (double Value, bool IsExclusive) max) =>
        reader.FieldOf<NumericField>(name, "NUMERIC") is { IsNotIndexed: false } field
            ? new NumericRangeQueryNode(field, min.Value, min.IsExclusive, max.Value, max.IsExclusive)
            : new MatchNothingQueryNode();
}
