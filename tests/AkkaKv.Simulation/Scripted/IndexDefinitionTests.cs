using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests that search index definitions survive every way in which data passes from one server process to another, such as a restart or replication.
/// </summary>
public sealed class IndexDefinitionTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly ClusterOptions Single = new() { NodesPerShard = 1, Sentinels = 1, Routers = 0, HasQuorum = false };

    [Theory]
    [InlineData(null, "DEBUG RELOAD")]
    [InlineData("always", "DEBUG LOADAOF")]
    [InlineData("always", "BGREWRITEAOF")]
    public void Definitions_survive_a_reload_and_a_restart(string? fsync, string command)
    {
        Start(Single with { AppendFsync = fsync });
        var node = Node(1);
        Define(node);

        Do(node, command);
        Await("the end of the rewrite", () => Info(node, "persistence", "aof_rewrite_in_progress") == "0");
        AwaitDefined(node);
        Kill(node);
        Restart(node);

        AwaitDefined(node);
    }

    [Fact]
    public void Definitions_reach_the_first_append_only_file_from_the_RDB_file()
    {
        Start(Single with { AppendFsync = "always" });
        var node = Node(1);
        Define(node);
        Do(node, "SAVE");
        Kill(node);
        foreach (var path in node.Disk.Files.Select(file => file.Path).Where(path => path.Contains("appendonly", StringComparison.Ordinal)).ToList())
        {
            node.Disk.Mount().Delete(path);
        }

        for (var start = 0; start < 2; start++)
        {
            Restart(node);
            AwaitDefined(node);
            Kill(node);
        }
    }

    [Fact]
    public void A_full_resynchronisation_replaces_the_definitions_even_if_the_master_has_none()
    {
        Start(new() { NodesPerShard = 2, HasQuorum = false, AppendFsync = "always" });
        var (master, replica) = (Master, Replicas[0]);
        Do(master, "FT.CREATE stale SCHEMA f TAG");
        Await("the index at the replica", () => Names(replica) == "stale");

        Stop(replica);
        Do(master, "FT.DROPINDEX stale");
        Define(master);
        Resynchronize();
        AwaitDefined(replica);

        Stop(replica);
        Do(master, "FT.DROPINDEX kept");
        Resynchronize();
        Assert.Equal("", Names(replica));

        void Resynchronize()
        {
            var before = Info(master, "stats", "sync_full");
            Do(master, "DEBUG CHANGE-REPL-ID");
            Restart(replica);
            Await("the link", () => Info(replica, "replication", "master_link_status") == "up");
            Assert.NotEqual(before, Info(master, "stats", "sync_full"));
        }
    }

    [Fact]
    public void Definitions_survive_a_failover()
    {
        Start(new());
        var failed = Master;
        Define(failed);
        Kill(failed);
        Await("another master", () => Master != failed);
        AwaitDefined(Master);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_that_had_no_slots_has_the_definitions_of_the_source_when_it_serves_again()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null, DownAfterMs = 30_000 });
        AwaitFeatureLevel();

        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        Assert.All(World.SentinelHosts, sentinel => Assert.Equal("OK", Ask(sentinel, "SENTINEL", "CONFIG", "SET", "balance", "no")));
        Do(Router, "FT.CREATE stale SCHEMA f TAG");
        BeginMove(target, source);
        AwaitReply("OK", source, "SET", "a", "1");
        Do(Router, "FT.DROPINDEX stale", "FT.CREATE early PREFIX 1 none: SCHEMA f TAG");
        Assert.Equal("early", Names(target));
        Call(source, ["MSET", .. Enumerable.Range(0, 40_000).Select(number => $"{{a}}{number}")]);

        // Change the index definitions while a slot move is copying the keys.
        BeginMove(source, target);
        for (var endMs = World.Queue.NowMs + PatienceMs; Names(target) != "early";)
        {
            Assert.True(World.Queue.NowMs < endMs);
        }

        Pause(target);
        Do(source, "FT.DROPINDEX early");
        Define(source);
        Resume(target);

        AwaitReply("OK", target, "SET", "a", "1");
        Assert.Equal("kept", Names(target));
        Assert.All([Node(4), Node(5), Node(6)], node => Await("the indexes", () => Names(node) == "kept"));
        Assert.Equal("doc:{a}", Call(Router, "FT.SEARCH", "current", "@size:[3 3]", "NOCONTENT")[1].Text);
    }

    private void BeginMove(SimulatedHost from, SimulatedHost to) =>
        AwaitReply("OK", from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "8192", "16383", "NODE", Ask(to, "CLUSTER", "MYID"));

    private void Do(SimulatedHost node, params string[] lines) => Assert.All(lines, line => Assert.False(Call(node, line.Split(' ')).IsError, line));

    private void Define(SimulatedHost node) => Do(
        node,
        "HSET doc:{a} color red size 3",
        "FT.CREATE kept PREFIX 1 doc: SCHEMA color TAG",
        "FT.CREATE dropped SCHEMA color TAG",
        "FT.ALTER kept SCHEMA ADD size NUMERIC",
        "FT.ALIASADD current dropped",
        "FT.ALIASUPDATE current kept",
        "FT.DROPINDEX dropped");

    private string Names(SimulatedHost node) => string.Join(' ', Call(node, "FT._LIST").Items.Select(name => name.Text));

    private void AwaitDefined(SimulatedHost node)
    {
        AwaitReply("red", node, "HGET", "doc:{a}", "color");
        Assert.Equal("kept", Names(node));
        Assert.Equal("doc:{a}", Call(node, "FT.SEARCH", "current", "@color:{red} @size:[3 3]", "NOCONTENT")[1].Text);
    }
}
