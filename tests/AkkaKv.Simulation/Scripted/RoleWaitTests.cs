using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A restarted master waits for the sentinels to name its role. The files that it writes meanwhile must keep its replication position.</summary>
public sealed class RoleWaitTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_master_that_rewrites_its_log_while_it_waits_still_counts_after_a_kill()
    {
        const int rewriteSize = 100_000;
        Start(new() { DataTuning = [$"persistence.auto-aof-rewrite-min-size={rewriteSize}b"] });
        var (master, replicas) = (Master, Replicas);

        // The rewrite falls due at the next start, which forgets this setting.
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "auto-aof-rewrite-percentage", "0"));
        Assert.Equal("OK", Ask(master, "SET", "padding", new string('x', rewriteSize)));
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
        Kill([.. World.SentinelHosts, .. replicas, master]);

        Restart(master);
        Await("the rewrite", () => Info(master, "persistence", "aof_rewrites") == "1" && Info(master, "persistence", "aof_rewrite_in_progress") == "0");
        AssertWaits(master);
        Kill(master);

        AssertServesWith(master, replicas[0]);
    }

    [Fact]
    public void A_master_that_saves_its_last_snapshot_while_it_waits_still_counts()
    {
        Start(new() { AppendFsync = null });
        var (master, replicas) = (Master, Replicas);
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
        Kill([.. World.SentinelHosts]);
        Stop([.. replicas, master]);

        Restart(master);
        AwaitReply("db0:keys=1", master, "INFO", "keyspace");
        AssertWaits(master);
        Stop(master);

        AssertServesWith(master, replicas[0]);
    }

    private void AssertWaits(SimulatedHost master) => Assert.StartsWith("LOADING", Ask(master, "GET", "key"));

    /// <summary>Starts only two of the three data nodes, so that both must count.</summary>
    private void AssertServesWith(SimulatedHost master, SimulatedHost replica)
    {
        Restart([.. World.SentinelHosts, replica, master]);
        AwaitReply("OK", Router, "SET", "other", "written since");
        Assert.Equal("value", Ask(Router, "GET", "key"));
    }
}
