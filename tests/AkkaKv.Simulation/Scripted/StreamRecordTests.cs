using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The state that records build, here a routed client's scripts, follows the data through files, snapshots and failovers.</summary>
public sealed class StreamRecordTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Theory]
    [InlineData("always", null)]
    [InlineData("always", "BGREWRITEAOF")]
    [InlineData(null, null)]
    public void Records_outlast_a_restart_of_all_data_nodes(string? appendFsync, string? command)
    {
        Start(new() { AppendFsync = appendFsync });
        AwaitFeatureLevel();
        var flushed = Ask(Router, "SCRIPT", "LOAD", "return 0");
        Assert.Equal("OK", Ask(Router, "SCRIPT", "FLUSH"));
        var kept = Ask(Router, "SCRIPT", "LOAD", "return 1");
        Assert.Equal("OK", Ask(Router, "SET", "key", "value"));
        SimulatedHost[] nodes = [.. World.DataHosts];
        AwaitScript(kept, nodes);
        Array.ForEach(nodes, node => Ask(node, command ?? "PING"));
        World.Run(3_000);
        if (appendFsync is null)
        {
            // A quorum without append-only files survives only a clean stop, which saves an RDB file.
            Assert.All(nodes, node => Assert.Equal("OK", Ask(node, "CONFIG", "SET", "save", "3600 1")));
            Stop(nodes);
        }
        else
        {
            Kill(nodes);
        }

        Restart(nodes);
        AwaitOrder();
        AwaitScript(kept, nodes);
        Assert.All(nodes, node => Assert.StartsWith("NOSCRIPT", Ask(node, "SCRIPT", "SHOW", flushed)));
    }

    [Fact]
    public void A_wiped_replica_gets_the_records_with_its_snapshot_and_passes_them_on_as_a_master()
    {
        Start(new());
        AwaitFeatureLevel();
        var script = Ask(Router, "SCRIPT", "LOAD", "return 1");
        Assert.Equal("OK", Ask(Router, "SET", "key", "value"));
        foreach (var node in (SimulatedHost[])[.. Replicas, Master])
        {
            Kill(node);
            node.Wipe();
            Restart(node);
            AwaitOrder();
            AwaitScript(script, node);
        }

        Assert.All(World.DataHosts, node => Assert.Equal("0", Info(node, "stats", "unexpected_error_replies")));
    }

    [Fact]
    public void A_file_with_a_record_of_a_later_release_stops_the_start()
    {
        Start(new() { HasQuorum = false });
        var replica = Replicas[0];
        Stop(replica);
        var path = replica.Disk.Files.Select(file => file.Path).Single(path => path.EndsWith(".incr.aof", StringComparison.Ordinal));
        WriteFile(replica, path, "*3\r\n$8\r\nREPLCONF\r\n$4\r\ncapa\r\n$10\r\nrecord:\u00c0\u003e\u0001\r\n");
        Restart(replica);

        AwaitLog(replica, "only a later release knows");
    }

    private void AwaitScript(string digest, params SimulatedHost[] nodes) =>
        Await("the script", () => nodes.All(node => Ask(node, "SCRIPT", "SHOW", digest) == "return 1"));
}
