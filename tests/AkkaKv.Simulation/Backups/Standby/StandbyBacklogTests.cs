using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A new primary keeps its writes beyond the backlog until the former primary follows, within bounds. No switch waits for a copy.</summary>
public sealed class StandbyBacklogTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    private const long BacklogBytes = 16 * 1024;
    private const int WrittenKeys = 100;
    private const int ValueBytes = 10_000;

    private static ClusterOptions SmallBacklog => Sharded(2) with { DataTuning = [$"replication.backlog-size={BacklogBytes}"] };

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
    [Trait("Suite", "Long")]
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

    [Fact]
    public void A_switch_that_needs_a_snapshot_is_called_off_before_the_standby_deletes_its_keys()
    {
        StartBoth(east: SmallBacklog);
        Do(East, "SET old 1");
        var follower = Pair();
        var (primary, command) = (RoleOf(East), BeginSwitch(West));
        follower.Kill();
        Write(East);
        Await("the switch", () => RoleOf(West).Kind == StandbyRoleKind.Switching);
        var isCalledOff = false;
        West.Fabric.Sent += (_, bytes) =>
        {
            isCalledOff |= bytes.IndexOf("reverting/"u8) >= 0;
            Assert.False(bytes.IndexOf("$8\r\nFLUSHALL"u8) >= 0 && !isCalledOff, "The standby is flushed during the switch.");
        };

        StartFollower(West);

        AssertRefused("switch", command);

        // The killed follower's demotion may still be on its way.
        var demoted = primary with { Kind = StandbyRoleKind.Demoted, Generation = primary.Generation + 1 };
        Ask(EntryOf(East), "STANDBY", "SET", primary.ToString(), demoted.ToString());
        Assert.Equal((StandbyRoleKind.Primary, StandbyRoleKind.Standby), (RoleOf(East).Kind, RoleOf(West).Kind));
        AssertSameData(West);
        AwaitEnd(Switch(West));
    }

    private void SwitchAndWrite(string replicaLimit = "replica 256mb 0 0")
    {
        StartBoth(west: SmallBacklog);
        Assert.Equal("OK", Ask(EntryOf(West), "CONFIG", "SET", "client-output-buffer-limit", replicaLimit));
        Pair();
        AwaitEnd(Switch(West));
        Write(West);
    }

    private void Write(ClusterSimulation cluster)
    {
        for (var key = 0; key < WrittenKeys; key++)
        {
            Do(cluster, $"SET key{key} {new string('v', ValueBytes)}");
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
