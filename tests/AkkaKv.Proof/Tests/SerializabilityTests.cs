using System.Globalization;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Transactions;

namespace AkkaKv.Proof.Tests;

/// <summary>
/// A history is written as transactions between bars. Each has its start and end, with <c>?</c> for an unknown outcome or <c>!</c> for a refusal, and then its
/// steps: <c>x+a</c> appends a to x, <c>x+a2</c> does so with the reply 2, and <c>x=ab</c> reads a and b. Those that begin with <c>&gt;</c> are
/// one pipeline, in which <c>~</c> marks a request without a reply.
/// </summary>
public sealed class SerializabilityTests
{
    [Theory]
    [InlineData("1-2 x+a1 y+b1 | 3-4 x=a y=b x+c2 x=ac | 5-6 x=ac y=b")]
    [InlineData("1-9 x+a y+b | 2-3 x= y= | 4-5 x=a y=b")]
    [InlineData("1-2 x+a | 2-3 x= | 4-5 x=a")]
    [InlineData("1-2! x+a y+b | 3-4 x= y=")]
    [InlineData("1-2? x+a y+b | 3-4 x= y=")]
    [InlineData("1-2? x+a y+b | 3-4 x= | 5-6 y=b")]
    [InlineData("1-2? x+a | 3-4 x+b | 5-6 x=ba")]
    [InlineData("1-2? y= x+a | 1-2 y+b | 3-4 x= y=b")]
    [InlineData("1-5 x= x+a | 1-5 x+b | 1-5 x=")]
    [InlineData("1-2 x+a x=a x+b")]
    [InlineData(">1-9 x+a | >1-9 y+b | 2-3 x=a y= | 10-11 x=a y=b")]
    [InlineData(">1-2~ x+a | >1-2~ y+b | 3-4 x=a y=")]
    [InlineData(">1-2! x+a | >1-2 y+b | 3-4 x= y=b")]
    [InlineData(">1-2? x+a | >1-2 y+b | 3-4 x= y=b | 5-6 x=a")]
    public void A_history_with_a_serial_order_passes(string history) => Assert.Empty(SerializabilityChecker.Violations(Parse(history)));

    [Theory]
    [InlineData("invented", "1-2 y+a | 3-4 x=a")]
    [InlineData("aborted", "1-2! x+a | 3-4 x=a")]
    [InlineData("doubled", "1-2? x+a | 3-4 x=aa")]
    [InlineData("diverged", "1-9 x+a | 1-9 x+b | 2-3 x=a | 4-5 x=ba")]
    [InlineData("lost", "1-2 x+a y+b | 3-4 x= | 3-4 y=")]
    [InlineData("misplaced", "1-2 x+a1 | 1-2 x+b1 | 3-4 x=ab")]
    [InlineData("interleaved", "1-2 x+a x+b | 1-2 x+c | 3-4 x=acb")]
    [InlineData("interleaved", "1-2 x+a x=")]
    [InlineData("interleaved", "1-2 x=a x+a")]
    [InlineData("interleaved", "1-9 x+a x+b | 2-3 x=b")]
    [InlineData("torn", "1-2 x+a y+b | 3-4 x=a | 3-4 y=")]
    [InlineData("torn", "1-2? x+a y+b | 3-4 x=a | 5-6 y=")]
    [InlineData("torn", "1-2? x+a y+b | 3-4 x=a y=")]
    [InlineData("torn", "1-9 x+a y+b | 2-3 x=a y= | 10-11 x=a y=b")]
    [InlineData("torn", "1-9 x+a x+b | 2-3 x=a | 10-11 x=ab")]
    [InlineData("cycle", "1-2 x+a y+b | 1-2 x+c y+d | 3-4 x=ac y=db")]
    [InlineData("cycle", "1-2 x+a y=b | 1-2 y+b x=a")]
    [InlineData("cycle", "1-2 x= y+a | 1-2 y= x+b | 3-4 x=b y=a")]
    [InlineData("cycle", "1-2? x= y+a | 1-2? y= x+b | 3-4 x=b y=a")]
    [InlineData("cycle", "1-2 x= x+a | 1-2 x= x+b")]
    [InlineData("cycle", "1-9 x+a | 1-9 y+b | 1-9 x=a y= | 1-9 x= y=b")]
    [InlineData("cycle", "1-2 x+a | 3-4 x= | 5-6 x=a")]
    [InlineData("cycle", "1-2 x+a | 3-4 x+b | 5-6 x=ba")]
    [InlineData("cycle", "1-2 x=a | 3-4? x+a")]
    [InlineData("cycle", ">1-9 x+a | >1-9 y+b | 2-3 x= y=b | 10-11 x=a y=b")]
    [InlineData("cycle", "2-3 x+a | 4-5 y+b | >1-9 y=b | >1-9 x= | 10-11 x=a")]
    [InlineData("cycle", ">1-2~ x+a | >1-2~ y+b | 3-4 x= y=b")]
    [InlineData("lost", ">1-2~ x+a | >1-2~ y+b | 3-4 y=b | 5-6 x=")]
    [InlineData("cycle", "1-9 x+a y+b | 2-3 x=a | 4-5 y= | 10-11 y=b")]
    [InlineData("cycle", "2-3 x+a | 4-5 y+b | 1-9 x= y=b | 10-11 x=a")]
    public void A_planted_anomaly_is_found(string anomaly, string history) =>
        Assert.Equal([anomaly], SerializabilityChecker.Violations(Parse(history)).Select(violation => violation.Check).Distinct());

