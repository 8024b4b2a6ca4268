using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Local;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Local;

[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class LocalClusterPlanTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(2, 3)]
    [InlineData(0, 1)]
    [InlineData(LocalClusterOptions.ReplicasMax, LocalClusterOptions.SentinelsMax)]
    public void Every_process_gets_a_valid_configuration_and_ports_of_its_own(int replicas, int sentinels)
    {
        LocalTopologyPlan plan = Plan(replicas, sentinels);
        Assert.Equal(2 + replicas + sentinels, plan.Processes.Count);
        foreach (PlannedProcess process in plan.Processes)
        {
            NodeSettings settings = Settings(process);
            Assert.Equal(process.Name, settings.Name);
            Assert.Equal(process.RemotingPort, settings.Cluster.Port);
            Assert.Equal(sentinels, settings.Cluster.Seeds.Count);
        }
        int[] ports = [.. plan.Processes.SelectMany(process => new[] { process.Address.Port, process.RemotingPort })];
        Assert.Equal(ports.Length, ports.Distinct().Count());
    }

    [Theory]
    [InlineData(16, 2, 500)]
    [InlineData(100, 64, 500)]
    [InlineData(100, 2, 5_000)]
    public void Failure_detection_is_slower_only_with_many_shards_on_few_processors(int shards, int processors, int downAfterMs)
    {
        var options = new LocalClusterOptions(7000, Replicas: 2, Sentinels: 3, DataDir: null, Sets: [],
            Verbose: false)
        { Shards = shards, Processors = processors };
        LocalTopologyPlan plan = LocalTopologyPlan.Create(options, _directory.FullName);
        Assert.Equal(downAfterMs, Settings(plan.Processes[^1]).Sentinel.MasterDefaults.DownAfter.TotalMilliseconds);
        Assert.Equal(downAfterMs / 10, Settings(plan.Processes[1]).Cluster.PulseInterval.TotalMilliseconds);
    }

    [Fact]
    public void The_ports_follow_from_the_base_port()
    {
        LocalTopologyPlan plan = Plan(2, 3);
        Assert.Equal([7000, 7001, 7002, 7003, 7011, 7012, 7013], plan.Processes.Select(process => process.Address.Port));
        Assert.Equal("127.0.0.1:7000", plan.Router.ToString());
    }

    [Fact]
    public void Replicas_replicate_the_master_and_sentinels_watch_it_and_vote_together()
    {
        LocalTopologyPlan plan = Plan(2, 3);
        HostPort master = plan.Processes.Single(process => process.Role == LocalProcessRole.Master).Address;
        foreach (PlannedProcess replica in plan.Processes.Where(process => process.Role == LocalProcessRole.Replica))
        {
            Assert.Equal(master, Settings(replica).Replication.ReplicaOf);
        }

        foreach (PlannedProcess sentinel in plan.Processes.Where(process => process.Role == LocalProcessRole.Sentinel))
        {
            SentinelSettings settings = Settings(sentinel).Sentinel;
            WatchedMasterSettings watched = Assert.Single(settings.Masters);
            Assert.Equal((master.Host, master.Port, 2), (watched.Host, watched.Port, watched.Quorum));
            Assert.Equal(["sentinel-7011", "sentinel-7012", "sentinel-7013"], settings.Voters);
        }
    }

    [Fact]
    public void Each_shard_has_a_master_with_replicas_and_all_processes_know_all_shards()
    {
        LocalTopologyPlan plan = LocalTopologyPlan.Create(new LocalClusterOptions(7000, 2, 3, null, [], false) { Shards = 3 }, _directory.FullName);
        Assert.Equal(["shard1", "shard2", "shard3"], plan.MasterNames);
        Assert.Equal([7001, 7101, 7201], plan.Processes.Where(process => process.Role == LocalProcessRole.Master).Select(process => process.Address.Port));
        foreach (PlannedProcess process in plan.Processes)
        {
            Assert.Equal(plan.MasterNames, Settings(process).Shards.Select(shard => shard.Name));
        }

        NodeSettings replica = Settings(plan.Processes.Single(process => process.Address.Port == 7102));
        Assert.Equal(("shard2", "127.0.0.1:7101"), (replica.Replication.MasterName, replica.Replication.ReplicaOf?.ToString()));
        Assert.Equal(["127.0.0.1:7101", "127.0.0.1:7102", "127.0.0.1:7103"], replica.Replication.Quorum.Nodes.Select(node => $"{node}"));
        Assert.Null(Settings(plan.Processes.Single(process => process.Address.Port == 7201)).Replication.ReplicaOf);
        Assert.Equal([7001, 7101, 7201], Settings(plan.Processes.Last()).Sentinel.Masters.Select(master => master.Port));
    }

    private LocalTopologyPlan Plan(int replicas, int sentinels) =>
        LocalTopologyPlan.Create(new LocalClusterOptions(7000, replicas, sentinels, null, [], false), _directory.FullName);

    private NodeSettings Settings(PlannedProcess process)
    {
        LoadedConfiguration loaded = ConfigurationLoader.Load(
            SystemDisk.Instance, [_directory.Write(process.Name + ".conf", process.Hocon)], [], new Hashtable());
        Assert.Empty(loaded.Problems);
        return loaded.Settings!;
    }
}
