using System.Text;
using AkkaKv.Modules;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Protocol;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Schema;

/// <summary>Parses FT.CREATE and FT.ALTER. Invalid or unsupported input causes a <see cref="SearchException"/>.</summary>
public static class IndexDefinitionParser
{
    /// <summary>Reads a whole FT.CREATE or FT._CREATEIFNX.</summary>
    public static IndexDefinition Parse(in RequestArguments ftCreate)
    {
        var cursor = new ArgumentCursor(ftCreate, 1);
        var index = new IndexDefinition { Name = cursor.ReadText("the index name"), Fields = [] };
        while (!cursor.Accept("SCHEMA"))
        {
            index = cursor.Remaining > 0 ? ReadOption(cursor, index) : throw new SearchException("No schema found");
        }

        (string? Path, string Option)[] paths =
            [(index.ScoreField, "SCORE_FIELD"), (index.LanguageField, "LANGUAGE_FIELD"), (index.PayloadField, "PAYLOAD_FIELD")];
        foreach ((string? path, string option) in paths.Where(field => index.On == DocumentType.Json && field.Path is not null))
        {
            ParsePath(path!, option, index);
        }

        index = cursor.Remaining > 0 ? AddFields(cursor, index) : throw new SearchException("Fields arguments are missing");

        // Validate the FILTER now, because tools and loaders check a definition without building its index.
        _ = DocumentFilter.Of(index);
        return index;
    }

    /// <summary>
    /// Parses an FT.ALTER request and returns the definition of <paramref name="index"/> with the change applied. Existing fields keep their numbers.
    /// </summary>
    public static IndexDefinition Alter(IndexDefinition index, in RequestArguments ftAlter)
    {
        var cursor = new ArgumentCursor(ftAlter, 2);

        // The whole index is built again in any case, so existing keys get the new fields too.
        cursor.Accept("SKIPINITIALSCAN");
        string? problem = !cursor.Accept("SCHEMA") ? "ALTER must be followed by SCHEMA"
            : !cursor.Accept("ADD") ? "Unknown action passed to ALTER SCHEMA"
            : cursor.Remaining == 0 ? "No fields provided"

            // Refuse to add a field whose name is an option keyword. The definition is saved as one FT.CREATE, in which the name would be read as an option of
            // the preceding field.
            : SchemaFieldParser.IsAtFlag(cursor) ? $"Cannot add the field `{cursor.Shown}`, whose name is an option"
            : null;
        return problem is null ? AddFields(cursor, index) : throw new SearchException(problem);
    }

    /// <summary>Parses an FT.SYNUPDATE request and returns the definition of <paramref name="index"/> with its words.</summary>
    public static IndexDefinition AddSynonyms(IndexDefinition index, in RequestArguments ftSynUpdate)
    {
        var cursor = new ArgumentCursor(ftSynUpdate, 2);
        string group = cursor.ReadText("the group");
        cursor.Accept("SKIPINITIALSCAN");
        SynonymTable synonyms = index.Synonyms;
        while (cursor.Remaining > 0)
        {
            synonyms = synonyms.With(ToWord(cursor.ReadText("the synonym")), group);
        }

        return index with { Synonyms = synonyms };
    }

