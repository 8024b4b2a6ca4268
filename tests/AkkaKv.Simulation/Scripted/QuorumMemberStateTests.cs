using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A data node counts towards its quorum's majority only for the writes that its own files contain.</summary>
public sealed class QuorumMemberStateTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_backup_on_one_node_is_refused_with_the_steps_that_restore_it_on_all()
    {
        Start(new());
        var master = Master;
        SimulatedHost[] nodes = [.. Replicas, master];
        Assert.Equal("OK", Ask(master, "SET", "key", "saved"));
        Assert.Equal("OK", Ask(master, "SAVE"));
        var backup = ReadFile(master, PathOf(master, "dump.rdb"));
        Assert.Equal("OK", Ask(master, "SET", "key", "accident"));
        Array.ForEach(nodes, node => Stop(node));

        PutBackup(master, backup);
        Restart(master);
        AwaitLog(master, "To restore a backup: stop all data nodes of the shard");
        Await("the refusal to start", () => master.FailedStarts > 0);
        Kill(master);

        foreach (var node in nodes)
        {
            PutBackup(node, backup);
            node.Disk.Mount().Delete(PathOf(node, "quorum.json"));
        }

        Restart(nodes);
        Await("the reason", () => Info(Master, "replication", "quorum_problem") is var problem
            && problem.Contains("3 of 3 data nodes are connected", StringComparison.Ordinal)
            && problem.Contains("SENTINEL ACCEPT-DATA-LOSS mymaster", StringComparison.Ordinal));
        AwaitReply("OK", Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster");
        AwaitReply("OK", Router, "SET", "marker", "written since");
        foreach (var node in nodes)
        {
            AwaitReply("written since", node, "GET", "marker");
            Assert.Equal("saved", Ask(node, "GET", "key"));
        }
        Assert.Equal("0", Info(Master, "stats", "sync_partial_ok"));
    }

    [Theory]
    [InlineData(30_000)]
    [InlineData(50_000)]
    [InlineData(70_000)]
    [InlineData(150_000)]
    [InlineData(200_000)]
    [InlineData(250_000)]
    public void A_new_node_that_is_killed_at_its_first_reply_recovers_without_an_operator(long diskDelayMaxUs)
    {
        Launch(new() { NodesPerShard = 1, Sentinels = 1, DataTuning = ["replication.quorum.min-nodes=1"], BackgroundDelayMaxUs = diskDelayMaxUs });
        void WriteAndKill() => Connect(Node(1)).Call(["SET", "key", "value"], PatienceMs,
            reply => World.Queue.After(100, reply?.Text == "OK" ? () => Kill(Node(1)) : WriteAndKill));
        AwaitLog(Node(1), "Ready to accept connections");
        WriteAndKill();
        Await("the kill", () => Node(1).Process is null);

        Restart(Node(1));

        AwaitReply("value", Node(1), "GET", "key");
    }

    [Fact]
    public void Nodes_that_cannot_record_reduced_durability_acknowledge_nothing_until_they_can()
    {
        Start(new() { AppendFsync = "always" });
        var (master, replicas) = (Master, Replicas);
        Assert.Contains("not allowed in a shard with a quorum", Ask(master, "DEBUG", "RELOAD", "NOSAVE"));

        Array.ForEach(replicas, WeakenUnrecorded);
        Assert.Matches("^(UNKNOWNOUTCOME|NOREPLICAS)", Ask(master, "INCR", "counter"));
        Array.ForEach(replicas, replica => replica.Disk.FailRenames = 0);
        AwaitReply("OK", Router, "SET", "key", "value");
        AwaitOrder();

        master = Master;
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "appendfsync", "always"));
        WeakenUnrecorded(master);
        Assert.NotEqual("OK", Ask(master, "SET", "other", "unrecorded"));
        Await("another master", () => Master != master);
        AwaitReply("value", Router, "GET", "key");
    }

    [Fact]
    public void After_a_failed_fsync_a_node_does_not_vouch_for_its_file_until_it_is_rewritten()
    {
        Start(new());
        var replica = Replicas[0];
        AwaitClaim(replica, "System");

        // Let the disk accept writes to quorum.json again, but leave it too little space to rewrite the append-only file.
        Assert.Equal(1_000, Call(Router, ["SADD", "set", .. Enumerable.Range(0, 1_000).Select(_ => $"{World.Random.Next():x16}")]).Integer);
        replica.Disk.FailFsyncs = 1;
        Await("the failure", () => Info(replica, "persistence", "aof_last_write_status") == "err");
        (replica.Disk.FailFsyncs, replica.Disk.Capacity) = (0, replica.Disk.Used + 4_000);
        AwaitClaim(replica, "Memory");

        replica.Disk.Capacity = null;
        AwaitClaim(replica, "System");
    }

    private static void PutBackup(SimulatedHost node, string backup)
    {
        var disk = node.Disk.Mount();
        if (disk.DirectoryExists(PathOf(node, "appendonlydir")))
        {
            disk.DeleteDirectory(PathOf(node, "appendonlydir"), recursive: true);
        }

        WriteFile(node, PathOf(node, "dump.rdb"), backup);
    }

    [Fact]
    public void Nodes_whose_disks_cannot_even_find_quorum_json_acknowledge_nothing_until_they_can()
    {
        Start(new() { AppendFsync = "always" });
        var (master, replicas) = (Master, Replicas);
        foreach (var replica in replicas)
        {
            AwaitClaim(replica, "Disk");
            replica.Disk.FailLookups = _ => true;
            Assert.Equal("OK", Ask(replica, "CONFIG", "SET", "appendfsync", "everysec"));
            AwaitLog(replica, "quorum.json cannot be written: Input/output error. Until it can, this node confirms no writes");
        }

        Assert.Matches("^(UNKNOWNOUTCOME|NOREPLICAS)", Ask(master, "INCR", "counter"));
        Array.ForEach(replicas, replica => replica.Disk.FailLookups = null);
        AwaitReply("OK", Router, "SET", "key", "value");
        AwaitOrder();
    }

    private void AwaitClaim(SimulatedHost node, string keptBy) =>
        Await($"the claim {keptBy}", () => ReadFile(node, PathOf(node, "quorum.json")).Contains($"\"kept-by\": \"{keptBy}\"", StringComparison.Ordinal));

    private void WeakenUnrecorded(SimulatedHost node)
    {
        AwaitClaim(node, "Disk");
        node.Disk.FailRenames = 1;
        Assert.Equal("OK", Ask(node, "CONFIG", "SET", "appendfsync", "everysec"));
        AwaitReply("quorum.json cannot be written", node, "INFO", "replication");
    }
}
