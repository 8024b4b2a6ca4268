using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Engine.Statistics;
using AkkaKv.Node.Health;
using AkkaKv.Node.Operations;
using AkkaKv.Server.Page;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>What a node keeps in memory for its page.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class PageStateTests
{
    [Fact]
    public void A_full_table_drops_the_least_recently_used_entry_and_idle_ones_expire()
    {
        using var table = new TokenTable<MemoryStream>(2);
        MemoryStream[] values = [new(), new(), new()];
        string first = table.Add(values[0], nowMs: 0);
        string second = table.Add(values[1], nowMs: 1);
        Assert.Same(values[0], table.Use(first, nowMs: 2));
        table.Add(values[2], nowMs: 3);
        Assert.Null(table.Use(second, nowMs: 3));
        Assert.Equal([true, false, true], values.Select(value => value.CanRead));

        table.RemoveUnusedSince(3);
        Assert.Equal([false, false, true], values.Select(value => value.CanRead));
    }

    [Fact]
    public void Percentiles_are_those_of_each_interval_and_unknown_without_requests_or_after_a_reset()
    {
        var (history, times) = (new LoadHistory(), new LatencyHistogram());
        Record(1_000_000_000, 1000);
        history.Add(StatusAt(0), ReportOf(times));
        Record(3_000, 980);
        Record(3_000_000, 20);
        history.Add(StatusAt(10_000), ReportOf(times));
        history.Add(StatusAt(20_000), ReportOf(times));
        times = new LatencyHistogram();
        Record(3_000, 5000);
        history.Add(StatusAt(30_000), ReportOf(times));

        LoadSample[] samples = history.Read().Samples;
        Assert.Equal([false, true, false, false], samples.Select(sample => sample.P50Us.HasValue));
        Assert.InRange(samples[1].P50Us!.Value, 2.04, 4.1);
        Assert.InRange(samples[1].P99Us!.Value, 2097, 4195);

        void Record(long nanoseconds, int count) => Enumerable.Repeat(nanoseconds, count).ToList().ForEach(times.Record);
    }

    [Fact]
    public void Samples_and_moves_are_kept_for_an_hour_and_a_move_outlasts_its_source()
    {
        var (history, move) = (new LoadHistory(), new CompletedMove(1_234, "shard1", "shard2", 10));
        for (long timeMs = 10_000; timeMs <= 3_600_000; timeMs += 10_000)
        {
            history.Add(StatusAt(timeMs) with { CompletedMoves = timeMs < 60_000 ? [move] : [] }, new NodeReport());
        }

        Assert.Equal([move], history.Read().Moves);
        history.Add(StatusAt(3_610_000), new NodeReport());
        Assert.Empty(history.Read().Moves);
        Assert.Equal(360, history.Read().Samples.Length);
    }

    private static ClusterStatus StatusAt(long timeMs) =>
        new(HealthLevel.Healthy, "", "", "", timeMs, [], SizeAndLoadFigures.Unknown, [], [], [], [], [], [], [], null);

    private static NodeReport ReportOf(LatencyHistogram times)
    {
        long[] sums = new long[LatencyHistogram.PowersMax];
        times.AddByPowerOfTwo(sums);
        return new NodeReport { Data = new DataNodeReport("", 0, 0, 0) { Latencies = sums } };
    }
}
