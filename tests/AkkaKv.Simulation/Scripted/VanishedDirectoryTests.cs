using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A node whose directory has gone away records nothing, because the directory may come back with its old files.</summary>
public sealed class VanishedDirectoryTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string Gone = "is gone or has been replaced";

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_replica_that_cannot_weaken_its_claim_confirms_nothing_until_its_directory_is_back(bool isResynchronised, bool leavesMountPoint)
    {
        Start(new());
        var (master, replica, other) = (Master, Replicas[0], Replicas[1]);
        World.Run(3_000);
        TakeAway(replica, leavesMountPoint);
        if (isResynchronised)
        {
            Assert.Equal("OK", Ask(master, "CONFIG", "SET", "repl-backlog-size", "16384"));
            Pause(replica);
            Ask(master, "CLIENT", "KILL", "TYPE", "replica");
            AwaitReply("OK", master, "SET", "padding", new string('v', 1 << 20));
            AwaitReply("OK", master, "SET", "padding", "");
            Resume(replica);
        }
        else
        {
            Assert.Equal("OK", Ask(replica, "CONFIG", "SET", "appendonly", "no"));
        }

        World.Run(3_000);
        Kill(other);
        Assert.NotEqual("OK", Ask(master, "SET", "key", "value"));
        Assert.Contains(Gone, Info(replica, "replication", "quorum_problem"));
        AssertNothingWritten(replica, leavesMountPoint);

        BringBack(replica, leavesMountPoint);
        AwaitReply("OK", Router, "SET", "key", "value");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_sentinel_does_not_save_its_state_in_another_directory(bool leavesMountPoint)
    {
        Start(new());
        TakeAway(Sentinel, leavesMountPoint);
        Assert.StartsWith("ERR Failed to save", Ask(Sentinel, "SENTINEL", "FLUSHCONFIG"));
        AwaitLog(Sentinel, Gone);
        AssertNothingWritten(Sentinel, leavesMountPoint);

        BringBack(Sentinel, leavesMountPoint);
        AwaitReply("OK", Sentinel, "SENTINEL", "FLUSHCONFIG");
    }

    [Theory]
    [InlineData("SAVE")]
    [InlineData("CONFIG REWRITE")]
    public void A_command_does_not_report_a_file_as_saved_on_an_empty_mount_point(string command)
    {
        Start(new());
        var replica = Replicas[0];
        TakeAway(replica, leavesMountPoint: true);
        Assert.StartsWith("ERR", Ask(replica, command.Split(' ')));
        AssertNothingWritten(replica, leavesMountPoint: true);
    }

    [Theory]
    [InlineData("everysec", "")]
    [InlineData("always", "")]
    [InlineData("everysec", "/appendonlydir")]
    public void A_replica_whose_files_were_moved_to_another_file_system_and_back_does_not_count(string fsync, string subdirectory)
    {
        Start(new() { AppendFsync = fsync });
        var (master, replica, other) = (Master, Replicas[0], Replicas[1]);
        AwaitReply("OK", Router, "SET", "key", "old");
        World.Run(3_000);
        var (moved, copy) = (replica.Directory + subdirectory, replica.Disk.Snapshot());
        replica.Disk.Mount().DeleteDirectory(moved, recursive: true);
        Kill(other);
        Assert.Equal("OK", Ask(master, "SET", "key", "new"));
        Kill(master);
        Kill(replica);

        replica.Disk.Restore(copy, path => path.StartsWith(moved, StringComparison.Ordinal));
        Restart(replica);
        Restart(other);
        AwaitLog(replica, "its files are a copy");
        World.Run(20_000);
        Restart(master);
        AwaitReply("new", Router, "GET", "key");
    }

    [Theory]
    [InlineData(false, "has every write that it ever confirmed")]
    [InlineData(true, "may not have every write")]
    public void A_rewrite_replaces_a_removed_append_only_directory_and_only_the_new_one_counts(bool isOldOnePutBack, string verdict)
    {
        Start(new());
        var replica = Replicas[0];
        var (disk, directory) = (replica.Disk.Mount(), replica.Directory + "/appendonlydir");
        AwaitReply("OK", Router, "SET", "key", "old");
        World.Run(3_000);
        disk.MoveDirectory(directory, "/away");
        Ask(replica, "BGREWRITEAOF");
        AwaitLog(replica, "rewrite finished successfully");
        AwaitReply("OK", Router, "SET", "key", "new");
        World.Run(3_000);
        Kill(replica);
        if (isOldOnePutBack)
        {
            disk = replica.Disk.Mount();
            disk.DeleteDirectory(directory, recursive: true);
            disk.MoveDirectory("/away", directory);
        }

        Restart(replica);

        AwaitLog(replica, verdict);
    }

    private static void TakeAway(SimulatedHost host, bool leavesMountPoint)
    {
        var disk = host.Disk.Mount();
        disk.MoveDirectory(host.Directory, "/away");
        if (leavesMountPoint)
        {
            disk.CreateDirectory(host.Directory);
        }
    }

    private static void BringBack(SimulatedHost host, bool leavesMountPoint)
    {
        var disk = host.Disk.Mount();
        if (leavesMountPoint)
        {
            disk.DeleteDirectory(host.Directory);
        }

        disk.MoveDirectory("/away", host.Directory);
    }

    private static void AssertNothingWritten(SimulatedHost host, bool leavesMountPoint)
    {
        Assert.Equal(leavesMountPoint, host.Disk.Mount().DirectoryExists(host.Directory));
        Assert.DoesNotContain(host.Disk.Files, file => file.Path.StartsWith(host.Directory + "/", StringComparison.Ordinal));
    }
}
