using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Operators and sentinels close a replica's link with CLIENT KILL, at any moment.</summary>
public sealed class KilledMasterLinkTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly string[] KillLink = ["CLIENT", "KILL", "TYPE", "master"];

    [Fact]
    public void A_replica_whose_link_is_killed_while_it_reconnects_follows_its_master_again()
    {
        Start(new ClusterOptions());
        var (master, replica) = (Master, Replicas[0]);
        Pause(master);
        Assert.Equal("1", Ask(replica, KillLink));
        World.Run(20);
        Assert.Equal("1", Ask(replica, KillLink));
        Resume(master);

        Assert.Equal("OK", Ask(Router, "SET", "key", "new"));
        Await("the write", () => Ask(replica, "GET", "key") == "new", timeoutMs: 3_000);
    }

    [Fact]
    public void A_kill_just_before_a_write_arrives_costs_no_full_resynchronisation()
    {
        const int rounds = 20;
        Start(new ClusterOptions());
        AwaitFeatureLevel();
        var (master, replica) = (Master, Replicas[0]);
        var (fullSyncs, killer) = (Info(master, "stats", "sync_full"), Connect(replica));
        for (var count = 1; count <= rounds; count++)
        {
            Assert.Equal("PONG", Ask(killer, "PING"));
            Pause(replica);
            killer.Call(KillLink, 1_000, _ => { });
            Assert.Equal($"{count}", Ask(Router, "INCR", "counter"));
            Resume(replica);
            World.Run(100);
            Await("the link", () => Info(replica, "replication", "master_link_status") == "up");
            AwaitReply($"{count}", replica, "GET", "counter");
        }

        Assert.Equal(fullSyncs, Info(master, "stats", "sync_full"));
    }
}
