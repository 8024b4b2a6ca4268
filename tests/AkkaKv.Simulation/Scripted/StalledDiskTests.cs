using System.Globalization;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A disk that stops answering costs no more than a process that does, and fills no memory.</summary>
[Trait("Suite", "Core")]
public sealed class StalledDiskTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly string Megabyte = new('v', 1 << 20);

    [Theory]
    [InlineData("everysec")]
    [InlineData("always")]
    public void The_replicas_commit_without_the_masters_disk_and_only_a_long_stall_replaces_the_master(string policy)
    {
        Start(new() { AppendFsync = policy });
        var (master, link) = (Master, Connect(Router));
        World.Run(1_000);
        master.Hardware.IsDiskStalled = true;
        for (var count = 1; count <= 40; count++)
        {
            var begunMs = World.Queue.NowMs;
            Assert.Equal($"{count}", Ask(link, "INCR", "counter"));
            Assert.InRange(World.Queue.NowMs - begunMs, 0, 100);
            World.Run(200);
        }

        Assert.Equal(master, Master);
        Await("another master", () => Master != master, timeoutMs: 5_000);
        AwaitReply("40", Router, "GET", "counter");
    }

    [Fact]
    public void The_successor_of_a_stalled_master_stays_although_that_master_reports_first_and_has_more_data()
    {
        Start(new());
        var (master, successor, distant) = (Master, Replicas[0], Replicas[1]);
        Assert.Equal("OK", Ask(successor, "CONFIG", "SET", "replica-priority", "1"));
        var (promotions, isAskedToReplace) = (0, false);
        World.Logged += (_, line) =>
        {
            promotions += line.StartsWith("MASTER MODE enabled", StringComparison.Ordinal) ? 1 : 0;
            isAskedToReplace |= line.Contains("has more data than this master", StringComparison.Ordinal);
        };
        World.Fabric.Opened += end => end.ExtraDelayUs = end.Host == distant.Address && end.Peer.Host == successor.Address ? 150_000 : 0;
        World.Run(1_000);
        master.Hardware.IsDiskStalled = true;
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
        World.Run(8_000);

        // A write that arrives after the replicas have left puts the master ahead of them.
        _ = new CountingClient(World.Queue, Connect(master), "busy") { PauseMs = 0 };
        Await("another master", () => Master != master, timeoutMs: 5_000);
        World.Run(3_000);

        Assert.Equal((successor, 1, false), (Master, promotions, isAskedToReplace));
        Assert.Equal("value", Ask(Router, "GET", "key"));
    }

    [Fact]
    public void Writes_are_refused_once_one_has_waited_in_vain_for_the_replicas_disks()
    {
        Start(new());
        var (master, first, second) = (Master, Replicas[0], Replicas[1]);
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
        World.Run(1_000);
        first.Hardware.IsDiskStalled = second.Hardware.IsDiskStalled = true;
        Assert.StartsWith("UNKNOWNOUTCOME", Ask(master, "INCR", "counter"));
        World.Run(200);
        Assert.StartsWith("NOREPLICAS", Ask(master, "INCR", "counter"));
        Assert.Equal("value", Ask(master, "GET", "key"));

        first.Hardware.IsDiskStalled = false;
        World.Run(200);
        Assert.Equal("2", Ask(master, "INCR", "counter"));
    }

    [Fact]
    public void Without_a_quorum_a_short_stall_delays_writers_and_a_longer_one_replaces_the_master()
    {
        Start(new() { HasQuorum = false });
        var master = Master;
        master.Hardware.IsDiskStalled = true;
        World.Queue.AfterMs(1_200, () => master.Hardware.IsDiskStalled = false);
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
        World.Run(3_000);
        Assert.Equal(master, Master);

        master.Hardware.IsDiskStalled = true;
        Connect(master).Call(["SET", "other", "value"], PatienceMs, _ => { });
        Await("another master", () => Master != master, timeoutMs: 2_500);
    }

    [Fact]
    public void A_single_server_answers_reads_and_fails_a_write_that_has_waited_too_long()
    {
        Start(new() { NodesPerShard = 1, Sentinels = 1, Routers = 0, HasQuorum = false });
        var (server, answer) = (Master, (string?)null);
        Assert.Equal("OK", Ask(server, "SET", "key", "value"));
        server.Hardware.IsDiskStalled = true;
        Connect(server).Call(["SET", "other", "value"], PatienceMs, reply => answer = reply?.Text);

        World.Run(20_000);
        Assert.Equal("value", Ask(server, "GET", "key"));
        Assert.Null(answer);
        World.Run(11_000);
        Assert.StartsWith("MISCONF The command was executed", answer);

        server.Hardware.IsDiskStalled = false;
        AwaitReply("OK", server, "SET", "key", "next");
    }

    [Fact]
    public void A_replica_stops_reading_and_a_master_holds_its_writers_when_the_files_queue_is_full()
    {
        Start(new() { NodesPerShard = 2, HasQuorum = false, DownAfterMs = 20_000, Routers = 0 });
        var (master, replica, answered) = (Master, Replicas[0], 0);
        AwaitReply("aof_rewrite_in_progress:0", replica, "INFO", "persistence");
        (master.Hardware.IsDiskStalled, replica.Hardware.IsDiskStalled) = (true, true);
        for (var client = 0; client < 72; client++)
        {
            Connect(master).Call(["SET", "key", Megabyte], PatienceMs, reply => answered += reply?.Text == "OK" ? 1 : 0);
        }

        World.Run(2_000);
        Assert.Equal("8", Info(master, "clients", "blocked_clients"));
        master.Hardware.IsDiskStalled = false;
        World.Run(2_000);
        Assert.Equal(72, answered);
        Assert.InRange(long.Parse(Info(replica, "persistence", "aof_buffer_length"), CultureInfo.InvariantCulture), 64 << 20, 67 << 20);

        replica.Hardware.IsDiskStalled = false;
        Assert.Equal("OK", Ask(master, "SET", "key", "last"));
        Await("the last write at the replica", () => Ask(replica, "STRLEN", "key") == "4", timeoutMs: 2_000);
    }

    [Fact]
    public void A_reply_leaves_as_soon_as_the_masters_own_file_completes_the_majority()
    {
        Start(new());
        var (master, link) = (Master, Connect(Master));
        Kill(Replicas[0]);
        var begunMs = World.Queue.NowMs;
        for (var count = 1; count <= 20; count++)
        {
            master.Hardware.IsDiskStalled = true;
            World.Queue.AfterMs(5, () => master.Hardware.IsDiskStalled = false);
            Assert.Equal($"{count}", Ask(link, "INCR", "counter"));
        }

        Assert.InRange(World.Queue.NowMs - begunMs, 100, 350);
    }
}
