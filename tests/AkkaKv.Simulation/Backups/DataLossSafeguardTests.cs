using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class DataLossSafeguardTests(ITestOutputHelper output) : BackupTestBase(output)
{
    [Fact]
    public void The_snapshot_from_before_a_flush_survives_a_second_flush()
    {
        Start(SingleServer);
        var node = Node(1);
        AwaitReply("OK", node, ["MSET", .. Enumerable.Range(0, 200).Select(index => $"precious{index}")]);
        Assert.Equal("OK", Ask(node, "SAVE"));
        var saved = ReadFile(node, PathOf(node, "dump.rdb"));

        foreach (var command in "FLUSHDB|SET a 1|FLUSHALL|SAVE|SET a 1|FLUSHALL".Split('|'))
        {
            Assert.Equal("OK", Ask(node, command.Split(' ')));
        }

        Assert.Contains("precious", saved);
        Assert.Equal(saved, ReadFile(node, PathOf(node, "before-flush-dump.rdb")));
        Assert.Equal(2, node.Disk.Files.Count(file => file.Path.Contains(".rdb", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_master_of_a_shard_does_not_follow_an_outside_server()
    {
        Start(Sharded(1));
        var outside = StartAnother(SingleServer).Hosts[0];

        Assert.Contains("akkakv copy", Ask(MasterOf("shard1"), "REPLICAOF", outside.Address, $"{SimulatedClusterTopology.DataPort}"));
        Assert.Equal("master", Info(MasterOf("shard1"), "replication", "role"));
    }

    [Fact]
    public void In_import_mode_expired_keys_and_fields_survive_a_move_a_full_resynchronisation_and_a_promotion()
    {
        Start(Sharded(2));
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        AwaitReply("OK", Router, "CONFIG", "SET", "import-mode", "yes");
        var tool = ConnectAsSource(source);
        Assert.Equal("OK", Ask(tool, "SET", "{b}text", "v", "PXAT", "1000"));
        Assert.Equal(
            "1", Ask(tool, "EVAL", "redis.call('RESTORE', KEYS[2], 1000, redis.call('DUMP', KEYS[1]), 'ABSTTL') return 1", "2", "{b}text", "{b}restored"));
        foreach (var fields in (int[])[1, 2000])
        {
            Ask(tool, ["HSET", $"{{b}}hash{fields}", .. Enumerable.Range(0, 2 * fields).Select(index => $"{index}")]);
            Ask(tool, "HPEXPIREAT", $"{{b}}hash{fields}", "1000", "FIELDS", "1", "0");
            Assert.Equal("1", Ask(tool, "PEXPIREAT", $"{{b}}hash{fields}", "2000"));
        }

        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", Ask(target, "CLUSTER", "MYID")));
        AwaitReply("4", target, "CLUSTER", "COUNTKEYSINSLOT", "3300");
        foreach (var replica in World.DataHosts.Where(node => Info(node, "replication", "master_host") == target.Address).ToList())
        {
            Kill(replica);
            Restart(replica);
            AwaitOrder();
        }

        Kill(target);
        Await("a failover", () => MasterOf("shard2") != target);
        AwaitReply("OK", Router, "SET", "{b}other", "1");
        Assert.Equal("0", Ask(Router, "EXISTS", "{b}text", "{b}hash1"));
        World.Run(1_000);

        tool = ConnectAsSource(MasterOf("shard2"));
        Assert.Equal(
            ["v", "v", "1", "1"], "GET {b}text|GET {b}restored|HGET {b}hash1 0|HGET {b}hash2000 0".Split('|').Select(command => Ask(tool, command.Split(' '))));
    }

    private SimulatedRespClient ConnectAsSource(SimulatedHost master)
    {
        var link = Connect(master);
        Assert.Equal("OK", Ask(link, "CLIENT", "IMPORT-SOURCE", "ON"));
        return link;
    }
}
