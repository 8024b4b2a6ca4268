using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Machines that split on need learn which keys are used together.</summary>
public sealed class LearnedPlacementTests(ITestOutputHelper output) : LiveRouterTestBase(output)
{
    /// <summary>Adds a job and takes it, like a job queue. The job's own key is not declared.</summary>
    private const string Job = """
        local id = redis.call('INCR', KEYS[1])
        redis.call('HSET', ARGV[1] .. id, 'state', 'waiting')
        redis.call('LPUSH', KEYS[2], id)
        redis.call('LMOVE', KEYS[2], KEYS[3], 'RIGHT', 'LEFT')
        redis.call('DEL', ARGV[1] .. (id - 20))
        redis.call('LTRIM', KEYS[3], 0, 20)
        return id
        """;

    private MachineOperator Operator => field ??= new MachineOperator(World);

    [Theory]
    [InlineData("shop:mail:id shop:mail:wait shop:mail:active", "shop:mail:", "shop:mail:")]
    [InlineData("sequence pending taken", "task", "pending sequence taken task")]
    public void A_queue_is_placed_before_the_first_slot_moves(string keys, string jobPrefix, string rules)
    {
        Grow();
        var worker = Work(keys, jobPrefix);
        World.Run(10_000);
        Assert.Equal("", Rules());

        Split();

        Assert.Equal(rules, Rules());
        Assert.Equal(0, CountCrossings());
        Assert.InRange(worker.Count, 100, long.MaxValue);
    }

