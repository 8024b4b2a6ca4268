using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class CheckpointTests(ITestOutputHelper output) : BackupTestBase(output)
{
    private const long MomentMs = 30;

    [Fact]
    public void A_mark_has_the_users_only_if_they_have_changed_and_the_client_may_list_them()
    {
        Start(SingleServer);
        var tool = Connect(Master);
        RespValue MarkNow() => Call(tool, "CHECKPOINT", "MARK", "0");

        Assert.Single(MarkNow()[7][1].Items);
        Assert.True(MarkNow()[7][1].IsNull);
        AwaitReply("OK", Master, "ACL", "SETUSER", "backup", "on", ">secret", "+checkpoint");
        Assert.Equal(2, MarkNow()[7][1].Items.Count);

        Assert.Equal("OK", Ask(tool, "AUTH", "backup", "secret"));
        Assert.False(MarkNow()[7][0].IsError);
        Assert.Matches(@"^NOPERM .* 'acl\|list' command$", MarkNow()[7][1].Text);

        AwaitReply("OK", Master, "ACL", "SETUSER", "backup", "+acl|list", "-checkpoint|settings");
        var catalog = MarkNow()[7];
        Assert.Matches(@"^NOPERM .* 'checkpoint\|settings' command$", catalog[0].Text);
        Assert.Equal(2, catalog[1].Items.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_after_a_checkpoint_is_hidden_until_the_commit_a_disconnect_or_the_hold_timeout(bool hasQuorum)
    {
        Start(hasQuorum ? new ClusterOptions { AppendFsync = "always" } : SingleServer);
        var master = Master;
        AwaitReply("OK", master, "SET", "n", "0");

        var tool = Mark(master, 1000);
        var (write, read) = (Begin(Connect(master), "INCR", "n"), Begin(Connect(master), "GET", "n"));
        Assert.Empty(write.Concat(read));
        Assert.Equal("1", Ask(tool, "CHECKPOINT", "COMMIT"));
        World.Run(MomentMs);
        Assert.Equal(["1", "1"], write.Concat(read).Select(reply => reply.Text));

        tool = Mark(master, 1000);
        write = Begin(Connect(master), "INCR", "n");
        tool.Close();
        World.Run(MomentMs);
        Assert.Single(write);

        var beganMs = World.Queue.NowMs;
        tool = Mark(master, 130);
        Assert.Equal("3", Ask(master, "INCR", "n"));
        Assert.InRange(World.Queue.NowMs - beganMs, 129, 136);
        Assert.Equal("0", Ask(tool, "CHECKPOINT", "COMMIT"));
    }

    [Fact]
    public void A_write_waits_only_for_the_holds_before_it_and_a_pause_outlasts_them()
    {
        Start(SingleServer);
        var master = Master;
        AwaitReply("OK", master, "SET", "n", "0");
        var first = Mark(master, 1000);
        var early = Begin(Connect(master), "INCR", "n");
        var second = Mark(master, 1000);
        var late = Begin(Connect(master), "INCR", "n");

        var commit = Begin(first, "CHECKPOINT", "COMMIT");
        Assert.Equal((1, 0), (early.Count, late.Count));
        Assert.Equal("1", Ask(second, "CHECKPOINT", "COMMIT"));
        Assert.Equal("OK", Ask(master, "CLIENT", "PAUSE", "60000", "WRITE"));
        var paused = Begin(Connect(master), "INCR", "n");

        Assert.Equal("1", Ask(Mark(master, 1000), "CHECKPOINT", "COMMIT"));
        World.Run(MomentMs);
        Assert.Equal(("1", 1, 0), (commit[0].Text, late.Count, paused.Count));
    }

    [Fact]
    public void A_mark_is_answered_at_once_and_committed_only_by_a_majority_under_a_lease()
    {
        Start(new ClusterOptions());
        var (master, replicas) = (Master, Replicas);
        Assert.StartsWith("READONLY", Ask(replicas[0], "CHECKPOINT", "MARK", "10"));
        Assert.StartsWith("ERR Send", Ask(Router, "CHECKPOINT", "MARK", "10"));
        Assert.StartsWith("ERR The hold", Ask(master, "CHECKPOINT", "MARK", "1001"));
        Assert.EndsWith("without MARK", Ask(master, "CHECKPOINT", "COMMIT"));
        Pause(replicas);
        Begin(Connect(master), "SET", "a", "1");

        var commit = Begin(Mark(master, 1000), "CHECKPOINT", "COMMIT");
        Assert.Empty(commit);
        Resume(replicas);
        Await("the commit", () => commit is [{ Integer: 1 }]);

        var tool = Mark(master, 1000);
        Pause([.. World.SentinelHosts]);
        AwaitReply("TRYAGAIN", master, "CHECKPOINT", "MARK", "0");
        Assert.StartsWith("TRYAGAIN", Ask(tool, "CHECKPOINT", "COMMIT"));
    }

    [Fact]
    public void A_hold_does_not_count_if_a_slot_has_left_meanwhile()
    {
        Start(Sharded(2));
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        var tool = Mark(source, 1000);

        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "9", "NODE", Ask(target, "CLUSTER", "MYID")));
        Await("the move", () => Call(target, "CHECKPOINT", "MARK", "0").Items is [_, _, { Text: "0-9,8192-16383" }, ..], timeoutMs: 800);

        Assert.Equal("0", Ask(tool, "CHECKPOINT", "COMMIT"));
        Assert.Equal("10-8191", Call(source, "CHECKPOINT", "MARK", "0")[2].Text);
    }

    private SimulatedRespClient Mark(SimulatedHost master, int holdMs)
    {
        var link = Connect(master);
        Assert.Equal(8, Assert.Single(Begin(link, "CHECKPOINT", "MARK", $"{holdMs}")).Items.Count);
        return link;
    }

    /// <summary>Sends a command and runs the simulation briefly. Returns a list to which the reply is added when it arrives.</summary>
    private List<RespValue> Begin(SimulatedRespClient link, params string[] command)
    {
        var replies = new List<RespValue>();
        link.Call(command, PatienceMs, reply => replies.Add(reply ?? RespValue.Null));
        World.Run(MomentMs);
        return replies;
    }
}
