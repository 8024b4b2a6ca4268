using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Behind a router, a shard with a quorum hides the loss of its master: each request runs once, and gets its reply.</summary>
[Trait("Suite", "Core")]
public sealed class ExactlyOnceTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    /// <summary>A hash tag of the first shard, and its slot.</summary>
    private const string Tag = "hello", Slot = "866";

    private const string LongReplyScript = "redis.call('INCR', KEYS[1]) return string.rep('x', ARGV[1])";

    private ExactlyOnceClients? _clients;

    [Theory]
    [InlineData(null)]
    [InlineData("always")]
    public void Kills_of_the_master_are_hidden(string? appendFsync)
    {
        StartWithClients(new() { AppendFsync = appendFsync });
        for (var kills = 0; kills < 4; kills++)
        {
            var master = Master;
            Hurry();
            Kill(master);
            AwaitProgress();
            Rejoin(master);
        }
    }

    [Fact]
    public void A_new_router_sends_no_write_to_a_master_that_cannot_lead_and_does_not_know_the_feature_level()
    {
        StartWithPatientRouter(new() { AppendFsync = null });
        var (master, replicas) = (Master, Replicas);
        Stop(replicas);
        Kill(Router, master);
        master.Wipe();
        master.Disk.Capacity = master.Disk.Used;
        Restart(master);
        AwaitReply("write_lease:held", master, "INFO", "replication");
        Restart(Router);
        World.Run(500);

        Assert.Equal("1", Send(Connect(Router), "INCR counter", meanwhile: () =>
        {
            World.Run(500);
            Kill(master);
            Restart(replicas);
        }));
    }

    [Fact]
    public void A_frozen_master_is_hidden()
    {
        StartWithClients(new());
        var master = Master;
        Hurry();
        Pause(master);
        AwaitProgress();
        Resume(master);
        AwaitProgress();
    }

    [Fact]
    public void A_master_that_is_replaced_while_it_answers_the_router_is_hidden()
    {
        StartWithClients(new());
        var master = Master;
        FirewallRule[] cut = [.. World.Hosts.Except([master, Router]).SelectMany(host => Cut(host, master))];
        Hurry();
        World.Fabric.Add(cut);
        Await("the failover", () => Master != master);
        World.Fabric.Remove(cut);
        AwaitProgress();
    }

    [Fact]
    public void Broken_links_to_a_healthy_master_are_hidden()
    {
        StartWithClients(new());
        for (var breaks = 0; breaks < 5; breaks++)
        {
            Hurry();
            BreakLinks(Master);
            AwaitProgress();
        }
    }

    [Fact]
    public void Two_failovers_in_a_row_are_hidden()
    {
        StartWithClients(new() { NodesPerShard = 5, DownAfterMs = 500 });
        var first = Master;
        CutRouterFrom(Replicas);
        Hurry();
        Kill(first);
        Await("the first failover", () => Master != first && Ask(Master, "SET", "probe", "1") == "OK");
        Kill(Master);
        ReconnectRouter();
        AwaitProgress();
    }

    [Fact]
    public void A_master_that_returns_as_a_spare_is_not_taken_for_one_that_has_lost_the_results()
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 1 });
        Router.Tuning = ["router.park-timeout=2m"];
        AwaitOrder();
        AwaitRegistration();
        _clients = new ExactlyOnceClients(World.Queue, () => Connect(Router), Tag);
        AwaitProgress();
        var master = MasterOf("shard1");
        SimulatedHost[] sentinels = [.. World.SentinelHosts];
        Hurry();
        Kill([master, .. sentinels]);
        master.Wipe();
        Restart(master);
        World.Run(3_000);

        Restart(sentinels);
        AwaitProgress();
    }

    [Fact]
    public void A_master_that_got_the_results_with_a_snapshot_knows_them()
    {
        var writer = StartWithLostReply(new(), ["INCR", "counter"]);
        foreach (var node in (SimulatedHost[])[.. Replicas, Master])
        {
            Kill(node);
            node.Wipe();
            Rejoin(node);
        }

        Assert.Equal(("1", "2"), (AwaitLostReply().Text, Ask(writer, "INCR", "counter")));
    }

    [Theory]
    [InlineData("PING")]
    [InlineData("BGREWRITEAOF")]
    public void Results_outlast_a_restart_of_all_data_nodes(string command)
    {
        var writer = StartWithLostReply(new() { AppendFsync = "always" }, ["INCR", "counter"]);
        SimulatedHost[] nodes = [.. World.DataHosts];
        Array.ForEach(nodes, node => Ask(node, command));
        World.Run(2_000);
        Kill(nodes);
        Rejoin(nodes);
        Assert.Equal(("1", "2"), (AwaitLostReply().Text, Ask(writer, "INCR", "counter")));
    }

    [Fact]
    public void The_first_write_of_a_new_router_is_covered()
    {
        Start(new());
        AwaitFeatureLevel();
        Kill(Router);
        var (master, replicas) = (Master, Replicas);

        // The master's stream, and so the registration, is still on its way when the write arrives.
        World.Fabric.OpenEnds.Where(end => end.Host == master.Address && replicas.Any(replica => replica.Address == end.Peer.Host)).ToList()
            .ForEach(end => end.Stall(durationUs: 5_000_000));
        Restart(Router);
        Await("the router", () => Ask(Router, "PING") == "PONG");
        string? reply = null;
        Connect(Router).Call(["INCR", "counter"], PatienceMs, answer => reply = answer?.Text);
        World.Run(50);
        Kill(master);
        Await("the reply", () => reply is not null);
        Assert.Equal(("1", "1"), (reply, Ask(Router, "GET", "counter")));
    }

    [Fact]
    public void The_first_write_is_covered_although_the_link_breaks_before_the_registration()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        AwaitFeatureLevel();
        Kill(Router);
        SimulatedHost[] masters = [MasterOf("shard1"), MasterOf("shard2")];
        World.Fabric.OpenEnds.Where(end => masters.Any(master => master.Address == end.Host) && World.DataHosts.Any(node => node.Address == end.Peer.Host))
            .ToList().ForEach(end => end.Stall(durationUs: 5_000_000));
        Restart(Router);
        Await("the router", () => Ask(Router, "PING") == "PONG");

        // Some of the writers have no connection yet to their key's shard.
        string[] keys = ["{a}1", "{a}2", "{b}1", "{b}2"];
        var writers = Array.ConvertAll(keys, _ => Connect(Router));
        Assert.All(writers, writer => Assert.Equal("PONG", Ask(writer, "PING")));
        Array.ForEach(keys, key => Connect(Router).Send(Parse($"GET {key}x | SET {key}x 1"), PatienceMs, (_, _) => { }));
        World.Run(50);
        foreach (var control in masters.Select(master => LinksOf(master)[0]))
        {
            control.Reset();
            control.Peer.Reset();
        }

        List<string?> replies = [];
        foreach (var (writer, key) in writers.Zip(keys))
        {
            writer.Call(["INCR", key], PatienceMs, answer => replies.Add(answer?.Text));
        }

        World.Run(50);
        Kill(masters);
        Await("the replies", () => replies.Count == keys.Length);
        Assert.Equal(["1", "1", "1", "1"], replies);
    }

    [Fact]
    public void A_job_that_was_popped_for_a_waiting_worker_reaches_it_after_the_failover()
    {
        StartWithLostReply(new(), ["BRPOP", "jobs", "0"], meanwhile: ["LPUSH", "jobs", "first", "second"]);
        Kill(Master);
        Assert.Equal(("first", "second"), (AwaitLostReply()[1].Text, Ask(Router, "RPOP", "jobs")));
    }

    [Fact]
    public void A_delayed_write_does_not_run_after_it_was_sent_again()
    {
        Start(new());
        AwaitRegistration();
        var (writer, reply) = (Connect(Router), (string?)null);
        Assert.Equal("1", Ask(writer, "INCR", "counter"));
        var ends = LinksOf(Master);
        Array.ForEach(ends, end => end.Peer.ExtraDelayUs = 1_000_000);
        writer.Call(["INCR", "counter"], PatienceMs, answer => reply = answer?.Text);
        World.Run(10);

        // Only the router learns that its connections have ended, as behind a proxy.
        Array.ForEach(ends, end => end.ShutDownSending());
        World.Run(3_000);
        Assert.Equal(("2", "2"), (reply, Ask(writer, "GET", "counter")));
    }

    [Fact]
    public void A_replica_that_has_a_write_has_its_result()
    {
        Start(new() { Weather = NetworkConditions.Calm with { WindowBytes = 64 * 1024 } });
        AwaitRegistration();
        var (master, replicas, reply) = (Master, Replicas, (RespValue?)null);
        World.Fabric.OpenEnds.Where(end => end.Host == master.Address && replicas.Any(replica => replica.Address == end.Peer.Host)).ToList()
            .ForEach(end => end.ExtraDelayUs = 50_000);
        Connect(Router).Call(["EVAL", LongReplyScript, "1", "counter", $"{1 << 20}"], PatienceMs, answer => reply = answer);
        Await("the write at a replica", () => replicas.Any(replica => Ask(replica, "GET", "counter") == "1"));
        Kill(master);
        Await("the reply", () => reply is not null);
        Assert.Equal((1 << 20, "1"), (reply!.Bytes.Length, Ask(Router, "GET", "counter")));
    }

    [Fact]
    public void A_reply_of_a_megabyte_is_kept_and_a_larger_one_is_unknown()
    {
        StartWithLostReply(new(), ["EVAL", LongReplyScript, "1", "counter", $"{1 << 20}"]);
        Kill(Master);
        Assert.Equal(1 << 20, AwaitLostReply().Bytes.Length);

        LoseReply(Connect(Router), ["EVAL", LongReplyScript, "1", "counter", $"{3 << 20}"]);
        Assert.StartsWith("UNKNOWNOUTCOME", AwaitLostReply().Text);
        Assert.Equal("2", Ask(Router, "GET", "counter"));
    }

    [Fact]
    public void A_write_stays_unknown_when_its_router_was_away_for_so_long_that_the_shard_has_forgotten_it()
    {
        var writer = StartWithLostReply(new(), ["INCR", "counter"]);
        Kill(Master);
        World.Run(70_000);
        Assert.StartsWith("UNKNOWNOUTCOME", AwaitLostReply().Text);
        Assert.Equal("2", Ask(writer, "INCR", "counter"));

        LoseReply(writer, ["INCR", "counter"]);
        Assert.Equal("3", AwaitLostReply().Text);
    }

    [Fact]
    public void Results_count_as_memory_until_the_router_has_them_or_is_gone()
    {
        Start(new() { DataTuning = ["replication.backlog-size=16kb"] });
        AwaitRegistration();
        var (client, idle) = (Connect(Router), Used(Replicas[0]));
        string[] write = ["EVAL", LongReplyScript, "1", "counter", "1000000"];
        foreach (var leave in (Action[])[() => { }, client.Close, () => Kill(Router)])
        {
            Assert.Equal(1_000_000, Ask(client, write).Length);
            Await("the result at a replica", () => Used(Replicas[0]) > idle + 1_000_000, timeoutMs: 200);
            leave();
            Await("the release", () => Used(Replicas[0]) < idle + 500_000, Router.Process is null ? 62_000 : 2_000);
        }

        long Used(SimulatedHost node) => long.Parse(Info(node, "memory", "used_memory"), System.Globalization.CultureInfo.InvariantCulture);
    }

    [Fact]
    public void A_connection_keeps_its_state()
    {
        Start(new());
        AwaitRegistration();
        var (open, watching, replies) = (Connect(Router), Connect(Router), new RespValue?[2]);
        Assert.Equal(["OK", "OK"], [Ask(open, "SELECT", "1"), Ask(open, "CLIENT", "SETNAME", "me")]);
        Assert.Equal(["OK", "QUEUED"], [Ask(open, "MULTI"), Ask(open, "INCR", "a")]);
        Assert.Equal(["OK", "OK", "QUEUED"], [Ask(watching, "WATCH", "b"), Ask(watching, "MULTI"), Ask(watching, "INCR", "b")]);
        var master = Master;
        Pause(master);
        open.Call(["EXEC"], PatienceMs, reply => replies[0] = reply);
        watching.Call(["EXEC"], PatienceMs, reply => replies[1] = reply);
        World.Run(10);
        Kill(master);
        Await("the replies", () => replies.All(reply => reply is not null));
        Assert.Equal("1 1", Show(replies));
        Assert.Equal(("me", "1", "0"), (Ask(open, "CLIENT", "GETNAME"), Ask(open, "GET", "a"), Ask(watching, "EXISTS", "a")));
    }

    [Fact]
    public void Kills_during_and_after_a_slot_move_are_hidden()
    {
        StartWithClients(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        foreach (var delayMs in (int[])[2, 10, 30, 100])
        {
            var masters = World.DataHosts.Where(node => Info(node, "replication", "role") == "master").ToList();
            var source = masters.Single(node => Ask(node, "EXISTS", Tag) == "0");
            var target = masters.Single(node => node != source);
            Hurry();
            Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", Slot, Slot, "NODE", Ask(target, "CLUSTER", "MYID")));
            World.Run(delayMs);
            Kill(source);
            AwaitProgress();
            Rejoin(source);
        }
    }

    [Fact]
    public void Slots_are_not_handed_over_with_a_write_whose_result_the_source_may_lose()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        AwaitRegistration();
        var (source, writer, reply) = (Node(1), Connect(Router), (string?)null);
        Assert.Equal("1", Ask(writer, "INCR", Tag));
        World.Fabric.Add([.. ((SimulatedHost[])[Node(2), Node(3)]).SelectMany(replica => Cut(replica, source))]);
        writer.Call(["INCR", Tag], PatienceMs, answer => reply = answer?.Text);
        World.Run(5);
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", Slot, Slot, "NODE", Ask(Node(4), "CLUSTER", "MYID")));
        Await("the handover", () => Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0].Items.Any(field => field.Text is "failover-paused" or "success"), 1_000);
        World.Run(300);
        Assert.Contains(Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0].Items, field => field.Text == "failover-paused");
        Kill(source);
        Await("the reply", () => reply is not null);
        Assert.Equal(("2", "2"), (reply, Ask(writer, "GET", Tag)));
    }

    private void StartWithClients(ClusterOptions options)
    {
        Start(options);
        AwaitRegistration();
        _clients = new ExactlyOnceClients(World.Queue, () => Connect(Router), Tag);
        AwaitProgress();
    }

    private void Hurry() => World.Run(_clients!.Hurry());

    private void AwaitProgress()
    {
        var before = _clients!.Rounds;
        Await("three more rounds of each client", () => _clients.Rounds.Zip(before).All(rounds => rounds.First >= rounds.Second + 3));
    }
}