    [Fact]
    public void A_queue_with_two_jobs_a_second_is_placed_before_the_first_slot_moves()
    {
        Grow();
        var worker = Work("a:id a:wait a:active", "a:", pauseMs: 500);

        Split();

        Assert.Equal(("a:", 0), (Rules(), CountCrossings()));
        Assert.InRange(worker.Count, 8, long.MaxValue);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Pairs_of_fixed_keys_leave_rules_for_a_queue_and_then_nothing_moves()
    {
        Grow();
        CountingClient[] clients = [.. Enumerable.Range(0, 13).Select(number => UsePair(number, pauseMs: 100))];
        Split();
        Await("the pairs", () => Rules().Split(' ').Length >= 16);
        World.Run(30_000);

        var worker = Work("a:id a:wait a:active", "a:");

        Await("the queue's rule", () => Rules().StartsWith("a: ", StringComparison.Ordinal));
        var (rules, slots) = (Rules(), SlotsOfShards());
        World.Run(20_000);
        Assert.Equal((rules, slots), (Rules(), SlotsOfShards()));
        Assert.All([worker, .. clients], client => Assert.InRange(client.Count, 100, long.MaxValue));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Only_an_unused_group_yields_its_rules_and_only_to_a_busy_one()
    {
        Grow();
        var link = ConnectRouter(Node(2));
        Split();
        for (var number = 0; number < 8; number++)
        {
            Await("the pair", () => Enumerable.Range(0, 20).All(_ => Ask(link, PairCall(number)) != NoAnswer) && Rules().Contains($"x{number}x"));
        }

        var rules = Rules();
        Assert.Equal("OK", Ask(link, "FLUSHALL"));
        CountingClient[] clients = [.. Enumerable.Range(0, 3).Select(number => UsePair(number, pauseMs: 5_000))];
        World.Run(660_000);
        Assert.Equal(rules, Rules());

        var worker = Work("jobs queued taken", "", script: "redis.call('MSET', KEYS[2], 1, KEYS[3], 1) return redis.call('INCR', KEYS[1])");

        Await("the new group", () => Rules().StartsWith("jobs queued", StringComparison.Ordinal));
        World.Run(15_000);
        Assert.Equal(15, Rules().Split(' ').Length);
        Assert.All(Enumerable.Range(0, clients.Length), number => Assert.Contains($"x{number}x", Rules()));
        Assert.All([worker, .. clients], client => Assert.InRange(client.Count, 100, long.MaxValue));
    }

    [Fact]
    public void A_queue_that_begins_after_the_split_is_gathered_and_then_nothing_moves()
    {
        Grow();
        Split();
        CountingClient[] workers = [Work("a:id a:wait a:active", "a:"), Work("b.id b.wait b.active", "job/")];
        Await("both groups", () => Rules() == "a: b. job/", 60_000);
        World.Run(2_000);
        var (crossings, slots) = (CountCrossings(), SlotsOfShards());
        Assert.InRange(crossings, 1, long.MaxValue);

        World.Run(70_000);

        Assert.Equal((crossings, slots, "a: b. job/"), (CountCrossings(), SlotsOfShards(), Rules()));
        Assert.All(workers, worker => Assert.InRange(worker.Count, 100, long.MaxValue));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_group_that_outgrows_half_a_shard_is_dissolved_and_its_busy_part_is_gathered_again()
    {
        Grow(megabytes: 16);
        var worker = Work("app:id app:wait app:active", "app:job:");
        Split();
        Assert.Equal("app:", Rules());

        var link = ConnectRouter(Node(1));
        Assert.All(Enumerable.Range(0, 450), number => Assert.Equal("OK", Ask(link, "SET", $"app:cache:{number}", new string('x', 20_000))));

        Await("the smaller group", () => Rules() == "app:active app:id app:job: app:wait");
        Assert.All(World.Monitoring.Masters, master => Assert.InRange(Call(master, "DBSIZE").Integer, 100, 400));
        Assert.Equal("450", Ask(link, ["EXISTS", .. Enumerable.Range(0, 450).Select(number => $"app:cache:{number}")]));
        Assert.InRange(worker.Count, 100, long.MaxValue);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_learned_rule_that_an_operator_removes_is_not_learned_again()
    {
        Grow();
        Work("a:id a:wait a:active", "a:");
        Split();
        Assert.Equal("OK", Ask(World.Monitoring.Masters.First(), "CLUSTER", "PLACEMENT", "REMOVE", "a:"));
        Await("the removal", () => Rules() == "");

        // A successor does not remember what was tried.
        var masters = World.Monitoring.Masters.ToArray();
        Kill(masters);
        Await("the successors", () => !World.Monitoring.Masters.Intersect(masters).Any() && World.Monitoring.Masters.Count() == 2);
        var worker = Work("a:id2 a:wait a:active", "a:", World.Monitoring.Masters.First());
        World.Run(15_000);

        Assert.Equal("", Rules());
        Assert.InRange(worker.Count, 100, long.MaxValue);
    }

    [Fact]
    public void A_busy_master_learns_without_a_second_shard_so_that_it_can_judge_a_split()
    {
        Start(RosterWorld.Plain with { SplitsOnNeed = true, ClockReadingNs = 200_000 });
        AwaitFeatureLevel();
        CountingClient[] workers = [.. Enumerable.Range(0, 8).Select(number => Work($"a:id{number} a:wait a:active", "a:", Node(1), pauseMs: 0))];
        Await("the rule", () => Rules() == "a:");
        Assert.All(workers, worker => Assert.InRange(worker.Count, 10, long.MaxValue));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_cluster_that_does_not_split_on_need_learns_nothing()
    {
        Start(RosterWorld.Plain);
        Join(2);
        var worker = Work("a:id a:wait a:active", "a:");
        Join(3);
        AwaitTwoShards();
        World.Run(15_000);
        Assert.Equal("", Rules());
        Assert.InRange(CountCrossings(), 100, worker.Count);
    }

    private void Grow(int megabytes = 0)
    {
        Start(RosterWorld.Plain with { SplitsOnNeed = true, MaxMemoryBytes = megabytes << 20, DataTuning = ["replication.backlog-size=1m"] });
        Join(2);
        Join(3);
        AwaitFeatureLevel();
    }

    private void Join(int count)
    {
        World.Hosts.Where(host => !host.IsWanted).Take(count).ToList().ForEach(Operator.Join);
        Assert.Null(Operator.Await(PatienceMs));
    }

    private void Split()
    {
        Operator.SetMinShards(2);
        AwaitTwoShards();
    }

    private void AwaitTwoShards() => Await("two shards", () =>
        new StatusReader(World).Read(Node(1)) is { Moves: [], Shards: [{ Slots.Length: > 0 }, { Slots.Length: > 0 }] });

    private CountingClient Work(string keys, string jobPrefix, SimulatedHost? machine = null, long pauseMs = 25, string script = Job) =>
        new(World.Queue, ConnectRouter(machine ?? Node(2)), keys, ["EVAL", script, "3", .. keys.Split(' '), jobPrefix]) { PauseMs = pauseMs };

    private static string[] PairCall(int number) =>
        ["EVAL", "redis.call('INCR', KEYS[2]) return redis.call('INCR', KEYS[1])", "2", $"x{number}x", $"y{number}y"];

    private CountingClient UsePair(int number, long pauseMs) =>
        new(World.Queue, ConnectRouter(Node(2)), $"pair {number}", PairCall(number)) { PauseMs = pauseMs };

    private string Rules() => Call(World.Monitoring.Masters.First(), "CLUSTER", "PLACEMENT", "LIST").Field("rules");

    private long CountCrossings() => World.Monitoring.Masters.Sum(master => long.Parse(Info(master, "replication", "cross_shard_requests"), null));

    private string SlotsOfShards() =>
        string.Join(';', new StatusReader(World).Read(Node(1))!.Shards.Select(shard => string.Join(',', shard.Slots.SelectMany(range => range))));
}
