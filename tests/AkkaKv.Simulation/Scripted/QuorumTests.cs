using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The replies that clients and operators get when a shard's majority is missing or changes.</summary>
public sealed class QuorumTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void Nothing_is_executed_while_two_of_three_members_are_down_and_writes_resume_when_one_returns()
    {
        Start(new());
        var (master, replicas) = (Master, Replicas);
        Assert.Equal("OK", Ask(master, "SET", "key", "before"));
        Kill(replicas);

        // Poll with a DEL of a missing key: it counts as a write but changes nothing, so its reply does not wait for replicas to confirm it.
        AwaitReply("NOREPLICAS", master, "DEL", "nothing");
        Assert.Equal("before", Ask(master, "GET", "key"));
        Assert.StartsWith("NOQUORUM", Ask(Sentinel, "SENTINEL", "CKQUORUM", "mymaster"));

        Restart(replicas[0]);
        AwaitReply("OK", master, "SET", "key", "after");
    }

    [Theory]
    [InlineData("INCRBY", "UNKNOWNOUTCOME")]
    [InlineData("SET", NoAnswer)]
    public void A_transaction_that_no_majority_confirms_ends_the_connection_only_if_it_may_be_repeated(string command, string expected)
    {
        Start(new() { DataTuning = ["replication.quorum.reply-timeout=1s"] });
        var client = Connect(Master);
        Assert.Equal("OK", Ask(client, "MULTI"));
        Assert.Equal("QUEUED", Ask(client, command, "counter", "1"));

        Pause(Replicas);
        var sentMs = World.Queue.NowMs;
        Assert.StartsWith(expected, Ask(client, "EXEC"));
        Assert.InRange(World.Queue.NowMs - sentMs, 0, 3_000);
    }

    [Fact]
    public void A_router_keeps_the_connection_if_a_write_at_another_shard_follows_an_unconfirmed_transaction()
    {
        // Only a router that gives the order up sends the later write.
        Launch(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, DownAfterMs = 10_000, DataTuning = ["replication.quorum.reply-timeout=1s"] });
        Router.Tuning = ["router.split-multi-key=on"];
        AwaitOrder();
        AwaitClusterId();
        var (client, replies) = (Connect(Router), new List<string?>());
        Assert.Equal("OK", Ask(client, "MSET", "bar", "0", "foo", "0"));

        Pause([.. World.DataHosts.Take(3).Except([MasterOf("shard1")])]);
        client.Send([["MULTI"], ["SET", "bar", "1"], ["EXEC"], ["INCR", "foo"]], 30_000,
            (all, _) => replies.AddRange(all.Select(reply => reply?.Text.Split(' ')[0])));
        Await("the replies", () => replies.Count > 0);

        Assert.Equal(["OK", "QUEUED", "UNKNOWNOUTCOME", "1"], replies);
    }

    [Fact]
    public void A_replaced_master_does_not_show_its_unconfirmed_writes_as_a_replica()
    {
        Start(new());
        var former = Master;
        Assert.Equal("OK", Ask(former, "SET", "key", "confirmed"));
        var rules = MoveBlockingMisconfigurations.Block(World, [former], Replicas, SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped);
        Connect(former).Call(["SET", "key", "unconfirmed"], PatienceMs, _ => { });
        AwaitLog(former, "REPLICAOF 10.");
        World.Run(500);
        Assert.StartsWith("MASTERDOWN", Ask(former, "GET", "key"));
        Assert.StartsWith("MASTERDOWN", Ask(former, "EVAL", "return redis.call('GET', 'key')", "0"));

        World.Fabric.Remove(rules);
        AwaitReply("master_link_status:up", former, "INFO", "replication");
        Assert.Equal("confirmed", Ask(former, "GET", "key"));
    }

    [Fact]
    public void Members_can_be_changed_at_run_time_and_the_change_survives_a_restart()
    {
        Start(new() { NodesPerShard = 4 });
        var (master, replicas) = (Master, Replicas);
        var members = string.Join(' ', World.DataHosts.Except([replicas[0]]).Select(node => node.Plan.DataAddress));
        AwaitPresent("4/4");
        foreach (var (nodes, reason) in ((string, string)[])
            [("a:1 b:1", "the quorum needs at least 3 data nodes"), ("a:1 b:1 here", "'here' is not host:port"), ("a:1 b:1 a:1", "a:1 is listed twice"),
                ("", "a quorum is turned off by")])
        {
            Assert.Contains(reason, Ask(master, "CONFIG", "SET", "quorum-nodes", nodes));
        }

        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "quorum-nodes", members));
        AwaitPresent("3/3");
        Assert.Equal("OK", Ask(Router, "CONFIG", "REWRITE"));

        // Kill two replicas. The two remaining nodes form a majority only if the quorum has really shrunk from four members back to three.
        Kill(replicas[..2]);
        Assert.Equal("OK", Ask(Router, "SET", "key", "value"));
        AwaitPresent("2/3");
        Restart(replicas[1]);
        AwaitPresent("3/3");
        Assert.Equal(members, Call(replicas[1], "CONFIG", "GET", "quorum-nodes")[1].Text);

        void AwaitPresent(string count) => Await($"{count} members", () => Info(master, "replication", "quorum_nodes_present") == count);
    }

    [Fact]
    public void A_transaction_stays_open_when_its_MULTI_reply_waits_behind_an_unconfirmed_write()
    {
        Start(new() { DownAfterMs = 10_000, DataTuning = ["replication.quorum.reply-timeout=1s"] });
        var (client, replicas, replies) = (Connect(Router), Replicas, new List<string?>());
        Assert.Equal("PONG", Ask(client, "PING"));

        // Write with EVAL, because the router sends both scripts and MULTI over the client's dedicated connection to the master.
        Pause(replicas);
        client.Send([["EVAL", "return redis.call('SET', 'key', 1)", "0"], ["MULTI"]], 30_000,
            (all, _) => replies.AddRange(all.Select(reply => reply?.Text.Split(' ')[0])));
        Await("the replies", () => replies.Count > 0);
        Resume(replicas);
        AwaitOrder();

        Assert.Equal(["UNKNOWNOUTCOME", "OK"], replies);
        Assert.Equal("QUEUED", Ask(client, "INCR", "counter"));
        Assert.Equal("OK", Ask(client, "DISCARD"));
        Assert.Equal("0", Ask(client, "EXISTS", "counter"));
    }

    [Fact]
    public void A_removed_member_starts_again_and_can_be_put_back()
    {
        Start(new() { NodesPerShard = 5 });
        var (master, removed) = (Master, Replicas[0]);
        SetMembers(World.DataHosts.Except([removed]), "4/4");
        Await("the new list in its file", () => ReadFile(removed, PathOf(removed, "settings.json")).Contains("quorum.nodes", StringComparison.Ordinal));
        Stop(removed);

        Restart(removed);

        SetMembers(World.DataHosts, "5/5");

        void SetMembers(IEnumerable<SimulatedHost> nodes, string present)
        {
            Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "quorum-nodes", string.Join(' ', nodes.Select(node => node.Plan.DataAddress))));
            Assert.Equal("OK", Ask(Router, "CONFIG", "REWRITE"));
            Await($"{present} members", () => Info(master, "replication", "quorum_nodes_present") == present);
        }
    }

    [Fact]
    public void A_member_that_missed_a_change_of_the_members_learns_them_with_a_full_resynchronisation()
    {
        Start(new() { NodesPerShard = 5, DataTuning = ["replication.backlog-size=16kb"] });
        var (master, absent, removed) = (Master, Replicas[0], Replicas[1]);
        var members = string.Join(' ', World.DataHosts.Except([removed]).Select(node => node.Plan.DataAddress));
        Stop(absent);
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "quorum-nodes", members));
        Await("four members", () => Info(master, "replication", "quorum_nodes_present") == "3/4");
        for (var write = 0; write < 20; write++)
        {
            Assert.Equal("OK", Ask(master, "SET", "key", new string('x', 20_000)));
        }

        var fullSyncs = Info(master, "stats", "sync_full");

        Restart(absent);
        AwaitOrder();

        Assert.NotEqual(fullSyncs, Info(master, "stats", "sync_full"));
        Assert.EndsWith($"members={members}", Info(absent, "replication", "quorum_standing"));
    }

    [Fact]
    public void With_automatic_shards_a_lost_member_is_replaced_by_a_spare()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards, SentinelTuning = ["sentinel.replace-after=3s"] });
        Assert.Equal("OK", Ask(Router, "SET", "key", "value"));
        var (lost, spare) = (MasterOf("shard1"), Node(4));
        spare.IsWanted = true;
        spare.Start();
        AwaitOrder();

        Kill(lost);

        Await("the spare node as a member", () => MasterOf("shard1") is var master
            && Info(master, "replication", "quorum_nodes_present") == "3/3"
            && Info(master, "replication", "quorum_standing").Contains(spare.Plan.DataAddress, StringComparison.Ordinal));
        Assert.Equal("value", Ask(Router, "GET", "key"));
    }
}
