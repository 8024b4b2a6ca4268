using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>What a router's client gets for requests other than writes of keys when their master dies, and what its connection keeps.</summary>
public sealed class LostRequestKindTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    [Theory]
    [InlineData("PUBLISH", "SUBSCRIBE")]
    [InlineData("SPUBLISH", "SSUBSCRIBE")]
    public void A_publication_is_not_repeated_and_the_requests_around_it_run_once(string publish, string subscribe)
    {
        StartWithPatientRouter(new());
        var (client, heard) = (ConnectWriter(), Listen("2", subscribe, "news"));
        Assert.Equal("1 0 2", SendToDyingMaster(client, $"INCR n | {publish} news lost | INCR n"));
        Assert.Equal("1", Ask(client, publish, "news", "next"));
        Await("the message", () => heard.Count > 0);
        Assert.Equal(["next"], heard.Select(message => message[2].Text));
    }

    [Fact]
    public void A_read_before_a_publication_does_not_see_what_a_subscriber_has_done_since()
    {
        StartWithPatientRouter(new());
        Assert.Equal("OK", Ask(Router, "SET", "job", "open"));
        LoseReplies(Connect(Router), Parse("GET job | SETNX job mine | PUBLISH news read"), meanwhile: ["DEL", "job"]);
        Kill(Master);
        Assert.Equal("open 0 0", Show(AwaitLostReplies()));
    }

    [Theory]
    [InlineData(3_000_000, 1, "DEL large | INCR n | GET n", "1 1 1")]
    [InlineData(900_000, 6, "DEL large | INCR n | GET n", "1 1 1")]
    [InlineData(3_000_000, 1, "MULTI | DEL large | EXEC | EXISTS large", "OK QUEUED 1 0")]
    [InlineData(3_000_000, 1, "FLUSHALL | INCR n | DBSIZE", "OK 1 1")]
    [InlineData(3_000_000, 1, "EVAL return(redis.call('DEL','large')) 0 | EXISTS large", "1 0")]
    public void A_write_waits_until_the_router_has_the_replies_to_large_reads(int bytes, int reads, string writes, string expected)
    {
        StartWithPatientRouter(new());
        string[][] pipeline = [.. Enumerable.Repeat((string[])["GET", "large"], reads), .. Parse(writes)];
        Assert.Equal("OK", Ask(Router, "SET", "large", new string('x', bytes)));
        LoseReplies(Connect(Router), pipeline);
        Kill(Master);

        var replies = AwaitLostReplies();
        Assert.All(replies[..reads], reply => Assert.Equal(bytes, reply.Bytes.Length));
        Assert.Equal(expected, Show(replies[reads..]));
    }

    [Theory]
    [InlineData(1_500_000)]
    [InlineData(8_000_000)]
    public void Long_replies_reach_their_client_whole_while_masters_die(int bytes)
    {
        StartWithPatientRouter(new() { AppendFsync = null });
        var (client, master, value) = (Connect(Router), Master, new string('x', bytes));
        Assert.Equal("OK", Ask(client, "SET", "large", value));
        RespValue?[]? replies = null;
        var before = CountSentBytes();
        client.Send(Parse("GET large | INCR n | GET large"), PatienceMs, (answers, _) => replies = answers);
        Array.ForEach(LinksOf(master), end => end.ExtraDelayUs = 20_000);
        for (var waitedMs = 0; CountSentBytes() - before < bytes / 3 && waitedMs < PatienceMs; waitedMs++)
        {
            World.Run(1);
        }

        Assert.InRange(CountSentBytes() - before, bytes / 3, bytes - 1);

        Kill(master);

        Await("the replies", () => replies is not null);
        Assert.Equal([bytes, 1, bytes], replies!.Select(reply => reply?.Text.Length));

        long CountSentBytes() => LinksOf(master).Sum(end => end.Peer.ReadBytes);
    }

    [Fact]
    public void Publications_alone_record_no_results()
    {
        StartWithPatientRouter(new() { AppendFsync = "always" });
        var client = Connect(Router);
        var before = CountTransactions();
        Assert.Equal("0 0 0", Send(client, "PUBLISH news a | PUBLISH news b | PUBLISH news c"));
        Assert.Equal(before, CountTransactions());
        Assert.Equal("1 0", Send(client, "EXISTS probe | PUBLISH news d"));
        Assert.Equal(before + 1, CountTransactions());

        int CountTransactions() => Master.Disk.Files.Sum(file => ReadFile(Master, file.Path).AsSpan().Count("MULTI"));
    }

    [Theory]
    [InlineData("FLUSHALL")]
    [InlineData("FLUSHDB")]
    [InlineData("wipe")]
    public void A_flush_runs_once(string flush)
    {
        StartWithPatientRouter(new() { DataTuning = flush == "wipe" ? ["gateway.rename-commands=[\"FLUSHALL=wipe\"]"] : [] });
        var (client, master) = (Connect(Router), Master);
        LoseReply(client, [flush], meanwhile: ["SET", "later", "1"]);
        Kill(master);
        Assert.Equal(("OK", "0", "1"), (AwaitLostReply().Text, Ask(client, "EXISTS", "probe"), Ask(client, "EXISTS", "later")));

        Rejoin(master);
        Assert.Equal("OK 0", SendToDyingMaster(client, $"{flush} | DBSIZE"));
    }

    [Fact]
    public void A_flush_of_several_shards_drops_their_keys_and_indexes()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        AwaitReply("OK", Router, "FT.CREATE", "idx", "SCHEMA", "f", "TAG");
        Assert.Equal("OK", Ask(client, "MSET", "hello", "1", "foo", "1"));
        Assert.Equal("OK 0", SendToDyingMaster(client, "FLUSHALL | DBSIZE", Node(1)));
        Assert.Empty(Call(Router, "FT._LIST").Items);
    }

    [Theory]
    [InlineData("SCRIPT FLUSH", "OK")]
    [InlineData("ACL USERS", "default")]
    [InlineData("CONFIG RESETSTAT", "OK")]
    [InlineData("MULTI | SLOWLOG RESET | EXEC", "OK QUEUED OK")]
    [InlineData("NOSUCHCOMMAND", "ERR")]
    [InlineData("INCR n | GET | INCR n", "1 ERR 2")]
    [InlineData("BGREWRITEAOF", "UNKNOWNOUTCOME")]
    public void Administration_is_repeated_only_if_that_is_safe(string pipeline, string expected)
    {
        StartWithPatientRouter(new());
        Assert.Equal(expected, SendToDyingMaster(ConnectWriter(), pipeline));
    }

    [Fact]
    public void A_command_stays_unknown_if_it_may_be_renamed_administration()
    {
        StartWithPatientRouter(new() { DataTuning = ["gateway.rename-commands=[\"BGSAVE=dump-all\"]"] });
        Assert.Equal("UNKNOWNOUTCOME", SendToDyingMaster(ConnectWriter(), "dump-all"));
    }

    [Fact]
    public void A_transaction_that_selects_a_database_runs_once()
    {
        StartWithPatientRouter(new());
        var (client, master) = (Connect(Router), Master);
        Assert.Equal("OK QUEUED QUEUED", Send(client, "MULTI | SELECT 1 | INCR n"));
        Array.ForEach(LinksOf(master), end => end.Stall(durationUs: 1_000_000));
        Assert.Equal("OK 1 2", Send(client, "EXEC | INCR n", () => Kill(master)));

        Rejoin(master);
        Assert.Equal("OK QUEUED QUEUED", Send(client, "MULTI | SELECT 2 | EXISTS n"));
        Assert.Equal("OK 0 1", SendToDyingMaster(client, "EXEC | INCR n"));
        Assert.Equal("0", Ask(Router, "EXISTS", "n"));
    }

    [Theory]
    [InlineData("WAIT 1 0", "1")]
    [InlineData("WAITAOF 1 1 0", "1 1")]
    public void The_next_master_confirms_earlier_writes(string wait, string expected)
    {
        StartWithPatientRouter(new());
        var client = Connect(Router);
        Assert.Equal("1", Ask(client, "INCR", "n"));
        Assert.Equal(expected, SendToDyingMaster(client, wait));
    }

    [Fact]
    public void WAIT_does_not_confirm_writes_from_before_an_accepted_loss()
    {
        StartWithPatientRouter(new() { AppendFsync = "always" });
        var (client, master, replicas) = (Connect(Router), Master, Replicas);
        Kill(replicas[0]);
        Assert.Equal("1", Ask(client, "INCR", "n"));
        Kill(master, replicas[1]);
        master.Wipe();
        replicas[1].Wipe();
        Restart([master, .. replicas]);
        World.Run(5_000);
        AwaitReply("OK", Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster");
        AwaitReply("OK", Router, "SET", "marker", "1");
        Assert.Equal("1", Ask(client, "INCR", "n"));
        Assert.StartsWith("UNKNOWNOUTCOME", Ask(client, "WAIT", "1", "100"));
    }

    [Theory]
    [InlineData("2")]
    [InlineData("3")]
    public void A_connection_keeps_its_user_name_and_protocol(string protocol)
    {
        StartWithPatientRouter(new());
        AwaitReply("OK", Router, "ACL", "SETUSER", "worker", "on", ">secret", "~*", "+@all", "-del");
        var client = Connect(Router);
        Ask(client, "HELLO", protocol, "AUTH", "worker", "secret", "SETNAME", "me");
        LoseReply(client, ["ZINCRBY", "scores", "1.5", "me"]);
        Kill(Master);
        var score = AwaitLostReply();
        Assert.Equal(("1.5", protocol == "3" ? RespKind.Double : RespKind.Bulk), (score.Text, score.Kind));
        Assert.Equal("worker me NOPERM 1.5", Send(client, "ACL WHOAMI | CLIENT GETNAME | DEL scores | ZSCORE scores me"));
        Assert.Contains($"resp={protocol}", Ask(client, "CLIENT", "INFO"));
    }

    [Theory]
    [InlineData("2")]
    [InlineData("3")]
    public void Subscribers_go_on_receiving(string protocol)
    {
        StartWithPatientRouter(new());
        List<RespValue>[] heard = [Listen(protocol, "SUBSCRIBE", "news"), Listen(protocol, "PSUBSCRIBE", "n*"), Listen(protocol, "SSUBSCRIBE", "news")];
        var client = Connect(Router);
        Assert.Equal("2 1", Send(client, "PUBLISH news before | SPUBLISH news before"));
        Assert.Equal("1", SendToDyingMaster(client, "INCR n"));
        Assert.Equal("2 1", Send(client, "PUBLISH news after | SPUBLISH news after"));
        Assert.All(heard, messages => Assert.Equal(["before", "after"], messages.Select(message => message.Items[^1].Text)));
    }

    [Theory]
    [InlineData(50)]
    [InlineData(5_000)]
    public void A_subscriber_stays_over_a_broken_link(int outageMs)
    {
        StartWithPatientRouter(new());
        var (heard, client) = (Listen("2", "SUBSCRIBE", "news"), Connect(Router));
        CutRouterFrom([Master]);
        BreakLinks(Master);
        World.Run(outageMs);
        Assert.Equal("1", Send(client, "PUBLISH news after", ReconnectRouter));
        Await("the message", () => heard is [{ Items: [_, _, { Text: "after" }] }]);
    }

    [Theory]
    [InlineData("2", "master")]
    [InlineData("3", "master")]
    [InlineData("2", "tracker's link")]
    [InlineData("3", "tracker's link")]
    [InlineData("2", "receiver's link")]
    [InlineData("3", "receiver's link")]
    [InlineData("2", "common link")]
    [InlineData("3", "common link")]
    public void The_receiver_of_redirected_invalidations_is_told_to_drop_its_cache(string protocol, string lost)
    {
        StartWithPatientRouter(new() { Routers = 2 });

        // Only the first router loses its link.
        var second = World.Hosts.Last(host => host.HasRouter);
        var (receiver, told) = (Connect(lost == "tracker's link" ? second : Router), new List<RespValue>());
        Ask(receiver, "HELLO", protocol);
        var id = Ask(receiver, "CLIENT", "ID");
        Ask(receiver, protocol == "2" ? ["SUBSCRIBE", "__redis__:invalidate"] : ["PING"]);
        receiver.Pushed += told.Add;
        var client = Connect(lost == "receiver's link" ? second : Router);
        Send(client, $"CLIENT TRACKING ON REDIRECT {id} | GET n");
        if (lost == "master")
        {
            Kill(Master);
        }
        else
        {
            BreakLinks(Master);
        }

        Await("the invalidation of all keys", () => told.Exists(message => message.Items[^1].IsNull));
        Assert.Equal(("1", "1", "2"), (Ask(Router, "INCR", "n"), Ask(client, "GET", "n"), Ask(Router, "INCR", "n")));
        Await("the invalidation", () => told[^1].Items[^1].Items is [{ Text: "n" }]);
    }

    [Fact]
    public void A_tracking_client_stays_while_the_receiver_of_its_invalidations_is_seconds_late()
    {
        StartWithPatientRouter(new() { Routers = 2 });
        var second = World.Hosts.Last(host => host.HasRouter);
        var (receiver, client, told) = (Connect(second), Connect(Router), new List<RespValue>());
        var id = Ask(receiver, "CLIENT", "ID");
        Ask(receiver, "SUBSCRIBE", "__redis__:invalidate");
        receiver.Pushed += told.Add;
        Assert.Equal("OK", Ask(client, "CLIENT", "TRACKING", "ON", "REDIRECT", id, "BCAST"));

        Pause(second);
        Kill(Master);
        Assert.Equal("1", Ask(Router, "INCR", "n"));
        World.Run(2_000);
        Resume(second);
        World.Run(2_000);

        Assert.True(client.IsOpen);
        Assert.Equal("2", Ask(Router, "INCR", "n"));
        Await("the invalidation", () => told is [.., { Items: [.., { Items: [{ Text: "n" }] }] }]);
    }

    [Fact]
    public void A_tracking_client_is_told_to_drop_its_cache_and_is_tracked_again()
    {
        StartWithPatientRouter(new());
        var (client, told) = (Connect(Router), new List<RespValue>());
        client.Pushed += told.Add;
        Send(client, "HELLO 3 | CLIENT TRACKING ON | GET n");
        Assert.Equal("1", SendToDyingMaster(ConnectWriter(), "INCR n"));
        World.Run(500);
        Assert.NotEmpty(told);
        Assert.All(told, message => Assert.Equal(("invalidate", true), (message[0].Text, message[1].IsNull)));

        Assert.Equal(("1", "2"), (Ask(client, "GET", "n"), Ask(Router, "INCR", "n")));
        Await("the invalidation", () => told[^1][1].Items is [{ Text: "n" }]);
    }

    [Fact]
    public void A_lost_transaction_with_a_malformed_command_is_aborted()
    {
        StartWithPatientRouter(new());
        var (client, master) = (ConnectWriter(), Master);
        LoseReplies(client, Parse("MULTI | INCR n | HSET h | EXEC"));
        Kill(master);
        var replies = Show(AwaitLostReplies());
        Assert.Equal(("EXECABORT", "0"), (replies.Split(' ')[^1], Ask(client, "EXISTS", "n")));
    }

    [Theory]
    [InlineData("INCR n | GET n | INCR n", "1 1 2")]
    [InlineData("MULTI | INCR n | EXEC", "OK QUEUED 1")]
    [InlineData("BLPOP jobs 0 | INCR n", "jobs one 1")]
    public void Requests_wait_while_the_master_has_no_majority(string pipeline, string expected)
    {
        StartWithPatientRouter(new());
        var (client, master, replicas) = (ConnectWriter(), Master, Replicas);
        Assert.Equal("1", Ask(client, "RPUSH", "jobs", "one"));
        Kill(replicas);
        AwaitReply("NOREPLICAS", master, "DEL", "nothing");
        Assert.Equal(expected, Send(client, pipeline, () =>
        {
            World.Run(2_000);
            Restart(replicas);
        }));
    }

    [Fact]
    public void Requests_wait_while_all_nodes_restart_from_their_files()
    {
        StartWithPatientRouter(new() { AppendFsync = "always" });
        SimulatedRespClient[] clients = [.. Enumerable.Range(0, 60).Select(_ => ConnectWriter())];
        var replies = new List<RespValue?>();
        Kill([.. World.DataHosts]);
        Restart([.. World.DataHosts]);
        foreach (var client in clients)
        {
            client.Send([["INCR", "n"]], PatienceMs, (answers, _) => replies.AddRange(answers));
            World.Run(50);
        }

        Await("the replies", () => replies.Count == clients.Length);
        Assert.Equal(Enumerable.Range(1, clients.Length).Select(n => $"{n}").Order(), replies.Select(reply => Show([reply])).Order());
    }

    [Fact]
    public void A_login_survives_a_master_that_dies_right_after_accepting_it()
    {
        StartWithPatientRouter(new());
        AwaitReply("OK", Router, "ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all");
        var (client, master) = (ConnectWriter(), Master);
        RespValue?[]? replies = null;

        // The router gets the reply to AUTH late, and its question for the user then goes to a frozen master.
        Array.ForEach(LinksOf(master), end => end.Stall(durationUs: 100_000));
        client.Send(Parse("AUTH app secret | ACL WHOAMI"), PatienceMs, (answers, _) => replies = answers);
        World.Run(50);
        Pause(master);
        World.Run(150);
        Kill(master);
        Await("the replies", () => replies is not null);
        Assert.Equal("OK app", Show(replies!));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Large_replies_of_many_writes_are_all_kept()
    {
        StartWithPatientRouter(new());
        var (client, master, value) = (Connect(Router), Master, new string('v', 1024 * 1024));
        Assert.Equal("OK", Ask(client, "SET", "large", value));
        LoseReplies(client, [.. Enumerable.Range(0, 20).Select(n => new[] { "GETEX", "large", "EX", $"{1000 + n}" })]);
        Kill(master);
        Assert.All(AwaitLostReplies(), reply => Assert.Equal(value.Length, reply.Bytes.Length));
    }

    /// <summary>A client whose connections to the master are open, so that the router passes its next requests on at once.</summary>
    private SimulatedRespClient ConnectWriter()
    {
        var client = Connect(Router);
        Assert.Equal("OK QUEUED OK", Send(client, "MULTI | SET probe 1 | EXEC"));
        return client;
    }

    private List<RespValue> Listen(string protocol, params string[] subscription)
    {
        var (subscriber, heard) = (Connect(Router), new List<RespValue>());
        Ask(subscriber, "HELLO", protocol);
        Ask(subscriber, subscription);
        subscriber.Pushed += heard.Add;
        return heard;
    }

    /// <summary>Sends a pipeline that reaches the master, which dies before it executes any of it.</summary>
    private string SendToDyingMaster(SimulatedRespClient client, string pipeline, SimulatedHost? master = null)
    {
        master ??= Master;
        Pause(master);
        return Send(client, pipeline, () => Kill(master));
    }
}
