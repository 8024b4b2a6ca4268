using AkkaKv.Keyspace.Geo;

namespace AkkaKv.Search.Expressions;

/// <summary>
/// A function that APPLY and FILTER expressions can call. The caller has already charged the arguments' size to the query's work budget; the function must
/// charge any further work itself.
/// </summary>
internal delegate ExpressionValue Function(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation);

/// <summary>The functions of APPLY and FILTER expressions, by case-insensitive name.</summary>
internal static class ExpressionFunctionTable
{
    private const int FormatArgumentsMax = 255;

    private static readonly Dictionary<string, ExpressionFunctionEntry> Rows = new(StringComparer.OrdinalIgnoreCase)
    {
        ["abs"] = OfNumber(Math.Abs),
        ["ceil"] = OfNumber(Math.Ceiling),
        ["exp"] = OfNumber(Math.Exp),
        ["floor"] = OfNumber(Math.Floor),
        ["log"] = OfNumber(Math.Log),
        ["log2"] = OfNumber(Math.Log2),
        ["sqrt"] = OfNumber(Math.Sqrt),
        ["geodistance"] = Of(2, 4, GeoDistance),
        ["exists"] = new(1, 1, arguments => new ExistsExpression(arguments[0])),
        ["case"] = new(3, 3, arguments => new CaseExpression(arguments[0], arguments[1], arguments[2])),
        ["contains"] = Of(2, 2, TextFunctions.Contains),
        ["format"] = Of(1, FormatArgumentsMax, TextFunctions.Format),
        ["lower"] = Of(1, 1, TextFunctions.Lower),
        ["split"] = Of(1, 3, TextFunctions.Split),
        ["startswith"] = Of(2, 2, TextFunctions.StartsWith),
        ["strlen"] = Of(1, 1, TextFunctions.Length),
        ["substr"] = Of(3, 3, TextFunctions.Substring),
        ["to_number"] = Of(1, 1, TextFunctions.ToNumber),
        ["to_str"] = Of(1, 1, TextFunctions.ToText),
        ["upper"] = Of(1, 1, TextFunctions.Upper),
        ["timefmt"] = Of(1, 2, TimeFormatter.Format),
        ["parsetime"] = Of(2, 2, TimeParser.Parse),
        ["minute"] = OfTime(time => UnixTime.ToSeconds(time) - time.Second),
        ["hour"] = OfTime(time => UnixTime.ToSeconds(time.Date.AddHours(time.Hour))),
        ["day"] = OfTime(time => UnixTime.ToSeconds(time.Date)),
        ["month"] = OfTime(time => UnixTime.ToSeconds(time.Date.AddDays(1 - time.Day))),
        ["dayofweek"] = OfTime(time => (int)time.DayOfWeek),
        ["dayofmonth"] = OfTime(time => time.Day),
        ["dayofyear"] = OfTime(time => time.DayOfYear - 1),
        ["monthofyear"] = OfTime(time => time.Month - 1),
        ["year"] = OfTime(time => time.Year),
    };

    /// <summary>Builds a function call expression. Returns null and a <paramref name="problem"/> if the call is invalid.</summary>
    public static AggregateRowExpression? TryCall(string name, AggregateRowExpression[] arguments, out string problem)
    {
        if (!Rows.TryGetValue(name, out ExpressionFunctionEntry? row))
        {
            problem = name.Equals("matched_terms", StringComparison.OrdinalIgnoreCase)
                ? "The function matched_terms is not supported"
                : $"Unknown function name '{name}'";
            return null;
        }

        if (arguments.Length < row.ArgumentsMin || arguments.Length > row.ArgumentsMax)
        {
            string expected = row.ArgumentsMin == row.ArgumentsMax ? $"{row.ArgumentsMin}" : $"between {row.ArgumentsMin} and {row.ArgumentsMax}";
            problem = $"Function '{name}' expects {expected} arguments, but got {arguments.Length}";
            return null;
        }

        problem = "";
        return row.Create(arguments);
    }

    private static ExpressionFunctionEntry Of(int argumentsMin, int argumentsMax, Function function) =>
        new(argumentsMin, argumentsMax, arguments => new CallExpression(function, arguments));

    private static ExpressionFunctionEntry OfNumber(Func<double, double> compute) =>
        Of(1, 1, (arguments, _) => ExpressionValue.Of(arguments[0].TryGetNumber(out double number) ? compute(number) : double.NaN));

    private static ExpressionFunctionEntry OfTime(Func<DateTime, long> compute) => Of(1, 1, (arguments, _) =>
        UnixTime.TryRead(arguments[0], out DateTime time) && time >= DateTime.UnixEpoch ? ExpressionValue.Of(compute(time)) : ExpressionValue.Null);

    /// <summary>The distance between two points in meters, rounded to centimeters. Each point is one text "longitude,latitude" or two numbers.</summary>
    private static ExpressionValue GeoDistance(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        int split = arguments.Length == 4 || (arguments.Length == 3 && arguments[0].TryGetNumber(out _)) ? 2 : 1;
        return ExpressionValue.Of(ReadPoint(arguments[..split]) is { } from && ReadPoint(arguments[split..]) is { } to
            ? Math.Round(GeoMath.Distance(from, to) * 100, MidpointRounding.AwayFromZero) / 100
            : double.NaN);
    }

    private static GeoPoint? ReadPoint(ReadOnlySpan<ExpressionValue> values)
    {
        if (values is [var first, var second])
        {
            return first.TryGetNumber(out double longitude) && second.TryGetNumber(out double latitude) ? new GeoPoint(longitude, latitude) : null;
        }

        ExpressionValue text = values[0];
        int separator = text.Kind == ExpressionValueKind.Text ? text.Bytes.IndexOfAny(", "u8) : -1;
        if (separator < 0)
        {
            return null;
        }

        int latitudeLength = text.Bytes[(separator + 1)..].TrimStart((byte)' ').Length;
        return ReadPoint([text.Slice(0, separator), text.Slice(text.Length - latitudeLength, latitudeLength)]);
    }

    private sealed record ExpressionFunctionEntry(int ArgumentsMin, int ArgumentsMax, Func<AggregateRowExpression[], AggregateRowExpression> Create);
}
