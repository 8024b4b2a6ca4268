using System.Globalization;
using System.IO.Compression;
using System.Text.Json;
using AkkaKv.Tests.Commands.Harness;
using Xunit.Abstractions;

namespace AkkaKv.Tests.Search.Recorded;

/// <summary>
/// Replays a recording of Redis Stack's replies, which is not part of the repository. <c>SEARCH_ANSWERS</c> names it: gzipped JSON lines, where a line with
/// <c>setup</c> fills an empty server, and the following ones have a <c>command</c> with its <c>reply</c> or <c>error</c>. Bytes are <c>{"hex": …}</c>.
/// If <c>SEARCH_MISMATCHES</c> names a file, all mismatches are written to it in full.
/// </summary>
/// <remarks>
/// The contributors of valkey-search recorded the 4,416 replies (its integration/compatibility, BSD licence). They cover RESP2 and dialect 2, and have no
/// scores, error texts, or RETURN that returns a value. A match may differ in the order of rows without SORTBY, of the fields in a row and of TOLIST's items,
/// in the number at the start of FT.AGGREGATE's reply, and by 1e-6 in a distance. The recording's scorer is TFIDF, and a few orders differ with that scorer
/// too.
/// </remarks>
public sealed class RecordedRedisStackReplyTests(ITestOutputHelper output)
{
    private const string Variable = "SEARCH_ANSWERS";
    private const double ShareMin = 0.98;
    private const int ExampleLengthMax = 240;

    [RequiresRecording]
    public void At_least_98_percent_of_the_replies_match_those_of_Redis()
    {
        List<ReplyComparisonResult> outcomes = Replay(Environment.GetEnvironmentVariable(Variable)!);

        output.WriteLine(RecordedReplyComparison.Rules);
        foreach (IGrouping<string, ReplyComparisonResult> ofCommand in outcomes.GroupBy(outcome => outcome.Name))
        {
            output.WriteLine(Shares(ofCommand.Key, [.. ofCommand]));
        }

        output.WriteLine(Shares("All", outcomes));
        var groups = outcomes.Where(outcome => outcome.Difference is not null)
            .GroupBy(outcome => $"{outcome.Name}, {outcome.Data}: {outcome.Difference}").OrderByDescending(group => group.Count()).ToList();
        foreach (IGrouping<string, ReplyComparisonResult> group in groups)
        {
            output.WriteLine($"{group.Count(),5}  {group.Key}\n{group.First().Describe(ExampleLengthMax)}");
        }

        if (Environment.GetEnvironmentVariable("SEARCH_MISMATCHES") is { Length: > 0 } path)
        {
            File.WriteAllLines(path, groups.SelectMany(group => group.Select(outcome => $"{group.Key}\n{outcome.Describe(int.MaxValue)}")));
        }

        Assert.NotEmpty(outcomes);
        Assert.True(outcomes.Count(outcome => outcome.Difference is null) >= ShareMin * outcomes.Count, Shares("All", outcomes));
    }

    private static List<ReplyComparisonResult> Replay(string path)
    {
        using var lines = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        List<ReplyComparisonResult> outcomes = [];
        var node = new TestNode();
        string data = "";
        try
        {
            while (lines.ReadLine() is { } line)
            {
                using var document = JsonDocument.Parse(line);
                JsonElement entry = document.RootElement;
                if (entry.TryGetProperty("setup", out JsonElement setup))
                {
                    node.Dispose();
                    node = new TestNode();
                    data = entry.GetProperty("data").GetString()!;
                    Assert.All(setup.EnumerateArray(), command => Assert.False(Ask(ArgumentsOf(command)).IsError, $"{data}: {command} fails"));
                    continue;
                }

                string[] command = ArgumentsOf(entry.GetProperty("command"));
                RecordedReply expected = entry.TryGetProperty("reply", out JsonElement reply) ? RecordedReply.Of(reply) : RecordedReply.Error("");
                RecordedReply actual = Ask(command);
                outcomes.Add(
                    new ReplyComparisonResult(data, command, expected, actual, RecordedReplyComparison.FindDifference(command, expected, actual, Ask)));
            }
        }
        finally
        {
            node.Dispose();
        }

        return outcomes;

        RecordedReply Ask(string[] command) => RecordedReply.Of(node.Do(command));
    }

    private static string[] ArgumentsOf(JsonElement command) => [.. RecordedReply.Of(command).Items.Select(argument => argument.Text)];

    private static string Shares(string name, List<ReplyComparisonResult> outcomes)
    {
        (int all, int matches, int exact) = (outcomes.Count, outcomes.Count(outcome => outcome.Difference is null), outcomes.Count(outcome => outcome.IsExact));
        return string.Create(
            CultureInfo.InvariantCulture, $"{name}: {matches} of {all} match ({(double)matches / all:P2}), {exact} exactly ({(double)exact / all:P2})");
    }

    private sealed record ReplyComparisonResult(string Data, string[] Command, RecordedReply Expected, RecordedReply Actual, string? Difference)
    {
        public string Name => Command[0].ToUpperInvariant();

        public bool IsExact { get; } = Expected.IsError ? Actual.IsError : Expected.ToString() == Actual.ToString();

        public string Describe(int lengthMax) => string.Join(
            '\n',
            new[] { "request " + string.Join(' ', Command.Select(RecordedReply.Quote)), $"Redis   {Expected}", $"AkkaKv  {Actual}" }
                .Select(line => "         " + line[..Math.Min(line.Length, lengthMax)]));
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class RequiresRecordingAttribute : FactAttribute
    {
        public RequiresRecordingAttribute()
        {
            if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable(Variable)))
            {
                Skip = $"{Variable} does not name a file of recorded replies";
            }
        }
    }
}
