using System.Globalization;
using System.Text;
using System.Text.Json;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Search.Recorded;

/// <summary>
/// A RESP2 reply in a common form, whether it comes from the recording of Redis Stack or from our node. Each character of <see cref="Text"/> represents one
/// byte.
/// </summary>
internal sealed record RecordedReply(RespKind Kind, string Text, RecordedReply[] Items)
{
    public bool IsError => Kind == RespKind.Error;

    public static RecordedReply Error(string text) => new(RespKind.Error, text, []);

    public static RecordedReply Of(RespValue value) => value.Kind switch
    {
        RespKind.Array => new(RespKind.Array, "", [.. value.Items.Select(Of)]),
        RespKind.Integer => new(RespKind.Integer, value.Text, []),

        // Treat simple strings as bulk strings, because the replies recorded from Redis Stack do not distinguish them.
        _ => new(value.Kind == RespKind.SimpleString ? RespKind.Bulk : value.Kind, Encoding.Latin1.GetString(value.Bytes), []),
    };

    public static RecordedReply Of(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => new(RespKind.Array, "", [.. value.EnumerateArray().Select(Of)]),
        JsonValueKind.Number => new(RespKind.Integer, value.GetRawText(), []),
        JsonValueKind.Null => new(RespKind.Null, "", []),
        JsonValueKind.Object => new(RespKind.Bulk, Encoding.Latin1.GetString(Convert.FromHexString(value.GetProperty("hex").GetString()!)), []),
        _ => new(RespKind.Bulk, Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(value.GetString()!)), []),
    };

    /// <summary>Formats the reply as text, such that equal texts mean equal replies.</summary>
    public override string ToString() => Kind switch
    {
        RespKind.Array => $"[{string.Join(", ", Items.AsEnumerable())}]",
        RespKind.Bulk => Quote(Text),
        RespKind.Null => "(nil)",
        RespKind.Error => "(error) " + Text,
        _ => Text,
    };

    public static string Quote(string text)
    {
        var quoted = new StringBuilder("'");
        foreach (char c in text)
        {
            _ = c is < ' ' or > '~' or '\'' ? quoted.Append(CultureInfo.InvariantCulture, $"<{(int)c:x2}>") : quoted.Append(c);
        }

        return quoted.Append('\'').ToString();
    }
}
