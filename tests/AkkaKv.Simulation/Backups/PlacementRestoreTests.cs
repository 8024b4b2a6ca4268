using AkkaKv.Backup;
using AkkaKv.Backup.Restoring;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>Restores between clusters with different placement rules.</summary>
public sealed class PlacementRestoreTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    internal static readonly string[] Writes = [.. Enumerable.Range(0, 10).SelectMany(i => (string[])[$"INCR bull:{i}", $"RPUSH rq:{i} a b", $"INCR key{i}"])];

    [Fact]
    [Trait("Suite", "Long")]
    public void A_restore_places_keys_by_the_rules_of_the_target()
    {
        Start(Sharded(2));
        var target = StartAnother(Sharded(3));
        AddRule(target, "rq:");
        Follow();
        Do(World, "INCR bull:0", "INCR bull:1", "INCR bull:2", "FLUSHALL");
        AddRule(World, "bull:");
        Do(World, [.. Writes, "RENAME bull:1 renamed", "RENAME key1 bull:renamed"]);
        AwaitPoint();

        Restore(target, new RestoreOptions());

        Assert.Equal(DataOf(World), DataOf(target));
        Assert.Equal(("a", "1"), (Ask(EntryOf(target), "LINDEX", "rq:7", "0"), Ask(EntryOf(target), "GET", "bull:7")));

        var slot = KeySlot.Of("rq:"u8);
        Do(target, "DEL rq:1 rq:2 rq:3", "SET rq:new 1");
        Restore(target, new RestoreOptions { Replaces = true, Slots = new SlotSet([new SlotRange(slot, slot)]) });
        Assert.Equal(DataOf(World), DataOf(target));
    }

    /// <summary>The keys ts:a and ts:b hash to different shards, so one of them leaves the rule's shard.</summary>
    [Theory]
    [InlineData("ts:a", "ts:b", false)]
    [InlineData("ts:b", "ts:a", false)]
    [InlineData("ts:a", "ts:b", true)]
    [InlineData("ts:b", "ts:a", true)]
    public void Series_that_are_linked_while_a_change_separates_them_are_restored_whole(string source, string destination, bool isLinkInSnapshot)
    {
        Start(Sharded(2));
        var target = StartAnother(Sharded(2));
        AddRule(World, "ts:");
        var (home, away) = KeySlot.Of("ts:"u8) < KeySlot.Count / 2 ? ("shard1", "shard2") : ("shard2", "shard1");
        Do(World, $"TS.CREATE {source}", $"TS.CREATE {destination}");
        Assert.Equal("OK", Ask(MasterOf(away), "CLIENT", "PAUSE", "60000", "WRITE"));
        Assert.Equal("OK", Ask(MasterOf(home), "CLUSTER", "PLACEMENT", "REMOVE", "ts:"));
        Await("the survey", () => Call(MasterOf(home), "CLUSTER", "PLACEMENT", "LIST").Field("empty_shards") == home);

        Action[] steps = [Follow, () => Do(World, $"TS.CREATERULE {source} {destination} AGGREGATION sum 10")];
        Assert.All(isLinkInSnapshot ? steps.Reverse() : steps, step => step());
        Do(World, $"TS.MADD {source} 1 1 {source} 2 2 {source} 10 4");
        Assert.Equal("OK", Ask(MasterOf(away), "CLIENT", "UNPAUSE"));
        Await("the removal", () => !HasRule(Call(Router, "CLUSTER", "PLACEMENT", "LIST"), "ts:"));
        Await("one series at each shard", () => World.Monitoring.Masters.All(master => Ask(master, "DBSIZE") == "1"));
        Do(World, $"TS.ADD {source} 20 8");
        AwaitPoint();

        Restore(target, new RestoreOptions());

        Assert.Equal(["3", "4"], ReadSums(target, destination));
        Do(target, $"TS.ADD {source} 30 0");
        Assert.Equal(["3", "4", "8"], ReadSums(target, destination));
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "a")]
    public void Series_that_are_linked_at_the_only_shard_are_restored_with_their_rule_after_a_split(string source, string destination)
    {
        Start(Sharded(2));
        var target = StartAnother(Sharded(2));
        var (first, second) = (MasterOf("shard1"), MasterOf("shard2"));
        AwaitFeatureLevel();
        Assert.All(World.SentinelHosts, sentinel => Assert.Equal("OK", Ask(sentinel, "SENTINEL", "CONFIG", "SET", "balance", "no")));
        Move(second, first);
        World.Run(2_000);
        Follow();
        Do(World, "TS.CREATE a", "TS.CREATE b", $"TS.CREATERULE {source} {destination} AGGREGATION sum 10", $"TS.MADD {source} 1 1 {source} 2 2 {source} 10 4");
        Move(first, second);
        Do(World, $"TS.ADD {source} 20 8");
        AwaitPoint();

        Restore(target, new RestoreOptions());

        Assert.Equal(["3", "4"], ReadSums(target, destination));
        Do(target, $"TS.ADD {source} 30 0");
        Assert.Equal(["3", "4", "8"], ReadSums(target, destination));

        void Move(SimulatedHost from, SimulatedHost to)
        {
            AwaitReply("OK", from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "8192", "16383", "NODE", Ask(to, "CLUSTER", "MYID"));
            AwaitReply("OK", to, "SET", "{a}moved", "1");
        }
    }

    [Fact]
    public void A_flush_in_the_log_also_removes_the_inputs_from_other_slots()
    {
        Start(Sharded(2));
        var target = StartAnother(SingleServer);
        var (source, other) = (MasterOf("shard1"), MasterOf("shard2"));
        AddRule(World, "ts:");
        Follow();
        Do(World, "RPUSH ts:b flushed", "FLUSHALL", "RPUSH ts:b kept", "RENAME ts:b ts:a");
        Assert.Equal("OK", Ask(source, "CLUSTER", "PLACEMENT", "REMOVE", "ts:"));
        Await("the removal", () => !HasRule(Call(other, "CLUSTER", "PLACEMENT", "LIST"), "ts:"));
        AwaitPoint();

        Restore(target, new RestoreOptions());

        Assert.Equal(DataOf(World), DataOf(target));
    }

    internal static bool HasRule(RespValue state, string prefix) => KeyPlacement.Parse(state.Field("rules")).Prefixes.Contains(prefix);

    private string[] ReadSums(ClusterSimulation cluster, string key) =>
        [.. Call(EntryOf(cluster), "TS.RANGE", key, "-", "+").Items.Select(sample => sample[1].Text)];

    private void AddRule(ClusterSimulation cluster, string prefix)
    {
        AwaitReply("OK", EntryOf(cluster), "CLUSTER", "PLACEMENT", "ADD", prefix);
        Await("the rule", () => HasRule(Call(EntryOf(cluster), "CLUSTER", "PLACEMENT", "LIST"), prefix));
    }
}