    [Fact]
    public void The_report_of_a_cycle_leaves_out_bystanders()
    {
        var violation = Assert.Single(SerializabilityChecker.Violations(Parse("3-4 y+b | 1-2 x+a | 5-6 y=b | 7-8 y=b x= | 9-10 x=a")));

        Assert.Equal(
            [
                "no serial order has these transactions:", "T1 (Acknowledged): append a to x", "ended before the start of",
                "T3 (Acknowledged): read y = [b]; read x = []", "read x without the append of", "T1",
            ],
            violation.What.Split('\n', StringSplitOptions.TrimEntries),
            StringComparer.Ordinal);
    }

    [Fact]
    public void A_long_serial_history_passes_until_one_read_is_stale()
    {
        var random = new Random(1);
        var planner = new TransactionPlanner("k", random.Next);
        var (values, history) = (new Dictionary<string, string[]>(), new List<RecordedTransaction>());
        for (var now = 0; now < 50_000; now++)
        {
            var outcome = random.Next(10) == 0 ? OperationOutcome.Unknown : OperationOutcome.Acknowledged;
            history.Add(new($"T{now}", [.. planner.DrawTransaction().Select(Execute)], now - random.Next(20), now + random.Next(20), outcome));
        }

        Assert.Empty(SerializabilityChecker.Violations(history));

        var key = planner.Keys.First(key => values.ContainsKey(key) && values[key].Length > 10);
        history.Add(new("stale", [new ReadStep(key, [])], 60_000, 60_001, OperationOutcome.Acknowledged));
        Assert.Contains("stale", SerializabilityChecker.Violations(history)[0].What, StringComparison.Ordinal);

        TransactionStep Execute(string[] command)
        {
            var before = values.GetValueOrDefault(command[1], []);
            if (!TransactionPlanner.IsAppend(command))
            {
                return new ReadStep(command[1], before);
            }

            values[command[1]] = [.. before, command[2]];
            return new AppendStep(command[1], command[2], before.Length + 1);
        }
    }

    private static RecordedTransaction[] Parse(string history) => [.. history.Split(" | ").Select((text, number) =>
    {
        var words = text.Split(' ');
        long[] times = [.. words[0].Trim('>', '?', '~', '!').Split('-').Select(time => long.Parse(time, CultureInfo.InvariantCulture))];
        var outcome = words[0][^1] switch { '?' or '~' => OperationOutcome.Unknown, '!' => OperationOutcome.Refused, _ => OperationOutcome.Acknowledged };
        return new RecordedTransaction($"T{number}", [.. words.Skip(1).Select(ParseStep)], times[0], times[1], outcome)
        {
            Pipeline = words[0][0] == '>' ? 1 : null,
            IsUnanswered = words[0][^1] == '~',
        };
    })];

    private static TransactionStep ParseStep(string word) => word[1] == '+'
        ? new AppendStep(word[..1], word[2..3], word.Length > 3 ? word[3] - '0' : null)
        : new ReadStep(word[..1], [.. word[2..].Select(value => $"{value}")]);
}
