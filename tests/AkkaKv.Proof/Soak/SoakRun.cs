using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Faults;
using AkkaKv.Proof.Soak.Reporting;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Proof.Soak.Watching;
using AkkaKv.Proof.Soak.Workloads;

namespace AkkaKv.Proof.Soak;

/// <summary>One run of the soak test, from starting the processes to deciding whether it passed.</summary>
internal static class SoakRun
{
    private const int GapsShown = 10;

    /// <summary>Runs the soak test, writes the report, and returns whether it passed.</summary>
    public static async Task<bool> ExecuteAsync(SoakOptions options, TextWriter output, CancellationToken stop)
    {
        bool isTemporary = options.Keep.Length == 0;
        string directory = isTemporary ? Directory.CreateTempSubdirectory("akkakv-soak-").FullName : Directory.CreateDirectory(options.Keep).FullName;
        SoakResult result = await (options.Members > 0
            ? MemberSoakRun.RunAsync(options, directory, output, stop)
            : RunAsync(options, directory, output, stop));
        string report = MarkdownReport.Write(options, result);
        await File.WriteAllTextAsync(Path.Combine(directory, "report.md"), report, CancellationToken.None);
        if (options.Report.Length > 0)
        {
            string text = options.Report.EndsWith(".html", StringComparison.OrdinalIgnoreCase) ? HtmlReport.Of(report) : report;
            await File.WriteAllTextAsync(options.Report, text, CancellationToken.None);
        }
        await output.WriteLineAsync(MarkdownReport.Summary(options, result));
        if (isTemporary && result.Passed)
        {
            Directory.Delete(directory, recursive: true);
        }
        else
        {
            await output.WriteLineAsync($"configuration, state, logs and report: {directory}");
        }

        return result.Passed;
    }

    /// <summary>Adds a violation for each long outage, and for each promise that no client got to try. Returns the longest outages.</summary>
    public static IReadOnlyList<WriteOutagePeriod> CheckService(
        SoakOptions options, ClientOperationHistory history, long endUs, MachineStallDetector standstills, List<ConsistencyViolation> violations)
    {
        IReadOnlyList<WriteOutagePeriod> gaps = CheckOutages(options.GapMaxMs, history, endUs, standstills, violations);
        violations.AddRange(UntriedPromises(history.Kept.Keys));
        return gaps;
    }

    /// <summary>A violation for each promise that is not among those that clients saw kept.</summary>
    public static IEnumerable<ConsistencyViolation> UntriedPromises(IEnumerable<string> kept) =>
        SessionGuarantees.All.Except(kept).Select(promise => new ConsistencyViolation("every promise is tried", "", $"never: {promise}"));

    /// <summary>Adds a violation for each long outage, and returns the longest outages.</summary>
    public static IReadOnlyList<WriteOutagePeriod> CheckOutages(
        int gapMaxMs, ClientOperationHistory history, long endUs, MachineStallDetector standstills, List<ConsistencyViolation> violations)
    {
        IReadOnlyList<WriteOutagePeriod> gaps = WriteOutageFinder.Longest(
            history.AcknowledgedWrites(WorkloadPlan.RouterRoute), endUs, standstills.Found, GapsShown);
        violations.AddRange(gaps.Where(gap => gap.Ms > gapMaxMs)
            .Select(gap =>
                new ConsistencyViolation("writes go on", "router", $"no write was acknowledged for {gap.Ms} ms from {RunClock.Show(gap.FromUs)} on")));
        if (gaps.Count == 0)
        {
            violations.Add(new ConsistencyViolation("writes go on", "router", "no write was acknowledged at all"));
        }

        return gaps;
    }

