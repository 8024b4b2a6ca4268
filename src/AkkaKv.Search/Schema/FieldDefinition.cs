namespace AkkaKv.Search.Schema;

/// <summary>One field of a schema. In all its strings, a character is one byte.</summary>
public abstract record FieldDefinition
{
    /// <summary>The field's position in the schema, from 0.</summary>
    public required int Number { get; init; }

    /// <summary>The hash field name or JSON path from which the indexed value is read.</summary>
    public required string Identifier { get; init; }

    /// <summary>What queries call the field: the name after AS, or else the identifier.</summary>
    public required string Name { get; init; }

    /// <summary>Whether the field is declared SORTABLE.</summary>
    public bool IsSortable { get; init; }

    /// <summary>UNF: the value is sorted as it is, not in lower case.</summary>
    public bool IsUnnormalized { get; init; }

    /// <summary>NOINDEX: the field can be sorted by and returned, but not searched.</summary>
    public bool IsNotIndexed { get; init; }

    /// <summary>INDEXMISSING: <c>ismissing(@field)</c> is allowed.</summary>
    public bool IndexesMissing { get; init; }
}

/// <summary>A field whose values are strings, which can be searched by their beginning, their end or a pattern.</summary>
public abstract record StringField : FieldDefinition
{
    /// <summary>INDEXEMPTY: the empty string can be searched.</summary>
    public bool IndexesEmpty { get; init; }

    /// <summary>Whether the field was declared with WITHSUFFIXTRIE. Suffix queries also work without that option.</summary>
    public bool HasSuffixTrie { get; init; }
}

/// <summary>A schema field of type TEXT, for full-text search.</summary>
public sealed record TextField : StringField
{
    /// <summary>WEIGHT: how many times an occurrence of a word in this field counts.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>NOSTEM: the field's words are not stemmed.</summary>
    public bool NoStem { get; init; }

    /// <summary>PHONETIC: the field's words are also found by their sound.</summary>
    public bool IsPhonetic { get; init; }
}

/// <summary>A schema field of type TAG, whose values are matched as whole tags.</summary>
public sealed record TagField : StringField
{
    /// <summary>The SEPARATOR between tags; null if each value is one tag, which is the default for JSON.</summary>
    public byte? Separator { get; init; }

    /// <summary>CASESENSITIVE: tags are not converted to lower case.</summary>
    public bool IsCaseSensitive { get; init; }
}

/// <summary>A schema field of type NUMERIC.</summary>
public sealed record NumericField : FieldDefinition;

/// <summary>A schema field of type GEO, whose values have the form "longitude,latitude".</summary>
public sealed record GeoField : FieldDefinition;

/// <summary>A schema field of type GEOSHAPE, whose values are points and polygons in well-known text (WKT).</summary>
public sealed record GeoShapeField : FieldDefinition
{
    /// <summary>FLAT: the coordinates are x and y in a plane, and not longitude and latitude.</summary>
    public bool IsFlat { get; init; }
}
