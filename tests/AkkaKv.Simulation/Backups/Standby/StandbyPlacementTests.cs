using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A change of the primary's placement rules costs its standby only the keys of the changed prefixes.</summary>
public sealed class StandbyPlacementTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    private const int Bystanders = 200;

    private int _flushes;
    private int _touchedBystanders;

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Suite", "Long")]
    public void Rules_change_under_writes_while_the_standby_keeps_its_other_keys_and_can_switch(int shards)
    {
        var follower = PairAndWatch(shards);
        var writer = new CountingWriter(EntryOf(East), usesTransactions: true);

        Change(East, "ADD", "counter");
        AwaitLevel(West);
        follower.Kill();
        StartFollower(West);
        Change(East, "ADD", "job:");
        Change(East, "REMOVE", "counter");
        AwaitLevel(West);
        Change(East, "REMOVE", "job:");

        End(writer);
        AssertSameData(West);
        AssertBystandersStayed();
        AwaitEnd(Switch(West));
        AssertHasAll(West, writer);
        var snapshots = Snapshots;
        StartFollower(East);
        Do(West, "INCR counter0", "RPUSH job:0 last");
        AssertSameData(East);
        Assert.Equal(snapshots, Snapshots);
    }

    [Theory]
    [InlineData("ADD")]
    [InlineData("REMOVE")]
    public void A_follower_that_misses_every_step_of_a_change_rewrites_only_the_keys_of_the_prefix(string change)
    {
        var follower = PairAndWatch(shards: 3);
        if (change == "REMOVE")
        {
            Change(East, "ADD", "job:");
        }

        AwaitLevel(West);
        follower.Kill();
        PassJobsOn();
        Change(East, change, "job:");
        PassJobsOn();
        Do(East, "DEL job:7");
        StartFollower(West);

        AssertSameData(West);
        AssertBystandersStayed();
        Assert.Contains(Tool.Log, line => line.StartsWith("The placement rules have changed at the primary", StringComparison.Ordinal));
        Assert.DoesNotContain(Tool.Log, line => line.StartsWith("Slots have moved", StringComparison.Ordinal));
    }

    [Fact]
    public void A_change_that_moves_no_key_needs_no_snapshot()
    {
        var follower = PairAndWatch(shards: 1);
        var snapshots = Snapshots;
        follower.Kill();
        StartFollower(West);

        Change(East, "ADD", "job:");
        PassJobsOn();

        AssertSameData(West);
        Assert.Equal((snapshots, 0, 0), (Snapshots, _flushes, _touchedBystanders));
    }

    private SimulatedBackupToolProcess PairAndWatch(int shards)
    {
        StartBoth(Sharded(2) with { Shards = shards });
        Do(East, [.. Enumerable.Range(0, Bystanders).Select(number => $"SET bystander{number} {number}")]);
        Do(East, [.. Enumerable.Range(0, 20).Select(number => $"RPUSH job:{number} a{number} b{number} c{number}")]);
        var follower = Pair();
        West.Fabric.Sent += (end, bytes) =>
        {
            if (BackupToolMachine.HasAddress(end.Host))
            {
                _flushes += bytes.Count("FLUSHALL"u8) + bytes.Count("FLUSHDB"u8);
                _touchedBystanders += bytes.Count("bystander"u8);
            }
        };
        return follower;
    }

    /// <summary>A few may share a slot with the keys that move.</summary>
    private void AssertBystandersStayed()
    {
        Assert.Equal(0, _flushes);
        Assert.InRange(_touchedBystanders, 0, Bystanders / 20);
    }

    private void PassJobsOn() => Assert.All(
        Enumerable.Range(0, 19), number => Assert.False(Call(EntryOf(East), "LMOVE", $"job:{number}", $"job:{number + 1}", "LEFT", "RIGHT").IsError));

    private void Change(ClusterSimulation cluster, string change, string prefix)
    {
        AwaitReply("OK", EntryOf(cluster), "CLUSTER", "PLACEMENT", change, prefix);
        Await("the end of the change", () => cluster.Monitoring.Masters.ToList().TrueForAll(master => Info(master, "replication", "placement_changing") == ""
            && KeyPlacement.Parse(Info(master, "replication", "placement_rules")).Prefixes.Contains(prefix) == (change == "ADD")));
    }
}
