using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// A test that runs the same client sessions against a router and against a separately simulated single node, and expects only the documented differences.
/// </summary>
public abstract class SessionComparisonTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private protected static readonly ClusterOptions OneMaster = new() { AppendFsync = null };
    private protected static readonly ClusterOptions Shards = OneMaster with { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    private const string SessionEnd = "ends the session";
    private const int FailuresShownMax = 6;
    private const int TraceLinesShown = 40;

    /// <summary>
    /// The options of the single reference node. Its network takes the same time for every packet, so that requests of different connections arrive in the
    /// order in which they were sent.
    /// </summary>
    private static readonly ClusterOptions SingleNode = new()
    {
        NodesPerShard = 1,
        Sentinels = 1,
        Routers = 0,
        HasQuorum = false,
        AppendFsync = null,
        Weather = NetworkConditions.Calm with { DelayMinUs = 20, DelayMaxUs = 20, SplitChance = 0 },
    };

    private readonly ITestOutputHelper _output = output;

    /// <summary>
    /// Runs client sessions one after the other against the router and a single node, and compares the replies. Meanwhile the cluster suffers the disturbances
    /// that <c>begin</c> starts.
    /// </summary>
    private protected void Compare(ClusterOptions cluster, ClusterDisturbance disturbance, Action<SessionFaultInjector> begin, IEnumerable<int> seeds,
        Func<int, SessionComparisonOptions, List<SessionStep>> draw)
    {
        using var single = new ClusterSimulation(SingleNode with { HasPassword = cluster.HasPassword }, new SimulationRandom(1), TraceLevel.None);
        single.Start();
        Assert.True(single.RunUntil(() => single.Monitoring.Masters.Any(), 30_000));
        Start(cluster);

        // A change that waits for the first catalog would have an unknown outcome after a handover.
        Await("the catalog", () => World.DataHosts.Any(node => ReadFile(node, PathOf(node, "catalog")).Length > 0));
        World.MoveChecker.ExpectsFlushes = true;
        begin(new SessionFaultInjector(World));

        var options = new SessionComparisonOptions(cluster.HasShards)
        {
            Disturbance = disturbance,
            HasNewerCommands = true,
            HasTransactions = cluster.HasQuorum,
            Password = cluster.HasPassword ? SimulatedClusterTopology.Password : null,
        };
        Dictionary<string, string> failures = [];
        var (sessions, requests, cutShort) = (0, 0, 0);
        foreach (var seed in seeds.TakeWhile(_ => failures.Count < FailuresShownMax))
        {
            World.Trace.Note("test", $"begins session {seed}");
            var linesBefore = World.Trace.Lines.Count;
            var (difference, played, sent) = Play(single, options, draw(seed, options));
            (sessions, requests, cutShort) = (sessions + 1, requests + sent, cutShort + (difference is null ? 0 : 1));
            if (difference is not { IsDocumented: false } || failures.ContainsKey(difference.Kind))
            {
                continue;
            }

            // Shrink the failing session only if a replay fails again. A difference in replies that depends on the timing of a fault does not recur, so its
            // trace is reported instead.
            var trace = string.Join(
                '\n', World.Trace.Lines.Skip(linesBefore).TakeWhile(line => !line.EndsWith(SessionEnd, StringComparison.Ordinal)).TakeLast(TraceLinesShown));
            bool FailsAgain(List<SessionStep> steps) =>
                Play(single, options, steps).Difference is { IsDocumented: false } again && again.Kind == difference.Kind;
            var shortest = FailsAgain(played) ? FailingCaseShrinker.Shrink(played, FailsAgain) : played;
            failures[difference.Kind] = $"Session {seed}: {difference.Text}\n{SessionStep.Print(shortest)}\n{(shortest == played ? trace : "")}";
        }

        _output.WriteLine($"{sessions} sessions, {cutShort} of them cut short by a difference, {requests} requests, {World.Queue.NowMs} simulated ms");
        Assert.True(failures.Count == 0, string.Join("\n\n", failures.Values));
        Assert.True(cutShort <= sessions * 2 / 3, $"Only {sessions - cutShort} of {sessions} sessions were compared to their end.");
    }

    private (SessionDifference? Difference, List<SessionStep> Played, int Requests) Play(
        ClusterSimulation single, SessionComparisonOptions options, List<SessionStep> steps)
    {
        // Advance the single node's clock to the cluster's, because the test compares expiry times between the two simulations.
        single.Run(Math.Max(0, World.Queue.NowMs - single.Queue.NowMs));
        var run = new DifferentialSessionRunner(
            new SimulatedServer(single, single.DataHosts.Single(), SimulatedClusterTopology.DataPort),
            new SimulatedServer(World, Router, SimulatedClusterTopology.RouterPort), options);
        SessionDifference? difference;
        using (run)
        {
            difference = run.Play(steps);
        }

        World.Trace.Note("test", SessionEnd);

        // If a session ended early, its requests may still be in flight. Let them finish, so that they do not affect the next session.
        if (difference is not null)
        {
            World.Run(options.Disturbance == ClusterDisturbance.Crashes ? 3_000 : 150);
        }

        return (difference, run.Played, run.Requests);
    }
}
