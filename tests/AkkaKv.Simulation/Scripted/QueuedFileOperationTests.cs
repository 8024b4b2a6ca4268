using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>While a disk stalls, only the action that needs a file waits for it.</summary>
public sealed class QueuedFileOperationTests(ITestOutputHelper output) : StalledDiskTestBase(output)
{
    [Theory]
    [InlineData("everysec")]
    [InlineData(null)]
    public void A_failover_goes_on_without_the_disks_and_only_durable_writes_wait_for_them(string? policy)
    {
        Start(new() { AppendFsync = policy });
        var (master, replicas) = (Master, Replicas);
        World.Run(1_000);
        Array.ForEach(replicas, replica => replica.Hardware.IsDiskStalled = true);
        Kill(master);
        Await("another master", () => Master != master, timeoutMs: 5_000);
        AwaitLog(Master, "leads epoch");
        Assert.All(replicas, replica => Assert.Equal("PONG", Ask(replica, "PING")));

        var answers = Send(Master, "SET key value");
        Assert.Equal(policy is null ? 1 : 0, answers.Count);
        Repair(replicas);
        Assert.Equal(["OK"], answers);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_confirms_from_memory_only_after_its_file_says_so(bool isMaster)
    {
        Start(new());
        World.Run(1_000);
        var (master, member) = (Master, isMaster ? Master : Replicas[0]);
        Kill(Replicas[1]);

        // The command itself needs the disk. A slow one leaves time to stall it between the reply and the write of quorum.json.
        member.Hardware.BackgroundDelayMaxUs = 200_000;
        Connect(member).Call(["CONFIG", "SET", "appendonly", "no"], PatienceMs, _ => member.Hardware.IsDiskStalled = true);
        Await("the reply", () => member.Hardware.IsDiskStalled);
        member.Hardware.BackgroundDelayMaxUs = World.Options.BackgroundDelayMaxUs;

        var answers = Send(master, "SET key value");
        World.Run(1_000);
        Assert.Empty(answers);
        Repair(member);
        Assert.Equal(["OK"], answers);
    }

    [Fact]
    public void The_append_only_file_does_not_overtake_the_record_of_a_new_history()
    {
        Start(new());
        var (master, replicas) = (Master, Replicas);
        World.Run(1_000);
        Kill(master);
        List<string> unrecorded = [];
        foreach (var replica in replicas)
        {
            replica.Disk.Changed += () => unrecorded.AddRange(replica.Disk.Files
                .Where(file => file.Path.EndsWith(".incr.aof", StringComparison.Ordinal))
                .SelectMany(file => ReadFile(replica, file.Path).Split(':', ' ', '\r').Where(word => word.Length == 40).TakeLast(1))
                .Where(id => !ReadFile(replica, PathOf(replica, "quorum.json")).Contains(id, StringComparison.Ordinal)));
        }

        AwaitReply("OK", Router, "SET", "key", "value");
        Assert.Empty(unrecorded);
    }

    [Fact]
    public void A_replica_is_resynchronised_without_its_disk_and_writes_its_file_later()
    {
        Start(new() { NodesPerShard = 2, HasQuorum = false });
        var (master, replica) = (Master, Replicas[0]);
        Assert.Equal("OK", Ask(replica, "REPLICAOF", "NO", "ONE"));
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "repl-backlog-size", "16384"));
        Assert.Equal("OK", Ask(master, "SET", "key", new string('v', 1 << 20)));
        replica.Hardware.IsDiskStalled = true;
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
        AwaitReply("value", replica, "GET", "key");
        Assert.Equal("1", Info(replica, "persistence", "aof_rewrite_in_progress"));

