using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted.Advice;

/// <summary>Follows the status's advice for machines whose settings, secrets or data are wrong.</summary>
public sealed class SettingAdviceTests(ITestOutputHelper output) : MachineAdviceTestBase(output)
{
    private const string JoinAgain = "move its directory away, and join it again";

    private static ClusterOptions WithPassword => RosterWorld.Plain with { HasPassword = true };

    [Theory]
    [InlineData("2")]
    [InlineData("3")]
    public void Min_replicas_to_write_is_turned_off(string replicas)
    {
        Form(3);
        Assert.Equal("OK", Route("CONFIG", "SET", "min-replicas-to-write", replicas));
        Assert.Equal("OK", RunCli(Expect("too_few_replicas", "Turn the setting off").Command));
        AwaitHealthy();
    }

    [Fact]
    public void Clocks_are_synchronised()
    {
        Form(3);
        Node(2).Hardware.DateErrorMs = 10_000;
        Assert.Contains($"{Node(2).Address} is 10 s ahead", Expect("clocks_differ", "Synchronise the clocks").Text, StringComparison.Ordinal);
        Node(2).Hardware.DateErrorMs = 0;
        AwaitHealthy();
    }

    [Fact]
    public void Machines_are_spread_over_three_zones()
    {
        Form(3, RosterWorld.Plain with { Zones = "a" });
        Expect("single_zone", "in three zones");
        RestartWith([Node(2)], "zone=b");
        Expect("zone_risk", "in three zones");
        Expect("sentinel_zone_risk", "in three zones");
        RestartWith([Node(3)], "zone=c");
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_zone_that_is_down_is_started_again_rather_than_added()
    {
        Form(6, RosterWorld.Plain with { Zones = "abc", SplitsOnNeed = true }, shards: 1);
        Kill(Node(3), Node(6));
        World.Run(90_000);

        var problem = Expect("machine_down", "Start them again");
        Assert.Equal(["machine_down"], Status.Problems.Select(one => one.Kind));
        StartNamedMachines(problem);
        AwaitHealthy();
    }

    [Fact]
    public void Balancing_is_resumed()
    {
        Form(3);
        SetBalance("no");
        Assert.Equal("akkakv cluster resume --data-dir DIR", Expect("balance_paused", "Resume it").Command);
        SetBalance("yes");
        AwaitHealthy();

        void SetBalance(string value) =>
            Assert.All(All, host => Assert.Equal("OK", Send(host, SimulatedClusterTopology.SentinelPort, "SENTINEL", "CONFIG", "SET", "balance", value)));
    }

    /// <remarks>The simulator does not run the command, which FollowedAdviceTests does. This test only gives all machines one password.</remarks>
    [Fact]
    public void Different_passwords_are_replaced_by_one()
    {
        Form(3, WithPassword);
        RestartAll(Node(3), Passwords("another-password"), clientPassword: null);
        Assert.Equal("akkakv rotate password --data-dir DIR", Expect("password_mismatch", "one new password").Command);
        Array.ForEach(All, host => host.Tuning = Passwords("the-new-password"));
        RestartAll(Node(3), Passwords("the-new-password"), "the-new-password");
        AwaitHealthy();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_machine_with_other_secrets_gets_its_files_back(int machine)
    {
        Form(3, WithPassword with { DownAfterMs = 10_000 });
        RestartAll(Node(machine), ["cluster.secret=that-of-another-cluster", .. Passwords("another-password")], clientPassword: null);
        Expect("login_refused", "Put its files back", at: Node(2));
        if (machine == 1)
        {
            Expect("master_unknown", "Put its files back", at: Node(2));
        }

        RestartAll(Node(machine), [], SimulatedClusterTopology.Password);
        AwaitHealthy();
    }

    [Fact]
    public void A_machine_that_lacks_writes_joins_again()
    {
        Form(3, RosterWorld.Plain with { DataTuning = ["gateway.enable-debug-command=yes"] });

        // The replica's own string makes the master's write fail there.
        Assert.Equal("OK", Ask(Node(3), "CONFIG", "SET", "replica-read-only", "no"));
        Assert.Equal("OK", Ask(Node(3), "DEBUG", "POPULATE", "1", "list"));
        Assert.Equal("1", Route("LPUSH", "list:0", "element"));
        Expect("data_may_differ", JoinAgain);
        Node(3).Kill();
        Join(Node(3));
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Keys_of_another_shard_are_removed()
    {
        Form(6);
        SimulatedHost[] shard = [.. World.Monitoring.ShardOf(Node(1))];
        Kill(shard);
        foreach (var host in shard)
        {
            var log = host.Disk.Files.Last(file => file.Path.EndsWith(".incr.aof", StringComparison.Ordinal)).Path;
            WriteFile(host, log, ReadFile(host, log) + "*5\r\n$4\r\nMSET\r\n$1\r\na\r\n$1\r\n1\r\n$1\r\nb\r\n$1\r\n2\r\n");
        }

        Restart(shard);
        World.Run(15_000);
        AcceptLoss(Expect("data_loss", "First start every machine"));
        Expect("stray_keys", "'Keys of other shards'");
        Await("the removal", () => World.Monitoring.Masters.Intersect(shard).Any(master => Ask(master, "CLUSTER", "DELSTRAYKEYS") == "1"));
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_that_the_voters_were_told_to_forget_is_started_again()
    {
        Form(6);
        SimulatedHost[] second = [Node(4), Node(5), Node(6)];
        Kill(second);
        Assert.All(All.Except(second), host => Assert.Equal("OK", Send(host, SimulatedClusterTopology.SentinelPort, "SENTINEL", "REMOVE", "shard2")));
        Expect("slots_unassigned", "Start all machines");
        Restart(second);
        AwaitHealthy();
    }

    private static string[] Passwords(string password) =>
    [
        $"gateway.password={password}", $"replication.master-password={password}", $"sentinel.password={password}",
        $"sentinel.master-defaults.password={password}",
    ];

    /// <summary>Restarts all machines together. While their passwords differ, the simulator's clients get none, because a refusal fails a test.</summary>
    private void RestartAll(SimulatedHost changed, string[] settings, string? clientPassword)
    {
        Kill(All);
        changed.Tuning = settings;
        World.ClientPassword = clientPassword;
        Restart(All);
    }
}
