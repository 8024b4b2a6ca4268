using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests that the sentinels spread the nodes of existing shards across availability zones.</summary>
public sealed class ZoneRepairTests(ITestOutputHelper output) : ZoneTestBase(output)
{
    [Theory]
    [Trait("Suite", "Long")]
    [InlineData("aab", "bcc", true, "abc abc")]
    [InlineData("aab bcc", "", true, "abc abc")]
    [InlineData("aa", "b", false, "ab")]
    public void A_zone_repair_is_invisible_to_clients(string before, string added, bool hasQuorum, string after)
    {
        StartAs(before, hasQuorum);
        var size = World.Options.NodesPerShard;
        var membersMin = size;
        World.Monitoring.Heard += (_, info) => membersMin = Math.Min(membersMin, info.Quorum?.Members.Count ?? size);

        UnderWrites(() =>
        {
            Add(added);
            AwaitLayout(after);
            AwaitOrder();
        });

        Assert.Equal(hasQuorum && added.Length == 0 ? size - 1 : size, membersMin);
        Assert.Distinct(Repairs);
        Await("the end of the repair", () => !Plan().Contains("zones", StringComparison.Ordinal), timeoutMs: 5_000);
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData("aab bcc", "b", true, "abc abc")]
    [InlineData("aaa bbb ccc", "", true, "abc abc abc")]
    [InlineData("aaa bbb", "", true, "aab abb")]
    [InlineData("aaabb bcccc", "", true, "aabcc abbcc")]
    [InlineData("aaa bbb", "", false, "aab abb")]
    [InlineData("aaa bbc", "a", false, "aab abc")]
    public void Other_layouts_are_repaired_and_then_remain_stable(string before, string added, bool hasQuorum, string after)
    {
        A_zone_repair_is_invisible_to_clients(before, added, hasQuorum, after);
        Repairs.Clear();

        World.Run(60_000);

        Assert.Empty(Repairs);
        Assert.Equal(after, CurrentLayout);
    }

    [Fact]
    public void No_repair_begins_while_the_balance_is_paused()
    {
        StartAs("aab");
        Assert.All(World.SentinelHosts, sentinel => Assert.Equal("OK", Ask(sentinel, "SENTINEL", "CONFIG", "SET", "balance", "no")));
        Add("c");

        World.Run(15_000);

        Assert.Empty(Repairs);
        Assert.Contains("(zone c) replaces 10.0.1.2:6379 (zone a) in shard1 when the balance is resumed", Plan());
        Assert.Equal("OK", Ask(World.SentinelHosts.Last(), "SENTINEL", "CONFIG", "SET", "balance", "yes"));
        AwaitLayout("abc");
    }

    [Fact]
    public void A_member_of_a_lending_shard_stops_only_when_the_shard_is_complete_again()
    {
        StartAs("aab bcc");
        AwaitLayout("ab bcc");
        var slots = Call(Node(1), "CLUSTER", "SLOTS").Items.Count();

        UnderWrites(() => Stop(MembersOf(Node(1)).Last()));

        Assert.Equal("abc abc", CurrentLayout);
        Assert.Equal(slots, Call(Node(1), "CLUSTER", "SLOTS").Items.Count());
    }

    public static IEnumerable<object[]> Interruptions() =>
        from victims in (string[])["s1", "s1 s2 s3", "d1", "d2", "d3", "d4", "d5", "d6"]
        from orders in Enumerable.Range(1, 4)
        select new object[] { victims, orders };

    [Theory]
    [Trait("Suite", "Long")]
    [MemberData(nameof(Interruptions))]
    public void A_node_swap_survives_a_crash_after_any_of_its_steps(string victims, int orders)
    {
        StartAs("aab bcc");
        SimulatedHost[] hosts = [.. World.Hosts.Where(host => victims.Split(' ').Contains(host.Name))];
        Await("the orders", () => Repairs.Count >= orders);
        Assert.All(Keys, key => Assert.Equal("OK", Ask(Router, "SET", key, "kept")));

        Kill(hosts);
        World.Run(victims == "s1" ? 60_000 : 6_000 * orders);
        Restart(hosts);

        AwaitLayout("abc abc");
        Assert.All(Keys, key => AwaitReply("kept", Router, "GET", key));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_nodes_that_stay_after_scaling_down_are_spread_again()
    {
        StartAs("aab aac");
        var second = MembersOf(World.Monitoring.Masters.Last()).ToArray();

        UnderWrites(() =>
        {
            Stop(second[..2]);
            AwaitLayout("abc");
        });
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Shards_that_have_each_lost_a_node_are_completed_and_spread_when_one_is_drained()
    {
        StartInZones("abc", shards: 3);
        var shards = World.Monitoring.Masters.Select(master => MembersOf(master).ToList()).ToList();
        SimulatedHost[] leaving = [.. shards.Zip("abc", (members, zone) => members.Single(node => node.Zone == $"{zone}"))];

        UnderWrites(() =>
        {
            Stop(leaving);
            Array.ForEach(leaving, node => node.IsWanted = false);
            AwaitLayout("ab ac bc");
            Assert.Equal("OK", Ask(MasterOf("shard3"), "CLUSTER", "LEAVE", "ON"));
            AwaitLayout("abc abc");
        });
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void No_shard_lends_a_replica_during_a_rolling_restart()
    {
        StartAs("aab bcc");

        foreach (var node in World.DataHosts)
        {
            Stop(node);
            Restart(node);
            AwaitOrder();
            World.Run(10_000);
        }

        Assert.Empty(Repairs);
        AwaitLayout("abc abc");
    }
}
