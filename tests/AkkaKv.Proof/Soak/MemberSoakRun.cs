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
        var faults = new MemberFaults(cluster, timeline, new Random(options.Seed));
        using var standstills = new MachineStallDetector(clock);
        using var balancer = new LoadBalancer(cluster);
        using var clients = new MemberClients(balancer.Port, clock, options.PaceMs, options.Seed);
        ClientOperationHistory history = clients.History;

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
        await clients.StopAsync();
        HistoryCheckResult? examination = null;
        if (violations.Count == 0)
        {
            examination = await clients.CheckAsync(cluster);
            violations.AddRange([.. examination.Violations, .. await CompareCopiesAsync(cluster)]);
            timeline.Note($"{clients.Transactions} transactions were checked for strict serializability");
        }

        violations.AddRange(history.Violations);
        IReadOnlyList<WriteOutagePeriod> gaps = SoakRun.CheckService(options, history, endUs, standstills, violations);
        return new SoakResult(
            TimeSpan.FromMicroseconds(endUs), history.Operations(), history.Errors, history.Kept, faults.Count, faults.Failovers, Replaced: [], gaps,
            Growth: [], examination, violations, timeline.Entries());
    }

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
