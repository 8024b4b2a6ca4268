using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Commands for all shards inside MULTI, which many client libraries put around every pipeline.</summary>
public sealed class OneShardTransactionTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private static readonly ClusterOptions OneShard = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 1 };

    [Fact]
    public void With_one_shard_a_transaction_searches_counts_and_flushes()
    {
        StartWithPatientRouter(OneShard);
        var client = Connect(Router);
        Assert.Equal("OK QUEUED QUEUED QUEUED OK 1 1", Send(client, "MULTI | FLUSHALL | HSET doc f x | DBSIZE | EXEC"));
        Assert.Equal("OK QUEUED QUEUED QUEUED OK 1 idx", Send(client, "MULTI | FT.CREATE idx SCHEMA f TAG | HSET other f y | FT._LIST | EXEC"));
        World.Run(1_000);
        Assert.Equal("OK QUEUED QUEUED 1 doc other", Send(client, "MULTI | FT.SEARCH idx @f:{x} NOCONTENT | KEYS o* | EXEC"));
        Assert.Equal("OK QUEUED QUEUED OK OK", Send(client, "MULTI | CONFIG SET lfu-log-factor 7 | ACL SETUSER app on >secret | EXEC"));

        Kill(MasterOf("shard1"));

        Assert.Equal("1 other lfu-log-factor 7 OK", Send(client, "FT.SEARCH idx @f:{y} NOCONTENT | CONFIG GET lfu-log-factor | AUTH app secret"));
    }

    [Fact]
    public void A_scan_goes_on_inside_and_outside_of_transactions()
    {
        StartWithPatientRouter(OneShard);
        var client = Connect(Router);
        Ask(client, "EVAL", "for n = 1, 200 do redis.call('SET', 'key' .. n, n) end", "0");
        List<string> keys = [];
        var cursor = "0";
        for (var step = 0; step == 0 || cursor != "0"; step++)
        {
            var scan = $"SCAN {cursor} MATCH key*";
            var reply = step % 2 == 0 ? Send(client, $"MULTI | PING | {scan} | EXEC")["OK QUEUED QUEUED PONG ".Length..] : Send(client, scan);
            cursor = reply.Split(' ')[0];
            keys.AddRange(reply.Split(' ').Where(word => word.StartsWith("key", StringComparison.Ordinal)));
            Assert.InRange(step, 0, 200);
        }

        Assert.Equal(Enumerable.Range(1, 200).Select(number => $"key{number}").Order(), keys.Order());
    }

    [Theory]
    [InlineData("SWAPDB 0 1")]
    [InlineData("CONFIG SET lfu-log-factor 7")]
    [InlineData("FT.CREATE idx SCHEMA f TAG")]
    public void With_two_shards_changes_of_the_servers_are_refused(string command)
    {
        StartWithPatientRouter(OneShard with { Shards = 2 });
        Assert.Equal("OK ERR EXECABORT", Send(Connect(Router), $"MULTI | {command} | EXEC"));
    }

    [Fact]
    public void A_queued_flush_does_not_run_on_half_of_a_cluster_that_has_grown()
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2, NodesPerShard = 3, HasQuorum = true });
        SimulatedHost[] later = [.. World.DataHosts.Skip(3)];
        Kill(later);
        AwaitReply("OK", Router, "MSET", "{a}", "1", "{b}", "1");
        var (client, swapper) = (Connect(Router), Connect(Router));
        World.Run(5_000);
        Assert.Equal(("OK QUEUED", "OK QUEUED"), (Send(client, "MULTI | FLUSHALL"), Send(swapper, "MULTI | SWAPDB 0 1")));

        Restart(later);
        Await("a key at the second shard", () => later.Any(node => Ask(node, "DBSIZE") == "1"));
        World.Run(5_000);

        Assert.Equal("EXECABORT 2", Send(swapper, "EXEC | DBSIZE"));
        Assert.Equal("OK 0", Send(client, "EXEC | DBSIZE"));
    }

    [Fact]
    public void A_follower_of_the_only_shard_is_disconnected_when_the_cluster_grows()
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2, NodesPerShard = 3, HasQuorum = true });
        SimulatedHost[] later = [.. World.DataHosts.Skip(3)];
        Kill(later);
        AwaitReply("OK", Router, "MSET", "{a}", "1", "{b}", "1");
        var master = World.DataHosts.Take(3).Single(node => Info(node, "replication", "role") == "master");
        var follower = Connect(Router);
        var (id, offset) = (Info(master, "replication", "master_replid")!, long.Parse(Info(master, "replication", "master_repl_offset")!));
        follower.Pushed += _ => { };
        Assert.StartsWith("CONTINUE", Ask(follower, "PSYNC", id, $"{offset + 1}"));
        World.Run(2_000);
        Assert.True(follower.IsOpen);

        Restart(later);
        Await("a key at the second shard", () => later.Any(node => Ask(node, "DBSIZE") == "1"));
        World.Run(500);

        Assert.True(follower.WasClosedByServer);
    }
}
