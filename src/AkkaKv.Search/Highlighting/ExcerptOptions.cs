using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Highlighting;

/// <summary>HIGHLIGHT: the tags to put around each matched word.</summary>
/// <param name="Fields">The names of the fields to change; null for all.</param>
/// <param name="Open">What precedes a word.</param>
/// <param name="Close">What follows it.</param>
internal sealed record HighlightOptions(HashSet<string>? Fields, byte[] Open, byte[] Close)
{
    /// <summary>Reads <c>[FIELDS count field…] [TAGS open close]</c>.</summary>
    public static HighlightOptions Read(ArgumentCursor cursor)
    {
        var options = new HighlightOptions(ReadFields(cursor, "HIGHLIGHT"), [.. "<b>"u8], [.. "</b>"u8]);
        while (cursor.Accept("TAGS"))
        {
            options = options with { Open = ReadBytes(cursor, "HIGHLIGHT"), Close = ReadBytes(cursor, "HIGHLIGHT") };
        }

        return options;
    }

    public static HashSet<string>? ReadFields(ArgumentCursor cursor, string option) =>
        cursor.Accept("FIELDS") && cursor.ReadTexts(option, SchemaLimits.FieldsMax) is [_, ..] names ? [.. names] : null;

    public static byte[] ReadBytes(ArgumentCursor cursor, string option) => System.Text.Encoding.Latin1.GetBytes(cursor.ReadText(option));
}

/// <summary>SUMMARIZE: how a text is cut down to the passages around its matched words.</summary>
/// <param name="Fields">The names of the fields to change; null for all.</param>
/// <param name="Passages">FRAGS: the most passages of a text.</param>
/// <param name="Words">LEN: about how many other words a passage has.</param>
/// <param name="Separator">What follows each passage.</param>
internal sealed record SummaryOptions(HashSet<string>? Fields, int Passages, int Words, byte[] Separator)
{
    /// <summary>Reads <c>[FIELDS count field…] [FRAGS count] [LEN count] [SEPARATOR text]</c>.</summary>
    public static SummaryOptions Read(ArgumentCursor cursor)
    {
        var options = new SummaryOptions(HighlightOptions.ReadFields(cursor, "SUMMARIZE"), Passages: 3, Words: 20, [.. "... "u8]);
        while (cursor.AcceptAny("FRAGS", "LEN", "SEPARATOR") is { } option)
        {
            options = option switch
            {
                "FRAGS" => options with { Passages = (int)cursor.ReadInteger("SUMMARIZE", 0, ushort.MaxValue) },
                "LEN" => options with { Words = (int)cursor.ReadInteger("SUMMARIZE", 0, int.MaxValue) },
                _ => options with { Separator = HighlightOptions.ReadBytes(cursor, "SUMMARIZE") },
            };
        }

        return options;
    }
}
