using AkkaKv.Backup;
using AkkaKv.Backup.Targets;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class ClusterRestoreTargetTests(ITestOutputHelper output) : RestoreTargetTestBase(output)
{
    [Fact]
    public void A_job_that_cannot_begin_says_at_once_why_it_waits()
    {
        Start(SingleServer);
        Kill(Entry);

        var failure = Assert.Throws<BackupException>(() => Open(patienceMs: 1_000));

        Assert.Equal(BackupFailureKind.Unreachable, failure.Failure);
        Assert.Matches("^Gave up waiting for the target after 1 s: Cannot connect to .*run the command again$", failure.Message);
        Assert.Single(Tool.Log, line => line.Contains("Waiting for the target: Cannot connect to", StringComparison.Ordinal));
    }

    [Fact]
    public void The_target_of_a_copy_is_marked_and_expires_nothing_until_it_is_finished()
    {
        Start(SingleServer);
        Ask(Entry, "SET", "old", "1");
        var target = Begin();
        Do(() => target.ClearAsync(SlotSet.All, null, Never));
        Assert.True(Commit(target, "SET a 1 PXAT 5", "INCR a", "PERSIST a", "SET akkakv:copy-in-progress:{1} of-the-source").IsEmpty);

        Assert.Contains("Nothing expires", Ask(Entry, "GET", JobMarkerKeyValue.KeyOf("copy", 0)));
        var state = Inspect(Open());
        Assert.Equal((1, new UnfinishedJobMarker("copy", "from a test", null)), (state.Keys, state.Mark));

        Do(() => target.FinishAsync(Never));
        Assert.Equal(("2", "1", "no"), (Ask(Entry, "GET", "a"), Ask(Entry, "DBSIZE"), Call(Entry, "CONFIG", "GET", "import-mode")[1].Text));
    }

    [Fact]
    public void Marks_are_found_among_many_keys()
    {
        Start(SingleServer);
        var target = Begin("restore");
        for (var i = 0; i < 17_000; i++)
        {
            target.WriteString(0, BitConverter.GetBytes(i), new byte[i == 9 ? 100_000 : 1]);
        }

        Commit(target);

        Assert.True(Inspect(Open("copy")) is { Keys: 17_000, Mark.Job: "restore" });
    }

    [Fact]
    public void Clearing_takes_only_the_chosen_keys_and_also_expired_ones()
    {
        Start(SingleServer);
        var target = Begin();
        target.Write(1, Words("SET {a}1 1").View);
        Commit(target, "SET {a}1 1 PXAT 5", "SET b 1", "SET ab 1");
        var slot = KeySlot.Of("a"u8);

        Do(() => target.ClearAsync(new SlotSet([new(slot, slot)]), 0, Never));
        Do(() => target.ClearMatchingAsync("a*"u8.ToArray(), SlotSet.All, Never));

        Assert.True(Inspect(target) is { Keys: 2, Mark: not null });
        Do(() => target.FinishAsync(Never));
        Assert.Equal(["0:b", "1:{a}1"], DataOf(World).Keys);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_transaction_is_applied_once_if_it_or_its_reply_is_late(bool isReplyLate)
    {
        Start(SingleServer);
        var target = Begin();
        Process.Connections.ForEach(end => (isReplyLate ? end.Peer : end).ExtraDelayUs = 8_000_000);

        Assert.True(Commit(target, "INCR a").IsEmpty);
        World.Run(10_000);

        Assert.Equal("1", Ask(Entry, "GET", "a"));
    }

    [Theory]
    [InlineData("FLUSHALL")]
    [InlineData("CONFIG SET import-mode no")]
    public void An_idle_target_reports_a_loss_once(string accident)
    {
        Start(SingleServer);
        var target = Begin();
        Commit(target, "SET a 1");
        Ask(Entry, accident.Split(' '));
        World.Run(1_100);

        Assert.True(Commit(target).IsAll);
        Assert.True(Commit(target, "SET a 1").IsEmpty);
    }

    [Fact]
    public void After_data_loss_command_errors_are_tolerated_and_the_target_cannot_be_finished()
    {
        Start(SingleServer);
        var target = Begin();
        Commit(target, "RPUSH a 1");
        Ask(Entry, "FLUSHALL");
        Assert.True(Commit(target, "LSET a 0 2").IsAll);

        Ask(Entry, "FLUSHALL");
        Assert.Contains("stays marked", Assert.Throws<BackupException>(() => Do(() => target.FinishAsync(Never))).Message);
        Assert.NotNull(Inspect(Open()).Mark);
    }

    [Theory]
    [InlineData("copy", false)]
    [InlineData("restore", false)]
    [InlineData("copy", true)]
    public void A_run_stops_when_another_has_begun_or_promoted_the_target(string job, bool promotes)
    {
        Start(SingleServer);
        var older = Begin("copy");
        Commit(older, "INCR a");
        var newer = Open(job);
        Do(() => promotes ? newer.FinishAsync(Never) : newer.BeginAsync(Never));

        Assert.Equal(BackupFailureKind.InUse, Assert.Throws<BackupException>(() => Commit(older, "INCR a")).Failure);
        Assert.Equal(("1", promotes ? "1" : "2"), (Ask(Entry, "GET", "a"), Ask(Entry, "DBSIZE")));
    }

    [Fact]
    public void A_run_that_writes_without_a_pause_can_be_taken_over()
    {
        Start(SingleServer);
        var older = Begin();
        var writing = Process.Loop.RunAsync<bool>(async () =>
        {
            while (true)
            {
                older.Write(0, Words("INCR a").View);
                await older.MakeRoomAsync(Never);
            }
        });
        var newer = Begin();

        Assert.Equal(BackupFailureKind.InUse, Assert.Throws<BackupException>(() => Do(() => writing)).Failure);
        Assert.True(Commit(newer, "SET a 0").IsEmpty);
    }

    [Fact]
    public void A_server_that_restarts_empty_has_lost_everything()
    {
        Start(SingleServer);
        var target = Begin();
        Commit(target, "SET a 1");
        Kill(Entry);
        Restart(Entry);

        Assert.True(Commit(target, "INCR a").IsAll);
    }

    [Fact]
    public void A_restore_does_not_complete_a_value_whose_first_parts_were_lost()
    {
        Start(SingleServer);
        var target = Begin("restore");
        Commit(target, "RPUSH akkakv:restore-part:{a} 1");
        Kill(Entry);
        Restart(Entry);

        Assert.True(Commit(target, "RPUSH akkakv:restore-part:{a} 2", "RENAME akkakv:restore-part:{a} a").IsAll);
        Assert.Equal("0", Ask(Entry, "EXISTS", "a"));
    }

    [Fact]
    public void A_restore_ends_the_import_mode_of_a_copy_and_lets_a_value_expire_before_it_has_its_name()
    {
        Start(SingleServer);
        Begin("copy");
        var target = Begin("restore");
        Commit(target, "SET akkakv:restore-part:{a} 1 PXAT 5");
        AwaitReply("1", Entry, "DBSIZE");

        Assert.True(Commit(target, "RENAME akkakv:restore-part:{a} a").IsEmpty);
    }

    [Fact]
    public void A_suspended_position_is_valid_only_while_the_target_is_unchanged()
    {
        Start(SingleServer);
        var first = Begin("copy");
        Commit(first, "SET a 1");
        Do(() => first.SetCompleteAsync(true, Never));
        Do(() => first.SuspendAsync("a | b=1", Never));

        var second = Open("copy");
        Assert.True(Inspect(second).Mark is { SuspendedAt: "a | b=1", IsComplete: true });
        Do(() => second.BeginAsync(Never));
        Assert.True(Commit(second).IsEmpty);
        Assert.True(Inspect(second).Mark is { SuspendedAt: null, IsComplete: true });
        Do(() => second.SuspendAsync("later", Never));

        var third = Open("copy");
        Assert.Equal("later", Inspect(third).Mark?.SuspendedAt);
        Ask(Entry, "DEL", "a");
        Do(() => third.BeginAsync(Never));
        Assert.True(Commit(third).IsAll);
        Assert.False(Inspect(third).Mark?.IsComplete);
    }

    [Theory]
    [InlineData(0, "LSET list 0 secret", "LSET of the key \"list\" in database 0: ERR no such key")]
    [InlineData(16, "SET a secret", "akkakv.keyspace.databases")]
    [InlineData(0, "NO.SUCH a secret", "NO.SUCH")]
    public void A_refused_command_is_named_without_its_value(int database, string line, string expected)
    {
        Start(SingleServer);
        var target = Begin();
        var refusal = Assert.Throws<BackupException>(() =>
        {
            target.WriteString(1, "before"u8, "1"u8);
            target.Write(database, Words(line).View);
            Commit(target, "SET after 1");
        });

        Assert.Contains(expected, refusal.Message);
        Assert.DoesNotContain("secret", refusal.Message);
    }

    [Fact]
    public void A_full_target_refuses_data_but_can_be_cleared_and_finished()
    {
        Start(SingleServer);
        Ask(Entry, "SET", "old", "1");
        Ask(Entry, "CONFIG", "SET", "maxmemory", "1");
        var first = Begin();
        Assert.Contains("Raise its maxmemory", Assert.Throws<BackupException>(() => Commit(first, "SET a 1")).Message);
        Assert.StartsWith("OOM", Ask(Entry, "SET", JobMarkerKeyValue.KeyOf("copy", 1), "1"));

        var second = Begin();
        Do(() => second.ClearAsync(SlotSet.All, null, Never));
        Do(() => second.FinishAsync(Never));
        Assert.Equal("0", Ask(Entry, "DBSIZE"));
    }

    [Fact]
    public void A_refused_broadcast_leaves_the_target_usable()
    {
        Start(SingleServer);
        var target = Begin();
        Assert.Throws<BackupException>(() => Do(() => target.BroadcastAsync([Words("ACL SETUSER ann nonsense")], Never)));
        Do(() => target.BroadcastAsync([Words("FUNCTION DELETE gone")], Never));
        Do(() => target.BroadcastAsync([Words("ACL SETUSER ann on")], Never));

        Assert.True(Commit(target, "SET a 1").IsEmpty);
        Assert.Equal(["ann", "default"], Inspect(target).Users);
    }

    [Fact]
    public void A_target_that_stays_down_is_given_up()
    {
        Start(SingleServer);
        var target = Open(patienceMs: 1_000);
        Kill(Entry);

        Assert.Equal(BackupFailureKind.Unreachable, Assert.Throws<BackupException>(() => Do(() => target.BeginAsync(Never))).Failure);
    }
}
