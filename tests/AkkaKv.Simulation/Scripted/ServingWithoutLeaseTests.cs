using AkkaKv.Cluster;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A master whose lease has lapsed serves exactly as long as its members confirm it.</summary>
public sealed class ServingWithoutLeaseTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string NoLease = "READONLY This master has no lease";

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    private SimulatedHost[] Sentinels => [.. World.SentinelHosts];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Long")]
    public void Ten_minutes_without_sentinels_cause_no_error_and_no_long_pause(bool areFrozen)
    {
        var master = StartChecked((areFrozen ? new() : TwoShards) with { Workload = new() { RequestsPerSecond = 5 } });
        World.Workload.Start();
        CountingClient[] clients = [Count(master, "hello"), Count(Router, "a"), Count(Router, "b")];
        World.Run(1_000);

        (areFrozen ? (Action<SimulatedHost[]>)Pause : Kill)(Sentinels);
        World.Run(600_000);
        Assert.Equal(("lost", "1"), (Info(master, "replication", "write_lease"), Info(master, "replication", "quorum_replaces_lease")));
        Assert.Equal("2", Ask(Router, "EXISTS", "a", "b"));
        (areFrozen ? (Action<SimulatedHost[]>)Resume : Restart)(Sentinels);
        World.Run(20_000);

        Assert.Equal("held", Info(master, "replication", "write_lease"));
        Assert.All(clients, client => Assert.True(client is { Count: > 2_000, LongestWaitMs: < 1_000 }, $"{client.Count}, {client.LongestWaitMs} ms"));
        var isVerified = false;
        World.Workload.Verify(() => isVerified = true);
        Await("the check of the histories", () => isVerified);
    }

    [Fact]
    public void Reads_of_an_idle_shard_go_on_when_the_lease_ends()
    {
        var master = StartChecked(new() { DownAfterMs = 300, AppendFsync = "always" });
        Pause(Sentinels);
        for (var read = 0; read < 100; read++)
        {
            var sentMs = World.Queue.NowMs;
            Assert.Equal("0", Ask(master, "EXISTS", "key"));
            Assert.InRange(World.Queue.NowMs - sentMs, 0, 1_000);
            World.Run(20);
        }
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Routed_requests_end_within_the_reply_timeout_when_the_majority_is_gone(bool losesSentinels, bool areFrozen)
    {
        var master = StartChecked(new() { DownAfterMs = losesSentinels ? 1_000 : 30_000, DataTuning = ["replication.quorum.reply-timeout=10s"] });
        if (losesSentinels)
        {
            LoseSentinels(master);
        }

        Pause(Node(2), Node(3));
        string[][][] pipelines =
            [[["INCR", "key"]], [["GET", "key"]], [["GET", "other"]], [["EVAL_RO", "return 1", "0"]], [["MULTI"], ["GET", "key"], ["EXEC"]]];
        List<string> wrong = [];
        for (var second = 0; second < 12; second++)
        {
            foreach (var pipeline in pipelines)
            {
                var (sentMs, name) = (World.Queue.NowMs, $"{string.Join(' ', pipeline[^1])} of second {second}");
                Connect(Router).Send(pipeline, 25_000, (replies, _) =>
                {
                    var isUnknown = replies[^1] is { IsError: true } error && error.Text.StartsWith("UNKNOWNOUTCOME", StringComparison.Ordinal);
                    if (replies[^1] is null || World.Queue.NowMs - sentMs > 11_000 || (isUnknown && pipeline != pipelines[0]))
                    {
                        wrong.Add($"{name}: {replies[^1]} after {World.Queue.NowMs - sentMs} ms");
                    }
                });
                World.Run(200);
            }

            Kill(second == 0 && !areFrozen ? [Node(2), Node(3)] : []);
        }

        World.Run(26_000);
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Fact]
    public void A_blocked_client_is_served()
    {
        var master = StartChecked(new());
        LoseSentinels(master);
        string? popped = null;
        Connect(master).Call(["BLPOP", "list", "0"], PatienceMs, reply => popped = reply?[1].Text);
        World.Run(100);

        Assert.Equal("1", Ask(master, "RPUSH", "list", "job"));
        Await("the element", () => popped == "job", timeoutMs: 50);
    }

    [Fact]
    public void A_reconnected_replica_does_not_count_until_the_lease_is_back()
    {
        var master = StartChecked(new());
        LoseSentinels(master);

        Assert.Equal("1", Ask(Node(2), "CLIENT", "KILL", "TYPE", "master"));
        World.Run(3_000);
        Assert.Equal("OK", Ask(master, "SET", "key", "kept"));
        Assert.Equal("1", Ask(Node(3), "CLIENT", "KILL", "TYPE", "master"));
        World.Run(3_000);
        Assert.StartsWith(NoLease, Ask(master, "SET", "key", "refused"));

        Restart(Sentinels);
        AwaitReply("kept", Router, "GET", "key");
    }

    [Fact]
    public void A_master_that_does_not_know_of_its_successor_answers_no_read()
    {
        var master = StartChecked(new() { DataTuning = ["replication.ping-period=50s"] });
        Assert.Equal("OK", Ask(master, "SET", "key", "old"));
        Cut([master], Sentinels, SimulatedClusterTopology.ClusterPort);
        AwaitReply("quorum_replaces_lease:1", master, "INFO", "replication");

        Isolate(master);
        Await("another master", () => Master != master);
        AwaitReply("OK", Master, "SET", "key", "new");

        Assert.Equal("1", Info(master, "replication", "quorum_replaces_lease"));
        Assert.NotEqual("old", Ask(master, "GET", "key"));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_busy_master_that_only_the_sentinels_cannot_reach_is_replaced_by_one_failover(int preferred)
    {
        var master = StartChecked(new());
        Assert.Equal("OK", Ask(Node(preferred), "CONFIG", "SET", "replica-priority", "1"));
        var promotions = 0;
        World.Logged += (_, line) => promotions += line.StartsWith("MASTER MODE enabled", StringComparison.Ordinal) ? 1 : 0;
        _ = new CountingClient(World.Queue, Connect(master), "busy") { PauseMs = 0 };

        Cut([master], Sentinels, SimulatedClusterTopology.ClusterPort, SimulatedClusterTopology.DataPort);
        Await("a successor that serves", () => Master != master && Info(Master, "replication", "quorum_serving") == "1", World.Options.DownAfterMs + 400);

        Assert.Equal(1, promotions);
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    public void A_replica_that_leaves_a_busy_master_late_is_promoted_although_its_last_report_is_slow(int prompt, int late)
    {
        var master = StartChecked(new());
        _ = new CountingClient(World.Queue, Connect(master), "busy") { PauseMs = 0 };
        var links = World.Fabric.OpenEnds.Where(end => end.Peer.Host == Node(late).Address && Sentinels.Any(one => one.Address == end.Host)).ToList();
        Assert.Equal("OK", Ask(Node(prompt), "CONFIG", "SET", "replica-priority", "1"));
        string? promoted = null;
        World.Logged += (host, line) =>
        {
            // One replica gets the order to disconnect a little after the other, and its reports then take much longer.
            if (line.StartsWith("+try-failover", StringComparison.Ordinal))
            {
                links.ForEach(link => link.ExtraDelayUs = 30_000);
                Cut([Node(late)], Sentinels, SimulatedClusterTopology.ClusterPort);
            }
            else if (line.EndsWith("CLIENT KILL", StringComparison.Ordinal))
            {
                links.ForEach(link => link.Peer.ExtraDelayUs = 300_000);
            }
            else if (line.StartsWith("MASTER MODE enabled", StringComparison.Ordinal))
            {
                promoted ??= host.Address;
            }
        };

        Cut([master], Sentinels, SimulatedClusterTopology.ClusterPort, SimulatedClusterTopology.DataPort);
        Await("a promotion", () => promoted is not null);

        Assert.Equal(Node(late).Address, promoted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_master_that_is_frozen_or_isolated_executes_nothing_after_its_lease(bool isFrozen)
    {
        var master = StartChecked(new());
        var (link, hasServed) = (Connect(master), false);
        Assert.Equal("OK", Ask(link, "SET", "key", "old"));
        World.Logged += (_, line) => hasServed |= line.Contains("serves without a lease", StringComparison.Ordinal);

        (isFrozen ? (Action<SimulatedHost[]>)Pause : Isolate)([master]);
        Await("another master", () => Master != master, World.Options.DownAfterMs + 400);
        link.Call(["INCR", "late"], PatienceMs, _ => { });
        World.Run(500);
        Resume(isFrozen ? [master] : []);
        World.Run(3_000);

        Assert.False(hasServed);
    }

    [Fact]
    public void A_master_that_has_returned_its_lease_does_not_serve()
    {
        var master = StartChecked(new());
        Kill(Sentinels);
        Assert.Equal("OK", Ask(master, "REPLICAOF", Node(4).Address, $"{SimulatedClusterTopology.DataPort}"));
        Assert.Equal("OK", Ask(master, "REPLICAOF", "NO", "ONE"));
        World.Run(6_000);

        Assert.StartsWith(NoLease, Ask(master, "GET", "key"));
    }

    [Fact]
    public void The_members_and_the_master_stay_until_the_lease_is_back()
    {
        var master = StartChecked(new() { NodesPerShard = 4 });
        LoseSentinels(master);

        Assert.StartsWith("ERR FAILOVER needs the sentinels", Ask(master, "FAILOVER"));
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "quorum-nodes", string.Join(' ', World.DataHosts.Take(3).Select(node => node.Plan.DataAddress))));
        World.Run(3_000);
        Assert.Equal("4/4", Info(master, "replication", "quorum_nodes_present"));

        Restart(Sentinels);
        AwaitReply("quorum_nodes_present:3/3", master, "INFO", "replication");
    }

    [Fact]
    public void Slots_in_a_handover_stay_held_and_no_other_move_begins()
    {
        var source = StartChecked(TwoShards);
        var targetId = Ask(Node(4), "CLUSTER", "MYID");
        Assert.Equal("OK", Ask(source, "SET", "hello", "1"));
        var isDeciding = false;
        World.Membership.Sent += (_, message) =>
        {
            if (message is SlotChangeRequest { Change.Kind: SlotChangeKind.Complete } && !isDeciding)
            {
                isDeciding = true;
                Pause(Sentinels);
            }
        };
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", targetId));
        Await("the handover", () => isDeciding);
        World.Run(15_000);

        Assert.NotEqual("1", Ask(source, "GET", "hello"));
        Assert.NotEqual("1", Ask(Node(4), "GET", "hello"));
        Assert.Equal(("OK", "OK"), (Ask(Router, "SET", "a", "1"), Ask(Router, "SET", "b", "1")));
        Assert.StartsWith("ERR No slots can move", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "5", "5", "NODE", targetId));

        Resume(Sentinels);
        Await("the key", () => Ask(Router, "GET", "hello") == "1");
    }

    [Fact]
    public void A_handover_that_the_target_does_not_confirm_releases_its_clients_in_time_when_the_lease_lapses()
    {
        var source = StartSlowMove();
        Await("the handover", () => MoveReport(source).Contains("failover-paused"));
        Cut([source], [Node(4)], SimulatedClusterTopology.DataPort);
        Kill(Sentinels);

        var client = Count(source, "hello");
        World.Run(15_000);

        Assert.True(client is { Count: > 20, LongestWaitMs: < 2_500 }, $"{client.Count}, {client.LongestWaitMs} ms");
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_move_that_is_paused_for_lack_of_a_lease_fails_when_too_many_writes_wait()
    {
        var source = StartSlowMove();
        Await("the end of the copy", () => MoveReport(source).Contains("replicating"));
        Cut([source], [Node(4)], SimulatedClusterTopology.DataPort);
        LoseSentinels(source);

        for (var megabytes = 0; megabytes < 72; megabytes++)
        {
            Assert.Equal("OK", Ask(source, "SET", "hello", new string('v', 1 << 20)));
        }

        Assert.Contains(MoveReport(source), text => text.Contains("exceed the buffer", StringComparison.Ordinal));
    }

    [Fact]
    public void An_isolated_majority_serves_whatever_the_operator_tells_the_sentinels_and_the_plan_warns_of_it()
    {
        var master = StartChecked(new());
        var client = Count(master, "counter");
        Isolate(master, Node(2));
        World.Run(5_000);

        Assert.Contains(
            Call(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster", "DRYRUN").Items, line => line.Text.StartsWith("Make sure", StringComparison.Ordinal));
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster"));
        World.Run(15_000);
        Assert.NotEqual("OK", Ask(Node(3), "SET", "key", "second writer"));
        Assert.All(Sentinels, sentinel => Assert.Equal("OK", Ask(sentinel, "SENTINEL", "REMOVE", "mymaster")));

        var before = client.Count;
        Await("more writes", () => client.Count > before + 20);
    }

    [Fact]
    public void Routers_and_data_nodes_keep_serving_when_they_rejoin_without_sentinels()
    {
        var master = StartChecked(TwoShards);
        CountingClient[] clients = [Count(Router, "a"), Count(Router, "b")];
        LoseSentinels(master);

        var members = World.DataHosts.Append(Router).Select(host => World.Membership.At(host.Address)!).ToList();
        members.ForEach(member => member.End());
        World.Run(30_000);

        Assert.DoesNotContain(members, member => member.IsAlive);
        Assert.Equal("2", Ask(Router, "EXISTS", "a", "b"));
        Assert.All(clients, client => Assert.True(client is { Count: > 100, LongestWaitMs: < 1_000 }));
    }

    /// <summary>Starts the cluster with the checkers of the one-writer rule, and returns the first master.</summary>
    private SimulatedHost StartChecked(ClusterOptions options)
    {
        Launch(options);
        SingleWriterChecker.Watch(World);
        OverlappingLeaseChecker.Watch(World);
        MemberAdmissionChecker.Watch(World);
        AwaitOrder();
        AwaitFeatureLevel();

        // A sentinel that has just started gives no new master a lease.
        World.Run(3_000);
        return Node(1);
    }

    /// <summary>Starts to move the slot of the key "hello" to a distant target, and returns the source.</summary>
    private SimulatedHost StartSlowMove()
    {
        var (source, target) = (StartChecked(TwoShards with { AppendFsync = null, MaxMemoryBytes = 256 << 20 }), Node(4));
        World.Fabric.Opened += client => client.ExtraDelayUs = client.Host == source.Address && client.Peer.Host == target.Address ? 300_000 : 0;
        Assert.Equal("OK", Ask(source, "SET", "hello", "0"));
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(target, "CLUSTER", "MYID")));
        return source;
    }

    private string[] MoveReport(SimulatedHost source) => [.. Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0].Items.Select(item => item.Text)];

    private CountingClient Count(SimulatedHost host, string key) => new(World.Queue, Connect(host), key) { PauseMs = 250 };

    private void LoseSentinels(SimulatedHost master)
    {
        Kill(Sentinels);
        World.Run(3_000);
        Assert.Equal("1", Info(master, "replication", "quorum_replaces_lease"));
    }

    private void Isolate(params SimulatedHost[] side) => Cut(side, World.Hosts, SimulatedClusterTopology.ClusterPort, SimulatedClusterTopology.DataPort);

    private void Cut(SimulatedHost[] side, IReadOnlyList<SimulatedHost> others, params int[] ports) =>
        Array.ForEach(ports, port => MoveBlockingMisconfigurations.Block(World, side, others, port, PacketDeliveryOutcome.Dropped));
}
