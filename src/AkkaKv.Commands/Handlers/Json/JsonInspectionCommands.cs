using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// The JSON commands that report a property, such as the type or length, of each value that a path matches. For a JSONPath the reply is an array, with null for
/// each match of the wrong type. For a legacy path it is the property of the first match; if nothing matches, the reply depends on the command.
/// </summary>
internal static class JsonInspectionCommands
{
    /// <summary>A JSON command is charged one unit of its work budget for this many bytes that it examines.</summary>
    private const int BytesPerStep = 8;

    /// <summary>JSON.TYPE key [path]. In RESP3, the reply is wrapped in an extra array.</summary>
    public static void Type(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryRead(1, out KeyValueEntry entry) || (entry.Exists && !request.TrySelect(entry, request.PathAt(2))))
        {
            return;
        }

        if (context.Reply.RespVersion == 3)
        {
            context.Reply.Array(1);
        }

        if (!entry.Exists || (request.Path.IsLegacy && request.Matches.Count == 0))
        {
            context.Reply.NullBulk();
            return;
        }

        for (int i = 0, count = BeginReply(request); i < count; i++)
        {
            context.Reply.Bulk(request.Matches[i].Kind switch
            {
                JsonKind.Null => "null"u8,
                JsonKind.Boolean => "boolean"u8,
                JsonKind.Integer or JsonKind.Unsigned => "integer"u8,
                JsonKind.Float => "number"u8,
                JsonKind.String => "string"u8,
                JsonKind.Array => "array"u8,
                _ => "object"u8,
            });
        }
    }

    /// <summary>JSON.STRLEN key [path], in bytes.</summary>
    public static void StringLength(CommandContext context) =>
        Length(context, JsonKind.String,
            new JsonInspectionErrors(NoKey: JsonErrors.NoSuchKey, NoMatch: JsonErrors.NoSuchPath, OtherKind: JsonErrors.ExpectedString));

    /// <summary>JSON.ARRLEN key [path].</summary>
    public static void ArrayLength(CommandContext context) =>
        Length(context, JsonKind.Array, new JsonInspectionErrors(NoKey: JsonErrors.NoSuchKey, NoMatch: JsonErrors.NoSuchPath, OtherKind: JsonErrors.NoArray));

    /// <summary>JSON.OBJLEN key [path].</summary>
    public static void ObjectLength(CommandContext context) =>
        Length(context, JsonKind.Object, new JsonInspectionErrors(NoKey: JsonErrors.NoObject, NoMatch: null, OtherKind: JsonErrors.ExpectedObject));

    /// <summary>JSON.OBJKEYS key [path].</summary>
    public static void ObjectKeys(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryRead(1, out KeyValueEntry entry)
            || !TrySelect(request, entry, JsonKind.Object,
                new JsonInspectionErrors(NoKey: JsonErrors.NoSuchKey, NoMatch: null, OtherKind: JsonErrors.NoObject)))
        {
            return;
        }

        var limit = new JsonReplySizeLimit(request);
        limit.Add(entry);
        for (int i = 0, count = BeginReply(request); i < count && limit.MayContinue(); i++)
        {
            if (RequireKindOrReplyNull(request, request.Matches[i], JsonKind.Object))
            {
                context.Reply.Array(request.Matches[i].Count);
                foreach (JsonChild member in request.Matches[i])
                {
                    context.Reply.Bulk(member.Name);
                }
            }
        }
    }

    /// <summary>JSON.ARRINDEX key path value [start [stop]]: the first index, or -1. The stop is excluded, and 0 means the end.</summary>
    public static void ArrayIndex(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        (long start, long stop) = (0, 0);
        if (context.Args.Count > 6)
        {
            context.WrongArgumentCount();
            return;
        }

        if ((context.Args.Count > 4 && !request.TryReadInteger(4, out start)) || (context.Args.Count > 5 && !request.TryReadInteger(5, out stop))
            || !request.TryRead(1, out KeyValueEntry entry) || !request.TryParseValue(3, out JsonValue wanted)
            || !(entry.Exists || request.Fail(JsonErrors.NoSuchPath))
            || !TrySelect(request, entry, JsonKind.Array,
                new JsonInspectionErrors(NoKey: JsonErrors.NoSuchPath, NoMatch: JsonErrors.NoSuchPath, OtherKind: JsonErrors.ExpectedArray))
            || !TrySpendOnVisits(request))
        {
            return;
        }

        for (int i = 0, count = BeginReply(request); i < count; i++)
        {
            if (RequireKindOrReplyNull(request, request.Matches[i], JsonKind.Array))
            {
                context.Reply.Integer(IndexOf(request.Matches[i], wanted, start, stop));
            }
        }
    }

    /// <summary>JSON.DEBUG MEMORY key [path].</summary>
    public static void Memory(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryRead(2, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Literal(JsonPath.IsLegacyText(request.PathAt(3)) ? ":0\r\n"u8 : "*0\r\n"u8);
        }
        else if (request.TrySelect(entry, request.PathAt(3)) && TrySpendOnVisits(request)
            && (!request.Path.IsLegacy || request.Matches.Count > 0 || request.Fail(JsonErrors.NoSuchPath)))
        {
            for (int i = 0, count = BeginReply(request); i < count; i++)
            {
                context.Reply.Integer(request.Matches[i].MemoryUsage);
            }
        }
    }

    /// <summary>JSON.DEBUG HELP.</summary>
    public static void Help(CommandContext context)
    {
        context.Reply.Array(2);
        context.Reply.Bulk("MEMORY <key> [path] - reports memory usage"u8);
        context.Reply.Bulk("HELP                - this message"u8);
    }

    private static void Length(CommandContext context, JsonKind kind, JsonInspectionErrors refusals)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryRead(1, out KeyValueEntry entry) || !TrySelect(request, entry, kind, refusals))
        {
            return;
        }

        for (int i = 0, count = BeginReply(request); i < count; i++)
        {
            JsonValue value = request.Matches[i];
            if (RequireKindOrReplyNull(request, value, kind))
            {
                context.Reply.Integer(kind == JsonKind.String ? value.Text.Length : value.Count);
            }
        }
    }

    /// <summary>
    /// Evaluates the JSON path in the command's second argument. Returns false if it has already replied with an error or null, as for a missing key.
    /// </summary>
    private static bool TrySelect(in JsonCommandContext request, KeyValueEntry entry, JsonKind kind, JsonInspectionErrors refusals)
    {
        ReadOnlySpan<byte> path = request.PathAt(2);
        if (!entry.Exists)
        {
            return Refuse(request, JsonPath.IsLegacyText(path) ? null : refusals.NoKey);
        }

        return request.TrySelect(entry, path) && (!request.Path.IsLegacy
            || (request.Matches.Count == 0 ? Refuse(request, refusals.NoMatch) : request.Matches[0].Kind == kind || request.Fail(refusals.OtherKind)));
    }

    private static bool Refuse(in JsonCommandContext request, string? error)
    {
        if (error is null)
        {
            request.Reply.NullBulk();
        }

        return error is not null && request.Fail(error);
    }

    /// <summary>Begins a JSON command's reply, and returns how many path matches the reply will report.</summary>
    private static int BeginReply(in JsonCommandContext request)
    {
        if (request.Path.IsLegacy)
        {
            return 1;
        }

        request.Reply.Array(request.Matches.Count);
        return request.Matches.Count;
    }

    private static bool RequireKindOrReplyNull(in JsonCommandContext request, JsonValue value, JsonKind kind)
    {
        if (value.Kind != kind)
        {
            request.Reply.NullBulk();
        }

        return value.Kind == kind;
    }

    /// <summary>Charges the full size of each match to the work budget, since a path may select a large value many times.</summary>
    private static bool TrySpendOnVisits(in JsonCommandContext request)
    {
        for (int i = 1; i < request.Matches.Count && !request.Path.IsLegacy; i++)
        {
            if (!request.TrySpend(request.Matches[i].TextSize / BytesPerStep))
            {
                return false;
            }
        }

        return true;
    }

    private static int IndexOf(JsonValue array, JsonValue wanted, long start, long stop)
    {
        int count = array.Count;
        long first = JsonArrayCommands.Clamp(start, count);
        long end = stop == 0 ? count : stop < 0 ? count + stop : stop;
        foreach (JsonChild element in array)
        {
            if (element.Position >= end)
            {
                break;
            }

            if (element.Position >= first && element.Value.DeepEquals(wanted))
            {
                return element.Position;
            }
        }

        return -1;
    }

    /// <param name="NoKey">The error for a JSONPath on a missing key; a legacy path gets null.</param>
    /// <param name="NoMatch">The error for a legacy JSON path that matches nothing. If no error is given, the reply is null.</param>
    /// <param name="OtherKind">The error returned when the first value that a legacy JSON path matches has the wrong type for the command.</param>
    private readonly record struct JsonInspectionErrors(string NoKey, string? NoMatch, string OtherKind);
}
