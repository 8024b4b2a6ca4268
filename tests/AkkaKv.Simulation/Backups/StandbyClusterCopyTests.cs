using AkkaKv.Backup;
using AkkaKv.Backup.Copying;
using AkkaKv.Platform;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class StandbyClusterCopyTests(ITestOutputHelper output) : ClusterCopyTestBase(output)
{
    [Fact]
    public void A_shard_that_gets_its_keys_after_its_base_has_not_lost_data()
    {
        StartBoth(Sharded(2));
        Move(Node(4), Node(1), firstSlot: 8192);
        var copy = Follow();
        World.Run(1_000);

        Move(Node(1), Node(4), firstSlot: 0);

        CutOver(copy);

        void Move(Clusters.SimulatedHost from, Clusters.SimulatedHost to, int firstSlot)
        {
            AwaitReply("OK", from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{firstSlot}", "16383", "NODE", Ask(to, "CLUSTER", "MYID"));
            World.Run(2_000);
        }
    }

    [Theory]
    [InlineData(false, "10")]
    [InlineData(true, "8")]
    public void The_settings_of_the_catalog_are_copied_on_request(bool withSettings, string expected)
    {
        StartBoth(Sharded(2));
        AwaitFeatureLevel();
        Assert.Equal("OK", Ask(From, "CONFIG", "SET", "lfu-log-factor", "7"));
        var copy = Follow(Usual with { WithSettings = withSettings });
        Assert.Equal("OK", Ask(From, "CONFIG", "SET", "lfu-log-factor", "8"));
        World.Run(3_000);

        CutOver(copy);

        Assert.All(Target.DataHosts, node => Assert.Equal(expected, Call(node, "CONFIG", "GET", "lfu-log-factor")[1].Text));
    }

    [Fact]
    public void Protection_from_eviction_is_copied_without_request()
    {
        StartBoth(Sharded(2));
        var copy = Follow();
        AwaitReply("OK", From, "EVICTION", "PROTECT", "PREFIX", "job:");
        World.Run(3_000);

        CutOver(copy);

        Assert.All(Target.DataHosts, node => Assert.Equal("prefix job:", Info(node, "memory", "maxmemory_protected")));
    }

    [Fact]
    public void Settings_that_are_not_copied_are_listed_before_the_cutover()
    {
        StartBoth(Sharded(1) with { DataTuning = ["keyspace.eviction.policy=allkeys-lru", "keyspace.databases=32"] });
        AwaitFeatureLevel();
        Assert.Equal("OK", Ask(From, "CONFIG", "SET", "lfu-log-factor", "7"));

        Follow(Usual with { WithSettings = true });

        AwaitToolLog("databases will differ");
        AwaitToolLog("maxmemory-policy will differ: it is \"allkeys-lru\" at the source, and \"noeviction\" at the target");
        Assert.DoesNotContain(Tool.Log, line => line.Contains("lfu-log-factor", StringComparison.Ordinal));
    }

    [Fact]
    public void A_target_with_keys_is_refused_unless_it_may_be_replaced()
    {
        StartBoth();
        Ask(To, "SET", "mine", "1");

        AssertFails(BackupFailureKind.InUse, "--replace", StartCopy());

        Assert.Equal("1", Ask(To, "DBSIZE"));
        CutOver(Follow(Usual with { Replaces = true }));
    }

    [Fact]
    public void A_cluster_is_not_copied_into_itself_by_another_address()
    {
        Start(SingleServer with { Routers = 1 });

        AssertFails(BackupFailureKind.Usage, "same cluster", StartCopy(Usual with { Replaces = true }, to: Master));
    }

    [Fact]
    public void A_work_directory_serves_one_copy_and_keeps_other_files()
    {
        StartBoth();
        OnDisk(disk => disk.CreateDirectory("/copy"));
        OnDisk(disk => disk.WriteAllBytes("/copy/notes", "mine"u8));
        var copy = Follow();
        RequestCutover();

        AssertFails(BackupFailureKind.InUse, "--work-dir", StartCopy());

        Assert.True(AwaitEnd(copy).IsCutOver);
        OnDisk(disk => Assert.True(disk.FileExists("/copy/notes") && disk.ListDirectories("/copy").Length == 0));
    }

    [Fact]
    public void A_stopped_copy_continues_without_copying_again()
    {
        StartBoth();
        var first = Follow();
        Stop(first);
        Assert.False(first.GetResult().IsCutOver);
        IncrementAll();

        var second = StartCopy();
        AwaitMoment("the next point", () => Progress.Phase is "following" or "loading");

        Assert.Equal(("following", "1"), (Progress.Phase, Info(From, "stats", "sync_full")));
        CutOver(second);
    }

    [Fact]
    public void A_copy_starts_over_after_a_crash_and_with_a_damaged_work_archive()
    {
        StartBoth();
        Follow().Kill();
        Ask(From, "DEL", "key0");
        Stop(Follow());
        IncrementAll();
        OnDisk(disk => Damage(disk, "/copy"));

        CutOver(Follow());

        AwaitToolLog("Copying all keys again");

        static void Damage(IDisk disk, string directory)
        {
            Array.ForEach(disk.ListFiles(directory), file => disk.WriteAllBytes(file, []));
            Array.ForEach(disk.ListDirectories(directory), inner => Damage(disk, inner));
        }
    }

    [Fact]
    public void User_changes_are_copied_and_the_target_keeps_its_own_users()
    {
        StartBoth();
        Ask(To, "ACL", "SETUSER", "local");
        Ask(From, "ACL", "SETUSER", "old");
        var copy = Follow();

        Ask(From, "ACL", "DELUSER", "old");
        Ask(From, "ACL", "SETUSER", "new");
        CutOver(copy);

        Assert.Equal(["default", "local", "new"], Call(To, "ACL", "USERS").Items.Select(name => name.Text).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_change_of_one_user_sends_no_other_user_again()
    {
        StartBoth();
        Ask(From, "ACL", "SETUSER", "changed");
        Ask(From, "ACL", "SETUSER", "unchanged");
        Follow();
        Ask(To, "CONFIG", "RESETSTAT");

        Ask(From, "ACL", "SETUSER", "changed", "on", "nopass");

        AwaitReply("OK", To, "AUTH", "changed", "any");
        Assert.Contains("cmdstat_acl|setuser:calls=1,", Ask(To, "INFO", "commandstats"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_source_that_comes_back_empty_does_not_empty_the_standby()
    {
        StartBoth();
        var copy = Follow();

        Kill(From);
        Restart(From);
        AwaitReply("OK", From, "SET", "first", "1");

        AssertFails(BackupFailureKind.InUse, "lost its data", copy);
        AssertFails(BackupFailureKind.InUse, "lost its data", StartCopy());
        AssertFails(BackupFailureKind.InUse, "lost its data", StartCopy(Usual with { Replaces = true }));
        Assert.Equal("1", Ask(To, "GET", "key0"));
        CutOver(Follow(Usual with { Replaces = true, Forces = true }));
    }

    [Fact]
    public void A_rewritten_configuration_does_not_keep_the_import_mode()
    {
        StartBoth();
        var copy = Follow();
        Assert.Equal("OK", Ask(To, "CONFIG", "REWRITE"));
        CutOver(copy);

        Kill(To);
        Restart(To);
        AwaitReply("PONG", To, "PING");
        Assert.Equal("no", Call(To, "CONFIG", "GET", "import-mode")[1].Text);
    }

    [Fact]
    public void A_target_without_marks_and_keys_is_not_promoted()
    {
        StartBoth();

        AssertFails(BackupFailureKind.InUse, "--force", Tool.Start((loop, stop) => CopyJob.PromoteAsync(loop, AccessTo(To), stop)));
    }

    [Fact]
    public void A_flush_of_the_source_is_copied()
    {
        StartBoth();
        var copy = Follow();

        Ask(From, "FLUSHALL");

        Assert.Equal(0, CutOver(copy).Keys);
    }

    [Fact]
    public void A_promotion_ends_the_copy_and_keeps_the_data()
    {
        StartBoth();
        var copy = Follow();
        Kill(From);

        Run((loop, stop) => CopyJob.PromoteAsync(loop, AccessTo(To), stop));

        AssertFails(BackupFailureKind.InUse, "promotion", copy);
        Assert.Equal(($"{KeyCount}", "no"), (Ask(To, "DBSIZE"), Call(To, "CONFIG", "GET", "import-mode")[1].Text));
    }

    [Fact]
    public void A_standby_in_the_middle_of_a_rebuild_is_promoted_only_by_force()
    {
        StartBoth();
        Follow().Kill();
        var copy = StartCopy();
        AwaitMoment("the load", () => Progress is { Phase: "loading", DoneBytes: > 0 });
        copy.Kill();

        AssertFails(BackupFailureKind.InUse, "--force", Tool.Start((loop, stop) => CopyJob.PromoteAsync(loop, AccessTo(To), stop)));

        Run((loop, stop) => CopyJob.PromoteAsync(loop, AccessTo(To), acceptsIncomplete: true, acceptsDataLoss: false, stop));
        Assert.Equal("no", Call(To, "CONFIG", "GET", "import-mode")[1].Text);
    }

    private void OnDisk(Action<IDisk> work) => Run((loop, _) => loop.OffloadAsync(() => work(loop.Machine.Disk)));
}