    private static IndexDefinition ReadOption(ArgumentCursor cursor, IndexDefinition index)
    {
        string? option = cursor.AcceptAny(
            "ON", "PREFIX", "FILTER", "SCORE", "SCORE_FIELD", "STOPWORDS", "NOOFFSETS", "NOFREQS", "NOHL", "NOFIELDS", "MAXTEXTFIELDS",
            "SKIPINITIALSCAN", "INDEXALL", "TEMPORARY", "PAYLOAD_FIELD", "LANGUAGE", "LANGUAGE_FIELD", "ASYNC", SynonymTable.Option);
        return option switch
        {
            "ON" => index with { On = ReadDocumentType(cursor) },
            "PREFIX" => index with { Prefixes = cursor.ReadTexts(option, SchemaLimits.PrefixesMax) is [_, ..] prefixes ? prefixes : [""] },
            "FILTER" => index with { Filter = cursor.ReadText(option) },
            "SCORE" => index with { DefaultScore = cursor.ReadNumber(option, 0, 1) },
            "SCORE_FIELD" => index with { ScoreField = cursor.ReadText(option) },
            "STOPWORDS" => index with { StopWords = [.. cursor.ReadTexts(option, SchemaLimits.StopWordsMax).Select(ToWord).Distinct()] },
            "NOOFFSETS" => index with { NoOffsets = true },
            "NOFREQS" => index with { NoFrequencies = true },
            "NOHL" => index with { NoHighlights = true },
            "NOFIELDS" => index with { NoFields = true },
            "MAXTEXTFIELDS" => index with { HasMaxTextFields = true },
            "SKIPINITIALSCAN" => index with { SkipsInitialScan = true },
            "LANGUAGE" => index with { Language = SearchLanguages.Read(cursor, "Invalid language") },
            "LANGUAGE_FIELD" => index with { LanguageField = cursor.ReadText(option) },
            "PAYLOAD_FIELD" => index with { PayloadField = cursor.ReadText(option) },
            "ASYNC" => index with { IsAsync = true },
            "TEMPORARY" => index with { IdleSecondsMax = cursor.ReadInteger(option, 0, uint.MaxValue) },
            "INDEXALL" => index with
            {
                IndexesAll = (cursor.AcceptAny("ENABLE", "DISABLE") ?? throw ArgumentCursor.Bad(option, "Expected ENABLE or DISABLE")) == "ENABLE",
            },
            SynonymTable.Option => index with { Synonyms = SynonymTable.Read(cursor) },
            _ => throw new SearchException($"Unknown argument `{cursor.Shown}`"),
        };
    }

    private static DocumentType ReadDocumentType(ArgumentCursor cursor) =>
        cursor.Accept("HASH") ? DocumentType.Hash
        : cursor.Accept("JSON") ? DocumentType.Json
        : throw new SearchException($"Invalid index type `{SearchErrors.Show(cursor.Read("ON"))}`");

    internal static string ToWord(string text)
    {
        Span<byte> word = stackalloc byte[Tokenizer.WordLengthMax];
        return Encoding.Latin1.GetString(word[..CaseFolding.ToLower(Encoding.Latin1.GetBytes(text), word)]);
    }

    private static IndexDefinition AddFields(ArgumentCursor cursor, IndexDefinition index)
    {
        List<FieldDefinition> fields = [.. index.Fields];
        HashSet<string> names = [.. fields.Select(field => field.Name)];
        while (cursor.Remaining > 0)
        {
            if (fields.Count == SchemaLimits.FieldsMax)
            {
                throw new SearchException($"Schema is limited to {SchemaLimits.FieldsMax} fields");
            }

            FieldDefinition field = SchemaFieldParser.Read(cursor, fields.Count, index.On);
            if (!names.Add(field.Name))
            {
                throw new SearchException($"Duplicate field in schema - {field.Name}");
            }

            bool isSeveral = index.On == DocumentType.Json && !ParsePath(field.Identifier, field.Name, index).IsDefinite;
            fields.Add(isSeveral && field is VectorField vector ? vector with { HasSeveral = true } : field);
        }

        if (fields.Count(field => field is TextField) > SchemaLimits.TextFieldsMax)
        {
            throw new SearchException($"Schema is limited to {SchemaLimits.TextFieldsMax} TEXT fields");
        }

        // Compile the FILTER expression only to validate it, so that building an index never fails for a definition that was parsed successfully.
        IndexDefinition complete = index with { Fields = fields };
        DocumentFilter.Of(complete);
        return complete;
    }

    private static JsonPath ParsePath(string text, string attribute, IndexDefinition index)
    {
        var path = new JsonPath();
        return path.TryParse(Encoding.Latin1.GetBytes(text))
            ? path
            : throw new SearchException($"Invalid JSONPath '{text}' in attribute '{attribute}' in index '{index.Name}'");
    }
}
