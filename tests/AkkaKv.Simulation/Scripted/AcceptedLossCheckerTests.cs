using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests for a shard whose majority has lost its data, so that it waits for an operator to accept the loss.</summary>
public sealed class AcceptedLossCheckerTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly ClusterOptions InMemory = new() { AppendFsync = null };

    [Fact]
    public void When_a_majority_has_lost_its_data_no_node_serves_as_master_until_an_operator_accepts_the_loss()
    {
        Start(InMemory);
        Assert.Equal("OK", Ask(Router, "SET", "key", "value"));
        SimulatedHost[] forgetful = [Master, Replicas[0]];
        var hasFailoverFailed = false;
        World.Logged += (_, line) => hasFailoverFailed |= line.Contains(" (no new master): ", StringComparison.Ordinal);
        Kill(forgetful);
        Restart(forgetful);

        AwaitReply("have lost no writes", Sentinel, "SENTINEL", "CKQUORUM", "mymaster");
        Await("a failover without a new master in a log", () => hasFailoverFailed);
        Assert.True(Call(Router, "GET", "key").IsError);
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster"));
        AwaitReply("OK", Router, "SET", "key", "anew");
    }

    [Fact]
    public void When_no_node_is_left_the_sentinels_name_the_command_that_removes_the_shard()
    {
        Start(InMemory);
        Assert.Equal("OK", Ask(Router, "SET", "key", "value"));
        var isAdvised = false;
        World.Logged += (_, line) => isAdvised |= line.Contains("0 of 3 data nodes answer", StringComparison.Ordinal)
            && line.Contains("SENTINEL REMOVE mymaster", StringComparison.Ordinal);

        Kill([Master, .. Replicas]);

        Await("the advice in a log", () => isAdvised);
    }

    [Fact]
    public void An_accepted_loss_ends_the_pause_after_failovers_that_found_no_candidate()
    {
        Start(InMemory);
        var (master, forgetful) = (Master, Replicas[0]);
        Kill(master, forgetful);
        Restart(forgetful);
        World.Run(45_000);

        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster"));

        Await("another master", () => Master != master, timeoutMs: 3_000);
    }

    [Fact]
    public void A_member_that_returns_with_its_data_ends_the_pause_after_failovers_that_found_no_candidate()
    {
        Start(new());
        var (master, late) = (Master, Replicas[0]);
        Kill(master, late);
        World.Run(45_000);

        Restart(late);

        Await("another master", () => Master != master, timeoutMs: 4_000);
    }

    [Fact]
    public void A_master_whose_lease_ends_while_it_waits_for_a_member_does_not_bootstrap_the_shard()
    {
        Launch(InMemory);
        Kill(Node(3));
        AwaitLog(Node(1), "This master got its first lease from a majority of the sentinels");
        World.Run(1_000);

        Pause([.. World.SentinelHosts]);
        World.Run(6_000);

        Assert.StartsWith("epoch=0,", Info(Node(1), "replication", "quorum_standing"));
        Resume([.. World.SentinelHosts]);
        AwaitReply("OK", Router, "SET", "key", "value");
    }

    [Fact]
    public void Nodes_that_lost_power_after_a_failover_still_outrank_one_with_older_data()
    {
        Start(new ClusterOptions { AppendFsync = "everysec" });
        var (former, others) = (Master, Replicas);
        Kill(former);
        AwaitReply("OK", Router, "SET", "key", "after the failover");
        World.Run(3_000);

        Array.ForEach(others, node => node.CutPower());
        Restart(former);
        foreach (var node in others)
        {
            AwaitLog(node, "the machine has restarted");
        }

        Await("all three in the plan", () => Call(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster",
            "DRYRUN").Items.Count(line => line.Text.Contains(": epoch", StringComparison.Ordinal)) == 3);
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster"));
        AwaitReply("after the failover", Router, "GET", "key");
    }

    [Fact]
    public void A_node_that_returns_after_an_accepted_loss_keeps_a_snapshot_of_what_it_had_in_memory()
    {
        Start(InMemory);
        var keeper = Replicas[^1];
        SimulatedHost[] forgetful = [.. World.DataHosts.Except([keeper])];
        Assert.Equal("OK", Ask(Router, "SET", "key", "given-up"));
        AwaitReply("given-up", keeper, "GET", "key");

        Pause(keeper);
        Kill(forgetful);
        Restart(forgetful);
        Await("two empty nodes and an absent one", () =>
        {
            string[] plan = [.. Call(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster", "DRYRUN").Items.Select(line => line.Text)];
            return plan.Count(line => line.EndsWith("has no data of this shard", StringComparison.Ordinal)) == 2
                && plan.Any(line => line.Contains("unreachable", StringComparison.Ordinal));
        });
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster"));
        AwaitReply("OK", Router, "SET", "other", "written since");

        Resume(keeper);
        AwaitReply("written since", keeper, "GET", "other");
        Assert.Contains("given-up", ReadFile(keeper, Assert.Single(KeptFiles(keeper), path => path.EndsWith(".rdb", StringComparison.Ordinal))));
    }
}
