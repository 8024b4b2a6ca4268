using System.Text.Json.Nodes;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A node trusts its unsynced writes only if it can prove that its volume has stayed mounted.</summary>
public sealed class RemountedVolumeTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string Doubt = "its volume may have been mounted again";

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_waits_for_the_only_node_that_is_sure_to_have_the_last_writes()
    {
        Start(new());
        var (master, damaged, behind) = (Master, Replicas[0], Replicas[1]);
        World.Run(3_000);
        Stop(behind);
        Assert.Equal("OK", Ask(master, "SET", "key", "acknowledged"));
        Kill(master, damaged);
        damaged.Disk.Remount();

        Restart(damaged, behind);
        AwaitLog(damaged, Doubt);
        World.Run(20_000);
        Assert.StartsWith("TRYAGAIN", Ask(Router, "SET", "other", "value"));

        Restart(master);
        AwaitReply("acknowledged", Router, "GET", "key");
    }

    [Theory]
    [InlineData("everysec", true, true)]
    [InlineData("everysec", false, false)]
    [InlineData("always", false, true)]
    public void A_whole_shard_recovers_by_itself_if_no_write_can_be_lost(string fsync, bool stopsCleanly, bool isRemounted)
    {
        var nodes = StartWithKey(fsync);
        if (stopsCleanly)
        {
            Stop(nodes);
        }
        else
        {
            Kill(nodes);
        }

        Array.ForEach(isRemounted ? nodes : [], node => node.Disk.Remount());
        Restart(nodes);

        AwaitReply("acknowledged", Router, "GET", "key");
    }

    [Fact]
    public void Without_a_mount_id_a_killed_node_doubts_its_writes_and_is_readmitted()
    {
        var replica = StartWithKey("everysec")[0];
        replica.Disk.ShowsMountId = false;
        Stop(replica);
        Restart(replica);
        AwaitOrder();
        World.Run(3_000);

        replica.Kill();

        AwaitLog(replica, Doubt);
        AwaitReply("whole=1", replica, "INFO", "replication");
    }

    [Fact]
    public void A_directory_of_an_earlier_release_is_judged_by_the_boot_id_only_at_its_first_start()
    {
        var nodes = StartWithKey("everysec");
        Kill(nodes);
        foreach (var node in nodes)
        {
            var record = JsonNode.Parse(ReadFile(node, PathOf(node, "quorum.json")))!.AsObject();
            Assert.True(record.Remove("mount"));
            WriteFile(node, PathOf(node, "quorum.json"), record.ToJsonString());
        }

        Restart(nodes);
        AwaitReply("acknowledged", Router, "GET", "key");
        World.Run(3_000);

        nodes[0].Kill();
        nodes[0].Disk.Remount();
        AwaitLog(nodes[0], Doubt);
    }

    private SimulatedHost[] StartWithKey(string fsync)
    {
        Start(new() { AppendFsync = fsync });
        World.Run(3_000);
        Assert.Equal("OK", Ask(Router, "SET", "key", "acknowledged"));
        return [.. Replicas, Master];
    }
}
