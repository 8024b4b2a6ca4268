using AkkaKv.Simulation.Engine;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Workloads.Tests;

public sealed class WorkloadTests(ITestOutputHelper output)
{
    private const long RunMs = 60_000;

    [Fact]
    [Trait("Suite", "Long")]
    public void A_correct_server_with_faults_causes_no_violation()
    {
        var runs = Enumerable.Range(1, 12).Select(seed => Run((ulong)seed)).ToList();

        output.WriteLine($"requests {runs.Min(run => run.Requests)} to {runs.Max(run => run.Requests)}, mean {runs.Average(run => run.Requests)}");
        output.WriteLine(
            $"acknowledged {runs.Sum(run => run.Acknowledged)}, unknown {runs.Sum(run => run.Unknown)}, unchecked groups {runs.Sum(run => run.Unchecked)}");
        Assert.All(runs, run => Assert.True(run.Acknowledged > 100));
        Assert.True(runs.Sum(run => run.Unknown) > runs.Count);
        Assert.True(runs.Sum(run => run.Unchecked) < runs.Count);
    }

    [Fact]
    public void A_seed_gives_the_same_trace_again() => Assert.Equal(Run(7, level: TraceLevel.Messages).Trace, Run(7, level: TraceLevel.Messages).Trace);

    [Theory]
    [InlineData("LostWrite", "Hashes", "keys")]
    [InlineData("LostWrite", "Streams", "keys")]
    [InlineData("LostWrite", "ColdKeys", "keys")]
    [InlineData("LostWrite", "LargeCollections", "keys")]
    [InlineData("LostWrite", "Queue", "queue")]
    [InlineData("LostWrite", "Lock", "lock")]
    [InlineData("LostWrite", "SharedCounter", "counter")]
    [InlineData("StaleRead", "Strings", "keys")]
    [InlineData("StaleRead", "SharedCounter", "counter")]
    [InlineData("ExecutedTwice", "Lists", "keys")]
    [InlineData("ExecutedTwice", "Queue", "queue")]
    [InlineData("EarlyExpiry", "KeyExpiry", "expiry")]
    [InlineData("EarlyExpiry", "FieldExpiry", "expiry")]
    [InlineData("LateExpiry", "KeyExpiry", "expiry")]
    [InlineData("FalseRefusal", "SortedSets", "keys")]
    [InlineData("FalseRefusal", "MultiKey", "keys")]
    [InlineData("UnlistedError", "Sets", "errors")]
    [InlineData("UnlistedError", "Lock", "errors")]
    [InlineData("StrayKey", "Strings", "scan")]
    [InlineData("SpuriousEvent", "KeyspaceEvents", "events")]
    public void An_injected_server_bug_is_detected(string mistake, string kind, string checker) =>
        Assert.Equal(checker, FirstViolation(mistake, kind, keepsWrites: true)?.Checker);

    /// <summary>A write that is executed twice cannot be detected for Bloom filters and vector sets, because adding to them is idempotent.</summary>
    [Fact]
    public void A_lost_or_doubled_write_is_noticed_in_documents_filters_and_sketches() => Assert.All(Enum.GetValues<ModuleWorkloadKind>(), kind =>
    {
        var options = new WorkloadOptions { Kinds = [], ModuleKinds = [kind] };
        Assert.Equal("keys", FirstViolation("LostWrite", options, keepsWrites: true)?.Checker);
        Assert.Equal(kind is ModuleWorkloadKind.Bloom or ModuleWorkloadKind.VectorSet ? null : "keys",
            FirstViolation("ExecutedTwice", options, keepsWrites: true)?.Checker);
    });

    [Theory]
    [InlineData("ExecutedTwice")]
    [InlineData("FalseRefusal")]
    public void A_state_that_never_existed_is_detected_even_when_writes_may_be_lost(string mistake) =>
        Assert.Equal("keys", FirstViolation(mistake, "Lists", keepsWrites: false)?.Checker);

    [Fact]
    public void A_write_that_is_lost_after_an_accepted_loss_has_ended_is_noticed()
    {
        using var world = new SingleNodeSimulation(1, new WorkloadOptions { Kinds = [WorkloadKind.Strings] }, InjectedServerBug.None, keepsWrites: true);
        world.Queue.AfterMs(5000, world.Server.Backup);
        world.Queue.AfterMs(10_000, world.AcceptLoss);
        world.Queue.AfterMs(30_000, world.Server.Restore);

        Assert.NotNull(InvariantViolation.Of(world.Run));
        Assert.True(world.Queue.NowMs >= 30_000);
    }

