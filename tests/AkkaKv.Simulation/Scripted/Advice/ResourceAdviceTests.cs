using System.Globalization;
using AkkaKv.Node.Health;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted.Advice;

/// <summary>Follows the status's advice for machines that lack space, memory or processor time.</summary>
public sealed class ResourceAdviceTests(ITestOutputHelper output) : MachineAdviceTestBase(output)
{
    private const int Megabyte = 1 << 20;

    [Fact]
    public void A_disk_warns_before_it_is_full_and_is_enlarged()
    {
        Form(3);
        Assert.Equal("OK", Route("SET", "large", new string('x', 2 * Megabyte)));
        var disk = Node(2).Disk;
        disk.Capacity = disk.Used * 100 / 96;
        Assert.Contains(Node(2).Address, Expect("disk_low", "enlarge the disk").Text, StringComparison.Ordinal);
        Assert.Equal((HealthLevel.Healthy, disk.Capacity), (Status.Health, Status.Machines[1].DiskSizeBytes));
        disk.Capacity *= 2;
        AwaitHealthy();
    }

    [Fact]
    public void A_full_disk_gets_space()
    {
        Form(3);
        Node(2).Disk.Capacity = Node(2).Disk.Used;
        Assert.Equal("OK", Route("SET", "more", "data"));
        Assert.Equal("OK", Route("ACL", "SETUSER", "app", "on", ">secret"));
        Expect("disk_error", "Free some space");
        Expect("sentinel_cannot_write", "Free some space");
        Expect("catalog_lagging", "Check its disk");
        Node(2).Disk.Capacity = null;
        AwaitHealthy();
    }

