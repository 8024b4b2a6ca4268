using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Stores;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

[Trait("Suite", "Core")]
public sealed class RestoreJobTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    private static readonly RestoreOptions MatchingUsers = new() { Match = "user:*"u8.ToArray(), Replaces = true };

    [Fact]
    public void A_restore_to_the_time_of_a_flush_writes_all_or_only_matching_keys_into_other_shards()
    {
        Start(SingleServer);
        var target = StartAnother(Sharded(2));
        Do(World, "SET user:flushed 1");
        var progress = new JobProgress();
        var follower = Tool.Start((loop, stop) =>
            BackupJob.FollowAsync(
                loop, AccessTo(World), new DirectoryArchiveStore(loop, Archive), new RecorderOptions(), new ArchiveOptions { IsContinuous = true },
                progress, stop));
        Await("the first point", () => progress.CompleteUntilMs is not null);
        Do(World, "FLUSHDB", "SADD a 1", "SADD b 2", "SUNIONSTORE tmp a b", "RENAME tmp user:1", "MSET user:2 old other old");
        var expected = DataOf(World);
        Do(World, "FLUSHALL");
        var flushedMs = Tool.UnixMs;
        Await("a point after the flush", () => progress.CompleteUntilMs > flushedMs);
        Stop(follower);
        var atMs = Run(async (loop, stop) =>
        {
            var reader = await ArchiveReader.OpenAsync(loop, new DirectoryArchiveStore(loop, Archive), stop);
            var newest = (await reader.FindPointsAsync(long.MaxValue, stop)).Before!;
            return (await reader.FindChainAsync(newest.Shards[0].ChainId, stop)).Events[^1].TimeMs;
        });

        Assert.True(Restore(target, new() { AtMs = atMs }).EndsBeforeFlush);
        Assert.Equal(expected, DataOf(target));

        Do(target, "DEL a", "SET other new");
        expected = DataOf(target);
        Do(target, "DEL user:1", "SET user:2 new", "SET user:3 new");
        Restore(target, MatchingUsers with { AtMs = atMs });
        Assert.Equal(expected, DataOf(target));
    }

    [Fact]
    public void A_restore_into_shards_without_a_quorum_warns_of_a_rule_between_two_slots()
    {
        Start(SingleServer);
        var target = StartAnother(Sharded(2) with { HasQuorum = false });
        AwaitFeatureLevel();
        Do(World, "TS.CREATE a", "TS.CREATE b", "TS.CREATE {a}x", "TS.CREATERULE a b AGGREGATION sum 10");
        Do(World, "TS.CREATE {a}y", "TS.CREATERULE {a}x {a}y AGGREGATION sum 10");
        Create();

        Assert.Empty(Restore(World, new() { Replaces = true, IsDryRun = true }).Warnings);
        Assert.Contains("other slots (1, such as \"a\")", Assert.Single(Restore(target, new() { IsDryRun = true }).Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_rule_between_shards_goes_on_after_a_restore_from_their_logs()
    {
        Start(Sharded(2));
        var target = StartAnother(Sharded(3));
        AwaitFeatureLevel();
        Do(World, "TS.CREATE a", "TS.CREATE b");
        Follow();
        Do(World, "TS.CREATERULE a b AGGREGATION sum 10", "TS.MADD a 1 1 a 2 2 a 10 4", "RENAME b c", "TS.DEL a 1 1", "RENAME a b", "TS.ADD b 11 8");
        Do(World, "RENAME c d", "TS.INCRBY b 1 TIMESTAMP 20");
        AwaitPoint();

        Assert.Empty(Restore(target, new()).Warnings);

        Do(target, "TS.ADD b 30 0");
        Assert.Equal(["2", "12", "9"], Call(EntryOf(target), "TS.RANGE", "d", "-", "+").Items.Select(sample => sample[1].Text));
    }

    [Fact]
    public void A_restore_into_a_cluster_with_a_catalog_needs_no_save_of_its_users()
    {
        Start(SingleServer);
        AwaitFeatureLevel();
        Do(World, "ACL SETUSER app on nopass +get");
        Create();
        Do(World, "ACL DELUSER app");
        Assert.Empty(Restore(World, new()).Warnings);

        Kill(Node(1));
        Restart(Node(1));
        AwaitReply("OK", Node(1), "AUTH", "app", "any");
    }

    [Fact]
    public void The_settings_of_the_catalog_are_restored_on_request_and_no_password_is_in_the_archive()
    {
        Start(Sharded(2));
        var target = StartAnother(Sharded(2));
        AwaitFeatureLevel();
        Do(World, "SET key value", "CONFIG SET lfu-log-factor 7 min-replicas-to-write 5 masterauth hidden");
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "save", "900 1"));
        Assert.All(World.DataHosts, node => Assert.Equal("OK", Ask(node, "CONFIG", "SET", "lfu-log-factor", "8", "hz", "20")));
        Create();
        Assert.DoesNotContain(Tool.Disk.Snapshot().Files, file => file.Bytes.AsSpan().IndexOf("hidden"u8) >= 0);

        Assert.Empty(Restore(target, new()).Settings);
        Restore(target, new() { Replaces = true, WithSettings = true, IsDryRun = true });
        AssertSettings("10", "0");
        var report = Restore(target, new() { Replaces = true, WithSettings = true });

        Assert.Equal(["lfu-log-factor", "min-replicas-to-write", "save"], report.Settings.Order());
        Assert.Empty(report.Warnings);
        SimulatedHost[] nodes = [.. target.DataHosts];
        Stop(nodes[^1]);
        Restart(nodes[^1]);
        AwaitReply("PONG", nodes[^1], "PING");
        AssertSettings("7", "5");
        Assert.Equal("900 1", ValueAt(nodes[^1], "save"));

        string ValueAt(SimulatedHost node, string name) => Call(node, "CONFIG", "GET", name)[1].Text;

        void AssertSettings(string factor, string replicas) => Assert.All(target.DataHosts, node =>
            Assert.Equal((factor, replicas, "10"), (ValueAt(node, "lfu-log-factor"), ValueAt(node, "min-replicas-to-write"), ValueAt(node, "hz"))));
    }

    [Fact]
    public void A_restore_waits_for_its_target_and_says_that_users_are_unsaved_without_an_ACL_file()
    {
        StartWithoutCatalog(SingleServer);
        Do(World, "ACL SETUSER app on nopass +get");
        Create();
        Do(World, "ACL DELUSER app");
        Assert.StartsWith("The target uses no ACL file", Assert.Single(Restore(World, new()).Warnings), StringComparison.Ordinal);

        Kill(Node(1));
        var progress = new JobProgress();
        StartRestore(World, new(), progress);
        World.Run(5_000);
        Assert.True(progress.IsWaitingForTarget);

        Restart(Node(1));
        Await("the connection to the target", () => !progress.IsWaitingForTarget);
    }

    [Fact]
    public void Search_indexes_reach_every_shard_and_those_of_the_target_go_only_when_it_is_replaced()
    {
        Start(SingleServer);
        Do(World, "FT.CREATE saved SKIPINITIALSCAN SCHEMA color TAG", "FT.ALIASADD current saved", "HSET a color red", "HSET b color red");
        Create();
        var target = StartAnother(Sharded(2));
        Do(target, "FT.CREATE own SCHEMA f TAG");

        // The second run of a restore first removes what the first has written.
        StartRestoreUntilItWrites(target, new()).Kill();
        Assert.Equal(1, Restore(target, new()).Indexes);
        AssertNames("own", "saved");
        Assert.Equal(2, Call(EntryOf(target), "FT.SEARCH", "current", "@color:{red}", "NOCONTENT")[0].Integer);

        Restore(target, new() { Replaces = true });
        AssertNames("saved");

        var path = Save("/dump.rdb");
        Do(World, "FT.DROPINDEX saved");
        RestoreFiles(new() { Replaces = true }, path);
        Assert.Equal(2, Call(Node(1), "FT.SEARCH", "current", "@color:{red}", "NOCONTENT")[0].Integer);

        void AssertNames(params string[] names) =>
            Assert.All(
                target.DataHosts, node => Await($"the indexes of {node}", () => Call(node, "FT._LIST").Items.Select(name => name.Text).SequenceEqual(names)));
    }

    [Fact]
    public void The_backup_of_a_half_restored_cluster_is_restored_only_by_its_time_and_with_a_warning()
    {
        Start(SingleServer);
        Do(World, "SET akkakv:restore-incomplete:{1} interrupted");
        Create();

        var target = StartAnother(SingleServer);
        Assert.Equal(BackupFailureKind.Damaged, Assert.Throws<BackupException>(() => Restore(target, new())).Failure);
        Assert.Contains("middle of a restore", Restore(target, new() { AtMs = Tool.UnixMs }).Warnings[^1]);
    }

    [Fact]
    public void An_interrupted_in_place_restore_can_be_rerun_after_the_follower_has_archived_its_partial_state()
    {
        Start(SingleServer);
        Call(Node(1), ["MSET", .. Enumerable.Range(0, 40_000).Select(number => $"{number}")]);
        Follow();
        StartRestoreUntilItWrites(World, new() { Replaces = true }).Kill();
        AwaitPoint();
        Assert.InRange(Call(Node(1), "DBSIZE").Integer, 1, 19_999);

        Assert.Equal(20_000, Restore(World, new() { Replaces = true }).Keys);
        AwaitPoint();
        Assert.Empty(Restore(World, new() { Replaces = true, IsDryRun = true }).Warnings);
    }

    [Fact]
    public void Users_and_functions_are_added_and_only_replace_overwrites_or_removes_them()
    {
        Start(SingleServer);
        var target = StartAnother(SingleServer with { HasPassword = true });
        Do(World, "SET a 1", "ACL SETUSER new on >secret ~a* +get (~b* +set)", "ACL SETUSER both on nopass ~source");
        Do(target, "ACL SETUSER both on nopass ~target");
        foreach (var (cluster, name) in ((ClusterSimulation, string)[])[(World, "theirs"), (target, "ours")])
        {
            AwaitReply(name, EntryOf(cluster), "FUNCTION", "LOAD", $"#!lua name={name}\nredis.register_function('{name}', function() end)");
        }

        Create();

        var report = Restore(target, new());
        Assert.Equal(["new"], report.Users);
        Assert.Equal(["both", "default"], report.SkippedUsers.Select(user => user.Split(' ')[0]));
        Assert.Equal(Rules(World, "new"), Rules(target, "new"));
        Assert.Equal(2, Call(EntryOf(target), "FUNCTION", "LIST").Items.Count);

        Assert.Equal(["both", "new"], Restore(target, new() { Replaces = true }).Users);
        Assert.Equal(Rules(World, "both"), Rules(target, "both"));
        Assert.Single(Call(EntryOf(target), "FUNCTION", "LIST").Items);

        string Rules(ClusterSimulation cluster, string user) => string.Join(' ', Call(EntryOf(cluster), "ACL", "GETUSER", user).Items.Skip(2));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Many_users_are_restored_without_a_round_of_the_sentinels_for_each(int shards)
    {
        Start(SingleServer);
        var target = StartAnother(Sharded(shards));
        Do(World, [.. Enumerable.Range(0, 250).Select(number => $"ACL SETUSER tenant{number} on >secret ~{number}:* +@all")]);
        Create();
        Await("the catalog", () => target.DataHosts.All(node => Info(node, "replication", "feature_level") == $"{FeatureLevels.Supported}"));
        var startMs = World.Queue.NowMs;

        Assert.Equal(250, Restore(target, new()).Users.Count);

        Assert.InRange(World.Queue.NowMs - startMs, 0, 300);
        Await("the users at every node", () => target.DataHosts.All(node => Call(node, "ACL", "USERS").Items.Count == 251));
    }

    [Fact]
    public void An_interrupted_restore_lets_only_the_same_kind_of_restore_remove_keys()
    {
        Start(SingleServer);
        Do(World, "MSET user:1 old other old");
        Create();
        Do(World, "MSET user:1 new other new");
        Assert.Equal(BackupFailureKind.InUse, Assert.Throws<BackupException>(() => Restore(World, new())).Failure);
        Assert.Equal(2, Restore(World, new() { Replaces = true, IsDryRun = true }).BaseKeys);

        StartRestoreUntilItWrites(World, MatchingUsers).Kill();

        foreach (var other in (RestoreOptions[])[new(), new() { Match = "*"u8.ToArray() }])
        {
            Assert.Contains("unfinished restore", Assert.Throws<BackupException>(() => Restore(World, other)).Message);
        }

        // An unfinished restore leaves a marker key on its target server. Restoring a backup of that server must leave the marker key out.
        Assert.Equal(Call(Node(1), "DBSIZE").Integer - 1, RestoreFiles(new() { Replaces = true, IsDryRun = true }, Save("/marked.rdb")).BaseKeys);
        Assert.Equal(2, Restore(World, MatchingUsers with { Replaces = false }).Keys);
        Assert.Equal(["old", "new"], Call(Node(1), "MGET", "user:1", "other").Items.Select(value => value.Text));
    }

    [Fact]
    public void Of_two_files_the_one_with_more_keys_of_a_slot_wins_and_expired_keys_are_left_out()
    {
        Start(SingleServer);
        Do(World, "MSET {a}1 owner {a}2 owner {b}1 leftover", "SET expiring 1 EX 5");
        var first = Save("/first.rdb");
        Do(World, "FLUSHALL", "MSET {a}1 leftover {b}1 owner {b}2 owner");
        var second = Save("/second.rdb");
        World.Run(6_000);

        var report = RestoreFiles(new() { Replaces = true }, first, second);

        Assert.Equal((4, 1), (report.Keys, report.ExpiredKeys));
        Assert.Contains("same slots", Assert.Single(report.Warnings));
        Assert.All(Call(Node(1), "MGET", "{a}1", "{a}2", "{b}1", "{b}2").Items, value => Assert.Equal("owner", value.Text));
    }

    [Fact]
    public void A_damaged_or_missing_file_is_refused_by_name_before_anything_is_written()
    {
        Start(SingleServer);
        Do(World, "SET a old");
        var sound = Save("/sound.rdb");
        string[] unusable = [Save("/cut.rdb", bytes => bytes[..^3]), Save("/changed.rdb", bytes => [.. bytes[..^10], (byte)'x', .. bytes[^9..]]),
            "/missing.rdb"];
        Do(World, "SET a new");
        var expected = DataOf(World);

        foreach (var path in unusable)
        {
            var failure = Assert.Throws<BackupException>(() => RestoreFiles(new() { Replaces = true }, sound, path));
            Assert.Equal(BackupFailureKind.Damaged, failure.Failure);
            Assert.Contains(path, failure.Message);
        }

        Assert.Equal(expected, DataOf(World));
    }

    /// <summary>Runs SAVE on the server, and copies the resulting RDB file to the disk of the simulated backup tool.</summary>
    private string Save(string path, Func<byte[], byte[]>? change = null)
    {
        Do(World, "SAVE");
        var bytes = Encoding.Latin1.GetBytes(ReadFile(Node(1), PathOf(Node(1), "dump.rdb")));
        Run((loop, _) => loop.OffloadAsync(() =>
        {
            using var file = loop.Machine.Disk.Open(path, FileMode.Create, FileAccess.Write);
            file.Write(change?.Invoke(bytes) ?? bytes, 0);
        }));
        return path;
    }
}
