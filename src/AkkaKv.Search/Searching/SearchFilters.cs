using AkkaKv.Search.Documents;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Searching;

/// <summary>
/// The FT.SEARCH options FILTER, GEOFILTER and INKEYS, which restrict the results from outside the query string. A KNN search considers only the documents that
/// satisfy them.
/// </summary>
internal sealed class SearchFilters(IndexDefinition definition)
{
    private readonly List<QueryNode> _conditions = [];
    private InKeysQueryNode? _keys;

    // A problem in a FILTER or GEOFILTER option that is an error only in query dialect 2 and later. It is kept until parsing ends, because the DIALECT option
    // may come last.
    private string? _errorOfDialect2;

    /// <summary>Parses FILTER's arguments: <c>field min max</c>.</summary>
    public void ReadRange(ArgumentCursor cursor)
    {
        string name = TakeField(cursor, "FILTER", values: 2);
        (double min, bool excludesMin) = ReadBound(cursor.Read("FILTER"), "lower");
        (double max, bool excludesMax) = ReadBound(cursor.Read("FILTER"), "upper");
        FieldDefinition? field = definition.FindField(name);
        _conditions.Add(field is NumericField numeric
            ? new NumericRangeQueryNode(numeric, min, excludesMin, max, excludesMax)
            : DeferError(field is null ? $"Unknown Field '{name}'" : $"Field is not a numeric field, field: {name}"));
    }

    /// <summary>Parses GEOFILTER's arguments: <c>field longitude latitude radius unit</c>.</summary>
    public void ReadCircle(ArgumentCursor cursor)
    {
        string name = TakeField(cursor, "GEOFILTER", values: 4);
        double longitude = ReadNumber(cursor.Read("GEOFILTER"), "lon");
        double latitude = ReadNumber(cursor.Read("GEOFILTER"), "lat");
        double radius = ReadNumber(cursor.Read("GEOFILTER"), "radius");
        double meters = NonTextClauseParser.RadiusMeters(longitude, latitude, radius, cursor.Read("GEOFILTER"));
        FieldDefinition? field = definition.FindField(name);
        _conditions.Add(field is GeoField geo
            ? new GeoRadiusQueryNode(geo, longitude, latitude, meters)
            : DeferError($"{(field is null ? "Unknown Field" : "Field is not a geo field")}, field: {name}"));
    }

    /// <summary>Parses the arguments of INKEYS: a count and that many keys.</summary>
    public void ReadKeys(ArgumentCursor cursor)
    {
        byte[][] keys = new byte[cursor.ReadCount("INKEYS", SearchLimits.KeysMax)][];
        long bytes = 0;
        for (int i = 0; i < keys.Length; i++)
        {
            ReadOnlySpan<byte> key = cursor.Read("INKEYS");
            bytes += key.Length;
            keys[i] = bytes <= SearchLimits.KeyBytesMax ? key.ToArray() : throw new SearchException($"INKEYS is limited to {SearchLimits.KeyBytesMax} bytes");
        }

        _keys = new InKeysQueryNode(keys);
    }

    public Query AddTo(Query query, int dialect)
    {
        if (dialect > 1 && _errorOfDialect2 is not null)
        {
            throw new SearchException(_errorOfDialect2);
        }

        List<QueryNode> conditions = _keys is null ? _conditions : [.. _conditions, _keys];
        return conditions.Count == 0 ? query : query with { Filter = new AndQueryNode([query.Filter, .. conditions]) };
    }

    private string TakeField(ArgumentCursor cursor, string option, int values)
    {
        if (cursor.Remaining <= values)
        {
            throw new SearchException($"{option} requires {values + 1} arguments");
        }

        return _conditions.Count < SearchLimits.FiltersMax
            ? cursor.ReadText(option)
            : throw new SearchException($"A search may have at most {SearchLimits.FiltersMax} FILTER and GEOFILTER clauses");
    }

    private (double Value, bool IsExcluded) ReadBound(ReadOnlySpan<byte> text, string side)
    {
        bool isExcluded = text is [(byte)'(', ..];
        return TryReadNumber(isExcluded ? text[1..] : text, out double value)
            ? (value, isExcluded)
            : throw new SearchException($"Bad {side} range: {SearchErrors.Show(text)}");
    }

    private double ReadNumber(ReadOnlySpan<byte> text, string name) => TryReadNumber(text, out double value)
        ? value
        : throw ArgumentCursor.Bad($"<{name}>", "Could not convert argument to expected type");

    private bool TryReadNumber(ReadOnlySpan<byte> text, out double value)
    {
        if (text.IsEmpty)
        {
            _errorOfDialect2 ??= "Numeric/Geo filter value/s cannot be empty";
        }

        return SearchNumberFormat.TryParse(text.IsEmpty ? "0"u8 : text, out value);
    }

    private MatchNothingQueryNode DeferError(string error)
    {
        _errorOfDialect2 ??= error;
        return new MatchNothingQueryNode();
    }
}
