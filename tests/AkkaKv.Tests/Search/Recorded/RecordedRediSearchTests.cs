using System.Globalization;
using System.Text.Json;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Search.Recorded;

/// <summary>Replays what RediSearch 8.0.2 answered to 64 commands in each protocol.</summary>
/// <remarks>
/// The replies are equal apart from the order of fields and of dumped suggestions, and the defaults and figures of the configuration and of INFO search.
/// </remarks>
public sealed class RecordedRediSearchTests
{
    /// <summary>The commands whose replies differ. All others must be equal, apart from the order of a document's fields and of synonyms.</summary>
    private static readonly string[] Differing =
    [
        // The same suggestions in another order.
        "DUMP s",

        // Settings and figures of Redis's own structures.
        "FT.CONFIG GET MAXSEARCHRESULTS", "FT.CONFIG GET *", "CONFIG GET search-*", "INFO search",
    ];

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(2, true)]
    [InlineData(3, true)]
    public void The_replies_are_those_of_the_real_module(int protocol, bool isRouted)
    {
        using var servers = new NodeAndShards(protocol);
        using var file = new StreamReader(GetType().Assembly.GetManifestResourceStream("search-replies.jsonl")!);
        List<(string Command, string Expected, string Actual)> differences = [];
        foreach (JsonElement call in file.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line)))
        {
            string[] words = [.. call.GetProperty("command").EnumerateArray().Select(word => word.GetString()!)];
            if (call.GetProperty("protocol").GetInt32() == protocol)
            {
                string actual = Show(isRouted ? servers.AtRouter(words) : servers.AtNode(words));
                differences.Add((string.Join(' ', words), Show(call.GetProperty("reply")), actual));
            }
        }

        differences.RemoveAll(call => call.Expected == call.Actual);
        Assert.All(differences.Where(call => !Differing.Contains(call.Command)), call => Assert.Fail($"{call}"));
        Assert.Equal(Differing.Order(), differences.Select(call => call.Command).Order());
    }

    private static string Show(JsonElement reply) => reply.ValueKind switch
    {
        JsonValueKind.Null => "nil",
        JsonValueKind.Number or JsonValueKind.String => Scalar(reply.ToString()),
        JsonValueKind.Array => Join([.. reply.EnumerateArray().Select(Show)]),
        _ when reply.TryGetProperty("error", out var text) || reply.TryGetProperty("double", out text) => Scalar(text.GetString()!),
        _ => Join([.. reply.EnumerateObject().SelectMany(field => new[] { field.Name, Show(field.Value) })]),
    };

    private static string Show(RespValue reply) => reply.Kind switch
    {
        RespKind.Null => "nil",
        RespKind.Array or RespKind.Set or RespKind.Map => Join([.. reply.Items.Select(Show)]),
        _ => Scalar(reply.Text),
    };

    private static string Scalar(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out double number) ? number.ToString(CultureInfo.InvariantCulture) : text;

    private static string Join(string[] items) => items is ["body" or "title" or "wagon" or "automobile", ..]
        ? $"[{string.Join(", ", items.Chunk(2).Select(pair => string.Join(", ", pair)).Order(StringComparer.Ordinal))}]"
        : $"[{string.Join(", ", items)}]";
}
