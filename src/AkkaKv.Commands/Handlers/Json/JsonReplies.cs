using AkkaKv.Modules.Json;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>The reply formats that a JSON command's FORMAT option can select.</summary>
internal enum JsonReplyFormat
{
    /// <summary>Values are returned as JSON text.</summary>
    Text,

    /// <summary>JSON nulls, booleans and numbers are returned as native RESP3 types, and all other values as JSON text.</summary>
    ExpandScalars,

    /// <summary>All JSON values are returned as native RESP3 types.</summary>
    Expand,
}

/// <summary>Writes JSON values as native RESP types.</summary>
internal static class JsonReplies
{
    /// <summary>
    /// Parses the case-sensitive argument of a JSON command's FORMAT option. <paramref name="text"/> is the keyword that selects JSON text in this command:
    /// STRING or STRINGS.
    /// </summary>
    public static bool TryReadFormat(in JsonCommandContext request, ReadOnlySpan<byte> word, ReadOnlySpan<byte> text, out JsonReplyFormat format)
    {
        format = word.SequenceEqual("EXPAND"u8) ? JsonReplyFormat.Expand : word.SequenceEqual("EXPAND1"u8)
            ? JsonReplyFormat.ExpandScalars
            : JsonReplyFormat.Text;
        return format != JsonReplyFormat.Text || word.SequenceEqual(text) || request.Fail(JsonErrors.WrongReplyFormat);
    }

    /// <summary>Whether the given FORMAT option returns this JSON value as JSON text rather than as a native RESP type.</summary>
    public static bool IsText(JsonReplyFormat format, JsonValue value) =>
        format == JsonReplyFormat.Text || (format == JsonReplyFormat.ExpandScalars && (value.IsContainer || value.Kind == JsonKind.String));

    /// <summary>Writes a JSON value as native RESP3 types, for FORMAT EXPAND.</summary>
    public static void Expanded(ReplyWriter reply, JsonValue value)
    {
        switch (value.Kind)
        {
            case JsonKind.Null:
                reply.NullBulk();
                return;
            case JsonKind.Boolean:
                reply.Boolean(value.Boolean);
                return;
            case JsonKind.Integer:
                reply.Integer(value.Integer);
                return;
            case JsonKind.Unsigned or JsonKind.Float:
                reply.Double(value.Float);
                return;
            case JsonKind.String:
                reply.Bulk(value.Text);
                return;
            case JsonKind.Array:
                reply.Array(value.Count);
                break;
            default:
                reply.Map(value.Count);
                break;
        }

        foreach (JsonChild child in value)
        {
            NameOf(reply, value, child);
            Expanded(reply, child.Value);
        }
    }

    /// <summary>
    /// Writes a JSON value in the format of JSON.RESP: an array or object becomes a RESP array whose first item is "[" or "{", and a boolean becomes the string
    /// "true" or "false".
    /// </summary>
    public static void Bracketed(ReplyWriter reply, JsonValue value)
    {
        if (value.Kind == JsonKind.Boolean)
        {
            reply.SimpleString(value.Boolean ? "true"u8 : "false"u8);
        }
        else if (!value.IsContainer)
        {
            Expanded(reply, value);
        }
        else
        {
            bool isArray = value.Kind == JsonKind.Array;
            reply.Array(1 + (value.Count * (isArray ? 1L : 2L)));
            reply.SimpleString(isArray ? "["u8 : "{"u8);
            foreach (JsonChild child in value)
            {
                NameOf(reply, value, child);
                Bracketed(reply, child.Value);
            }
        }
    }

    private static void NameOf(ReplyWriter reply, JsonValue parent, JsonChild child)
    {
        if (parent.Kind == JsonKind.Object)
        {
            reply.Bulk(child.Name);
        }
    }
}