    private InvariantViolation? FirstViolation(string mistake, string kind, bool keepsWrites) =>
        FirstViolation(mistake, new WorkloadOptions { Kinds = [Enum.Parse<WorkloadKind>(kind)] }, keepsWrites);

    private InvariantViolation? FirstViolation(string mistake, WorkloadOptions options, bool keepsWrites)
    {
        var violation = Enumerable.Range(1, 3).Select(seed =>
        {
            using var world = new SingleNodeSimulation((ulong)seed, options, Enum.Parse<InjectedServerBug>(mistake), keepsWrites);
            world.Server.FaultRate = 0.001;
            return InvariantViolation.Of(world.Run);
        }).FirstOrDefault(found => found is not null);
        output.WriteLine(violation?.Message ?? "no violation");
        return violation;
    }

    private static (long Requests, long Acknowledged, long Unknown, int Unchecked, IReadOnlyList<string> Trace) Run(
        ulong seed, TraceLevel level = TraceLevel.None)
    {
        var random = new SimulationRandom(seed);
        var (keepsWrites, skewMs) = (random.Chance(0.6), random.Pick(0, 50, 2000));
        var eviction = random.Pick(EvictionPolicy.NoEviction, EvictionPolicy.NoEviction, EvictionPolicy.VolatileLru, EvictionPolicy.AllKeysLru);
        using var world = new SingleNodeSimulation(
            seed, WorkloadOptions.Draw(random) with { Database = 0 }, InjectedServerBug.None, keepsWrites, eviction, skewMs, level);
        var server = world.Server;
        server.FaultRate = random.Pick(0, 0.002, 0.01);
        if (random.Chance(0.6))
        {
            server.Run("CONFIG", "SET", "maxmemory", "2mb", "maxmemory-policy", new[] { "noeviction", "volatile-lru", "allkeys-lru" }[(int)eviction]);
        }

        for (var index = 0; index < 4; index++)
        {
            var atMs = random.Between(0, RunMs - 3000);
            world.Queue.AfterMs(random.Between(0, RunMs), () => server.SkewMs = random.Between(-skewMs, skewMs));
            world.Queue.AfterMs(atMs, server.Backup);
            if (!keepsWrites || random.Chance(0.15))
            {
                world.Queue.AfterMs(atMs + random.Between(0, 3000), world.AcceptLoss);
            }
        }
        if (InvariantViolation.Of(world.Run) is { } violation)
        {
            Assert.Fail($"seed {seed}: {violation.Message}");
        }

        return (server.Requests, world.Workload.Acknowledged, world.Workload.Unknown, world.Workload.UncheckedGroups, world.Trace.Lines);
    }

    private sealed class SingleNodeSimulation : IDisposable
    {
        public SingleNodeSimulation(
            ulong seed, WorkloadOptions options, InjectedServerBug mistake, bool keepsWrites,
            EvictionPolicy eviction = EvictionPolicy.NoEviction, long skewMs = 0, TraceLevel level = TraceLevel.None)
        {
            var random = new SimulationRandom(~seed);
            var target = new WorkloadClusterDescription
            {
                Routers = [("router", 1)],
                DataNodes = () => [("node", 1)],
                UnixStartMs = StandaloneFakeServer.UnixStartMs,
                SkewMaxMs = skewMs,
                Eviction = eviction,
                KeepsAcknowledgedWrites = keepsWrites,
            };
            Trace = new SimulationTrace(Queue, level);
            Server = new StandaloneFakeServer(Queue, random.Fork(), mistake);
            Workload = new Workload(options, target, Server, Queue, random.Fork(), Trace);
        }

        public EventQueue Queue { get; } = new();

        public SimulationTrace Trace { get; }

        public StandaloneFakeServer Server { get; }

        public Workload Workload { get; }

        public void AcceptLoss()
        {
            Workload.AllowLoss();
            Server.Restore();
            Workload.EndLoss();
        }

        public void Run()
        {
            var isVerified = false;
            Workload.Start();
            Queue.AfterMs(RunMs, () =>
            {
                Server.FaultRate = 0;
                Workload.Verify(() => isVerified = true);
            });
            while (!isVerified)
            {
                Assert.True(Queue.RunNext(3 * RunMs * 1000), "The final check did not end.");
            }
        }

        public void Dispose()
        {
            Workload.Dispose();
            Server.Dispose();
        }
    }
}
