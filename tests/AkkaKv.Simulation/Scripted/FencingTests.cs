using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests that a master accepts writes only while a majority of the sentinels grants it a lease.</summary>
public sealed class FencingTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string NoLease = "READONLY This master has no lease";

    private static readonly ClusterOptions OneReplica = new() { HasQuorum = false, NodesPerShard = 2, AppendFsync = null, DownAfterMs = 500 };

    [Fact]
    public void Without_the_majority_of_its_sentinels_a_master_refuses_writes_and_goes_on_reading_until_they_are_back()
    {
        Start(OneReplica);
        var master = Master;
        Assert.Equal("OK", Ask(master, "SET", "key", "before"));
        Assert.Equal("held", Info(master, "replication", "write_lease"));
        SimulatedHost[] majority = [.. World.SentinelHosts.Skip(1)];

        Pause(majority);
        Await("the end of the lease", () => Info(master, "replication", "write_lease") == "lost");
        Assert.StartsWith(NoLease, Ask(master, "SET", "key", "refused"));
        Assert.Equal("before", Ask(master, "GET", "key"));

        // The router waits a limited time for a new master, and then returns the old master's "no lease" error to the client.
        Assert.StartsWith(NoLease, Ask(Router, "SET", "key", "refused"));

        Resume(majority);
        AwaitReply("OK", Router, "SET", "key", "after");
    }

    [Fact]
    public void Sentinels_whose_disk_is_full_go_on_granting_the_lease()
    {
        Start(OneReplica);
        var master = Master;
        string[] change = ["SENTINEL", "SET", "mymaster", "failover-timeout", "50000"];
        foreach (var sentinel in World.SentinelHosts)
        {
            sentinel.Disk.Capacity = sentinel.Disk.Used;
            Assert.StartsWith("ERR Failed to save config file", Ask(sentinel, change));
        }

        for (var second = 0; second < 5; second++)
        {
            World.Run(1_000);
            Assert.Equal("OK", Ask(master, "SET", "key", $"{second}"));
        }

        foreach (var sentinel in World.SentinelHosts)
        {
            sentinel.Disk.Capacity = null;
            Assert.Equal("OK", Ask(sentinel, change));
        }
        Assert.Equal(master, Master);
    }

    [Fact]
    public void A_killed_master_that_starts_again_accepts_no_write_before_it_is_a_replica()
    {
        Start(OneReplica);
        var old = Master;
        Kill(old);
        Await("another master", () => Master != old);

        Restart(old);
        while (Ask(old, "SET", "split", "brain") is var reply && !reply.StartsWith("READONLY", StringComparison.Ordinal))
        {
            Assert.True(reply != "OK" && World.Queue.NowMs < 60_000, reply);
        }
    }

    [Fact]
    public void A_paused_machine_delays_requests_but_fails_none()
    {
        Start(new() { DownAfterMs = 500 });
        var master = Master;
        SimulatedHost[] all = [.. World.Hosts.Where(host => host.IsWanted)];
        CountingClient[] clients = [new(World.Queue, Connect(master), "direct"), new(World.Queue, Connect(Router), "routed")];
        for (var time = 0; time < 3; time++)
        {
            World.Run(500);
            Pause(all);

            // Wait longer than any write lease lasts.
            World.Run(2_000);
            Resume(all);
        }

        var before = clients.Max(client => client.Count);
        Await("more writes", () => clients.Min(client => client.Count) > before + 100);
        Assert.Equal(master, Master);
    }
}
