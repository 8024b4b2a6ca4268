using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>JSON.SET key path value [NX | XX] [FPHA type].</summary>
internal static class JsonSetCommand
{
    public static void Run(CommandContext context)
    {
        using var request = new JsonCommandContext(context);
        if (!TryReadOptions(request, isMerge: false, out JsonSetCondition condition, out FloatPrecision precision)
            || !request.TryWrite(1, out KeyValueEntry entry)
            || !request.TryParseValue(3, out JsonValue value, precision) || !request.TryParsePath(context.Args[2]))
        {
            return;
        }

        bool propagatesResult = precision != FloatPrecision.AsWritten && context.Effects.IsPropagating;
        if (propagatesResult)
        {
            request.Writer.Write(value);
        }

        JsonSetAction action;
        if (request.Path.IsRoot || !entry.Exists)
        {
            action = condition == (entry.Exists ? JsonSetCondition.IfMissing : JsonSetCondition.IfPresent) ? JsonSetAction.None : JsonSetAction.Change;
            if (action == JsonSetAction.Change && !request.Path.IsRoot)
            {
                request.Fail(JsonErrors.NotAtRoot);
                return;
            }

            if (action == JsonSetAction.Change)
            {
                JsonSetPlanner.SetRoot(context, 1, entry, value);
            }
        }
        else if (!JsonSetPlanner.TryMake(request, entry, value, condition, out action) || !TryApply(request, context.Database.EditJson(entry), action, value))
        {
            return;
        }

        Finish(request, action, "json.set"u8);
        if (propagatesResult && action != JsonSetAction.None)
        {
            JsonNumberRules.PropagateResult(context, context.Args[2], request.Writer.Written, condition);
        }
    }

    /// <summary>
    /// Parses the options after the value of JSON.SET or JSON.MERGE. FORMAT is RedisJSON's option for the value's notation; only JSON is supported.
    /// </summary>
    public static bool TryReadOptions(in JsonCommandContext request, bool isMerge, out JsonSetCondition condition, out FloatPrecision precision)
    {
        (condition, precision) = (JsonSetCondition.Always, FloatPrecision.AsWritten);
        CommandContext context = request.Context;
        for (int i = 4; i < context.Args.Count; i++)
        {
            bool isFormat = context.IsWord(i, "FORMAT"u8);
            if (!isMerge && condition == JsonSetCondition.Always && (context.IsWord(i, "NX"u8) || context.IsWord(i, "XX"u8)))
            {
                condition = context.IsWord(i, "NX"u8) ? JsonSetCondition.IfMissing : JsonSetCondition.IfPresent;
            }
            else if (!isFormat && (isMerge || !context.IsWord(i, "FPHA"u8)))
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
            else if (++i == context.Args.Count)
            {
                context.WrongArgumentCount();
                return false;
            }
            else if (isFormat && !context.Args[i].SequenceEqual("JSON"u8) && !context.Args[i].SequenceEqual("STRING"u8))
            {
                return request.Fail(JsonErrors.WrongValueFormat);
            }
            else if (!isFormat && (precision = PrecisionAt(context, i)) == FloatPrecision.AsWritten)
            {
                return request.Fail(JsonErrors.WrongPrecision);
            }
        }

        return true;
    }

    /// <summary>Replies OK and publishes the keyspace event if the JSON document was changed; otherwise replies null.</summary>
    public static void Finish(in JsonCommandContext request, JsonSetAction action, ReadOnlySpan<byte> name)
    {
        if (action == JsonSetAction.None)
        {
            request.NoteMissingPath();
            request.Reply.NullBulk();
            return;
        }

        request.Changed(name);
        request.Reply.Ok();
    }

    private static FloatPrecision PrecisionAt(CommandContext context, int index) =>
        context.IsWord(index, "FP16"u8) ? FloatPrecision.F16
        : context.IsWord(index, "BF16"u8) ? FloatPrecision.BF16
        : context.IsWord(index, "FP32"u8) ? FloatPrecision.F32
        : context.IsWord(index, "FP64"u8) ? FloatPrecision.F64
        : FloatPrecision.AsWritten;

    private static bool TryApply(in JsonCommandContext request, JsonEditor editor, JsonSetAction action, JsonValue value)
    {
        if (action != JsonSetAction.Change)
        {
            return action == JsonSetAction.None || JsonSetPlanner.TryAdd(request, editor, value);
        }

        JsonMatches matches = request.Matches;
        ReadOnlySpan<int> order = matches.Count == 1 ? [0] : matches.OutermostInEditOrder();

        // Check that the JSON document stays within its size limit. To save time, the size of a single replaced value is subtracted only if the new value would
        // not fit otherwise.
        long growth = order.Length * value.TextSize;
        if (order.Length > 1 || !editor.HasRoomFor(growth))
        {
            foreach (int match in order)
            {
                growth -= matches[match].TextSize;
            }

            if (!request.HasRoomFor(editor, growth))
            {
                return false;
            }
        }

        foreach (int match in order)
        {
            editor.Replace(matches.LocationOf(match), value);
            request.Edited();
        }

        return true;
    }
}
