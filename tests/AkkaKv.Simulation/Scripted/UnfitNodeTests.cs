using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A node that answers but could not take writes neither stays nor becomes the master.</summary>
public sealed class UnfitNodeTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_master_without_leases_is_replaced(bool hasQuorum, bool losesAnswers)
    {
        Start(new() { HasQuorum = hasQuorum });
        var master = Master;
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));

        World.Fabric.Add(World.SentinelHosts.Select(sentinel => losesAnswers ? Block(sentinel, master) : Block(master, sentinel)));

        Await("another master", () => Master != master, timeoutMs: 20_000);
        AwaitReply("value", Router, "GETSET", "key", "next");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_that_had_no_lease_for_want_of_sentinels_keeps_its_role(bool hasQuorum)
    {
        Start(new() { HasQuorum = hasQuorum });
        var (master, sentinels) = (Master, World.SentinelHosts.ToArray());
        Kill(sentinels[1..]);
        World.Run(20_000);

        Restart(sentinels[1]);

        AwaitReply("OK", Router, "SET", "key", "value");
        World.Run(10_000);
        Assert.Equal(master, Master);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_has_time_to_reconnect_to_sentinels_that_were_away(bool wereFrozen)
    {
        Start(new());
        var (master, sentinels) = (Master, World.SentinelHosts.ToArray());
        (wereFrozen ? Pause : (Action<SimulatedHost[]>)Kill)(sentinels);
        World.Run(15_000);
        World.Fabric.Add(sentinels.Select(sentinel => Block(master, sentinel)));

        (wereFrozen ? Resume : (Action<SimulatedHost[]>)Restart)(sentinels);

        World.Run(18_000);
        Assert.Equal(master, Master);
        Await("another master", () => Master != master);
    }

    [Theory]
    [InlineData("FAILOVER", 0)]
    [InlineData("FAILOVER", 1)]
    [InlineData("SENTINEL FAILOVER", 0)]
    [InlineData("SIGTERM", 0)]
    [InlineData("SIGKILL", 0)]
    public void The_replica_that_can_write_takes_over(string cause, int brokenIndex)
    {
        StartWithSaves();
        var (master, broken, sound) = (Master, Replicas[brokenIndex], Replicas[1 - brokenIndex]);
        Assert.Equal("OK", Ask(broken, "CONFIG", "SET", "replica-priority", "1"));
        FailSave(broken);

        switch (cause)
        {
            case "FAILOVER":
                Assert.Equal("OK", Ask(master, "FAILOVER"));
                break;
            case "SENTINEL FAILOVER":
                Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED"));
                break;
            case "SIGTERM":
                Terminate(master);
                break;
            default:
                Kill(master);
                break;
        }

        Await("another master", () => Master != master);
        Assert.Equal(sound, Master);
    }

    [Fact]
    public void A_handover_is_refused_while_no_replica_can_write()
    {
        StartWithSaves();
        var (master, replicas) = (Master, Replicas);
        Array.ForEach(replicas, FailSave);

        Assert.Contains("cannot write to its disk", Ask(master, "FAILOVER"));
        Assert.Contains("cannot write to its disk", Ask(master, "FAILOVER", "TO", replicas[0].Address, $"{SimulatedClusterTopology.DataPort}"));
        Assert.StartsWith("NOGOODSLAVE", Ask(Sentinel, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED"));

        replicas[0].Disk.Capacity = null;
        AwaitReply("OK", master, "FAILOVER");
        Await("the handover", () => Master == replicas[0]);
    }

    private static FirewallRule Block(SimulatedHost from, SimulatedHost to) =>
        new(from.Address, to.Address, SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped);

    private void StartWithSaves()
    {
        Start(new() { AppendFsync = null, DataTuning = ["persistence.save=3600 1"] });
        Assert.Equal(1_000, Call(Router, ["SADD", "set", .. Enumerable.Range(0, 1_000).Select(_ => $"{World.Random.Next():x16}")]).Integer);
    }

    /// <summary>Leaves room for the node's state files, but not for its data.</summary>
    private void FailSave(SimulatedHost replica)
    {
        replica.Disk.Capacity = replica.Disk.Used + 8_000;
        AwaitReply("Background saving started", replica, "BGSAVE");
        AwaitReply("slave_cannot_write:1", replica, "INFO", "replication");
        World.Run(1_500);
    }
}