    private static async Task<SoakResult> RunAsync(SoakOptions options, string directory, TextWriter output, CancellationToken stop)
    {
        var clock = new RunClock();
        var timeline = new SoakEventLog(clock, output);
        var history = new ClientOperationHistory(clock);
        using var topology = new SoakTestCluster(options, directory);
        var watch = new NodeRoleMonitor(topology, clock, timeline);
        var events = new SentinelEventRecorder(topology, clock, timeline, Path.Combine(directory, "events.log"));
        var resources = new ResourceUsageSampler(topology, clock);
        using var standstills = new MachineStallDetector(clock);
        var random = new Random(options.Seed);
        var faults = new FaultRunner(
            topology, new RandomFaultPicker(topology, random, options.Faults, !options.IsAsynchronous), watch, timeline, clock, random);

        // Without a quorum a failover may lose transactions.
        SharedTransactionWorkload? transactions = options.IsAsynchronous ? null : new SharedTransactionWorkload(clock, options.Seed);
        WorkloadClient[] clients = [.. new WorkloadPlan(topology, options.Replicas).Clients(history, transactions, options.PaceMs, options.Seed)];
        using var endOfLoad = new CancellationTokenSource();
        using var end = new CancellationTokenSource();

        foreach (NodeProcess node in topology.Nodes)
        {
            topology.Start(node);
        }

        Task watching = Task.WhenAll(watch.RunAsync(end.Token), events.RunAsync(end.Token), resources.RunAsync(end.Token));
        StressLoad? stress = options.IsStress ? new StressLoad(topology.Router.Plan.Address, timeline) : null;
        Task load = LoadAsync(watch, clients, stress, endOfLoad.Token);

        await faults.RunAsync(options.Duration, stop);
        long endUs = clock.NowUs;
        await endOfLoad.CancelAsync();
        await load;
        var violations = new List<ConsistencyViolation>([.. faults.Violations, .. history.Violations]);
        HistoryCheckResult? examination = await ExamineAsync(topology, watch, history, options.IsAsynchronous, violations);
        if (examination is not null && transactions is not null)
        {
            using var reader = new WorkloadClient(new FixedPortServerLocator(WorkloadPlan.RouterRoute, topology.Router.Port), transactions, history, 0, random);
            violations.AddRange(await transactions.CheckAsync(reader));
            timeline.Note($"{transactions.Committed} transactions were checked for strict serializability");
        }

        await end.CancelAsync();
        await watching;

        IReadOnlyList<WriteOutagePeriod> gaps = CheckService(options, history, endUs, standstills, violations);
        IReadOnlyList<ProcessResourceGrowth> growth = ResourceGrowthCheck.Of(resources.Samples);

        // Under stress, thousands of connections move with the master, so a bound replaces the check for growth.
        violations.AddRange(stress?.Violations(resources.Samples) ?? ResourceGrowthCheck.Violations(growth));
        return new SoakResult(
            TimeSpan.FromMicroseconds(endUs), history.Operations(), history.Errors, history.Kept, faults.Count, events.Switches, watch.Disturbances(), gaps,
            growth, examination, violations,
            timeline.Entries());
    }

    private static async Task LoadAsync(NodeRoleMonitor watch, WorkloadClient[] clients, StressLoad? stress, CancellationToken stop)
    {
        // Wait until the cluster has been stable for the first time, because client operations cannot be recorded before that.
        while (watch.CalmAtUs < 0 && !stop.IsCancellationRequested)
        {
            await Task.Delay(50, CancellationToken.None);
        }

        await Task.WhenAll(clients.Select(client => client.RunAsync(stop)).Append(stress?.RunAsync(stop) ?? Task.CompletedTask));
        foreach (WorkloadClient client in clients)
        {
            client.Dispose();
        }
    }

    private static async Task<HistoryCheckResult?> ExamineAsync(
        SoakTestCluster topology, NodeRoleMonitor watch, ClientOperationHistory history, bool isAsynchronous, List<ConsistencyViolation> violations)
    {
        // Once two polls after the last write have found all replicas caught up, every node has all data.
        for (int i = 0; i < 2; i++)
        {
            long before = history.Clock.NowUs;
            while (watch.CalmAtUs <= before)
            {
                if (history.Clock.NowUs - before > FaultRunner.RestMax.TotalMicroseconds)
                {
                    violations.Add(new ConsistencyViolation("comes to rest", "", "not at the end: what was written could not be checked"));
                    return null;
                }
                await Task.Delay(50);
            }
        }
        var states = new Dictionary<string, FinalNodeKeyValues>();
        foreach (NodeProcess node in topology.DataNodes)
        {
            states[node.Name] = await FinalNodeKeyValues.ReadAsync(node);
        }

        violations.AddRange(FinalNodeKeyValues.Differences(states, watch.Master.Name));
        // With quorum replication, no acknowledged write may be lost, even during a failover.
        var examination = HistoryCheckResult.Of(history.Operations(), states[watch.Master.Name], isAsynchronous ? watch.Disturbances() : []);
        violations.AddRange(examination.Violations);
        return examination;
    }
}
