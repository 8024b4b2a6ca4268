using System.Globalization;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A new primary keeps its writes beyond the backlog until the former primary follows, within bounds.</summary>
public sealed class StandbyBacklogTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    private const long BacklogBytes = 16 * 1024;
    private const int WrittenKeys = 100;
    private const int ValueBytes = 10_000;

    [Fact]
    public void The_way_back_takes_no_snapshot_although_the_writes_exceed_the_backlog()
    {
        SwitchAndWrite();
        var snapshots = Snapshots;
        World.Run(10_000);

        StartFollower(East);

        AssertSameData(East);
        Assert.Equal(snapshots, Snapshots);
        Await("the release of the stream", KeepsOnlyItsBacklog, timeoutMs: 5_000);
    }

    [Fact]
    public void The_writes_are_not_kept_for_a_former_primary_that_stays_away()
    {
        SwitchAndWrite();
        Assert.False(KeepsOnlyItsBacklog());

        Await("the release of the stream", KeepsOnlyItsBacklog);

        AssertCopiedAgain();
    }

    [Fact]
    public void No_more_is_kept_than_for_a_replica_that_lags()
    {
        SwitchAndWrite(replicaLimit: "replica 200kb 0 0");

        Await("the release of the stream", KeepsOnlyItsBacklog, timeoutMs: 5_000);

        AssertCopiedAgain();
    }

    private void SwitchAndWrite(string replicaLimit = "replica 256mb 0 0")
    {
        StartBoth(west: Sharded(2) with { DataTuning = [$"replication.backlog-size={BacklogBytes}"] });
        Assert.Equal("OK", Ask(EntryOf(West), "CONFIG", "SET", "client-output-buffer-limit", replicaLimit));
        Pair();
        AwaitEnd(Switch(West));
        for (var key = 0; key < WrittenKeys; key++)
        {
            Do(West, $"SET key{key} {new string('v', ValueBytes)}");
        }
    }

    private void AssertCopiedAgain()
    {
        StartFollower(East);
        AssertSameData(East);
        Assert.Contains(Tool.Log, line => line.Contains("snapshot is taken. If this happens often", StringComparison.Ordinal));
    }

    /// <summary>The backlog is trimmed in whole blocks.</summary>
    private bool KeepsOnlyItsBacklog() => West.DataHosts.All(
        node => long.Parse(Info(node, "replication", "repl_backlog_histlen"), CultureInfo.InvariantCulture) < WrittenKeys * ValueBytes / 4);
}
