using System.Diagnostics;
using AkkaKv.Commands;
using AkkaKv.DataNode;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Node;

public sealed class KeyspaceMessageTimerTests
{
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(3);

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public void The_longest_turn_is_remembered_and_its_processor_time_while_latency_is_observed(int thresholdMs)
    {
        using var store = new KeyValueStore(databaseCount: 1, hashSeed: 0x5EED);
        var host = new AofReplayEngineHost(SystemClock.Instance);
        using var engine = BuiltInCommands.CreateEngine(store, new ServerSettings { LatencyMonitorThresholdMs = thresholdMs }, host, host, host, randomSeed: 1);
        var clock = new KeyspaceMessageTimer(engine, SystemClock.Instance, SystemProcess.Instance);
        clock.Begin();
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Work;)
        {
            // Busy-wait, so that the thread uses processor time.
        }

        clock.End();
        var longest = engine.Statistics.LongestTurn;
        Assert.True(longest >= Work);
        clock.Begin();
        clock.End();
        Assert.True(engine.Statistics.LongestTurn >= longest);
        if (OperatingSystem.IsLinux())
        {
            Assert.Equal(thresholdMs > 0, engine.Statistics.LongestTurnProcessorTime > TimeSpan.Zero);
        }
    }
}
