using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Faults;
using AkkaKv.Proof.Soak.Reporting;
using AkkaKv.Proof.Soak.Watching;
using AkkaKv.Proof.Soak.Workloads;

namespace AkkaKv.Proof.Soak;

/// <summary>The soak on members of <c>akkakv start</c>. The clients share their keys, and are spread over all members.</summary>
internal static class MemberSoakRun
{
    private const int Replicas = 2;

    /// <summary>Runs the soak, and leaves the members' logs in <paramref name="directory"/>.</summary>
    public static async Task<SoakResult> RunAsync(SoakOptions options, string directory, TextWriter output, CancellationToken stop)
    {
        // The copies are compared by DEBUG DIGEST.
        using StartedCluster cluster = await StartedCluster.StartAsync(options.Members, new() { Settings = ["akkakv.gateway.enable-debug-command=yes"] });
        try
        {
            return await RunAsync(options, cluster, output, stop);
        }
        finally
        {
            foreach (ClusterMember member in cluster.Members)
            {
                File.WriteAllLines(Path.Combine(directory, $"{member}.log"), member.Log);
            }
        }
    }

    private static async Task<SoakResult> RunAsync(SoakOptions options, StartedCluster cluster, TextWriter output, CancellationToken stop)
    {
        var clock = new RunClock();
        var timeline = new SoakEventLog(clock, output);
        var history = new ClientOperationHistory(clock);
        var faults = new MemberFaults(cluster, timeline, new Random(options.Seed));
        var transactions = new SharedTransactionWorkload(clock, options.Seed);
        using var standstills = new MachineStallDetector(clock);
        using var balancer = new LoadBalancer(cluster);
        var route = new FixedPortServerLocator(WorkloadPlan.RouterRoute, balancer.Port);
        using var endOfLoad = new CancellationTokenSource();
        Task load = Task.WhenAll(Workloads(route, transactions).Select(async (workload, index) =>
        {
            using var client = new WorkloadClient(route, workload, history, options.PaceMs, new Random((options.Seed * 1000) + index));
            await client.RunAsync(endOfLoad.Token);
        }));

        List<ConsistencyViolation> violations = [];
        try
        {
            while (clock.NowUs < options.Duration.TotalMicroseconds && !stop.IsCancellationRequested)
            {
                await faults.CauseOneAsync();
            }
        }
        catch (TimeoutException e)
        {
            violations.Add(new ConsistencyViolation("comes to rest", "", e.Message));
        }

        long endUs = clock.NowUs;
        await endOfLoad.CancelAsync();
        await load;
        HistoryCheckResult? examination = null;
        if (violations.Count == 0)
        {
            using RespConnection connection = await cluster.ConnectAsync();
            using var reader = new WorkloadClient(route, transactions, history, paceMs: 0, new Random(options.Seed));
            examination = HistoryCheckResult.Of(history.Operations(), await FinalNodeKeyValues.ReadAsync(connection.CallAsync), replaced: []);
            violations.AddRange([.. examination.Violations, .. await transactions.CheckAsync(reader), .. await CompareCopiesAsync(cluster)]);
            timeline.Note($"{transactions.Committed} transactions were checked for strict serializability");
        }

        violations.AddRange(history.Violations);
        IReadOnlyList<WriteOutagePeriod> gaps = SoakRun.CheckService(options, history, endUs, standstills, violations);
        return new SoakResult(
            TimeSpan.FromMicroseconds(endUs), history.Operations(), history.Errors, history.Kept, faults.Count, faults.Failovers, Replaced: [], gaps,
            Growth: [], examination, violations, timeline.Entries());
    }

    private static IEnumerable<IWorkload> Workloads(IServerLocator route, SharedTransactionWorkload transactions) =>
    [
        .. WorkloadPlan.OfRoute(route, Replicas),
        .. WorkloadPlan.Registers.Select((key, index) => new RegisterWorkload(key, $"m{index}")),
        .. Enumerable.Repeat(transactions, SharedTransactionWorkload.Clients),
        new UniqueElementAddWorkload("RPUSH", WorkloadPlan.Collections[0], "a", 0),
        new UniqueElementAddWorkload("RPUSH", WorkloadPlan.Collections[0], "b", 0),
        new UniqueElementAddWorkload("SADD", WorkloadPlan.Collections[2], "c", 0),
        new UniqueElementAddWorkload("RPUSH", WorkloadPlan.SafeList, "d", Replicas),
        new QueueWorkload(WorkloadPlan.Queue, "m"),
        new ReadWorkload(WorkloadPlan.Counters[0]),
        new DeleteWorkload(WorkloadPlan.DeletePrefix),
    ];

    private static async Task<List<ConsistencyViolation>> CompareCopiesAsync(StartedCluster cluster)
    {
        List<ConsistencyViolation> violations = [];
        foreach (ShardStatus shard in (await cluster.StatusAsync()).Shards)
        {
            ClusterMember[] copies = [.. cluster.Members.Where(member => shard.Nodes.Any(node => node.Address == member.DataAddress))];
            try
            {
                await Eventually.TrueAsync("equal digests", async () =>
                {
                    var digests = await Task.WhenAll(copies.Select(member => member.CallAsync(ClusterMember.DataPort, "DEBUG", "DIGEST")));
                    return digests.All(digest => !digest.IsError && digest.Text == digests[0].Text);
                });
            }
            catch (TimeoutException e)
            {
                violations.Add(new ConsistencyViolation("replicas equal their master", shard.Name, e.Message));
            }
        }

        return violations;
    }
}
