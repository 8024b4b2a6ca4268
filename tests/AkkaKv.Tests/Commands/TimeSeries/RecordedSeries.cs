using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Commands.TimeSeries;

/// <summary>What RedisTimeSeries 8.8.0 answered to a sequence of commands, and the file that it saved afterwards.</summary>
internal static class RecordedSeries
{
    public static byte[] File => Read("timeseries-8.8.0.rdb");

    public static List<(string[] Command, JsonElement Reply)> Calls(int protocol) =>
    [
        .. Encoding.UTF8.GetString(Read("timeseries-replies.jsonl")).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonSerializer.Deserialize<JsonElement>(line))
            .Where(call => call.GetProperty("protocol").GetInt32() == protocol)
            .Select(call => (call.GetProperty("command").EnumerateArray().Select(word => word.GetString()!).ToArray(), call.GetProperty("reply"))),
    ];

    /// <summary>Runs the recorded commands but DUMP, and lists those whose replies differ in more than the memory and the order of parameters.</summary>
    public static List<string> Differences(int protocol, Func<string[], RespValue> run)
    {
        List<string> differences = [];
        foreach (var (command, reply) in Calls(protocol).Where(call => call.Command[0] != "DUMP"))
        {
            var (expected, actual) = (Comparable(command, Show(reply)), Comparable(command, Show(run(command))));
            if (expected != actual)
            {
                differences.Add($"{string.Join(' ', command)}: expected {expected}, got {actual}");
            }
        }

        return differences;
    }

    private static string Comparable(string[] command, string reply) => command[0] == "CONFIG"
        ? string.Join(' ', reply[1..^1].Split(' ').Chunk(2).Select(pair => string.Join(' ', pair)).Order(StringComparer.Ordinal))
        : Regex.Replace(reply, @"'memoryUsage' \d+", "");

    private static string Show(JsonElement reply) => reply.ValueKind switch
    {
        JsonValueKind.Null => "nil",
        JsonValueKind.Number => reply.GetRawText(),
        JsonValueKind.String => $"'{reply.GetString()}'",
        JsonValueKind.Array => $"[{string.Join(' ', reply.EnumerateArray().Select(Show))}]",
        _ when reply.TryGetProperty("error", out var error) => $"-{error.GetString()}",
        _ when reply.TryGetProperty("double", out var number) => Show(double.Parse(number.GetString()!, CultureInfo.InvariantCulture)),
        _ => $"{{{string.Join(' ', reply.EnumerateObject().Select(field => $"'{field.Name}' {Show(field.Value)}"))}}}",
    };

    private static string Show(RespValue reply) => reply.Kind switch
    {
        RespKind.Null => "nil",
        RespKind.Integer => reply.Text,
        RespKind.Error => $"-{reply.Text}",
        RespKind.Double => Show(reply.Double),
        RespKind.Array or RespKind.Set => $"[{string.Join(' ', reply.Items.Select(Show))}]",
        RespKind.Map => $"{{{string.Join(' ', reply.Items.Select(Show))}}}",
        _ => $"'{reply.Text}'",
    };

    private static string Show(double number) => "," + number.ToString("R", CultureInfo.InvariantCulture);

    private static byte[] Read(string name)
    {
        using var stream = typeof(RecordedSeries).Assembly.GetManifestResourceStream(name)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
