using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// JSON.NUMINCRBY, JSON.NUMMULTBY and JSON.NUMPOWBY. As in Redis 8.8, two signed integers give a signed integer or an error, and the elements of an array of
/// integers may be unsigned too. Any other operands give a float. For replayed commands see <see cref="JsonNumberRules"/>.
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
        if (!TryCompute(request, editor, operation, operand, order, results, out bool dependsOnRules))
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

        if (dependsOnRules && context.Effects.IsPropagating)
        {
            request.Writer.Write(results.Length == 1 ? results[0] : editor.Root);
            JsonNumberRules.PropagateResult(context, results.Length == 1 ? context.Args[2] : "$"u8, request.Writer.Written);
            request.Writer.Reset();
        }

        if (last >= 0)
        {
            request.Changed(name);
        }

        Reply(request, results, last);
    }

    /// <summary>Computes the new number for every JSON path match before storing any, because one invalid result fails the whole command.</summary>
    private static bool TryCompute(
        in JsonCommandContext request, JsonEditor editor, JsonNumberOperation operation, JsonValue operand, ReadOnlySpan<int> order, Span<JsonValue> results,
        out bool dependsOnRules)
    {
        JsonMatches matches = request.Matches;
        long growth = 0;
        var parents = default(IntegerArrayCheck);
        dependsOnRules = false;
        for (int i = 0; i < order.Length; i++)
        {
            bool isRepeated = i > 0 && matches.LocationOf(order[i]).SequenceEqual(matches.LocationOf(order[i - 1]));
            JsonValue number = isRepeated ? results[order[i - 1]] : matches[order[i]];
            if (!number.Exists || !number.IsNumber)
            {
                continue;
            }

            JsonValue result = Compute(request.Parser, operation, number, operand);
            if (LeavesSignedRange(operation, number, operand, out Int128 exact))
            {
                dependsOnRules = true;
                bool isAmongIntegers = false;
                if (JsonNumberRules.AreOfRedis88(request.Context) && !parents.TryCheck(request, editor, matches.LocationOf(order[i]), out isAmongIntegers))
                {
                    return false;
                }

                if (isAmongIntegers && exact >= long.MinValue && exact <= ulong.MaxValue)
                {
                    result = exact < 0 ? request.Parser.Integer((long)exact) : request.Parser.Unsigned((ulong)exact);
                }
                else if ((isAmongIntegers || number.Kind == JsonKind.Integer) && !request.Context.IsReplicated)
                {
                    // A replayed command is never refused: the server that accepted it must have had the earlier rules.
                    return request.Fail(JsonErrors.Overflow);
                }
            }

            results[order[i]] = result;
            if (!result.Exists)
            {
                return request.Fail(JsonErrors.NotFinite);
            }

            growth += result.TextSize - number.TextSize;
        }

        return request.HasRoomFor(editor, growth);
    }

    /// <summary>
    /// Whether the operation is on integers, and the number or the result does not fit in a signed one. A power beyond 64 bits is not computed to its end.
    /// </summary>
    private static bool LeavesSignedRange(JsonNumberOperation operation, JsonValue number, JsonValue operand, out Int128 exact)
    {
        exact = 1;
        if (number.Kind == JsonKind.Float || operand.Kind != JsonKind.Integer || (operation == JsonNumberOperation.Raise && operand.Integer < 0))
        {
            return false;
        }

        Int128 value = number.Kind == JsonKind.Unsigned ? number.Unsigned : (Int128)number.Integer;
        if (operation != JsonNumberOperation.Raise)
        {
            exact = operation == JsonNumberOperation.Add ? value + operand.Integer : value * operand.Integer;
        }
        else if (Int128.Abs(value) > 1)
        {
            for (long left = operand.Integer; left > 0 && exact != Int128.MaxValue; left--)
            {
                exact = Int128.Abs(exact) > ulong.MaxValue / Int128.Abs(value) ? Int128.MaxValue : exact * value;
            }
        }

        return number.Kind == JsonKind.Unsigned || exact < long.MinValue || exact > long.MaxValue;
    }

    /// <summary>Computes with signed integers, which wrap around, or else with floats. Returns a missing value if the result is not finite.</summary>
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

    /// <summary>Finds out whether a match lies in an array of integers, and keeps the answer for its siblings.</summary>
    private ref struct IntegerArrayCheck
    {
        private ReadOnlySpan<int> _last;
        private bool _answer;

        public bool TryCheck(JsonCommandContext request, JsonEditor editor, ReadOnlySpan<int> location, out bool isAmongIntegers)
        {
            long steps = 0;
            if (!location.IsEmpty && (_last.IsEmpty || !_last[..^1].SequenceEqual(location[..^1])))
            {
                JsonValue parent = editor.At(location[..^1]);
                _last = location;
                _answer = parent.Kind == JsonKind.Array;
                for (JsonChildEnumerator elements = parent.GetEnumerator(); _answer && elements.MoveNext(); steps++)
                {
                    _answer = elements.Current.Value.Kind is JsonKind.Integer or JsonKind.Unsigned;
                }
            }

            isAmongIntegers = _answer;
            return request.TrySpend(steps);
        }
    }
}
