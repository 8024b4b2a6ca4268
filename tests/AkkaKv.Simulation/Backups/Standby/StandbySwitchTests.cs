using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Stores;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A switch loses nothing and never leaves two primaries, and a forced promotion ends at a whole point.</summary>
public sealed class StandbySwitchTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    private readonly ITestOutputHelper _output = output;

    public static TheoryData<string, int> Kills
    {
        get
        {
            var kills = new TheoryData<string, int>();
            foreach (var victim in (string[])["follower", "primary", "standby"])
            {
                // Asking, beginning, demoting and promoting are four changes of a role. An even moment is at a request, and an odd one shortly after.
                Enumerable.Range(0, 8).ToList().ForEach(moment => kills.Add(victim, moment));
            }

            return kills;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_switch_and_the_way_back_lose_no_write_and_take_no_snapshot(bool usesTransactions)
    {
        StartBoth(west: Sharded(3));
        var follower = Pair();
        var (snapshots, writers) = (Snapshots, new List<CountingWriter>());

        foreach (var standby in (ClusterSimulation[])[West, East, West])
        {
            var (before, after) = (new CountingWriter(EntryOf(OtherOf(standby)), usesTransactions), new CountingWriter(EntryOf(standby), usesTransactions));
            Do(OtherOf(standby), "SELECT 2", "INCR other");
            World.Run(500);
            AwaitEnd(Switch(standby));
            Do(standby, "SELECT 2", "INCR other");
            World.Run(500);
            Await("the end of the follower", () => follower.HasSucceeded);
            follower = StartFollower(OtherOf(standby));

            End(before, after);
            writers.AddRange(before, after);
            Assert.True(before.LastAckMs < after.FirstAckMs);
            AssertHasAll(standby, [.. writers]);
            AssertSameData(OtherOf(standby));
        }

        Assert.Equal(snapshots, Snapshots);
        Assert.Equal((StandbyRoleKind.Primary, 4), (RoleOf(West).Kind, RoleOf(West).Generation));
    }

    [Theory]
    [MemberData(nameof(Kills))]
    [Trait("Suite", "Long")]
    public void A_kill_at_any_step_leaves_no_two_primaries_and_the_switch_ends(string victim, int moment)
    {
        StartBoth();
        var follower = Pair();
        var (before, after, snapshots) = (new CountingWriter(EntryOf(East)), new CountingWriter(EntryOf(West)), Snapshots);
        var changes = 0;
        foreach (var site in World.Sites)
        {
            site.Fabric.Sent += (end, bytes) => changes += BackupToolMachine.HasAddress(end.Host) && bytes.IndexOf("STANDBY\r\n$3\r\nSET"u8) >= 0 ? 1 : 0;
        }

        var masters = (victim == "primary" ? East : West).Monitoring.Masters.ToArray();
        var command = Switch(West);
        for (var endMs = World.Queue.NowMs + PatienceMs; changes <= moment / 2; World.Run(1))
        {
            Assert.True(World.Queue.NowMs < endMs);
        }

        World.Run(moment % 2 * 40);
        if (victim != "follower")
        {
            Kill(masters);
        }

        if (victim != "primary")
        {
            follower.Kill();
            World.Run(1_000);
            StartFollower(West);
        }

        AwaitEnd(command);
        Restart(masters);
        Await("writes at the new primary", () => after.Acknowledged > 100);
        StartFollower(East);

        End(before, after);
        Assert.False(before.LastAckMs >= after.FirstAckMs);
        AssertHasAll(West, before, after);
        AssertSameData(East);
        Assert.Equal(snapshots, Snapshots);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_master_that_misses_the_demotion_holds_the_switch_up()
    {
        StartBoth();
        Pair();
        var (before, after) = (new CountingWriter(EntryOf(East)), new CountingWriter(EntryOf(West)));
        var shard = East.DataHosts.Skip(3);
        FirewallRule[] cut =
        [
            .. from node in shard
               from sentinel in East.SentinelHosts
               from rule in (FirewallRule[])[Drop(node, sentinel), Drop(sentinel, node)]
               select rule,
        ];
        East.Fabric.Add(cut);

        var command = Switch(West);
        Await("the demotion", () => Info(MasterOf("shard1"), "persistence", "standby_role") == "demoted");
        World.Run(15_000);
        Assert.Equal(0, after.Acknowledged);
        Assert.True(before.LastAckMs > World.Queue.NowMs - 1_000);

        East.Fabric.Remove(cut);
        AwaitEnd(command);
        End(before, after);
        AssertHasAll(West, before, after);
    }

    [Fact]
    public void A_replica_that_has_missed_the_demotion_takes_no_write_as_a_master()
    {
        // With leases, the node would not be allowed to write at all before it reaches the sentinels.
        Launch(new() { HasQuorum = false, AppendFsync = null, DataTuning = ["replication.fencing=off"] });
        West = StartAnother(Sharded(1));
        AwaitFeatureLevelAt(East.DataHosts.Concat(West.DataHosts));
        Pair();
        var node = Replicas[0];
        East.Fabric.Add([.. East.SentinelHosts.SelectMany(sentinel => (FirewallRule[])[Drop(node, sentinel), Drop(sentinel, node)])]);
        World.Run(3_000);
        AwaitEnd(Switch(West));

        Kill([.. East.DataHosts.Except([node])]);
        Assert.Equal("OK", Ask(node, "REPLICAOF", "NO", "ONE"));
        World.Run(3_000);

        Assert.Equal("primary", Info(node, "persistence", "standby_role"));
        Assert.StartsWith("LOADING This master has not confirmed", Ask(node, "SET", "key", "1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_has_missed_the_pairing_too_takes_no_write_as_a_master(bool hasShards)
    {
        StartBoth(hasShards ? Sharded(1) : new() { AppendFsync = null }, Sharded(1));
        var master = KeepCatalogFromReplicas();
        Pair();
        AwaitEnd(Switch(West));

        var successor = ReplaceMaster(master);

        Assert.Equal("", Info(successor, "persistence", "standby_role"));
        Assert.StartsWith("LOADING This master has not confirmed", Ask(successor, "SET", "key", "1"), StringComparison.Ordinal);
        East.Membership.Loses = null;
        AwaitReply("STANDBY This cluster is a standby", successor, "SET", "key", "1");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_a_standby_a_new_master_takes_writes_although_it_cannot_check_its_catalog(bool hadStandby)
    {
        StartBoth(Sharded(1), Sharded(1));
        if (hadStandby)
        {
            AwaitEnd(Add(East, West));
            AwaitEnd(Remove(East));
        }

        var successor = ReplaceMaster(KeepCatalogFromReplicas());

        Assert.Equal("OK", Ask(successor, "SET", "key", "1"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_client_that_waits_at_the_old_primary_pops_nothing()
    {
        StartBoth();
        Pair();
        RespValue? popped = null;
        Connect(EntryOf(East)).Call(["BLPOP", "jobs", "0"], PatienceMs, reply => popped = reply);
        World.Run(100);

        AwaitEnd(Switch(West));
        StartFollower(East);
        Do(West, "RPUSH jobs one");

        AssertSameData(East);
        Assert.StartsWith("STANDBY", popped?.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(10_000, false)]
    [InlineData(100, true)]
    [Trait("Suite", "Long")]
    public void With_50_ms_each_way_between_the_regions_writes_pause_for_under_two_seconds(int keys, bool hasFeed)
    {
        StartBoth();
        if (hasFeed)
        {
            Do(East, "FEED ADD changes PREFIX counter");
        }

        Do(East, [.. Enumerable.Range(0, keys).Select(key => $"SET key{key} {new string('v', 1_000)}")]);
        East.Fabric.Opened += client => client.ExtraDelayUs = client.Peer.ExtraDelayUs = BackupToolMachine.HasAddress(client.Host) ? 50_000 : 0;
        Pair();
        var (before, after) = (new CountingWriter(EntryOf(East)), new CountingWriter(EntryOf(West)));

        AwaitEnd(Switch(West));
        Await("writes at the new primary", () => after.Acknowledged > 0);

        End(before, after);
        _output.WriteLine($"The pause took {after.FirstAckMs - before.LastAckMs} ms");
        Assert.InRange(after.FirstAckMs!.Value - before.LastAckMs!.Value, 1, 1_999);
        AssertHasAll(West, before, after);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_request_of_a_killed_command_does_not_take_effect_later()
    {
        StartBoth();
        Pair();
        var reconnect = BackupToolMachine.CutOff([.. East.Hosts]);
        var command = Switch(West);
        Await("the request", () => RoleOf(West).Kind == StandbyRoleKind.Asked);

        command.Kill();
        World.Run(80_000);
        reconnect();

        AwaitLevel(West);
        World.Run(3_000);
        Assert.Equal((StandbyRoleKind.Primary, StandbyRoleKind.Standby), (RoleOf(East).Kind, RoleOf(West).Kind));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_switch_back_waits_until_the_former_primary_follows()
    {
        StartBoth();
        Pair();
        AwaitEnd(Switch(West));

        var back = Switch(East);
        World.Run(3_000);
        StartFollower(East);

        AwaitEnd(back);
        Assert.Equal(StandbyRoleKind.Primary, RoleOf(East).Kind);
    }

    [Theory]
    [InlineData("STANDBY\r\n$4\r\nROLE")]
    [InlineData("STANDBY\r\n$7\r\nINDEXES")]
    [Trait("Suite", "Long")]
    public void A_follower_that_was_frozen_just_after_a_switch_repeats_no_write(string lastRequest)
    {
        StartBoth();
        Pair();
        AwaitEnd(Switch(West));
        Do(West, "INCR counter0");
        var (frozen, snapshots, isFrozen) = (StartFollower(East), Snapshots, false);
        (lastRequest.EndsWith("ROLE", StringComparison.Ordinal) ? West : East).Fabric.Sent += (end, bytes) =>
        {
            if (!isFrozen && end.Host == frozen.Address && Encoding.Latin1.GetString(bytes).Contains(lastRequest, StringComparison.Ordinal))
            {
                isFrozen = true;
                frozen.Pause();
            }
        };
        Await("the request", () => isFrozen);
        var other = StartFollower(East);
        AwaitLevel(East);
        Stop(other);

        frozen.Resume();

        AssertSameData(East);
        Assert.Equal(snapshots, Snapshots);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_switch_that_cannot_begin_is_taken_back()
    {
        StartBoth();
        Pair();
        var reconnect = BackupToolMachine.CutOff([.. East.Hosts]);

        AssertRefused("Nothing was switched", Switch(West));
        reconnect();

        AwaitLevel(West);
        World.Run(3_000);
        Assert.Equal((StandbyRoleKind.Primary, StandbyRoleKind.Standby), (RoleOf(East).Kind, RoleOf(West).Kind));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Long")]
    public void A_forced_promotion_ends_at_a_whole_point_and_the_old_side_archives_its_unsent_writes(bool isFollowerNew)
    {
        StartBoth();
        var follower = Pair();
        var writer = new CountingWriter(EntryOf(East), usesTransactions: true);
        World.Run(1_000);
        var (reconnect, cutAtMs) = (BackupToolMachine.CutOff([.. East.Hosts]), Tool.UnixMs);
        World.Run(1_000);
        if (isFollowerNew)
        {
            Stop(follower);
            StartFollower(West);
        }

        var promoted = AwaitEnd(Promote(West))!;
        End(writer);
        Assert.InRange(promoted.TimeMs, cutAtMs - 1_000, cutAtMs);
        Assert.InRange(Assert.Single(CountersOf(West).Distinct()), 1, CountersOf(East)[0] - 1);
        Do(West, "SET new 1");

        reconnect();
        var unsent = DataOf(East);
        AssertRefused("Add --replace to archive", Follow(East));
        Assert.True(AwaitEnd(Follow(East, replaces: true)));
        StartFollower(East);
        AssertSameData(East);

        var third = StartAnother(SingleServer);
        Run((loop, stop) => RestoreJob.FromArchiveAsync(loop, new DirectoryArchiveStore(loop, Archive), AccessTo(third), new(), new JobProgress(), stop));
        Assert.Equal(unsent, DataOf(third));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_standby_without_a_whole_point_is_promoted_only_on_request()
    {
        StartBoth();
        AwaitEnd(Add(East, West));
        AwaitEnd(Follow(West));
        BackupToolMachine.CutOff([.. East.Hosts]);
        StartFollower(West);

        AssertRefused("not at a whole point", Promote(West));
        Assert.Equal(StandbyRoleKind.Standby, RoleOf(West).Kind);

        Assert.Equal(0, AwaitEnd(Promote(West, acceptsLoss: true))!.TimeMs);
        Do(West, "SET key 1");
    }

    /// <summary>Returns the master. The replicas still get a lease, as a node does that loses the sentinels just after its promotion.</summary>
    private SimulatedHost KeepCatalogFromReplicas()
    {
        var master = East.Monitoring.Masters.Single();
        var replicas = East.DataHosts.Except([master]).Select(node => node.Address).ToHashSet();
        East.Membership.Loses = (host, message) => message is CatalogMessage && replicas.Contains(host);
        return master;
    }

    private SimulatedHost ReplaceMaster(SimulatedHost master)
    {
        Kill(master);
        SimulatedHost? successor = null;
        Await("a new master", () => (successor = East.DataHosts.FirstOrDefault(node => Info(node, "replication", "write_lease") == "held")) is not null);
        World.Run(3_000);
        return successor!;
    }

    private static FirewallRule Drop(SimulatedHost from, SimulatedHost to) =>
        new(from.Address, to.Address, SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped);
}
