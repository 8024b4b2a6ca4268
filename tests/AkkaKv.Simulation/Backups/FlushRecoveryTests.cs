using System.Text;
using AkkaKv.Backup;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>The way back from a flush for nodes that have an append-only file and take no snapshots.</summary>
public sealed class FlushRecoveryTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    private const string KeptName = "before-flush-appendonly.aof";

    private int _copies;

    [Fact]
    public void Every_write_before_a_flush_is_restored_after_more_flushes_a_rewrite_and_a_restart()
    {
        Start(WithoutSavePoints(SingleServer));
        Do(World, "SET early 1", "FLUSHALL", "MSET a 1 b 2", "SET expiring 1 EX 1000");
        Rewrite(Node(1));
        Do(World, "RPUSH list x y", "INCR a", "COPY list other DB 1", "SWAPDB 0 1", "HSET hash field value", $"SET long {new string('x', 3_000_000)}");
        var expected = DataOf(World);

        Do(World, "FLUSHDB", "FLUSHALL", "SET later 1");
        World.Run(120_000);
        Do(World, "FLUSHALL", "SET later 2");
        Rewrite(Node(1));
        Stop(Node(1));
        Restart(Node(1));
        AwaitOrder();

        RestoreFiles(new() { Replaces = true }, CopyKept(Node(1)));
        Assert.Equal(expected, DataOf(World));
        Assert.DoesNotContain(Node(1).Disk.Files, file => file.Path.EndsWith("dump.rdb", StringComparison.Ordinal));
    }

    [Fact]
    public void The_shards_are_restored_together_although_one_has_deleted_the_keys_that_it_has_moved()
    {
        Start(WithoutSavePoints(Sharded(2)));
        AwaitFeatureLevel();
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        Do(World, "MSET {b}1 moved {b}2 moved", "RPUSH {b}list x", "SET {c}1 stays", "SET {a}1 other");
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", Ask(target, "CLUSTER", "MYID")));
        AwaitReply("3", target, "CLUSTER", "COUNTKEYSINSLOT", "3300");
        Do(World, "RPUSH {b}list y");
        var expected = DataOf(World);

        Do(World, "FLUSHALL");
        AwaitOrder();

        // A replica's files serve as well as its master's.
        var replica = World.DataHosts.First(node => Info(node, "replication", "master_host") == target.Address);
        var report = RestoreFiles(new(), CopyKept(replica), CopyKept(source));
        Assert.Equal(expected, DataOf(World));
        Assert.Equal((5, 5), (report.BaseKeys, report.Keys));
    }

    [Fact]
    public void A_shard_that_loses_no_key_keeps_its_files_too_and_those_of_an_earlier_flush_are_refused()
    {
        Start(WithoutSavePoints(Sharded(2)));
        AwaitFeatureLevel();
        Do(World, "SET {a}old 1", "SET {b}old 1", "FLUSHALL");
        var outdated = CopyKept(MasterOf("shard1"));
        World.Run(70_000);
        Do(World, "SET {a}new 1", "SET {b}new 1", "COPY {a}new {a}other DB 1");
        var expected = DataOf(World);

        var link = Connect(Router);
        Assert.Equal(("OK", "OK"), (Ask(link, "SELECT", "1"), Ask(link, "FLUSHDB")));
        World.Run(1_000);

        var (first, second) = (CopyKept(MasterOf("shard1")), CopyKept(MasterOf("shard2")));
        var failure = Assert.Throws<BackupException>(() => RestoreFiles(new() { Replaces = true }, second, outdated));
        Assert.StartsWith($"{outdated} is from a flush", failure.Message);
        RestoreFiles(new() { Replaces = true }, first, second);
        Assert.Equal(expected, DataOf(World));
    }

    [Fact]
    public void Flushes_two_seconds_apart_are_not_restored_together()
    {
        Start(WithoutSavePoints(Sharded(2)));
        AwaitFeatureLevel();
        Do(World, "SET {a}old 1", "SET {a}older 1", "SET {b}old 1", "FLUSHALL");
        World.Run(2_000);

        // Only one of the shards has more keys than at the first flush, and so replaces what it has kept.
        Do(World, "SET {a}new 1", "SET {b}new 1", "SET {b}newer 1", "FLUSHALL");

        var (first, second) = (CopyKept(MasterOf("shard1")), CopyKept(MasterOf("shard2")));
        Assert.Contains("is from a flush", Assert.Throws<BackupException>(() => RestoreFiles(new() { Replaces = true }, first, second)).Message);
    }

    [Fact]
    public void A_transaction_with_a_flush_is_left_out_whole_at_the_master_and_at_a_replica()
    {
        Start(WithoutSavePoints(Sharded(1)));
        AwaitFeatureLevel();
        Do(World, "SET a old");
        var expected = DataOf(World);
        var link = Connect(Router);
        Assert.All((string[])["MULTI", "SET a new", "FLUSHALL", "SET b new", "EXEC"], line => Assert.NotEqual(NoAnswer, Ask(link, line.Split(' '))));
        AwaitOrder();

        foreach (var copy in World.DataHosts.Select(node => CopyKept(node)).ToList())
        {
            RestoreFiles(new() { Replaces = true }, copy);
            Assert.Equal(expected, DataOf(World));
        }
    }

    [Fact]
    public void Only_matching_keys_are_restored_and_a_damaged_file_is_refused()
    {
        Start(WithoutSavePoints(SingleServer));
        Do(World, "SET draft precious", "COPY draft user:1", "FLUSHALL", "SET draft new");

        var damaged = CopyKept(Node(1), text => text.Replace("precious", "precioux", StringComparison.Ordinal));
        var failure = Assert.Throws<BackupException>(() => RestoreFiles(new() { Replaces = true }, damaged));
        Assert.Equal(BackupFailureKind.Damaged, failure.Failure);
        Assert.Contains("incr.aof is damaged: wrong checksum", failure.Message);

        RestoreFiles(new() { Replaces = true, Match = "user:*"u8.ToArray() }, CopyKept(Node(1)));
        Assert.Equal(["precious", "new"], Call(Node(1), "MGET", "user:1", "draft").Items.Select(value => value.Text));
    }

    private static ClusterOptions WithoutSavePoints(ClusterOptions options) =>
        options with { AppendFsync = "everysec", DataTuning = [ClusterOptions.NoSavePoints] };

    private void Rewrite(SimulatedHost node)
    {
        Assert.False(Call(node, "BGREWRITEAOF").IsError);
        Await("the end of the rewrite", () => Info(node, "persistence", "aof_rewrite_in_progress") == "0");
    }

    /// <summary>Copies what a node has kept to the disk of the simulated backup tool, and returns the directory there.</summary>
    private string CopyKept(SimulatedHost node, Func<string, string>? change = null)
    {
        var (kept, copy) = (PathOf(node, KeptName + "/"), $"/copy{++_copies}");
        Await("the kept files", () => ReadFile(node, kept + "flush").Length > 0);
        var files = node.Disk.Snapshot().Files.Where(file => file.Path.StartsWith(kept, StringComparison.Ordinal))
            .ToDictionary(file => $"{copy}/{Path.GetFileName(file.Path)}", file => Encoding.Latin1.GetString(file.Bytes));
        Run((loop, _) => loop.OffloadAsync(() =>
        {
            loop.Machine.Disk.CreateDirectory(copy);
            foreach (var (path, text) in files)
            {
                using var file = loop.Machine.Disk.Open(path, FileMode.Create, FileAccess.Write);
                file.Write(Encoding.Latin1.GetBytes(change?.Invoke(text) ?? text), 0);
            }
        }));
        return copy;
    }
}
