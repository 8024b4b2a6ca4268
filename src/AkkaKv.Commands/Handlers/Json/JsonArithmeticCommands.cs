using AkkaKv.Keyspace.Values.Json;
using AkkaKv.Keyspace.Values.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// JSON.NUMINCRBY, JSON.NUMMULTBY and JSON.NUMPOWBY. As in RedisJSON, two signed integers give an integer, which wraps around, and any other operands a float.
/// </summary>
internal static class JsonArithmeticCommands
{
    private enum JsonNumberOperation
    {
        Add,
        Multiply,
        Raise,
    }

    public static void Add(CommandContext context) => Run(context, JsonNumberOperation.Add, "json.numincrby"u8);

    public static void Multiply(CommandContext context) => Run(context, JsonNumberOperation.Multiply, "json.nummultby"u8);

    public static void Raise(CommandContext context) => Run(context, JsonNumberOperation.Raise, "json.numpowby"u8);

    private static void Run(CommandContext context, JsonNumberOperation operation, ReadOnlySpan<byte> name)
    {
        using var request = new JsonCommandContext(context);
        if (!request.TryOpen(context.Args[2], out JsonEditor editor) || !request.TryParseValue(3, out JsonValue operand)
            || !(operand.IsNumber || request.Fail(JsonErrors.NotANumber)))
        {
            return;
        }

        JsonMatches matches = request.Matches;
        Span<JsonValue> results = request.Workspace.Values(matches.Count);
        ReadOnlySpan<int> order = matches.InEditOrder();
        if (!TryCompute(request, editor, operation, operand, order, results))
        {
            return;
        }

        int last = -1;
        foreach (int match in order)
        {
            if (results[match].Exists)
            {
                editor.Replace(matches.LocationOf(match), results[match]);
                request.Edited();
                last = Math.Max(last, match);
            }
        }

        if (last >= 0)
        {
            request.Changed(name);
        }

        Reply(request, results, last);
    }

    /// <summary>Computes the new number for every JSON path match before storing any, because one invalid result fails the whole command.</summary>
    private static bool TryCompute(
        in JsonCommandContext request, JsonEditor editor, JsonNumberOperation operation, JsonValue operand, ReadOnlySpan<int> order, Span<JsonValue> results)
    {
        JsonMatches matches = request.Matches;
        long growth = 0;
        for (int i = 0; i < order.Length; i++)
        {
            bool isRepeated = i > 0 && matches.LocationOf(order[i]).SequenceEqual(matches.LocationOf(order[i - 1]));
            JsonValue number = isRepeated ? results[order[i - 1]] : matches[order[i]];
            if (!number.Exists || !number.IsNumber)
            {
                continue;
            }

            JsonValue result = results[order[i]] = Compute(request.Parser, operation, number, operand);
            if (!result.Exists)
            {
                return request.Fail(JsonErrors.NotFinite);
            }

            growth += result.TextSize - number.TextSize;
        }

        return request.HasRoomFor(editor, growth);
    }

    /// <summary>Applies an arithmetic operation to a JSON number. Returns a missing value if the result is not finite.</summary>
    private static JsonValue Compute(JsonParser parser, JsonNumberOperation operation, JsonValue number, JsonValue operand)
    {
        if (number.Kind == JsonKind.Integer && operand.Kind == JsonKind.Integer && (operation != JsonNumberOperation.Raise || operand.Integer >= 0))
        {
            return parser.Integer(operation switch
            {
                JsonNumberOperation.Add => unchecked(number.Integer + operand.Integer),
                JsonNumberOperation.Multiply => unchecked(number.Integer * operand.Integer),
                _ => Power(number.Integer, operand.Integer),
            });
        }

        double result = operation switch
        {
            JsonNumberOperation.Add => number.Float + operand.Float,
            JsonNumberOperation.Multiply => number.Float * operand.Float,
            _ => Math.Pow(number.Float, operand.Float),
        };
        return double.IsFinite(result) ? parser.Float(result) : default;
    }

    private static long Power(long factor, long exponent)
    {
        long power = 1;
        for (; exponent > 0; exponent >>= 1, factor = unchecked(factor * factor))
        {
            power = (exponent & 1) == 0 ? power : unchecked(power * factor);
        }

        return power;
    }

    /// <summary>
    /// RESP3 gets an array of numbers for both JSONPath and legacy paths. RESP2 gets JSON text: an array, or for a legacy path the last result.
    /// </summary>
    private static void Reply(in JsonCommandContext request, ReadOnlySpan<JsonValue> results, int last)
    {
        JsonValue none = request.Parser.Null();
        if (request.Reply.RespVersion == 3)
        {
            request.Reply.Array(results.Length);
            foreach (JsonValue result in results)
            {
                JsonReplies.Expanded(request.Reply, result.Exists ? result : none);
            }

            return;
        }

        JsonWriter writer = request.Writer;
        if (!request.Path.IsLegacy)
        {
            writer.BeginArray();
            foreach (JsonValue result in results)
            {
                writer.BeginElement();
                writer.Write(result.Exists ? result : none);
            }

            writer.EndArray();
        }
        else if (last >= 0)
        {
            writer.Write(results[last]);
        }
        else
        {
            request.Fail(JsonErrors.NoNumber);
            return;
        }

        request.Reply.Bulk(writer.Written);
    }
}
