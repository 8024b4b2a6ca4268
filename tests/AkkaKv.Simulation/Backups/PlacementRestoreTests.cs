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

    internal static bool HasRule(RespValue state, string prefix) => KeyPlacement.Parse(state.Field("rules")).Prefixes.Contains(prefix);

    private void AddRule(ClusterSimulation cluster, string prefix)
    {
        AwaitReply("OK", EntryOf(cluster), "CLUSTER", "PLACEMENT", "ADD", prefix);
        Await("the rule", () => HasRule(Call(EntryOf(cluster), "CLUSTER", "PLACEMENT", "LIST"), prefix));
    }
}
