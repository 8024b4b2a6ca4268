using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A WATCH outlasts its connection to the master: EXEC runs exactly if no watched key has changed.</summary>
public sealed class CarriedWatchTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Increment = "MULTI | INCR {b}n | EXEC";

    [Theory]
    [InlineData("SET other 1 | SADD names w", "SET other 2 | PUBLISH w w", true)]
    [InlineData("SET w 2 | SET w 1", "PING", false)]
    [InlineData("PING", "SET w 2 | SET w 1", false)]
    [InlineData("SET missing 1 | DEL missing", "PING", false)]
    [InlineData("COPY w copy", "PING", true)]
    [InlineData("FLUSHALL", "PING", false)]
    [InlineData("PING", "SWAPDB 0 1", false)]
    [InlineData("EVAL return(redis.call('APPEND','w','')) 0", "PING", false)]
    [InlineData("RPUSH list 1 | SORT list STORE w", "PING", false)]
    public void The_next_master_knows_whether_a_watched_key_has_changed(string before, string after, bool runs)
    {
        StartWithPatientRouter(new());
        var (client, other) = (Connect(Router), Connect(Router));
        Assert.Equal("OK OK OK", Send(client, "SET w 1 | WATCH w | WATCH missing"));
        Send(other, before);
        Kill(Master);
        Send(other, after);
        AssertRuns(client, runs);
        Assert.StartsWith("OK QUEUED", Send(client, Increment));
        Assert.Equal(runs ? "2" : "1", Ask(client, "GET", "{b}n"));
    }

    [Theory]
    [InlineData("PING", true)]
    [InlineData("SET first 1", false)]
    [InlineData("PFCOUNT first", false)]
    [InlineData("EVAL redis.set_repl(0);redis.call('DEL','first') 0", false)]
    [InlineData("SET second 1", false)]
    public void A_watch_over_a_broken_link_takes_further_keys(string meanwhile, bool runs)
    {
        StartWithPatientRouter(new());
        var client = Connect(Router);
        Assert.Equal("OK 1 OK OK", Send(client, "SELECT 3 | PFADD first x | WATCH first | SELECT 0"));
        BreakLinks(Master);
        Assert.Equal("OK OK OK", Send(client, "SELECT 3 | WATCH second | SELECT 0"));
        Send(Connect(Router), $"SELECT 3 | {meanwhile}");
        AssertRuns(client, runs);
    }

    [Fact]
    public void A_key_that_has_expired_since_counts_as_changed()
    {
        StartWithPatientRouter(new());
        var client = Connect(Router);
        Array.ForEach([.. World.DataHosts], node => Assert.Equal("OK", Ask(node, "DEBUG", "SET-ACTIVE-EXPIRE", "0")));
        Assert.Equal("OK OK", Send(client, "SET w 1 PX 500 | WATCH w"));
        Kill(Master);
        World.Run(1_000);
        AssertRuns(client, runs: false);
    }

    [Fact]
    public void A_change_that_has_left_the_backlog_is_not_missed()
    {
        StartWithPatientRouter(new());
        var (client, other) = (Connect(Router), Connect(Router));
        Assert.Equal("OK", Send(client, "WATCH w"));
        Send(other, "SET w 1");
        Send(other, string.Join(" | ", Enumerable.Repeat($"SET filler {new string('x', 100_000)}", 20)));
        Kill(Master);
        AssertRuns(client, runs: false);
    }

    /// <summary>The next master writes its own changes at offsets that the former one had reached before the WATCH.</summary>
    [Theory]
    [InlineData("SET other 1", true)]
    [InlineData("SET w 1", false)]
    public void A_watch_after_writes_that_are_lost_sees_the_next_masters_changes(string after, bool runs)
    {
        StartWithPatientRouter(new());
        var (client, master) = (Connect(Router), Master);
        Assert.Equal("OK", Send(client, "SET probe 1"));
        World.Fabric.Add([.. Replicas.SelectMany(replica => Cut(replica, master))]);
        Connect(master).Call(["SET", "lost", new string('x', 10_000)], PatienceMs, _ => { });
        World.Run(20);
        Assert.Equal("OK", Send(client, "WATCH w"));
        Kill(master);
        Assert.Equal("OK", Send(Connect(Router), after));
        Send(Connect(Router), $"SET filler {new string('x', 20_000)}");
        AssertRuns(client, runs);
    }

    [Fact]
    public void A_watch_ends_with_an_accepted_loss()
    {
        StartWithPatientRouter(new());
        var (client, master, replicas) = (Connect(Router), Master, Replicas);
        var cut = Cut(master, replicas[0]);
        World.Fabric.Add(cut);
        Assert.Equal("OK OK 1", Send(client, "SET w 1 | WATCH w | GET w"));
        Kill(master, replicas[1]);
        World.Run(5_000);
        AwaitReply("OK", Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster");
        master.Wipe();
        replicas[1].Wipe();
        World.Fabric.Remove(cut);
        Restart(master, replicas[1]);
        AwaitReply("OK", Router, "SET", "marker", "1");
        Assert.Equal("0", Ask(client, "EXISTS", "w"));
        AssertRuns(client, runs: false);
    }

    [Theory]
    [InlineData(true, "PING", true)]
    [InlineData(false, "PING", true)]
    [InlineData(true, "SET {a}w 1", false)]
    [InlineData(false, "SET {a}w 1", false)]
    [InlineData(true, "SET {b}w 1", false)]
    public void A_watch_across_shards_outlasts_a_master_that_dies_during_EXEC(bool coordinatorDies, string meanwhile, bool runs)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var (client, dying) = (Connect(Router), coordinatorDies ? Node(1) : Node(4));
        Assert.Equal("OK", Send(client, "WATCH {b}w {a}w"));
        Send(Connect(Router), meanwhile);
        Assert.Equal("OK QUEUED", Send(client, "MULTI | INCR {b}n"));
        Pause(dying);
        Assert.Equal(runs, Send(client, "EXEC", () => Kill(dying)) == "1");
        Assert.Equal(runs ? "1" : "0", Ask(client, "EXISTS", "{b}n"));
    }

    /// <summary>The late part of WATCH is redirected to the new master, whose connection does not watch the other part's key.</summary>
    [Theory]
    [InlineData("PING", true)]
    [InlineData("SET {b}w 1", false)]
    public void A_watch_across_shards_outlasts_a_master_that_dies_before_the_other_has_answered(string meanwhile, bool runs)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var (client, isAnswered) = (Connect(Router), false);
        Assert.Equal("OK OK", Send(client, "WATCH {b}w {a}w | UNWATCH"));
        Array.ForEach(LinksOf(Node(4)), end => end.Peer.Stall(durationUs: 3_000_000));
        client.Send(Parse("WATCH {b}w {a}w"), PatienceMs, (_, _) => isAnswered = true);
        Assert.Equal("OK", Ask(Node(4), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "15495", "15495", "NODE", Ask(Node(1), "CLUSTER", "MYID")));
        AwaitReply("OK", Node(1), "SET", "{a}other", "1");
        Kill(Node(1));
        Assert.False(isAnswered);
        Await("the reply to WATCH", () => isAnswered);

        Send(Connect(Router), meanwhile);

        AssertRuns(client, runs);
    }

    /// <summary>Each client begins its next transaction at once, so one of them always watches a key of the moving slot.</summary>
    [Theory]
    [InlineData(20)]
    [InlineData(600)]
    public void A_slot_move_aborts_no_short_transaction(int watchMs)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var (done, aborted) = (0, 0);
        foreach (var tag in (string[])["a", "a", "b"])
        {
            Repeat(Connect(Router), "WATCH {a}w {d}w | GET {a}w", $"MULTI | INCR {{{tag}}}n | EXEC");
            World.Run(7);
        }

        Assert.Equal("OK", Ask(Node(4), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "15495", "15495", "NODE", Ask(Node(1), "CLUSTER", "MYID")));
        AwaitReply("0", Node(1), "EXISTS", "{a}w");
        var before = done;
        Await("more transactions", () => done > before + 20);
        Assert.Equal(0, aborted);

        void Repeat(SimulatedRespClient client, string watch, string transaction) => client.Send(Parse(watch), PatienceMs, (_, _) =>
            World.Queue.AfterMs(watchMs, () => client.Send(Parse(transaction), PatienceMs, (replies, _) =>
            {
                (done, aborted) = (done + 1, aborted + (replies[^1] is { Items.Count: 1 } ? 0 : 1));
                Repeat(client, watch, transaction);
            })));
    }

    [Theory]
    [MemberData(nameof(ThrottlingLagsMs))]
    public void A_slot_move_that_has_throttled_its_clients_lets_them_end_their_transactions(int lagMs)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        Assert.Equal("OK OK", Send(client, "SET {a}w 1 | WATCH {a}w"));
        BeginThrottledMove(Node(4), Node(1), "{a}w", lagMs);

        var startMs = World.Queue.NowMs;
        Assert.Equal("OK QUEUED 2", Send(client, "MULTI | INCR {a}w | EXEC"));
        Assert.InRange(World.Queue.NowMs - startMs, 0, 300);
        AwaitReply("2", Node(1), "GET", "{a}w");
    }

    [Theory]
    [InlineData(1_500)]
    [InlineData(8_000)]
    public void A_slot_move_waits_for_a_slow_client_without_stopping_the_others(int watchMs)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var (slow, other) = (Connect(Router), Connect(Router));
        Assert.Equal("OK", Send(slow, "WATCH {a}w"));
        Assert.Equal("OK", Ask(Node(4), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "15495", "15495", "NODE", Ask(Node(1), "CLUSTER", "MYID")));
        for (var endMs = World.Queue.NowMs + watchMs; World.Queue.NowMs < endMs;)
        {
            var startMs = World.Queue.NowMs;
            Assert.Equal("OK OK QUEUED OK", Send(other, "WATCH {a}other | MULTI | SET {a}other 1 | EXEC"));
            Assert.InRange(World.Queue.NowMs - startMs, 0, 1_200);
        }

        AssertRuns(slow, runs: true);
        AwaitReply("1", Node(1), "EXISTS", "{a}other");
    }

    [Fact]
    public void A_slot_move_ends_a_long_watch()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        Assert.Equal("OK", Send(client, "WATCH {a}w"));
        Assert.Equal("OK", Ask(Node(4), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "15495", "15495", "NODE", Ask(Node(1), "CLUSTER", "MYID")));
        AwaitReply("OK", Node(1), "SET", "{a}w", "1");
        AwaitLog(Node(4), "although clients still watch their keys");
        AssertRuns(client, runs: false);
    }

    private void AssertRuns(SimulatedRespClient client, bool runs)
    {
        Assert.Equal(runs ? "OK QUEUED 1" : "OK QUEUED ", Send(client, Increment));
        Assert.Equal(runs ? "1" : "0", Ask(client, "EXISTS", "{b}n"));
    }
}