        Repair(replica);
        Assert.Equal("0", Info(replica, "persistence", "aof_rewrite_in_progress"));
        Kill(master, replica);
        Restart(replica);
        AwaitReply("value", replica, "GET", "key");
    }

    [Theory]
    [InlineData("everysec", "the beginning of the append-only file")]
    [InlineData(null, "a change of the node's files")]
    public void A_replica_whose_disk_stalls_at_a_full_resynchronisation_says_so(string? policy, string work)
    {
        Start(new() { AppendFsync = policy });
        var (master, replica) = (Master, Replicas[0]);
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "repl-backlog-size", "16384"));
        Pause(replica);
        Ask(master, "CLIENT", "KILL", "TYPE", "replica");
        AwaitReply("OK", master, "SET", "padding", new string('v', 1 << 20));
        AwaitReply("OK", master, "SET", "padding", "");
        replica.Hardware.IsDiskStalled = true;
        Resume(replica);

        AwaitLog(replica, $"The disk does not respond: {work}");
        Assert.Equal("1", Info(replica, "replication", "slave_cannot_write"));

        Repair(replica);
        Await("the end of the report", () => Info(replica, "replication", "slave_cannot_write") != "1", timeoutMs: 2_000);
    }

    [Fact]
    public void A_known_stall_is_reported_without_a_gap_through_a_full_resynchronisation()
    {
        Start(new() { AppendFsync = "everysec" });
        var (master, replica) = (Master, Replicas[0]);
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "repl-backlog-size", "16384"));
        replica.Hardware.IsDiskStalled = true;
        AwaitReply("OK", master, "SET", "key", "value");
        Await("the report", () => Info(replica, "persistence", "disk_stalled") == "1");
        var fullCopies = Info(master, "stats", "sync_full");

        Pause(replica);
        Ask(master, "CLIENT", "KILL", "TYPE", "replica");
        AwaitReply("OK", master, "SET", "padding", new string('v', 1 << 20));
        AwaitReply("OK", master, "SET", "padding", "");
        AwaitLog(master, "The backlog on disk is deleted");
        Resume(replica);

        for (var endMs = World.Queue.NowMs + 8_000; World.Queue.NowMs < endMs; World.Run(200))
        {
            Assert.Equal("1", Info(replica, "persistence", "disk_stalled"));
        }

        Assert.NotEqual(fullCopies, Info(master, "stats", "sync_full"));
        Repair(replica);
        Await("the end of the report", () => Info(replica, "persistence", "disk_stalled") != "1", timeoutMs: 2_000);
    }

    [Theory]
    [InlineData("SAVE")]
    [InlineData("FLUSHALL")]
    [InlineData("EVAL return(redis.call('FLUSHALL')) 0")]
    [InlineData("CONFIG REWRITE")]
    public void Only_the_callers_wait(string command)
    {
        Start(OneServer);
        var server = Master;
        Assert.Equal("OK", Ask(server, "CONFIG", "SET", "save", "3600 1"));
        Assert.Equal("OK", Ask(server, "SET", "key", "value"));
        Assert.Equal("OK", Ask(server, "SAVE"));
        server.Hardware.IsDiskStalled = true;

        var (first, second) = (Send(server, command), Send(server, "SAVE"));
        Assert.Equal("OK", Ask(server, "SET", "other", "value"));
        Assert.Empty(first.Concat(second));
        Repair(server);
        Assert.Equal(["OK", "OK"], first.Concat(second));
    }

    [Fact]
    public void A_caller_gets_an_error_if_the_disk_stays_stalled()
    {
        Start(OneServer);
        Master.Hardware.IsDiskStalled = true;
        var answers = Send(Master, "SAVE");
        World.Run(31_000);
        Assert.StartsWith("MISCONF", Assert.Single(answers));
    }

    [Fact]
    public void A_disk_error_takes_its_commands_place_in_a_transaction()
    {
        Start(OneServer);
        var link = Connect(Master);
        Master.Disk.FailWrites = 1;
        foreach (var command in new[] { "MULTI", "CONFIG SET hz 20", "CONFIG REWRITE", "INCR counter" })
        {
            Ask(link, command.Split(' '));
        }

        string? replies = null;
        link.Call(["EXEC"], PatienceMs, reply => replies = reply?.ToString());
        World.Run(500);
        Assert.Matches("(?s)OK.*ERR Rewriting config file.*integer. 1", replies);
        Assert.Equal("2", Ask(link, "INCR", "counter"));
    }

    [Fact]
    public void A_flush_that_no_majority_has_is_not_acknowledged_when_the_disk_answers()
    {
        Start(new());
        var master = Master;
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "save", "3600 1"));
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
        Pause(Replicas);
        Assert.Empty(Send(master, "FLUSHALL"));
        Assert.Equal("OK", Ask(master, "SAVE"));
    }

    [Fact]
    public void A_master_that_hands_over_answers_a_flush_that_waits_for_its_disk()
    {
        Start(new() { AppendFsync = null });
        var master = Master;
        master.Hardware.IsDiskStalled = true;
        var answers = Send(Router, "FLUSHALL");
        Assert.Empty(answers);

        AwaitReply("OK", Sentinel, "SENTINEL", "FAILOVER", SimulatedClusterTopology.SingleMasterName, "COORDINATED");
        Await("the reply", () => answers.Count > 0);

        Assert.Equal(["OK"], answers);
    }

    [Fact]
    public void A_master_that_is_replaced_does_not_acknowledge_a_flush_that_waits_for_its_disk()
    {
        Start(new());
        var master = Master;
        Assert.Equal("OK", Ask(master, "CONFIG", "SET", "save", "3600 1"));
        Pause(Replicas);
        master.Hardware.IsDiskStalled = true;
        var answers = Send(master, "FLUSHALL");
        Send(master, $"REPLICAOF {Replicas[0].Address} {SimulatedClusterTopology.DataPort}");
        Repair(master);
        Assert.Equal([NoAnswer], answers);
    }
}
