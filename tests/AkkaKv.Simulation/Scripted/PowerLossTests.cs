using System.Globalization;
using System.Text;
using AkkaKv.DataNode.Durability;
using AkkaKv.Node.Health;
using AkkaKv.Replication;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Machines;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>All machines of <c>akkakv start</c> lose power.</summary>
public sealed class PowerLossTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const int Keys = 20;

    private MachineOperator Operator => field ??= new MachineOperator(World);

    private SimulatedHost[] All => [.. World.DataHosts];

    private long UnixSeconds => MachineClocksAndSpeed.Origin.AddMilliseconds(World.Queue.NowMs).ToUnixTimeSeconds();

    [Theory]
    [Trait("Suite", "Core")]
    [InlineData(1)]
    [InlineData(3)]
    public void The_cluster_resumes_and_says_from_when_writes_may_be_missing(int machines)
    {
        Form(machines);
        Write("recent");
        var cutAt = UnixSeconds;
        Write("last");
        CutPower(All);
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("old"));
        Assert.NotEqual(Keys, Count("last"));
        Assert.InRange(WritesMissingFrom(), cutAt - 3, cutAt);
        Assert.True(World.Monitoring.InfoOf(Node(1))!.Quorum!.Epoch >= EpochGeneration.Length);
        var time = DateTimeOffset.FromUnixTimeSeconds(WritesMissingFrom()).ToString("u", CultureInfo.InvariantCulture);
        Assert.All(All, host => AwaitLog(host, $"Writes from {time} until the loss of power may be missing, and transactions"));

        Kill(All);
        Restart(All);
        AwaitMachines();
        var problem = AwaitProblem("power_loss");
        Assert.Equal(ProblemSeverity.Warning, problem.Severity);
        Assert.Contains($"may be torn: shard1 (from {time})", problem.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void With_appendfsync_always_nothing_is_missing_and_a_majority_is_enough()
    {
        Form(3, "always");
        Write("last");
        CutPower(All);
        Restart(Node(1), Node(2));
        AwaitService();
        Assert.Equal(Keys, Count("last"));
        Assert.Empty(Info(Node(1), "replication", "quorum_writes_missing_from"));
    }

    [Fact]
    public void The_shard_waits_for_its_last_member_and_takes_the_best_log()
    {
        Form(3);
        Write("last");
        CutPower(Node(1), Node(2));
        World.Run(2_000);
        CutPower(Node(3));
        Restart(Node(1), Node(2));
        Assert.Contains("waits for the others", AssertWaits().Text, StringComparison.Ordinal);

        // The power fails again meanwhile.
        CutPower(Node(1), Node(2));
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("last"));
    }

    [Fact]
    public void A_cut_just_after_a_failover_needs_no_operator_and_is_dated_by_the_majority()
    {
        Form(3);
        CutPower(Node(1));
        World.Run(15_000);
        Kill(Node(2), Node(3));
        Restart(Node(2), Node(3));
        AwaitService(at: 2);
        var cutAt = UnixSeconds;
        CutPower(Node(2), Node(3));
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("old"));
        Assert.InRange(WritesMissingFrom(), cutAt - 15, cutAt);
    }

    [Fact]
    public void A_cut_just_after_a_slot_move_loses_no_older_key()
    {
        Form(3);
        var isCut = false;
        World.Membership.Sent += (_, message) =>
        {
            if (!isCut && message is Cluster.ShardLayoutUpdate { Map: { } map } && map.RangesOf("shard2").Count > 0)
            {
                isCut = true;
                World.Queue.After(0, () => CutPower(All));
            }
        };

        // No periodic fsync at the target must save the keys by chance.
        Array.ForEach([4, 5, 6], number => Node(number).Tuning = ["persistence.appendfsync=no"]);
        Array.ForEach([4, 5, 6], number => Operator.Join(Node(number)));
        Await("the move", () => All.All(host => host.IsHeldDown));
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("old"));
    }

    [Fact]
    public void A_cut_just_after_the_members_have_changed_needs_no_operator()
    {
        Form(1);
        Array.ForEach([2, 3], number => Operator.Join(Node(number)));
        Await("three members", () => Info(Node(1), "replication", "quorum_nodes_present") == "3/3");
        World.Run(100);
        CutPower(All);
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("old"));
    }

    [Fact]
    public void A_founder_whose_log_has_lost_the_other_members_does_not_resume_alone()
    {
        QuorumMemberStateAtEpoch alone = new(1, ["a"], IsWhole: true, "history", MarkedAt: 10);
        var saved = new QuorumFileContent(1, 1, ["a", "b"], IsWhole: true, "history", MarkedAt: 50, null, 0, DurabilityLevel.System, "boot", Earlier: [alone]);
        Assert.Equal(7, CompleteUntil(offset: 50));
        Assert.Null(CompleteUntil(offset: 49));

        long? CompleteUntil(long offset) => StartupQuorumStateDecision
            .Of(saved, new("history", offset, IsAppendOnly: true, HasKeys: true, EndTime: 7), new("next boot", "mount"), aofBirthTime: null).CompleteUntil;
    }

    [Theory]
    [InlineData(100, 20L)]
    [InlineData(101, null)]
    public void A_master_resumes_only_if_no_member_has_a_longer_log(long offset, long? writesMissingFrom)
    {
        var self = new QuorumMemberState("a") { ResumesAfterPowerLoss = true, CompleteUntil = 30 };
        self.Restore(epoch: 1, ["a", "b", "c"], isWhole: false);
        var leadership = new QuorumLeadership(self, self.Members);
        leadership.RecordLease(EpochGeneration.Length, hasPast: true, isEstablished: true);
        Hear(new("b", new(1, 90), IsWhole: false, "token") { CompleteUntil = 10 });
        Hear(new("c", new(1, offset), IsWhole: false, "token") { CompleteUntil = 20 });
        Assert.Equal(writesMissingFrom, leadership.WritesMissingFrom);
        Assert.Equal(writesMissingFrom is null, leadership.NextMark() is null);

        void Hear(QuorumMemberHello hello)
        {
            var handshake = new ReplicaHandshake { LeaseEpochAtHandshake = leadership.Epoch };
            Assert.Null(handshake.Apply("capa"u8, Encoding.ASCII.GetBytes(hello.Encode())));
            leadership.RecordPosition(handshake, PsyncDecision.Full(FullSyncReason.OtherHistory), offset: 100);
        }
    }

    [Fact]
    public void The_status_does_not_count_a_voter_that_has_not_returned()
    {
        Form(3);
        CutPower(All);
        Restart(Node(1), Node(2));
        World.Run(300);
        Assert.Equal(2, new StatusReader(World).Read(Node(1))!.Sentinels.Count(sentinel => sentinel.State == ProcessState.Ok));
    }

    [Theory]
    [InlineData("/quorum.json")]
    [InlineData("/appendonlydir/")]
    [InlineData(".incr.aof")]
    public void A_missing_file_needs_an_operator(string name)
    {
        Form(3);
        CutPower(All);
        Node(3).Disk.Restore(new([], []), path => path.Contains(name, StringComparison.Ordinal));
        AssertNeedsOperator();
    }

    [Fact]
    public void A_damaged_log_needs_an_operator()
    {
        Form(3);
        CutPower(All);
        var path = Node(3).Disk.Files.Last(file => file.Path.EndsWith(".incr.aof", StringComparison.Ordinal)).Path;
        WriteFile(Node(3), path, ReadFile(Node(3), path).Replace("old 1", "odd 1", StringComparison.Ordinal));
        AssertNeedsOperator();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_hole_in_the_unsynced_end_of_a_log_needs_no_operator(int machines)
    {
        Form(machines);
        var holeAt = UnixSeconds;
        CutPowerWithHole(Node(machines), ageMs: 2_000);
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("old"));
        Assert.Equal(machines == 1 ? 0 : Keys, Count("last"));
        Assert.InRange(WritesMissingFrom(), holeAt - 3, machines == 1 ? holeAt : holeAt + 3);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_hole_in_an_older_part_of_a_log_needs_an_operator()
    {
        Form(3);
        CutPowerWithHole(Node(3), ageMs: 75_000);
        AssertNeedsOperator();
    }

    [Fact]
    public void A_cut_before_a_resynchronised_member_has_replaced_its_files_needs_no_operator()
    {
        Form(3);
        Assert.Equal("OK", Ask(Node(1), "CONFIG", "SET", "repl-backlog-size", "16kb"));
        Kill(Node(3));
        Assert.Equal("OK", Route(Node(1), "SET", "large", new string('x', 500_000)));
        Write("missed");
        World.Run(2_000);

        var isCut = false;
        Node(3).Disk.Syncing += () =>
        {
            // The new files are begun after quorum.json has been replaced.
            if (!isCut && ReadFile(Node(3), PathOf(Node(3), "quorum.json")).Contains("\"Memory\"", StringComparison.Ordinal))
            {
                isCut = true;
                World.Queue.After(0, () => CutPower(All));
            }
        };
        Restart(Node(3));
        Await("the full resynchronisation", () => All.All(host => host.IsHeldDown));
        Assert.Contains("\"Memory\"", ReadFile(Node(3), PathOf(Node(3), "quorum.json")), StringComparison.Ordinal);
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("missed"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_move_whose_target_cannot_fsync_holds_the_clients_for_two_seconds_at_most()
    {
        Form(3);
        var clients = Enumerable.Range(0, 8)
            .Select(number => new CountingClient(World.Queue, World.Cli.Connect(Node(1), SimulatedClusterTopology.RouterPort), $"counter {number}")).ToList();
        SimulatedHost? target = null;
        World.Fabric.Sent += (end, bytes) =>
        {
            if (target is null && bytes.IndexOf("IMPORTSLOTS\r\n$3\r\nEND"u8) >= 0)
            {
                target = World.Hosts.Single(host => host.Address == end.Peer.Host);
                target.Hardware.IsDiskStalled = true;
            }
        };
        Array.ForEach([4, 5, 6], number => Operator.Join(Node(number)));
        Await("the wait for the fsync", () => target is not null && Info(target, "clients", "blocked_clients") == "1");
        Await("the end of that wait", () => Info(target!, "clients", "blocked_clients") == "0", timeoutMs: 2_500);
        World.Run(3_000);

        target!.Hardware.IsDiskStalled = false;
        AwaitReply("cluster_size:2", Node(1), "CLUSTER", "INFO");
        Assert.All(clients, client => Assert.InRange(client.Count, 100, long.MaxValue));
        Assert.InRange(clients.Max(client => client.LongestWaitMs), 0, 2_500);
        Assert.Equal(Keys, Count("old"));
    }

    [Fact]
    public void Without_the_setting_the_shard_waits_and_the_status_names_it()
    {
        Form(3);
        CutPower(All);
        Array.ForEach(All, host => host.Tuning = ["replication.quorum.resume-after-power-loss=off"]);
        Restart(All);
        Assert.Contains("akkakv.replication.quorum.resume-after-power-loss = on", AssertWaits().Advice, StringComparison.Ordinal);

        Stop(All);
        Array.ForEach(All, host => host.Tuning = []);
        Restart(All);
        AwaitMachines();
        Assert.Equal(Keys, Count("old"));
    }

    /// <summary>Cuts the power so that nothing survives that was not fsynced. The hosts stay down until they are restarted.</summary>
    private static void CutPower(params SimulatedHost[] hosts)
    {
        foreach (var host in hosts)
        {
            host.HoldDown();
            host.Disk.DropUnsynced();
            host.CutPower();
        }
    }

    private void Form(int machines, string appendFsync = "everysec")
    {
        Start(RosterWorld.Plain with { AppendFsync = appendFsync });
        World.Hosts.Take(1..machines).ToList().ForEach(Operator.Join);
        AwaitMachines();
        Write("old");
        World.Run(2_000);
    }

    /// <summary>Cuts the power some time after a write of which one sector never reaches a host's disk, although later writes do.</summary>
    private void CutPowerWithHole(SimulatedHost host, long ageMs)
    {
        var value = new string('x', 3 * FileInode.SectorLength);
        Assert.Equal("OK", Route(Node(1), "SET", "torn", value));
        Write("last");
        World.Run(ageMs);
        CutPower(All);
        var path = host.Disk.Files.Last(file => file.Path.EndsWith(".incr.aof", StringComparison.Ordinal)).Path;
        var log = ReadFile(host, path);
        var sector = ((log.IndexOf(value, StringComparison.Ordinal) / FileInode.SectorLength) + 1) * FileInode.SectorLength;
        WriteFile(host, path, log.Remove(sector, FileInode.SectorLength).Insert(sector, new string('\0', FileInode.SectorLength)));
    }

    private void AssertNeedsOperator()
    {
        Restart(All);
        AssertWaits();
        Kill(Node(3));
        Assert.Equal("OK", Ask(World.Cli.Connect(Node(1), SimulatedClusterTopology.SentinelPort), "SENTINEL", "ACCEPT-DATA-LOSS", "shard1"));
        AwaitService();
        Assert.Equal(Keys, Count("old"));
    }

    private HealthProblem AssertWaits()
    {
        World.Run(20_000);
        Assert.Empty(World.Monitoring.Masters);
        return AwaitProblem("data_loss");
    }

    private HealthProblem AwaitProblem(string kind)
    {
        HealthProblem? found = null;
        Await(kind, () => (found = new StatusReader(World).Read(Node(1))?.Problems.FirstOrDefault(problem => problem.Kind == kind)) is not null);
        return found!;
    }

    private long WritesMissingFrom() => long.Parse(Info(Node(1), "replication", "quorum_writes_missing_from"), CultureInfo.InvariantCulture);

    private void AwaitMachines() => Assert.Null(Operator.Await(PatienceMs));

    private void AwaitService(int at = 1) => Await("service", () => Route(Node(at), "SET", "probe", "1") == "OK");

    private void Write(string name) => Assert.All(Enumerable.Range(0, Keys), number => Assert.Equal("OK", Route(Node(1), "SET", $"{name} {number}", name)));

    private int Count(string name) => Enumerable.Range(0, Keys).Count(number => Route(Node(1), "GET", $"{name} {number}") == name);

    private string Route(SimulatedHost host, params string[] command)
    {
        var link = World.Cli.Connect(host, SimulatedClusterTopology.RouterPort);
        var reply = Ask(link, command);
        link.Close();
        return reply;
    }
}
