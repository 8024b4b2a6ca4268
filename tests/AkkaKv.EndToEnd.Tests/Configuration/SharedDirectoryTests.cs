using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.Configuration.State;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Servers that keep their data files in one directory have separate state. The tests lock directories, but open no port.</summary>
public sealed class SharedDirectoryTests : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly List<StateDirectory> _running = [];

    public void Dispose()
    {
        StopAll();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("b.rdb", false)]
    [InlineData("a.rdb", true)]
    public void Each_server_finds_only_its_own_settings_in_any_order_of_starts(string otherDump, bool isDumpShared)
    {
        SaveSettings(Start(7001, "a.rdb").StateDirectory);
        Assert.Equal(_directory.FullName, Start(7002, otherDump).DataFileDirectory);
        Assert.Equal(isDumpShared, _running[^1].IsDumpShared);
        StopAll();

        Assert.Empty(Start(7003, "c.rdb").Rewritten);
        Assert.Empty(Start(7002, otherDump).Rewritten);
        Assert.NotNull(Start(7001, "a.rdb").Replication.ReplicaOf);
    }

    [Theory]
    [InlineData(7002, "a.rdb")]
    [InlineData(7001, "b.rdb")]
    public void A_server_keeps_its_settings_when_its_port_or_an_unused_file_name_changes(int port, string dump)
    {
        SaveSettings(Start(7001, "a.rdb").StateDirectory);
        StopAll();

        Assert.NotNull(Start(port, dump).Replication.ReplicaOf);
    }

    [Fact]
    public void Servers_that_swap_their_ports_keep_their_own_settings()
    {
        SaveSettings(Start(7001, "a.rdb").StateDirectory);
        Start(7002, "b.rdb");
        StopAll();

        Assert.Empty(Start(7001, "b.rdb").Rewritten);
        Assert.NotNull(Start(7002, "a.rdb").Replication.ReplicaOf);
    }

    [Theory]
    [InlineData("a.rdb")]
    [InlineData("b.rdb")]
    [InlineData("appendonlydir/appendonly.aof.manifest")]
    public void Other_data_at_a_known_address_get_its_password_but_not_its_master(string file)
    {
        SaveSettings(Start(7001, "a.rdb").StateDirectory);
        Directory.CreateDirectory(Path.Combine(_directory.FullName, "appendonlydir"));
        _directory.Write(file, "");
        StopAll();

        Assert.Equal("akkakv.gateway.password", Assert.Single(Start(7001, "b.rdb", $"{Setting.AppendFileName.Path}=b.aof").Rewritten));
        Assert.NotNull(_running[^1].PredecessorSettings);
        Assert.NotNull(Start(7002, "a.rdb").Replication.ReplicaOf);
    }

    [Fact]
    public void The_only_server_of_a_released_directory_keeps_its_files_in_place()
    {
        SaveSettings(_directory.FullName);
        _directory.Write("a.rdb", "");
        _directory.Write("before-flush-a.rdb", "");

        var settings = Start(7001, "a.rdb");

        Assert.Equal((_directory.FullName, 3), (settings.StateDirectory, settings.Rewritten.Count));
    }

    [Fact]
    public void The_servers_of_a_released_directory_keep_the_saved_password_and_their_keys()
    {
        SaveSettings(_directory.FullName);
        _directory.Write("b.rdb", "");

        Assert.All([Start(7001, "a.rdb"), Start(7002, "b.rdb")], settings => Assert.Equal("akkakv.gateway.password", Assert.Single(settings.Rewritten)));
        Assert.True(_running[^1].HasUnownedSettings);
    }

    [Fact]
    public void A_cache_takes_no_memory_limit_that_may_be_its_neighbours()
    {
        new ConfigRewriteFile(SystemDisk.Instance, _directory.FullName).Write([new(Setting.MaxMemory.Path!, "2000000", ConfigRewriteFile.FingerprintOf("0"))]);
        _directory.Write("b.rdb", "");

        Assert.Equal(0, Start(7001, "a.rdb", $"{Setting.MaxMemoryPolicy.Path}=allkeys-lru").Get(Setting.MaxMemory));
        Assert.Equal(2_000_000, Start(7002, "b.rdb").Get(Setting.MaxMemory));
    }

    [Fact]
    public void Only_servers_with_different_append_only_files_run_together()
    {
        var appends = $"{Setting.AppendOnly.Path}=on";
        Start(7001, "a.rdb", appends);

        Assert.Contains("the same append-only file", Assert.Throws<NodeStartException>(() => Start(7002, "b.rdb", appends)).Message);
        Start(7002, "b.rdb", appends, $"{Setting.AppendFileName.Path}=b.aof");
    }

    private static void SaveSettings(string directory) => new ConfigRewriteFile(SystemDisk.Instance, directory).Write(
    [
        new("akkakv.replication.replicaof", "127.0.0.1:7000", ConfigRewriteFile.FingerprintOf("")),
        new("akkakv.keyspace.eviction.policy", "allkeys-lru", ConfigRewriteFile.FingerprintOf("noeviction")),
        new("akkakv.gateway.password", "secret", ConfigRewriteFile.FingerprintOf("")),
    ]);

    private NodeSettings Start(int port, string dump, params string[] more)
    {
        string[] sets =
            [$"akkakv.data-dir={_directory.FullName}", "akkakv.own-data-dir=on", $"akkakv.gateway.port={port}", $"{Setting.DbFileName.Path}={dump}", .. more];
        while (true)
        {
            var loaded = ConfigurationLoader.Load(SystemDisk.Instance, [], sets, new Hashtable());
            Assert.Empty(loaded.Problems);
            if (StateDirectory.Open(MachineServices.Real, loaded.Settings!) is { } opened)
            {
                _running.Add(opened);
                return loaded.Settings!;
            }
        }
    }

    private void StopAll()
    {
        _running.ForEach(directory => directory.Dispose());
        _running.Clear();
    }
}
