using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Tests what happens to a data node's files when it loses its shard assignment.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class ShardAssignmentFileTests : IDisposable
{
    private static readonly DeclaredShard Shard = new("shard1", [new HostPort("127.0.0.1", 6379)]);

    private readonly TestDirectory _directory = new();
    private readonly SettingValues _persistence = ConfigurationLoader.Load(SystemDisk.Instance, [], [], new Hashtable()).Settings!.Values;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Only_the_files_of_the_data_node_are_put_aside()
    {
        string[] staying = ["sentinel.json", "cluster.json", "members", "nodes.conf", "redis.conf", "kept/20260101T000000Z/dump.rdb"];
        string[] moving = ["dump.rdb", "renamed.rdb", "quorum.json", "appendonlydir/appendonly.aof.manifest"];

        LoseAssignment("data", [.. staying, .. moving]);

        Assert.All(staying, name => Assert.True(File.Exists(PathOf(name)), name));
        Assert.All(moving.Append(ShardAssignmentFile.Name), name => Assert.True(!File.Exists(PathOf(name)) && File.Exists(PathOf($"former/{name}")), name));
    }

    [Fact]
    public void A_data_node_without_a_sentinel_forgets_its_cluster_with_its_shard_assignment()
    {
        LoseAssignment("data", "cluster.json");

        Assert.True(File.Exists(PathOf("former/cluster.json")));
    }

    [Fact]
    public void Losing_another_shard_assignment_keeps_the_files_of_the_earlier_ones()
    {
        foreach (string content in (string[])["first", "second", "third"])
        {
            LoseAssignment(content, "dump.rdb");
        }

        Assert.Equal(["first", "second", "third"], ((string[])["former.1", "former.2", "former"]).Select(name => File.ReadAllText(PathOf($"{name}/dump.rdb"))));
    }

    [Fact]
    public void Redundant_files_are_deleted_and_earlier_ones_stay()
    {
        LoseAssignment("first", "dump.rdb");

        LoseAssignment("second", areRedundant: true, "dump.rdb", "quorum.json", "appendonlydir/appendonly.aof.manifest");

        Assert.Equal([PathOf("former")], Directory.GetFileSystemEntries(_directory.FullName));
        Assert.Equal("first", File.ReadAllText(PathOf("former/dump.rdb")));
    }

    [Fact]
    public void Redundant_files_are_kept_with_a_snapshot_from_before_a_flush()
    {
        LoseAssignment("data", areRedundant: true, "dump.rdb", "before-flush-dump.rdb");

        Assert.True(File.Exists(PathOf("former/before-flush-dump.rdb")));
    }

    private void LoseAssignment(string content, params string[] files) => LoseAssignment(content, areRedundant: false, files);

    private void LoseAssignment(string content, bool areRedundant, params string[] files)
    {
        var assignment = new ShardAssignmentFile(SystemDisk.Instance, _directory.FullName);
        assignment.Change(Shard, _persistence);
        foreach (string path in files.Select(PathOf))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, content);
        }

        assignment.Change(null, _persistence, areFilesRedundant: areRedundant);
    }

    private string PathOf(string name) => Path.Combine(_directory.FullName, name);
}
