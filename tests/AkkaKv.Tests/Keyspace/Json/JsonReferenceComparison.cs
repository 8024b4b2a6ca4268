using System.Text.Json;
using System.Text.Unicode;
using AkkaKv.Modules.Json;

namespace AkkaKv.Tests.Keyspace.Json;

/// <summary>Compares our parser and writer with System.Text.Json. The fuzzer uses it, too.</summary>
internal static class JsonReferenceComparison
{
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = JsonLimits.DepthMax };

    /// <summary>Parses a JSON text with both our parser and System.Text.Json, and serialises our result again. Returns the first difference, or null.</summary>
    public static string? Compare(byte[] text, JsonParser parser, JsonWriter writer)
    {
        parser.Reset();
        writer.Reset();
        using var expected = TryParse(text);
        if (!parser.TryParse(text, out var value, out var error))
        {
            return expected is not null ? $"refused: {error}" : error.Contains(" at line ", StringComparison.Ordinal) ? null : $"no position: {error}";
        }

        if (expected is null)
        {
            return "accepted";
        }

        if (!AreEqual(expected.RootElement, value))
        {
            return "another value";
        }

        writer.Write(value);
        using var written = TryParse(writer.Written.ToArray());
        if (written is null || !AreEqual(written.RootElement, value))
        {
            return "written as another value";
        }

        return writer.Written.Length <= value.TextSize ? null : "longer than its text size";
    }

    /// <summary>Whether two JSON values have the same types, bit-identical numbers and the same order of object members.</summary>
    public static bool AreEqual(JsonElement expected, JsonValue actual) => (expected.ValueKind, actual.Kind) switch
    {
        (JsonValueKind.Null, JsonKind.Null) => true,
        (JsonValueKind.True or JsonValueKind.False, JsonKind.Boolean) => expected.GetBoolean() == actual.Boolean,
        (JsonValueKind.String, JsonKind.String) => expected.ValueEquals(actual.Text),
        (JsonValueKind.Number, JsonKind.Integer) => expected.TryGetInt64(out var integer) && integer == actual.Integer,
        (JsonValueKind.Number, JsonKind.Unsigned) => expected.TryGetUInt64(out var unsigned) && unsigned == actual.Unsigned && unsigned > long.MaxValue,
        (JsonValueKind.Number,
            JsonKind.Float) => !IsInteger(expected) && BitConverter.DoubleToInt64Bits(expected.GetDouble()) == BitConverter.DoubleToInt64Bits(actual.Float),
        (JsonValueKind.Array, JsonKind.Array) => HasChildren(actual, expected.EnumerateArray().Select(element => ("", element))),
        (JsonValueKind.Object, JsonKind.Object) =>
            HasChildren(actual, expected.EnumerateObject().GroupBy(member => member.Name).Select(members => (members.Key, members.Last().Value))),
        _ => false,
    };

    private static bool IsInteger(JsonElement number) => number.GetRawText() != "-0" && (number.TryGetInt64(out _) || number.TryGetUInt64(out _));

    private static bool HasChildren(JsonValue actual, IEnumerable<(string Name, JsonElement Value)> expected)
    {
        var children = actual.GetEnumerator();
        foreach (var (name, value) in expected)
        {
            if (!children.MoveNext() || System.Text.Encoding.UTF8.GetString(children.Current.Name) != name || !AreEqual(value, children.Current.Value))
            {
                return false;
            }
        }

        return !children.MoveNext();
    }

    /// <summary>Read every token first, because System.Text.Json validates string encodings and number ranges only when the values are read.</summary>
    private static JsonDocument? TryParse(byte[] text)
    {
        try
        {
            for (var reader = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = JsonLimits.DepthMax }); reader.Read();)
            {
                if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName)
                {
                    reader.GetString();
                }
                else if (reader.TokenType == JsonTokenType.Number && !double.IsFinite(reader.GetDouble()))
                {
                    return null;
                }
            }

            return Utf8.IsValid(text) ? JsonDocument.Parse(text, Options) : null;
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }
}
