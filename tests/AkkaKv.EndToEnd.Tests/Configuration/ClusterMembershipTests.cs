using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>
/// The file in which a node records a cluster created by redis-cli, and the settings derived from it. The files here have format 1, which every later version
/// must read.
/// </summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class ClusterMembershipTests : IDisposable
{
    internal const string Nodes = """
        {"format":"1","host":"10.0.0.1","port":7000,"bus-port":17000,"first-place":"shard1","cluster":{"secret":"0123456789abcdef","nodes-per-shard":2,
         "voters":[{"host":"10.0.0.1","port":7000,"bus-port":17000},{"host":"10.0.0.2","port":7000,"bus-port":17000},{"host":"10.0.0.3","port":7000,"bus-port":17000}],
         "shards":[{"name":"shard1","slots":"0-5460","nodes":[{"host":"10.0.0.1","port":7000},{"host":"10.0.0.4","port":7000}]},
                   {"name":"shard2","slots":"5461-10922","nodes":[{"host":"10.0.0.2","port":7000}]},
                   {"name":"shard3","slots":"10923-16382,16383","nodes":[{"host":"10.0.0.3","port":7000}]}]}}
        """;

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_node_waits_until_it_is_put_into_a_cluster()
    {
        NodeSettings settings = Load(out _)!;
        Assert.Equal(new PendingManualClusterMembership(Path.Combine(_directory.FullName, "nodes.conf"), 17000), settings.AwaitedCluster);
        Assert.True(settings is { HasShards: true, Cluster.Enabled: false, Membership: null } && !settings.Get(Setting.AppendOnly));

        File.WriteAllText(Path.Combine(_directory.FullName, "dump.rdb"), "somebody's data");
        Assert.Null(Load(out string problem));
        Assert.Contains("of a server without a cluster", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Its_settings_are_derived_from_the_recorded_nodes()
    {
        string file = _directory.Write("nodes.conf", Nodes);
        NodeSettings settings = Load(out string problem)!;
        Assert.Equal("", problem);
        Assert.Equal(RoleSet.Data | RoleSet.Sentinel, settings.Roles);
        Assert.Equal(("10.0.0.1-7000", 27000, 17000, "0123456789abcdef"),
            (settings.Name, settings.Sentinel.Port, settings.Cluster.Port, settings.Cluster.Secret.Current));
        Assert.Equal(["10.0.0.1-7000", "10.0.0.2-7000", "10.0.0.3-7000"], settings.Sentinel.Voters);
        Assert.Equal("10.0.0.2:17000", settings.Cluster.Seeds[1].ToString());
        Assert.Equal(new AutoShardSettings(2, TimeSpan.Zero), settings.AutoShards);
        Assert.Equal("shard1", settings.Membership!.InitialShard!.Name);

        (settings.Membership with { InitialShard = null }).Write(SystemDisk.Instance, file);
        Assert.Null(Load(out _)!.Membership!.InitialShard);
        Assert.Equal("16383", Load(out _)!.Membership!.Cluster.Shards[2].Slots[1].ToString());
    }

    [Theory]
    [InlineData("07c37df 127.0.0.1:30004@31004 slave e7d1eec 0 1426238317239 4 connected\nvars currentEpoch 6 lastVoteEpoch 0\n",
        "belongs to a node of a Redis Cluster")]
    [InlineData("{", "is damaged")]
    [InlineData("{\"format\":\"1\"}", "is damaged")]
    [InlineData("{\"format\":\"2\"}", "was written by another version")]
    public void An_invalid_cluster_file_is_reported(string text, string expected)
    {
        _directory.Write("nodes.conf", text);
        Assert.Null(Load(out string problem));
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }

    private NodeSettings? Load(out string problems)
    {
        string file = _directory.Write("node.conf", $$"""
            akkakv {
              gateway { host = "*", port = 7000 }, cluster { port = 17000, config-file = "nodes.conf" }, persistence.appendonly = on
              data-dir = "{{_directory.FullName}}", own-data-dir = on
            }
            """);
        LoadedConfiguration loaded = ConfigurationLoader.Load(SystemDisk.Instance, [file], [], new Hashtable());
        problems = string.Join('\n', loaded.Problems);
        return loaded.Settings;
    }
}
