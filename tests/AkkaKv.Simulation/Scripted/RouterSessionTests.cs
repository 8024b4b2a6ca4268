using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// The random sessions of the differential tests at a router whose cluster keeps changing, and at a single node in a world of its own.
/// <c>DIFFERENTIAL_SESSIONS</c> says how many, and <c>DIFFERENTIAL_FIRST_SESSION</c> the seed of the first.
/// </summary>
public sealed class RouterSessionTests(ITestOutputHelper output) : ScriptedTest(output)
{
    private const int SessionsDefault = 12;
    private const int FailuresShownMax = 6;

    private static readonly ClusterOptions Shards = new() { Layout = Layout.DeclaredShards, Shards = 2, AppendFsync = null };

    /// <summary>Its network takes the same time for every packet, so that requests of different connections arrive in the order in which they were sent.</summary>
    private static readonly ClusterOptions SingleNode = new()
    {
        NodesPerShard = 1,
        Sentinels = 1,
        Routers = 0,
        HasQuorum = false,
        AppendFsync = null,
        Weather = Weather.Calm with { DelayMinUs = 20, DelayMaxUs = 20, SplitChance = 0 },
    };

    private readonly ITestOutputHelper _output = output;

    [Fact]
    public void Clients_notice_nothing_of_slots_that_move() =>
        Compare(Shards, Disturbance.Moves, upheavals => upheavals.Repeat(100, upheavals.MoveSlot));

    [Fact]
    public void Clients_notice_nothing_of_a_cluster_that_grows_and_is_drained() => Compare(Shards, Disturbance.Moves, upheavals =>
    {
        upheavals.Repeat(300, upheavals.Grow);
        upheavals.Repeat(1_500, upheavals.DrainOrRefill);
    });

    [Fact]
    public void Clients_notice_nothing_of_a_single_master_that_hands_over() =>
        Compare(new() { AppendFsync = null, HasPassword = true }, Disturbance.Handovers, upheavals => upheavals.Repeat(400, upheavals.HandOver));

    [Fact]
    public void Clients_notice_nothing_of_masters_that_hand_over_while_slots_move() => Compare(Shards, Disturbance.Handovers, upheavals =>
    {
        upheavals.Repeat(400, upheavals.HandOver);
        upheavals.Repeat(200, upheavals.MoveSlot);
    });

    [Fact]
    public void Clients_get_only_documented_errors_when_masters_are_killed() =>
        Compare(Shards with { DownAfterMs = 500 }, Disturbance.Crashes, upheavals => upheavals.Repeat(500, upheavals.KillMaster));

    private static int Setting(string variable, int otherwise) => int.TryParse(Environment.GetEnvironmentVariable(variable), out var wanted) ? wanted : otherwise;

    private void Compare(ClusterOptions cluster, Disturbance disturbance, Action<Upheavals> begin)
    {
        using var single = new ClusterWorld(SingleNode with { HasPassword = cluster.HasPassword }, new SimulationRandom(1), TraceLevel.None);
        single.Start();
        Assert.True(single.RunUntil(() => single.Monitoring.Masters.Any(), 30_000));
        Start(cluster);
        World.MoveChecker.ExpectsFlushes = true;
        begin(new Upheavals(World));

        var options = new SessionOptions(cluster.HasShards) { Disturbance = disturbance, HasNewerCommands = true, Password = cluster.HasPassword ? Topology.Password : null };
        var (first, count) = (Setting("DIFFERENTIAL_FIRST_SESSION", 1), Setting("DIFFERENTIAL_SESSIONS", SessionsDefault));
        Dictionary<string, string> failures = [];
        var (sessions, requests, cutShort) = (0, 0, 0);
        for (var seed = first; seed < first + count && failures.Count < FailuresShownMax; seed++)
        {
            // Expiry times are compared, so both worlds need about the same time of day.
            single.Run(Math.Max(0, World.Queue.NowMs - single.Queue.NowMs));
            World.Trace.Note("test", $"begins session {seed}");
            using var run = new SessionRun(
                new SimulatedServer(single, single.DataHosts.Single(), Topology.DataPort), new SimulatedServer(World, Router, Topology.RouterPort), options);
            var linesBefore = World.Trace.Lines.Count;
            var difference = run.Play(SessionGenerator.Draw(seed, options));
            (sessions, requests, cutShort) = (sessions + 1, requests + run.Requests, cutShort + (difference is null ? 0 : 1));
            if (difference is { IsDocumented: false })
            {
                failures.TryAdd(difference.Kind, $"Session {seed}, at {World.Queue.NowMs} ms: {difference.Text}\n{SessionStep.Print(run.Played)}\n"
                    + string.Join('\n', World.Trace.Lines.Skip(linesBefore).Take(40)));
            }
        }

        _output.WriteLine($"{sessions} sessions, {cutShort} of them cut short by a difference, {requests} requests, {World.Queue.NowMs} simulated ms");
        Assert.True(failures.Count == 0, string.Join("\n\n", failures.Values));
        Assert.True(cutShort <= sessions / 2, $"Only {sessions - cutShort} of {sessions} sessions were compared to their end.");
    }
}
