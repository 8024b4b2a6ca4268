using AkkaKv.Cluster.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Starts on the directories of a stopped cluster of feature level 1, which has its users, settings, functions and indexes in no catalog.</summary>
public sealed class Level1ImportTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    [Fact]
    public void Users_settings_functions_and_indexes_reach_nodes_with_empty_directories()
    {
        Start(TwoShards with { AppendFsync = "always", HasQuorum = false, NodesPerShard = 1 });
        Order(Router, "ACL SETUSER kept on >word", $"CONFIG SET {Setting} 7", "CONFIG REWRITE", "FT.CREATE idx SCHEMA f TAG", "FT.ALIASADD current idx");
        Assert.Equal("lib", Ask(Router, "FUNCTION", "LOAD", Library("lib", 1)));
        Restart(StopAtLevel1());
        AwaitFeatureLevel();
        World.Run(5_000);

        SimulatedHost[] nodes = [.. World.DataHosts];
        Assert.All(nodes, node => Assert.Single(Call(node, "FUNCTION", "LIST").Items));
        Kill(nodes);
        Array.ForEach(nodes, node => node.Wipe());
        Restart(nodes);
        AwaitOrder();
        World.Run(2_000);

        Assert.All(nodes, node => Assert.Equal(("7", true), (ValueAt(node), Accepts(node, "kept", "word"))));
        Assert.Equal("idx", Call(Router, "FT.INFO", "current")[1].Text);
    }

    [Fact]
    public void A_saved_deletion_wins_and_differences_are_logged()
    {
        Start(TwoShards with { AppendFsync = "always", HasQuorum = false, NodesPerShard = 1, DataTuning = ["gateway.users.disputed.rules=on >word"] });
        Assert.Equal(1, Call(Node(2), "ACL", "DELUSER", "disputed").Integer);
        Order(Node(2), "CONFIG REWRITE");
        Order(Node(1), $"CONFIG SET {Setting} 7", "CONFIG REWRITE");
        Assert.Equal("lib", Ask(Node(1), "FUNCTION", "LOAD", Library("lib", 1)));
        Assert.Equal("lib", Ask(Node(2), "FUNCTION", "LOAD", Library("lib", 2)));
        World.Run(1_000);
        Kill(Node(2));
        World.Run(5_000);
        Order(Router, "FT.CREATE partly SCHEMA f TAG");
        var differs = false;
        World.Logged += (_, line) => differs |= line.Contains("disagreed about the function library lib", StringComparison.Ordinal);

        Restart([.. StopAtLevel1(), Node(2)]);

        AwaitLog(Node(1), "disagreed about the user disputed");
        AwaitLog(Node(2), "This shard lacked the search index or alias partly");
        Await("the warning about the library", () => differs);
        Assert.DoesNotContain(World.DataHosts, node => Accepts(node, "disputed", "word"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_first_change_waits_for_the_catalog_which_neither_a_held_level_nor_a_stopped_replica_keeps_back(bool hasShards)
    {
        Start((hasShards ? TwoShards : new()) with { AppendFsync = "always" });
        var all = StopAtLevel1();
        Sentinel.Tuning = ["sentinel.hold-feature-level=on"];
        Restart([.. all.Except([Node(3)])]);
        AwaitReply("OK", Router, "SET", "hello", "1");
        Order(Router, "ACL SETUSER early on >word");

        Assert.Contains("early", ReadFile(Node(1), PathOf(Node(1), CatalogFile.DataNodeName)));
        World.Run(5_000);
        Assert.Equal("2", Info(Node(1), "replication", "feature_level"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Shards_serve_their_keys_but_refuse_changes_until_all_voters_have_started()
    {
        Start(TwoShards with { AppendFsync = "always" });
        Restart([.. StopAtLevel1().Except([Sentinel])]);
        AwaitReply("OK", Router, "SET", "hello", "1");
        World.Run(10_000);

        Assert.All(World.DataHosts, node => Assert.Contains("cluster_state:ok", Ask(node, "CLUSTER", "INFO")));
        Assert.StartsWith("NOQUORUM", Ask(Router, "FT.CREATE", "idx", "SCHEMA", "f", "TAG"));
        Assert.StartsWith("NOQUORUM", Ask(Router, "CONFIG", "SET", Setting, "7"));

        Restart(Sentinel);
        AwaitFeatureLevel();
        Order(Router, "FT.CREATE idx SCHEMA f TAG");
    }

    /// <summary>Kills all processes and returns their hosts. The files lose what the later levels have added.</summary>
    private SimulatedHost[] StopAtLevel1()
    {
        World.Run(2_000);
        SimulatedHost[] all = [.. World.Hosts.Where(host => host.Process is not null)];
        Kill(all);
        foreach (var host in World.DataHosts.Union(World.SentinelHosts))
        {
            var path = PathOf(host, "cluster.json");
            WriteFile(host, path, ReadFile(host, path).Replace($"\"format\": {FeatureLevels.Supported}", "\"format\": 1", StringComparison.Ordinal));
            host.Disk.Mount().Delete(PathOf(host, host.HasData ? CatalogFile.DataNodeName : CatalogFile.SentinelName));
        }

        return all;
    }
}
