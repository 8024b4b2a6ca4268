using AkkaKv.Backup;
using AkkaKv.Backup.Copying;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class CutoverTests(ITestOutputHelper output) : ClusterCopyTestBase(output)
{
    private bool IsPaused => Info(Master, "clients", "paused_actions") == "write";

    [Fact]
    public void The_source_stays_paused_for_the_given_time_and_keeps_its_master()
    {
        StartBoth(new() { AppendFsync = null });
        var master = Master;

        var report = AwaitEnd(StartCopy(Usual with { PauseMs = 20_000 }, cutsOver: true));

        Assert.Equal(KeyCount, report.Keys);
        Assert.InRange(report.PausedForMs, 0, 2_000);
        Await("the end of the pause", () => Tool.UnixMs > report.PausedUntilMs - 500);
        Assert.True(IsPaused);
        Assert.Equal("OK", Ask(master, "SET", "late", "1"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Long")]
    public void No_slot_escapes_the_pause_to_a_shard_that_had_none(bool isMoveRunning)
    {
        StartBoth(Sharded(2));
        var (source, empty) = (MasterOf("shard1"), MasterOf("shard2"));
        Assert.All(World.SentinelHosts, sentinel => Assert.Equal("OK", Ask(sentinel, "SENTINEL", "CONFIG", "SET", "balance", "no")));
        Move(empty, source);
        AwaitReply("OK", source, "SET", "a", "copied");
        var copy = StartCopy(Usual with { PauseMs = 40_000 }, cutsOver: true);
        if (isMoveRunning)
        {
            AwaitPhase(copy, "pausing");
            copy.Pause();
            Move(source, empty);
            AwaitMoment("the copied keys", () => ReadMove("state") == "replicating");
            copy.Resume();
        }

        var report = AwaitEnd(copy);
        if (!isMoveRunning)
        {
            Move(source, empty);
        }

        Await("the end of the pause", () => Tool.UnixMs > report.PausedUntilMs - 2_000);
        Assert.StartsWith("MOVED", Ask(empty, "SET", "a", "lost"));
        Assert.Equal("copied", Ask(Router, "GET", "a"));
        Assert.Contains("CLIENT PAUSE", ReadMove("message"));
        AwaitReply("copied", empty, "GET", "a");

        void Move(SimulatedHost from, SimulatedHost to) =>
            AwaitReply("OK", from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "8192", "16383", "NODE", Ask(to, "CLUSTER", "MYID"));

        string ReadMove(string field) => Call(source, "CLUSTER", "GETSLOTMIGRATIONS")[0].Field(field);
    }

    [Fact]
    public void Users_that_the_source_resends_after_a_snapshot_do_not_count_as_writes()
    {
        StartBoth(new() { AppendFsync = null });
        Assert.Equal("OK", Ask(From, "ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@read"));

        CutOver(Follow());
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_standby_follows_the_search_indexes_and_the_comparison_finds_one_that_it_has_lost()
    {
        StartBoth(target: Sharded(2));
        Assert.Equal("OK", Ask(From, "FT.CREATE", "first", "SCHEMA", "f", "TAG"));
        var copy = Follow();
        AwaitNames("first");
        Assert.Equal("OK", Ask(From, "FT.DROPINDEX", "first"));
        AwaitNames();
        Assert.Equal("OK", Ask(From, "FT.CREATE", "second", "SCHEMA", "f", "TAG"));
        AwaitNames("second");

        Assert.Equal("OK", Ask(To, "FT.DROPINDEX", "second"));
        CutOver(copy, mayRepair: true);

        AwaitToolLog("differ in their functions or search indexes");
        AwaitNames("second");

        void AwaitNames(params string[] names) =>
            Assert.All(
                Target.DataHosts, node => Await($"the indexes of {node}", () => Call(node, "FT._LIST").Items.Select(name => name.Text).SequenceEqual(names)));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Masters_of_both_sides_may_die_during_the_comparison()
    {
        StartBoth(Sharded(2), Sharded(2));
        var copy = StartCopy(cutsOver: true);
        AwaitPhase(copy, "comparing");

        Kill(World.Hosts[0], Target.Hosts[0]);
        AwaitToolLog("tried again");
        Restart(World.Hosts[0], Target.Hosts[0]);

        CutOver(copy);
    }

    [Fact]
    public void A_write_that_slips_through_the_pause_is_not_lost()
    {
        StartBoth();
        var copy = StartCopy(cutsOver: true);
        AwaitSlowComparison(copy);

        copy.Pause();
        Ask(From, "CLIENT", "UNPAUSE");
        IncrementAll();
        copy.Resume();
        Ask(To, "CONFIG", "SET", "repl-diskless-sync-delay", "0");

        CutOver(copy);
        Assert.Contains(Tool.Log, line => line.Contains("taken writes during the pause", StringComparison.Ordinal));
    }

    [Fact]
    public void A_stop_ends_the_pause()
    {
        StartBoth();
        var copy = StartCopy(cutsOver: true);
        AwaitSlowComparison(copy);

        Stop(copy);

        Assert.False(copy.GetResult().IsCutOver || IsPaused);
    }

    [Fact]
    public void A_target_that_hangs_does_not_keep_the_source_paused()
    {
        StartBoth();
        var copy = StartCopy(cutsOver: true);
        AwaitSlowComparison(copy);

        Pause(To);
        var deadlineMs = Tool.UnixMs + CutoverWritePause.StallMaxMs + 2_000;
        Await("the deadline", () => Tool.UnixMs > deadlineMs);

        Assert.False(IsPaused);
        IncrementAll();
        Resume(To);
        CutOver(copy);
    }

    [Theory]
    [InlineData("SET", "key1", "stray")]
    [InlineData("FUNCTION", "LOAD", "#!lua name=stray\nredis.register_function('f', function() end)")]
    public void What_a_client_wrote_to_the_target_is_found_and_repaired(params string[] write)
    {
        StartBoth();
        var copy = Follow();
        Ask(To, write);

        CutOver(copy, mayRepair: true);

        AwaitToolLog("differ in");
        Assert.Empty(Call(To, "FUNCTION", "LIST").Items);
    }

    [Fact]
    public void A_difference_after_the_repair_fails_the_cutover_and_names_the_slot()
    {
        StartBoth();
        var copy = Follow();
        Ask(To, "SET", "bar", "1");
        RequestCutover();
        AwaitToolLog("differ in");

        Ask(To, "SET", "foo", "1");

        AssertFails(BackupFailureKind.Different, "12182", copy);
        Assert.False(IsPaused);
    }

    /// <summary>Waits until the copy's final comparison is reading the source's snapshot, while the target cluster delays sending its own snapshot.</summary>
    private void AwaitSlowComparison(SimulatedBackupToolProcess copy)
    {
        Assert.Equal("OK", Ask(To, "CONFIG", "SET", "repl-diskless-sync-delay", "3"));
        AwaitPhase(copy, "comparing");
        Await("the source's snapshot", () => Progress.DoneBytes > 0);
        Assert.True(IsPaused);
    }
}
