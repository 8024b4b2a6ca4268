using AkkaKv.Client;
using AkkaKv.Node.Operations;

namespace AkkaKv.Node.Health;

/// <summary>Compares the data nodes' wall clocks. A TTL is stored as a time of day, so it changes when its key gets a master with another clock.</summary>
internal static class ClockHealthCheck
{
    /// <summary>The field of INFO that has a node's time.</summary>
    public const string TimeField = "server_time_usec";

    /// <summary>A slower reply does not show when its node has read the clock, so a sentinel's report leaves that time out.</summary>
    public const long RoundTripMaxMs = 250;

    /// <summary>More than the error of the measurement, which is a round trip and one idle step of a sentinel.</summary>
    private const long DifferenceMaxMs = 1_500;

    private const long ReadingAgeMaxMs = 2_000;

    /// <summary>Reports the smallest difference that any sentinel has measured, because a sentinel that was frozen misjudges the age of its readings.</summary>
    public static IEnumerable<HealthFinding> Run(IEnumerable<SentinelOutlook> views)
    {
        var readings = views.Select(ReadClocks).Where(clocks => clocks.Count > 1).OrderByDescending(clocks => clocks.Count).ThenBy(SpreadMs).FirstOrDefault();
        if (readings is not null && SpreadMs(readings) > DifferenceMaxMs)
        {
            yield return new("clocks_differ", ProblemSeverity.Warning, "The clocks of the data nodes differ, so keys can expire early or late",
                "Synchronise the clocks of all machines, for example with chrony or systemd-timesyncd.")
            {
                Subject = $"{readings[^1].Address} is {SpreadMs(readings) / 1000.0:0} s ahead of {readings[0].Address}",
            };
        }
    }

    private static long SpreadMs(List<ClockReading> clocks) => clocks[^1].UnixMs - clocks[0].UnixMs;

    /// <summary>What each node's clock showed when the sentinel made its report, earliest first.</summary>
    private static List<ClockReading> ReadClocks(SentinelOutlook view)
    {
        List<ClockReading> clocks = [];
        foreach (var node in view.Masters.SelectMany(master => master.Nodes))
        {
            if (node is { IsConnected: true, InfoAgeMs: <= ReadingAgeMaxMs, Info: { } info } && new ParsedInfoReply(info).Integer(TimeField) is { } unixUs)
            {
                clocks.Add(new ClockReading(node.Address, (unixUs / 1000) + node.InfoAgeMs));
            }
        }

        return [.. clocks.OrderBy(clock => clock.UnixMs)];
    }

    private sealed record ClockReading(string Address, long UnixMs);
}