    [Theory]
    [InlineData(1, false, 2_000)]
    [InlineData(3, false, 2_000)]
    [InlineData(1, true, 7_000)]
    public void A_stalled_disk_shows_in_its_machines_row_and_for_all_its_shards_until_it_is_repaired(int machine, bool isOnlyFsync, long noticedMs)
    {
        Form(3, RosterWorld.Plain with { SplitsOnNeed = true });
        Operator.SetMinShards(2);
        AwaitStatus("two shards", status => status is { Moves: [], Health: HealthLevel.Healthy, Shards: [{ Slots: not [] }, { Slots: not [] }] });
        AwaitHealthy();
        var (hardware, stalledAt) = (Node(machine).Hardware, World.Queue.NowMs);
        (hardware.IsDiskStalled, hardware.StalledWorker) = (!isOnlyFsync, "aof-fsync");

        // Only one shard writes. Its master is on the first machine, and is replaced after 10 s if its writes wait.
        Assert.Equal("1", Route("INCR", "counter"));
        World.Run(noticedMs);
        for (; World.Queue.NowMs < stalledAt + 15_000; World.Run(500))
        {
            AwaitStatus("a status", _ => true, Node(2));
            Assert.Equal(["shard1", "shard2"], Assert.Single(Status.Problems, problem => problem.Kind == "disk_error").Shards);
            Assert.Equal(Node(machine).Address, Assert.Single(Status.Machines, one => one.DiskError).Address);
        }

        Assert.EndsWith("could stop a shard: shard1, shard2.", Expect("no_failover", "First repair the disk").Text, StringComparison.Ordinal);
        Assert.InRange(World.Queue.NowMs - stalledAt, 0, 17_000);

        (hardware.IsDiskStalled, hardware.StalledWorker) = (false, null);
        AwaitHealthy();
        Assert.DoesNotContain(Status.Machines, one => one.DiskError);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_feed_whose_stream_has_another_type_goes_on_when_that_key_is_deleted()
    {
        Form(3, RosterWorld.Plain);
        Assert.Equal("OK", Route("FEED", "ADD", "changes", "PREFIX", "user:"));
        Assert.Equal("OK", Route("MSET", "changes", "text", "user:1", "alice"));

        Expect("feed_stalled", "delete the stream's key");
        Assert.Equal("stream changes prefix user:", Status.Feeds);
        Route("DEL", "changes");

        AwaitHealthy();
        Assert.Equal("1", Route("XLEN", "changes"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Memory_that_is_full_of_a_feeds_consumer_groups_gets_room()
    {
        Form(3, RosterWorld.Plain with { MaxMemoryBytes = 8 * Megabyte, DataTuning = ["replication.backlog-size=256K"] });
        Assert.Equal("OK", Route("FEED", "ADD", "changes"));
        Assert.Equal("OK", Route("CONFIG", "SET", "maxmemory-policy", "allkeys-lru"));
        var count = 0;
        Await("a refusal", () => Route("XGROUP", "CREATE", "changes", $"{count++,30_000}", "0", "MKSTREAM").StartsWith("OOM", StringComparison.Ordinal));

        AwaitStatus("refused writes", status => status.Health == HealthLevel.Down);
        Assert.Equal("OK", RunCli(Expect("memory_protected", "Only the streams of change feeds").Command));

        AwaitStatus("room", status => status.Health == HealthLevel.Healthy);
    }

    [Theory]
    [InlineData("delete protected keys")]
    [InlineData("protect fewer")]
    [InlineData("command raises the limit")]
    public void Memory_that_is_full_of_protected_keys_gets_room(string advice)
    {
        Form(3, RosterWorld.Plain with { MaxMemoryBytes = 8 * Megabyte, DataTuning = ["replication.backlog-size=256K"] });
        Assert.Equal("OK", Route("EVICTION", "PROTECT", "PREFIX", "job:", "PREFIX", "key"));
        Assert.Equal("OK", Route("CONFIG", "SET", "maxmemory-policy", "allkeys-lru"));
        var count = 0;
        Await("a refusal", () => Route("SETRANGE", $"job:{count++}", "49999", "x").StartsWith("OOM", StringComparison.Ordinal));

        AwaitStatus("refused writes", status => status.Health == HealthLevel.Down);
        var problem = Expect("memory_protected", advice);
        Assert.Equal("prefix job: prefix key", Status.Protected);
        switch (advice)
        {
            case "delete protected keys":
                Route(["DEL", .. Enumerable.Range(0, count).Select(number => $"job:{number}")]);
                break;
            case "protect fewer":
                Assert.Equal("OK", Route("EVICTION", "UNPROTECT", "PREFIX", "job:"));
                break;
            default:
                Assert.Equal("OK", RunCli(problem.Command));
                break;
        }

        AwaitHealthy();
    }

    [Theory]
    [InlineData("Delete keys")]
    [InlineData("more memory")]
    [InlineData("join more machines")]
    [InlineData("command raises the limit")]
    [Trait("Suite", "Long")]
    public void Full_memory_gets_room(string advice)
    {
        Form(3, RosterWorld.Plain with { MaxMemoryBytes = 8 * Megabyte, DataTuning = ["replication.backlog-size=256K"] });
        var count = 0;
        while (Used() < 0.93 * 8 * Megabyte)
        {
            Assert.Equal("50000", Route("SETRANGE", $"fill {count++}", "49999", "x"));
        }

        Expect("memory_low", advice);
        Await("a refusal", () => Route("SETRANGE", $"fill {count++}", "49999", "x").StartsWith("OOM", StringComparison.Ordinal));
        var problem = Expect("memory_full", advice);
        switch (advice)
        {
            case "Delete keys":
                Route(["DEL", .. Enumerable.Range(0, count).Select(number => $"fill {number}")]);
                break;
            case "more memory":
                RestartWith(All, "keyspace.max-memory=16M");
                break;
            case "join more machines":
                Join(Node(4), Node(5), Node(6));
                break;
            default:
                Assert.Equal("OK", RunCli(problem.Command));
                break;
        }

        AwaitHealthy();

        long Used() => long.Parse(Info(Node(1), "memory", "used_memory"), CultureInfo.InvariantCulture);
    }

    [Fact]
    public void A_small_machine_gets_as_much_memory_as_its_master()
    {
        Form(3);
        Assert.Equal("8000000", Route("SETRANGE", "large", "7999999", "x"));
        RestartWith([Node(3)], "keyspace.max-memory=6M");
        Expect("memory_full", "as much memory as its master");
        RestartWith([Node(3)]);
        AwaitHealthy();
    }

    [Fact]
    public void The_limit_of_clients_is_raised()
    {
        Form(3);
        var clients = Enumerable.Range(0, 30).Select(_ => Connect(Node(1))).ToList();
        clients.ForEach(client => Assert.Equal("PONG", Ask(client, "PING")));
        var limit = int.Parse(Info(Node(1), "clients", "connected_clients"), CultureInfo.InvariantCulture) + 2;
        Assert.Equal("OK", Ask(Node(1), "CONFIG", "SET", "maxclients", $"{limit}"));
        Assert.Equal("OK", RunCli(Expect("client_limit", "The command raises the limit").Command));
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_stalled_machine_recovers_by_itself_and_dates_a_later_failover_truly()
    {
        Form(3);
        foreach (var host in All)
        {
            Pause(host);
            World.Run(3_500);
            Resume(host);
            Expect("sentinel_tilt", "This ends by itself");
            AwaitHealthy();
        }

        var master = World.Monitoring.Masters.Single();
        var killedAt = World.Queue.NowMs;
        Kill(master);
        World.Run(5_000);
        Expect("machine_down", "Start it again");
        Assert.Equal(master.Plan.DataAddress, Status.Failovers[0].From);
        Assert.InRange(Status.Failovers[0].AgoMs - (World.Queue.NowMs - killedAt), -1_000, 1_500);
    }

    [Fact]
    public void A_returning_machine_catches_up_by_itself()
    {
        Form(3);
        Kill(Node(3));
        Assert.Equal("OK", Route("SET", "large", new string('x', 4 * Megabyte)));
        Node(3).Disk.Restore(new([], []), path => path.EndsWith("/quorum.json", StringComparison.Ordinal));
        Node(3).Hardware.BackgroundDelayMaxUs = 300_000;
        Restart(Node(3));
        Expect("node_syncing", "ends by itself");
        Node(3).Hardware.BackgroundDelayMaxUs = 500;
        AwaitHealthy();
    }

    [Fact]
    public void The_cluster_is_healthy_only_when_a_restarted_machine_has_what_it_missed()
    {
        Form(3);
        Stop(Node(3));
        Assert.All(Enumerable.Range(0, 120), number => Assert.Equal("OK", Route("SET", $"missed {number}", new string('x', 100_000))));
        AwaitStatus("a machine that is down", status => status.Machines[2].State == ProcessState.Down);
        World.Fabric.Weather = new NetworkConditions(10_000, 10_000, 0, 0, 0, WindowBytes: 16 * 1024);
        Restart(Node(3));

        AwaitStatus("half of the writes", status => status.Machines[2].LagBytes < 6 * Megabyte);
        Assert.Equal((HealthLevel.Degraded, ProcessState.Syncing), (Status.Health, Status.Machines[2].State));
        Assert.Equal(["no_failover", "node_syncing"], Status.Problems.Select(problem => problem.Kind).Order(StringComparer.Ordinal));

        AwaitStatus("health", status => status.Health == HealthLevel.Healthy);
        Assert.InRange(Status.Machines[2].LagBytes!.Value, 0, 100_000);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_clusters_own_links_and_requests_are_not_counted()
    {
        // The simulator has one connection to each of the two masters, and asks them twice a second.
        Form(6);
        for (var reading = 0; reading < 20; reading++)
        {
            AwaitStatus("a status", _ => true, All[reading % All.Length]);
            Assert.Equal(2, Status.Totals.Clients);
            Assert.InRange(Status.Totals.RequestsPerSecond!.Value, 0, 4);
        }

        Assert.All(All, host => Assert.Equal("kept", Ask(World.Cli.Connect(host, SimulatedClusterTopology.RouterPort), "GET", "key 1")));
        AwaitStatus("a client at each machine", status => status.Totals.Clients == 2 + All.Length);
    }
}
