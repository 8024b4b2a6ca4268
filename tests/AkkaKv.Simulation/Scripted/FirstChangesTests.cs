using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Changes of users, settings, functions and indexes that arrive before the cluster has its catalog.</summary>
public sealed class FirstChangesTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void The_first_change_is_in_the_catalog_when_it_is_acknowledged(bool hasShards, bool sentinelsShareHosts)
    {
        Launch((hasShards ? TwoShards : new()) with { SentinelsShareHosts = sentinelsShareHosts });
        AwaitReply("PONG", Router, "PING");
        var sentAtMs = World.Queue.NowMs;
        Order(Router, "ACL SETUSER early on >word");

        Assert.InRange(World.Queue.NowMs - sentAtMs, 0, 3_500);
        AssertStored("early");
    }

    [Fact]
    public void The_first_library_and_index_are_made_once_for_all_shards()
    {
        LaunchUntilRouted(TwoShards);
        List<string?> replies = [];
        string[][] changes = [["FUNCTION", "LOAD", Library("lib", 1)], ["FT.CREATE", "books", "SCHEMA", "title", "TEXT"]];
        Array.ForEach(changes, change => Connect(Router).Call(change, PatienceMs, reply => replies.Add(reply?.Text)));
        Await("the replies", () => replies.Count == 2);

        Assert.Equal(["OK", "lib"], replies.Order(StringComparer.Ordinal));
        AssertStored("register_function");
        AssertStored("books");
    }

    [Theory]
    [InlineData("WATCH a b")]
    [InlineData("RENAME a b")]
    public void Keys_are_not_blamed_while_no_master_has_ever_answered(string command)
    {
        Launch(TwoShards);
        Kill([.. World.DataHosts]);
        World.Run(2_000);
        string? error = null;
        Connect(Router).Call(command.Split(' '), PatienceMs, reply => error = reply?.Text ?? NoAnswer);
        Await("the reply", () => error is not null);

        Assert.StartsWith("TRYAGAIN No master", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(400)]
    public void The_first_transaction_with_a_WATCH_across_shards_is_not_aborted(long dataNodeSaveMs)
    {
        LaunchUntilRouted(TwoShards);
        World.DataHosts.ToList().ForEach(node => node.Hardware.PoolWorkMs = dataNodeSaveMs);
        var client = Connect(Router);
        Assert.Equal(["OK", "OK", "QUEUED", "QUEUED"], ((string[])["WATCH a b", "MULTI", "INCR a", "INCR b"]).Select(line => Ask(client, line.Split(' '))));
        List<long>? counts = null;
        client.Call(["EXEC"], PatienceMs, reply => counts = [.. reply!.Items.Select(item => item.Integer)]);
        Await("the reply", () => counts is not null);

        Assert.Equal([1, 1], counts);
    }

    [Theory]
    [InlineData(1_000, 9_000)]
    [InlineData(9_000, 1_000)]
    public void A_WATCH_that_arrives_before_the_masters_lead_is_not_lost(long firstShardLateMs, long secondShardLateMs)
    {
        Launch(TwoShards);
        Router.Tuning = ["router.park-timeout=1m"];
        Kill(Node(2), Node(3), Node(5), Node(6));
        World.Run(3_000);
        World.Queue.AfterMs(firstShardLateMs, () => Restart(Node(2), Node(3)));
        World.Queue.AfterMs(secondShardLateMs, () => Restart(Node(5), Node(6)));
        var (client, replies) = (Connect(Router), new List<string?>());
        foreach (var line in (string[])["WATCH a b", "MULTI", "ECHO done", "INCR a", "EXEC"])
        {
            var count = replies.Count;
            client.Call(line.Split(' '), PatienceMs, reply => replies.Add(reply is { Items: [var first, _] } ? first.Text : reply?.Text));
            Await("the reply", () => replies.Count > count);
        }

        Assert.Equal(["OK", "OK", "QUEUED", "QUEUED", "done"], replies);
    }

    [Fact]
    public void A_WATCH_that_misses_one_of_its_shards_ends_the_connection()
    {
        Launch(TwoShards);
        Kill(Node(4), Node(5), Node(6));
        AwaitReply("PONG", Router, "PING");
        World.Run(5_000);
        string[]? answers = null;
        Connect(Router).Send([["WATCH", "a", "b"], ["MULTI"]], PatienceMs, (replies, _) => answers = [.. replies.Select(reply => reply?.Text ?? NoAnswer)]);
        Await("the replies", () => answers is not null);

        Assert.StartsWith("TRYAGAIN ", answers![0], StringComparison.Ordinal);
        Assert.Equal(NoAnswer, answers[1]);
    }

    [Fact]
    public void A_new_cluster_does_not_wait_for_a_data_node_that_has_never_run()
    {
        Launch(new());
        Kill(Node(3));
        AwaitReply("PONG", Router, "PING");
        World.Run(10_000);
        Order(Router, "ACL SETUSER early on >word");

        Assert.Contains("early", ReadFile(Node(1), PathOf(Node(1), "catalog")));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_change_is_made_although_a_voter_has_never_run_and_enters_the_catalog_when_it_does(int number)
    {
        Launch(new() { AppendFsync = "always" });
        var late = World.SentinelHosts.ElementAt(number);
        Kill(late);
        AwaitReply("OK", Router, "SET", "key", "value");
        Order(Router, "ACL SETUSER early on >word");

        Restart(late);
        AwaitFeatureLevel();
        World.Run(5_000);
        AssertStored("early");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_change_is_refused_if_the_sentinels_stop_before_there_is_a_catalog(bool hasShards)
    {
        // A master that needs a lease would refuse the change for the lack of one.
        LaunchUntilRouted((hasShards ? TwoShards : new()) with { HasQuorum = false, DataTuning = ["replication.fencing=off"] });
        Kill([.. World.SentinelHosts]);

        Assert.StartsWith("NOQUORUM", Ask(Router, "CONFIG", "SET", Setting, "7"));
        Assert.All(World.DataHosts, node => Assert.Equal("10", ValueAt(node)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_new_cluster_whose_level_any_voter_holds_begins_with_a_catalog(int number)
    {
        Launch(new());
        var voter = World.SentinelHosts.ElementAt(number);
        Kill(voter);
        voter.Tuning = ["sentinel.hold-feature-level=on"];
        Restart(voter);
        AwaitReply("PONG", Router, "PING");
        Order(Router, "ACL SETUSER early on >word");
        AssertStored("early");

        World.Run(5_000);
        Assert.All(World.DataHosts, node => Assert.Equal("2", Info(node, "replication", "feature_level")));
    }

    private void LaunchUntilRouted(ClusterOptions options)
    {
        Launch(options);
        AwaitReply("OK", Router, "MSET", "hello", "in the first shard", "key", "in the second shard");
        Assert.Equal("1", Info(Node(1), "replication", "feature_level"));
    }

    private void AssertStored(string text) => Assert.All(World.DataHosts, node => Assert.Contains(text, ReadFile(node, PathOf(node, "catalog"))));
}
