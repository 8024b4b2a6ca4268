using System.Globalization;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Reporting;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Proof.Soak.Watching;
using AkkaKv.Proof.Soak.Workloads;

namespace AkkaKv.Proof.Soak.Scaling;

/// <summary>One run of the scaling test, from starting the processes to the verdict.</summary>
internal static class ScalingRun
{
    private const int DataNodes = 7;
    private const int CountingClients = 4;
    private const int GapsShown = 5;
    private const int ViolationsShown = 30;

    /// <summary>The Redis Cluster errors that only a cluster-aware client can handle.</summary>
    private static readonly string[] OfSlots = ["MOVED", "ASK", "CROSSSLOT", "CLUSTERDOWN"];

    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60);

    /// <summary>Runs the scaling test, prints its events and violations, and returns whether it passed.</summary>
    public static async Task<bool> ExecuteAsync(TimeSpan duration, int seed, int paceMs, TextWriter output, CancellationToken stop)
    {
        string directory = Directory.CreateTempSubdirectory("akkakv-scaling-").FullName;
        var clock = new RunClock();
        var timeline = new SoakEventLog(clock, output);
        var history = new ClientOperationHistory(clock);
        using var standstills = new MachineStallDetector(clock);
        using var topology = new ScalingTopology(directory, DataNodes);
        var events = new ScalingEvents(topology, timeline, clock, new Random(seed));
        foreach (NodeProcess node in topology.Nodes.Except(topology.DataNodes.Skip(ScalingEvents.Few)))
        {
            node.Start();
        }

        var router = new FixedPortServerLocator(WorkloadPlan.RouterRoute, topology.Router.Port);
        PerClientCountersWorkload[] counters = [.. Enumerable.Range(0, CountingClients).Select(number => new PerClientCountersWorkload($"{number}"))];
        var transactions = new SharedTransactionWorkload(clock, seed);
        IWorkload[] workloads =
        [
            .. counters, .. WorkloadPlan.OfRoute(router, replicas: 0), new DeleteWorkload(WorkloadPlan.DeletePrefix),
            new UniqueElementAddWorkload("RPUSH", WorkloadPlan.Collections[0], "a", 0),
            new UniqueElementAddWorkload("SADD", WorkloadPlan.Collections[2], "b", 0),
            .. Enumerable.Repeat(transactions, SharedTransactionWorkload.Clients),
        ];
        WorkloadClient[] clients = [.. workloads.Select((workload, i) => new WorkloadClient(router, workload, history, paceMs, new Random((seed * 1000) + i)))];
        await ServesAsync(clients[0], clock);
        timeline.Note("the router serves");

        using var endOfLoad = new CancellationTokenSource();
        Task load = Task.WhenAll(clients.Select(client => client.RunAsync(endOfLoad.Token)));
        await events.RunAsync(duration, stop);
        long endUs = clock.NowUs;
        await endOfLoad.CancelAsync();
        await load;

        await ServesAsync(clients[0], clock);
        foreach ((PerClientCountersWorkload counter, WorkloadClient client) in counters.Zip(clients))
        {
            await counter.LookAsync(client);
        }

        IReadOnlyList<ConsistencyViolation> anomalies = await transactions.CheckAsync(clients[0]);
        HistoryCheckResult examination = HistoryCheckResult.Of(history.Operations(), await FinalNodeKeyValues.ReadAsync(topology.Router), []);
        ConsistencyViolation[] violations =
        [
            .. events.Violations, .. history.Violations, .. examination.Violations, .. anomalies,
            .. history.Errors.Where(error => OfSlots.Any(kind => error.Key.Contains($" {kind} ", StringComparison.Ordinal)))
                .Select(error => new ConsistencyViolation("clients of the router know nothing of slots", "", $"{error.Key} {error.Value} times")),
            .. SessionGuarantees.All.Where(promise => !history.Kept.ContainsKey(promise))
                .Select(promise => new ConsistencyViolation("every promise is tried", "", $"never: {promise}")),
        ];
        foreach (WorkloadClient client in clients)
        {
            client.Dispose();
        }

        IReadOnlyList<WriteOutagePeriod> gaps = WriteOutageFinder.Longest(
            history.AcknowledgedWrites(WorkloadPlan.RouterRoute), endUs, standstills.Found, GapsShown);
        await output.WriteLineAsync($"\n# Scaling: {(violations.Length == 0 ? "passed" : "FAILED")}\n");
        await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
            $"- {endUs / 60_000_000.0:0.0} minutes, seed {seed}: {string.Join(", ", events.Counts.Select(count => $"{count.Key} {count.Value}"))}"));
        await output.WriteLineAsync($"- operations: {history.Operations().Count}; acknowledged additions {examination.Acknowledged}, "
            + $"counters that went on by one {history.Kept.GetValueOrDefault(PerClientCountersWorkload.CountersGoOn)}");
        await output.WriteLineAsync($"- transactions checked for strict serializability: {transactions.Committed}");
        await output.WriteLineAsync($"- stretches of history that are linearizable: "
            + $"{examination.Stretches - examination.Undecided} of {examination.Stretches}, {examination.Undecided} undecided");
        await output.WriteLineAsync(
            $"- longest times without an acknowledged write: {string.Join(", ", gaps.Select(gap => $"{gap.Ms} ms at {RunClock.Show(gap.FromUs)}"))}");
        await output.WriteLineAsync($"- errors that clients saw: "
            + $"{string.Join(", ", history.Errors.OrderByDescending(error => error.Value).Select(error => $"{error.Key} {error.Value}"))}");
        foreach (ConsistencyViolation violation in violations.Take(ViolationsShown))
        {
            await output.WriteLineAsync($"- VIOLATION {violation}");
        }

        await Task.WhenAll(topology.Nodes.Select(node => node.KillAsync()));
        if (violations.Length == 0)
        {
            Directory.Delete(directory, recursive: true);
        }
        else
        {
            await output.WriteLineAsync($"configuration, state and logs: {directory}");
        }

        return violations.Length == 0;
    }

    /// <summary>Waits until the router answers a write. If it never does, later checks report the failure.</summary>
    private static async Task ServesAsync(WorkloadClient client, RunClock clock)
    {
        long from = clock.NowUs;
        while (clock.NowUs - from < StartMax.TotalMicroseconds && await client.TryAsync("SET", "served", "1") is not { IsError: false })
        {
            await Task.Delay(100);
        }
    }
}
