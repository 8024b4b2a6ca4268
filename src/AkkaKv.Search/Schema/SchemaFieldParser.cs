namespace AkkaKv.Search.Schema;

/// <summary>Reads one field of a schema. Its options may come in any order.</summary>
internal static class SchemaFieldParser
{
    private static readonly string[] Types = ["TEXT", "TAG", "NUMERIC", "GEO", "VECTOR", "GEOSHAPE"];
    private static readonly string[] Flags = ["SORTABLE", "UNF", "NOINDEX", "INDEXMISSING", "INDEXEMPTY", "WITHSUFFIXTRIE", "NOSTEM", "CASESENSITIVE"];

    /// <summary>Whether the next argument is an option without a value, of any type of field.</summary>
    public static bool IsAtFlag(ArgumentCursor cursor) => Flags.Any(flag => cursor.Is(flag));

    /// <summary>Reads <c>identifier [AS name] type [options]</c>.</summary>
    public static FieldDefinition Read(ArgumentCursor cursor, int number, DocumentType on)
    {
        string identifier = cursor.ReadText("the field");
        string name = !cursor.Accept("AS") ? identifier
            : cursor.Remaining > 0 ? cursor.ReadText("AS")
            : throw new SearchException("AS requires an argument");
        FieldDefinition field = cursor.AcceptAny(Types) switch
        {
            "TEXT" => new TextField { Number = number, Identifier = identifier, Name = name },
            "TAG" => new TagField { Number = number, Identifier = identifier, Name = name, Separator = on == DocumentType.Hash ? (byte)',' : null },
            "NUMERIC" => new NumericField { Number = number, Identifier = identifier, Name = name },
            "GEO" => new GeoField { Number = number, Identifier = identifier, Name = name },
            "VECTOR" => VectorFieldParser.Read(cursor, number, identifier, name),
            "GEOSHAPE" => new GeoShapeField { Number = number, Identifier = identifier, Name = name, IsFlat = cursor.AcceptAny("FLAT", "SPHERICAL") == "FLAT" },
            _ => throw new SearchException(cursor.Remaining == 0 ? $"Field `{name}` does not have a type" : $"Invalid field type for field `{name}`"),
        };
        while (ReadOption(cursor, field) is { } changed)
        {
            field = changed;
        }

        if (field is { IsNotIndexed: true, IndexesMissing: true })
        {
            throw new SearchException($"Field `{name}` cannot be defined with both `NOINDEX` and `INDEXMISSING`");
        }

        // Redis sorts JSON, NUMERIC and case-sensitive TAG fields without normalization, and shows UNF for them in FT.INFO.
        bool impliesUnf = on == DocumentType.Json || field is NumericField or TagField { IsCaseSensitive: true };
        return field.IsSortable && impliesUnf ? field with { IsUnnormalized = true } : field;
    }

    // Parses one field option and returns the updated field; null if the next argument is not an option of this field.
    private static FieldDefinition? ReadOption(ArgumentCursor cursor, FieldDefinition field) => field switch
    {
        _ when cursor.Accept("INDEXMISSING") => field with { IndexesMissing = true },
        VectorField => null,
        _ when cursor.Accept("SORTABLE") => field with { IsSortable = true },
        _ when cursor.Accept("NOINDEX") => field with { IsNotIndexed = true },
        { IsSortable: true } when cursor.Accept("UNF") => field with { IsUnnormalized = true },
        StringField text when cursor.Accept("INDEXEMPTY") => text with { IndexesEmpty = true },
        StringField text when cursor.Accept("WITHSUFFIXTRIE") => text with { HasSuffixTrie = true },
        TextField text when cursor.Accept("NOSTEM") => text with { NoStem = true },
        TextField text when AcceptWithValue(cursor, "WEIGHT") => text with { Weight = cursor.ReadNumber("weight", 0, float.MaxValue) },
        TextField text when AcceptWithValue(cursor, "PHONETIC") => ReadMatcher(cursor, text),
        TagField tag when cursor.Accept("CASESENSITIVE") => tag with { IsCaseSensitive = true },
        TagField tag when AcceptWithValue(cursor, "SEPARATOR") => tag with { Separator = ReadSeparator(cursor) },
        _ => null,
    };

    // Consumes the keyword of a schema field option that takes a value. A word that is really the next field's name, such as "weight" in "title TEXT SORTABLE
    // weight NUMERIC", is not consumed.
    private static bool AcceptWithValue(ArgumentCursor cursor, string option) =>
        cursor.Is(option) && !cursor.Is("AS", ahead: 1) && !Types.Any(type => cursor.Is(type, ahead: 1)) && cursor.Accept(option);

    private static TextField ReadMatcher(ArgumentCursor cursor, TextField field) => cursor.AcceptAny(SchemaKeywords.PhoneticMatchers) is not null
        ? field with { IsPhonetic = true }
        : throw new SearchException(cursor.Remaining == 0
            ? "PHONETIC requires an argument"
            : $"Matcher Format: <2 chars algorithm>:<2 chars language>. Use one of {string.Join(", ", SchemaKeywords.PhoneticMatchers)}");

    private static byte ReadSeparator(ArgumentCursor cursor)
    {
        ReadOnlySpan<byte> text = cursor.Remaining > 0 ? cursor.Read("SEPARATOR") : throw new SearchException("SEPARATOR requires an argument");
        return text.Length == 1 ? text[0] : throw new SearchException($"Tag separator must be a single character. Got `{SearchErrors.Show(text)}`");
    }
}
