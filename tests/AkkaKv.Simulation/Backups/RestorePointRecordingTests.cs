using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class RestorePointRecordingTests(ITestOutputHelper output) : BackupRecorderTestBase(output)
{
    [Fact]
    public void An_ordered_point_preserves_write_order_across_shards_and_holds_are_rate_limited()
    {
        Start(TwoMasters);
        DelayRequests(Node(2), 7);
        Follow();
        var client = Connect(Router);
        void Alternate(bool isFirst) => client.Call(["INCR", isFirst ? "{b}first" : "{a}second"], PatienceMs, _ => Alternate(!isFirst));

        Alternate(isFirst: true);
        World.Run(2_000);

        var leads = Archive.Points.ToLookup(point => point.IsOrdered, point => Archive.Count(point, "first") - Archive.Count(point, "second"));
        Assert.All(leads[true], lead => Assert.InRange(lead, 0, 1));
        Assert.InRange(leads[true].Count(), 3, 7);
        Assert.Contains(leads[false], lead => lead < 0);
    }

    [Fact]
    public void A_single_backup_over_a_slow_link_advises_a_longer_pause_and_succeeds_with_it()
    {
        Start(TwoMasters);
        DelayRequests(Node(2), 30);

        Assert.Contains("--max-pause", Assert.Throws<BackupException>(() => AwaitEnd(StartOnce())).Message);
        Assert.Empty(Archive.Points);
        Assert.True(AwaitEnd(StartOnce(new() { HoldMs = 50 })).IsOrdered);
        Assert.False(AwaitEnd(StartOnce(new() { HoldMs = 0 })).IsOrdered);
        Assert.Equal(2, Archive.Points.Count);
    }

    [Fact]
    public void A_single_backup_survives_the_death_of_a_master()
    {
        Start(Sharded(2));
        Archive.IsStalled = true;
        var backup = StartOnce();
        Await("both snapshots", () => Archive.Chains.Count == 2);

        Kill(Node(1));
        Archive.IsStalled = false;

        Assert.True(AwaitEnd(backup).IsOrdered);
        Assert.StartsWith("user default", Assert.Single(Assert.Single(Archive.Points).Users));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_single_backup_gives_up_on_a_shard_that_stays_down_and_logs_it_once()
    {
        Start(TwoMasters);
        Kill(Node(2));

        var failure = Assert.Throws<BackupException>(() => AwaitEnd(StartOnce()));

        Assert.Equal(BackupFailureKind.Unreachable, failure.Failure);
        Assert.Contains(Node(2).Address, failure.Message);
        Assert.Distinct(Tool.Log);
    }

    [Fact]
    public void A_frozen_shard_stops_the_points_but_not_the_other_logs()
    {
        Start(TwoMasters);
        Follow();
        Pause(Node(2));
        World.Run(200);
        var points = Archive.Points.Count;

        Assert.Equal("OK", Ask(Node(1), "SET", "b", "meanwhile"));
        Await("the write in the log", () => Archive.HasLogged("meanwhile"), timeoutMs: 1_000);

        Assert.Equal(points, Archive.Points.Count);
        Resume(Node(2));
        Assert.Equal(1, Archive.Count(AwaitPoint(), "meanwhile"));
    }

    [Fact]
    public void Points_follow_the_slots_to_a_new_shard_and_away_from_a_drained_one()
    {
        Start(TwoMasters);
        Follow();

        new SessionFaultInjector(World).Grow();
        Await("a point of three shards", () => Archive.Points[^1] is { Shards.Count: 3, IsOrdered: true });
        AwaitReply("OK", Node(2), "CLUSTER", "LEAVE", "ON");
        Await("a point of two shards", () => Archive.Points[^1].Shards.Count == 2);
        Kill(Node(2));

        Assert.Equal(2, AwaitPoint().Shards.Count);
    }

    [Fact]
    public void Times_increase_when_the_clock_is_set_back()
    {
        Start(SingleServer);
        Follow();

        Tool.Hardware.DateErrorMs -= 60_000;
        World.Run(1_000);

        Assert.InRange(Archive.Points.Count, 9, 13);
    }

    [Fact]
    public void A_flush_is_dated_between_the_points_around_it_although_the_clocks_differ()
    {
        Start(SingleServer);
        Tool.Hardware.DateErrorMs = 3_600_000;
        Follow(new() { PointIntervalMs = 1_000 });
        World.Run(400);
        var (client, beforeMs) = (Connect(Node(1)), Tool.UnixMs);
        Ask(client, "CLIENT", "SETNAME", "careless");
        Ask(client, "FLUSHALL");
        var afterMs = Tool.UnixMs;
        AwaitPoint();

        var flush = Assert.Single(Archive.Chains[0].Facts.Events);
        Assert.Contains("careless", flush.Client);
        Assert.InRange(flush.TimeMs, beforeMs - 2, afterMs + 2);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(40)]
    [InlineData(80)]
    [InlineData(120)]
    public void A_flush_that_overtakes_a_checkpoint_is_not_dated_after_its_point(int afterMs)
    {
        Start(SingleServer);
        DelayRequests(Node(1), 80);
        Follow();
        World.Run(afterMs);

        Ask(Node(1), "FLUSHALL");
        AwaitPoint();

        var flush = Assert.Single(Archive.Chains[0].Facts.Events);
        Assert.All(Archive.Points, point => Assert.Equal(point.TimeMs < flush.TimeMs ? 0 : 1, Archive.Count(point, "FLUSHALL")));
    }

    [Fact]
    public void A_checkpoint_delayed_in_the_network_does_not_backdate_a_later_write_or_flush()
    {
        Start(SingleServer);
        var follower = Follow();
        foreach (var connection in follower.Connections)
        {
            connection.Stall(4_000_000);
        }

        World.Run(3_500);

        var beforeMs = Tool.UnixMs;
        Ask(Node(1), "FLUSHALL");
        AwaitPoint();

        Assert.All(Archive.Points.Where(point => point.TimeMs < beforeMs), point => Assert.Equal(0, Archive.Count(point, "FLUSHALL")));
        Assert.InRange(Assert.Single(Archive.Chains[0].Facts.Events).TimeMs, beforeMs - 2, beforeMs + 10);
    }

    [Fact]
    public void Each_point_has_the_users_and_settings_of_exactly_the_transactions_whose_writes_it_has()
    {
        const int Transactions = 40;
        Start(new ClusterOptions());
        AwaitFeatureLevel();
        Follow(new RecorderOptions { PointIntervalMs = 5 });
        var client = Connect(Router);

        for (var number = 1; number <= Transactions; number++)
        {
            Ask(client, "MULTI");
            Ask(client, "ACL", "DELUSER", $"user{number - 1}");
            Ask(client, "ACL", "SETUSER", $"user{number}");
            Ask(client, "CONFIG", "SET", "lfu-log-factor", $"{number}");
            Ask(client, "INCR", "changes");
            Assert.Equal(number, Call(client, "EXEC")[3].Integer);
        }

        Assert.Equal(Transactions, Archive.Count(AwaitPoint(), "changes"));
        Assert.All(Archive.Points, point =>
        {
            var number = Archive.Count(point, "changes");
            Assert.Equal(number == 0 ? ["default"] : ["default", $"user{number}"], point.Users.Select(line => line.Split(' ')[1]));
            Assert.Equal(number == 0 ? [] : [$"lfu-log-factor {number}"], point.Settings);
        });
    }

    [Fact]
    public void A_missing_permission_fails_the_start_unless_it_is_for_the_users()
    {
        Start(SingleServer);
        var access = new ServerConnectionOptions { Address = AccessTo(World).Address, User = "backup", Password = "secret" };
        AwaitReply("OK", Node(1), "ACL", "SETUSER", "backup", "on", ">secret", "+info", "+checkpoint", "+replconf");

        var failure = Assert.Throws<BackupException>(() => Run((loop, stop) => CreateRecorder(loop, access).FollowAsync(stop)));
        Assert.Equal(BackupFailureKind.Denied, failure.Failure);

        Tool.Log.Clear();
        Ask(Node(1), "ACL", "SETUSER", "backup", "+psync");
        Assert.Empty(Run((loop, stop) => CreateRecorder(loop, access).RecordOnceAsync(stop)).Users);
        Assert.Single(Tool.Log, line => line.Contains("ACL LIST", StringComparison.Ordinal));
    }

    [Fact]
    public void An_address_without_a_server_fails_the_start()
    {
        Start(SingleServer);
        Kill(Node(1));

        var follower = StartFollowing();
        Await("the failure", () => follower.HasEnded, timeoutMs: 5_000);

        Assert.True(Assert.IsType<BackupException>(follower.Thrown).IsTransient);
    }
}
