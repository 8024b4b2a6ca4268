using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A change feed goes on across switches with each change once, and shows a forced promotion as a gap.</summary>
public sealed class StandbyFeedTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    private static string[] Increments => [.. CountingWriter.Keys.Select(key => $"INCR {key}")];

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 3)]
    [Trait("Suite", "Long")]
    public void A_feed_has_each_change_once_across_switches(bool usesTransactions, int westShards)
    {
        StartBoth(east: Sharded(3), west: Sharded(westShards));
        var follower = Pair();
        Do(East, AddFeed);

        foreach (var standby in (ClusterSimulation[])[West, East, West])
        {
            var (before, after) = (new CountingWriter(EntryOf(OtherOf(standby)), usesTransactions), new CountingWriter(EntryOf(standby), usesTransactions));
            World.Run(300);
            AwaitEnd(Switch(standby));
            World.Run(300);
            Await("the end of the follower", () => follower.HasSucceeded);
            follower = StartFollower(OtherOf(standby));
            End(before, after);

            Assert.True(before.Acknowledged > 0 && after.Acknowledged > 0);
            AssertEachChangeOnce(standby);
            AssertSameData(OtherOf(standby));
        }
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_switch_waits_for_the_entries_in_outboxes()
    {
        var (command, cut) = DemoteWithWaitingEntries();

        East.Fabric.Remove(cut);
        AwaitEnd(command);
        AssertEachChangeOnce(West);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Long")]
    public void A_feed_that_stalls_after_the_demotion_calls_the_switch_off(bool killsFollower)
    {
        var (command, cut) = DemoteWithWaitingEntries();
        var (follower, snapshots) = (Tool.Running.Single(process => process != command), Snapshots);
        StartFollower(East);
        var (east, west) = (new CountingWriter(EntryOf(East)), new CountingWriter(EntryOf(West)));
        if (killsFollower)
        {
            KillWhenCallingOff(follower);
            StartFollower(West);
        }

        AssertRefused("a change feed is stalled", command);
        Await("writes at the old primary", () => east.Acknowledged > 0, timeoutMs: 1_000);
        End(east, west);
        Assert.Equal((StandbyRoleKind.Primary, StandbyRoleKind.Standby, 0), (RoleOf(East).Kind, RoleOf(West).Kind, west.Acknowledged));

        // A follower that connected anew would need the backlog.
        Assert.Equal(killsFollower ? 1 : 0, Tool.Log.Count(line => line.Contains("from where the standby is", StringComparison.Ordinal)));

        East.Fabric.Remove(cut);
        AssertEachChangeOnce(East);
        AwaitEnd(Switch(West));
        AssertEachChangeOnce(West);
        Assert.Equal(CountersOf(East), CountersOf(West));
        Assert.Equal(snapshots, Snapshots);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_late_request_of_a_switch_that_was_called_off_changes_no_role()
    {
        var (command, cut) = DemoteWithWaitingEntries();
        var demoted = RoleOf(East);
        AssertRefused("a change feed is stalled", command);
        var reinstated = RoleOf(East);
        East.Fabric.Remove(cut);
        AwaitEnd(Switch(West));

        Ask(EntryOf(East), "STANDBY", "SET", demoted.ToString(), reinstated.ToString());

        Assert.Equal((StandbyRoleKind.Demoted, StandbyRoleKind.Primary), (RoleOf(East).Kind, RoleOf(West).Kind));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_stalled_feed_stops_a_switch_before_the_demotion()
    {
        StartBoth();
        Do(East, [AddFeed, "SET changes other", .. Increments]);
        Pair();
        World.Run(1_000);
        var command = Switch(West);
        World.Run(8_000);
        Assert.Equal(StandbyRoleKind.Primary, RoleOf(East).Kind);

        Do(East, "DEL changes");
        AwaitEnd(command);
        AssertEachChangeOnce(West);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_standby_follows_the_rules_and_adds_no_entries()
    {
        StartBoth(west: Sharded(3));
        Pair();
        Do(East, "FEED ADD changes");
        AwaitRules(Info(East.DataHosts.First(), "feeds", "feed_rules"));

        Do(East, [.. Increments, "FLUSHALL", .. Increments, "SET brief 1 PX 50", "RPUSH a 1 2", "LMOVE a b LEFT LEFT"]);
        World.Run(1_000);
        AssertSameData(West);
        Assert.Contains(EntriesAt(West), entry => entry.Field("event") == "expired");
        Assert.All(West.DataHosts, node => Assert.Equal("0", Info(node, "feeds", "feed_added_entries")));
        Assert.Equal(0, WaitingAt(West));

        Do(East, "FEED REMOVE changes");
        Await("the removal", () => Call(EntryOf(West), "FEED", "LIST").Items.Count == 0);

        void AwaitRules(string rules) => Await("the rules", () => West.DataHosts.All(node => Info(node, "feeds", "feed_rules") == rules));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_forced_promotion_leaves_a_gap_and_the_old_outboxes_are_never_delivered()
    {
        StartBoth();
        Do(East, [AddFeed, .. Increments]);
        var follower = Pair();
        AwaitEnd(Promote(West));
        Await("the end of the follower", () => follower.HasSucceeded);
        Do(East, ["SET changes other", .. Increments]);
        Assert.NotEqual(0, WaitingAt(East));
        string[] events = [.. CountingWriter.Keys.Select(_ => "incrby"), "gap"];
        Assert.Equal(events, EntriesAt(West).Select(entry => entry.Field("event")));

        AwaitEnd(Follow(East, replaces: true));
        StartFollower(East);
        AwaitLevel(East);
        AwaitEnd(Switch(East));
        World.Run(1_000);
        Assert.Equal(events, EntriesAt(East).Select(entry => entry.Field("event")));
    }

    private (SimulatedBackupToolProcess<StandbyRole?> Command, FirewallRule[] Cut) DemoteWithWaitingEntries()
    {
        StartBoth();
        Do(East, AddFeed);
        Pair();

        // The writes follow each other so closely that an entry is on its way whenever the cut comes.
        var writer = new CountingWriter(EntryOf(East), pauseUs: 100);
        var command = BeginSwitch(West);
        var cut = CutFirstShardOff(East);
        World.Run(8_000);
        End(writer);
        Assert.NotEqual(0, WaitingAt(East));
        Assert.Equal((StandbyRoleKind.Demoted, StandbyRoleKind.Switching), (RoleOf(East).Kind, RoleOf(West).Kind));
        return (command, cut);
    }

    /// <summary>Kills the follower between the two changes of a role.</summary>
    private void KillWhenCallingOff(SimulatedBackupToolProcess follower)
    {
        var isCalledOff = false;
        West.Fabric.Sent += (end, bytes) => isCalledOff |= end.Host == follower.Address && bytes.IndexOf("reverting/"u8) >= 0;
        for (var endMs = World.Queue.NowMs + PatienceMs; !isCalledOff; World.Run(1))
        {
            Assert.True(World.Queue.NowMs < endMs);
        }

        var reconnect = BackupToolMachine.CutOff([.. East.Hosts]);
        Await("the new role", () => RoleOf(West).Kind == StandbyRoleKind.Reverting);
        follower.Kill();
        reconnect();
        Assert.Equal(StandbyRoleKind.Demoted, RoleOf(East).Kind);
    }
}
