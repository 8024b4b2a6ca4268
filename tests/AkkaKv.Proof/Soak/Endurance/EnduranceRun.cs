using System.Collections.Concurrent;
using System.Diagnostics;
using AkkaKv.Benchmarks.Conditions;
using AkkaKv.EndToEnd.Tests.AtWork;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Watching;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>The long soak: a warm-up under load and faults, a measurement at rest, the main part, a second measurement, and a verdict.</summary>
internal sealed class EnduranceRun : IDisposable
{
    private const int ViolationsShown = 100;
    private const int FirstJobs = 20;

    private readonly RunClock _clock = new();
    private readonly ConcurrentQueue<ConsistencyViolation> _violations = new();
    private readonly List<string> _totals = [];
    private readonly EnduranceOptions _options;
    private readonly StartedCluster _cluster;
    private readonly SoakEventLog _timeline;
    private readonly MachineStallDetector _standstills;
    private readonly LoadBalancer _historyBalancer;
    private readonly LoadBalancer _cacheBalancer;
    private readonly HistoryRounds _histories;
    private readonly CacheClients _cache;
    private readonly UsageMeter _meter;
    private readonly Random _random;
    private UsageComparison? _comparison;
    private int _excusedIncidents;

    private EnduranceRun(EnduranceOptions options, StartedCluster cluster, TextWriter output)
    {
        (_options, _cluster) = (options, cluster);
        _random = new Random(options.Seed);
        _timeline = new SoakEventLog(_clock, output);
        _standstills = new MachineStallDetector(_clock);
        _historyBalancer = new LoadBalancer(cluster);
        _cacheBalancer = new LoadBalancer(cluster.Members, login: null);
        _histories = new HistoryRounds(cluster, _historyBalancer.Port, _clock, _standstills);
        _cache = new CacheClients(_cacheBalancer.Port, cluster.LoginRequest, _violations);
        _meter = new UsageMeter(cluster, _timeline);
    }

    /// <summary>Runs the soak, writes the logs and the report, and returns whether it passed.</summary>
    public static async Task<bool> ExecuteAsync(EnduranceOptions options, TextWriter output, CancellationToken stop)
    {
        using var disk = new StallingDisk();
        using StartedCluster cluster = await StartedCluster.StartAsync(options.Members, new()
        {
            Network = options.Network,
            UsesNamespaces = true,
            MinShards = 1,
            Environment = disk.Environment,
            Settings = [$"akkakv.keyspace.max-memory={CacheClients.MaxMemoryBytes}", "akkakv.keyspace.eviction.policy=allkeys-lru"],
        });
        cluster.ExpectFaults();
        using var run = new EnduranceRun(options, cluster, output);
        try
        {
            await run.RunAsync(disk, stop);
        }
        catch (Exception e)
        {
            // Whatever has ended the run, the logs are needed to explain it.
            run.Report([new ConsistencyViolation("the run reaches its end", "", stop.IsCancellationRequested ? "it was interrupted" : $"{e}")]);
        }

        await output.WriteLineAsync(run.Summary());
        IEnumerable<string> timeline = run._timeline.Entries().Select(entry => $"    {RunClock.Show(entry.AtUs)} {entry.Text}");
        File.WriteAllLines(Path.Combine(options.Logs, "report.md"), [run.Summary(), .. timeline]);
        run.WriteMemberLogs();
        return run._violations.IsEmpty;
    }

    public void Dispose()
    {
        _historyBalancer.Dispose();
        _cacheBalancer.Dispose();
        _standstills.Dispose();
    }

    private async Task RunAsync(StallingDisk disk, CancellationToken stop)
    {
        var faults = new EnduranceFaults(_cluster, disk, _timeline, _random);
        _timeline.Note($"the cluster has formed at {DateTime.Now:HH:mm:ss.fff}; seed {_options.Seed}");
        string[] rules = ["PREFIX", $"{JobQueues.BullMqPrefix}:", "DB", $"{JobQueues.CeleryDatabase}", "DB", "0", "DB", $"{HistoryRounds.MarksDatabase}"];
        Assert.False((await faults.Anchor.CallAsync(["EVICTION", "PROTECT", .. rules])).IsError, "The keys could not be protected.");
        await FillAsync(faults.Anchor);

        await WorkAsync("warm-up", faults, _ => faults.Count == EnduranceFaults.Kinds, stop);
        MemberUsage[] early = await _meter.MeasureAtRestAsync();
        await WorkAsync("main part", faults, elapsed => elapsed + (_options.Round / 2) >= _options.Duration - _options.WarmUp, stop);
        _comparison = new UsageComparison(early, await _meter.MeasureAtRestAsync());

        Report([.. _comparison.Violations(), .. _histories.UntriedPromises()]);
        foreach (string field in (string[])["evicted_keys", "expired_keys"])
        {
            string? count = await faults.Anchor.InfoAsync("stats", field);
            _totals.Add($"{field} at {faults.Anchor}: {count}");
            Report(count is null or "0" ? [new("every promise is tried", "cache", $"no {field}")] : []);
        }
    }

    /// <summary>Fills the cache, which splits the cluster. Jobs run meanwhile, so that it learns which of their keys belong together.</summary>
    private async Task FillAsync(ClusterMember anchor)
    {
        using var jobs = new JobQueues(_cluster, anchor);
        using var endOfLoad = new CancellationTokenSource();
        Task load = jobs.RunAsync(endOfLoad.Token);
        try
        {
            await Eventually.TrueAsync("the first jobs", () => Task.FromResult(jobs.Runs.All(run => run.Executed >= FirstJobs)), StartedCluster.Patience);
            await _cache.FillAsync(_options.Members);
            _timeline.Note($"the cache is full, and has {(await _meter.AwaitSettledAsync()).Shards.Length} shards");
        }
        finally
        {
            await endOfLoad.CancelAsync();
            await load;
        }

        await FinishAsync(jobs, disconnects: 0);
        _totals.Add($"while the cache filled: {jobs}");
    }

    /// <summary>Runs all clients for some rounds, and leaves the cluster without clients.</summary>
    private async Task WorkAsync(string name, EnduranceFaults faults, Func<TimeSpan, bool> isOver, CancellationToken stop)
    {
        using var jobs = new JobQueues(_cluster, faults.Anchor);
        using var endOfLoad = new CancellationTokenSource();
        LoadBalancer[] balancers = BalancersWith(jobs);
        Task[] loads = [jobs.RunAsync(endOfLoad.Token), _cache.RunAsync(_random.Next(1 << 20), endOfLoad.Token)];
        var elapsed = Stopwatch.StartNew();
        int disconnects = 0;
        try
        {
            do
            {
                int[] executed = [.. jobs.Runs.Select(run => run.Executed)];
                ClusterMember? victim = await RunRoundAsync(faults, balancers, stop);
                disconnects += victim is null ? 0 : 1;
                JudgeIncidents(balancers, victim);
                Report(jobs.Runs.Where((run, index) => run.Executed == executed[index])
                    .Select(run => new ConsistencyViolation("jobs go on", run.Name, $"none ran in round {faults.Count}")));
            }
            while (!isOver(elapsed.Elapsed) && !loads.Any(load => load.IsCompleted));

            await endOfLoad.CancelAsync();
            await Task.WhenAll(loads);
            await FinishAsync(jobs, disconnects);
        }
        finally
        {
            await endOfLoad.CancelAsync();
            _totals.Add($"{name}: {elapsed.Elapsed.TotalMinutes:0.0} minutes, {jobs}");
            foreach (JobFrameworkRun run in jobs.Runs)
            {
                File.AppendAllLines(Path.Combine(_options.Logs, $"{run.Name}.log"), run.Output);
            }
        }
    }

    private async Task FinishAsync(JobQueues jobs, int disconnects)
    {
        await jobs.AwaitAllAsync();

        // This must come first: a program that stops sends QUIT, and the member then closes the connection.
        JudgeIncidents(BalancersWith(jobs), victim: null);
        Report(await jobs.FinishAsync(disconnects));
    }

    private LoadBalancer[] BalancersWith(JobQueues jobs) => [_historyBalancer, _cacheBalancer, .. jobs.Runs.Select(run => run.Balancer)];

    /// <summary>Records and checks one history, with one fault in it. Returns the member whose clients may have been disconnected.</summary>
    private async Task<ClusterMember?> RunRoundAsync(EnduranceFaults faults, LoadBalancer[] balancers, CancellationToken stop)
    {
        ClusterMember? victim = null;
        Report(await _histories.RunOneAsync(_random.Next(1 << 20), async () =>
        {
            Task round = Task.Delay(_options.Round, stop);
            await Task.Delay(_options.Round / 5, stop);
            victim = await faults.CauseOneAsync(member => Array.ForEach(balancers, balancer => balancer.ShutDownSessions(member)));

            // A request that its client has given up may still run just after the fault, and must do so before the final values are read.
            await Task.WhenAll(round, Task.Delay(TimeSpan.FromSeconds(10), stop));
        }));
        ClusterStatus status = await _cluster.StatusAsync();
        Report(await _meter.CheckAppendOnlyFilesAsync(status));
        _timeline.Note($"longest pause {_histories.LastPauseMs} ms; under load: {string.Join(" | ", _meter.Look(status).AsEnumerable())}");
        WriteMemberLogs();
        return victim;
    }

    /// <summary>Only the clients of the member that has failed may see an error or lose their connections.</summary>
    private void JudgeIncidents(LoadBalancer[] balancers, ClusterMember? victim)
    {
        foreach (LoadBalancer balancer in balancers)
        {
            while (balancer.Incidents.TryDequeue(out string? incident))
            {
                // The histories have a client that tries a forbidden key.
                if (balancer == _historyBalancer && incident.Contains(": NOPERM ", StringComparison.Ordinal))
                {
                    continue;
                }

                File.AppendAllLines(Path.Combine(_options.Logs, "incidents.log"), [incident]);
                if (victim is not null && incident.Contains($" at {victim}: ", StringComparison.Ordinal))
                {
                    _excusedIncidents++;
                }
                else
                {
                    Report([new ConsistencyViolation("clients of sound members see no error", "", incident)]);
                }
            }
        }
    }

    private void Report(IEnumerable<ConsistencyViolation> violations)
    {
        foreach (ConsistencyViolation violation in violations)
        {
            _violations.Enqueue(violation);
            _timeline.Note($"VIOLATION {violation}".Split('\n')[0]);
        }
    }

    private void WriteMemberLogs()
    {
        foreach (ClusterMember member in _cluster.Members)
        {
            File.WriteAllLines(Path.Combine(_options.Logs, $"{member}.log"), member.Log);
        }
    }

    private string Summary()
    {
        string verdict = _violations.IsEmpty ? "passed" : $"FAILED, {_violations.Count} violations";
        string[] lines =
        [
            $"\n{_comparison}",
            .. _totals.Select(total => $"- {total}"),
            $"- histories: {_histories}",
            $"- cache: {_cache}",
            $"- disconnects and errors at a member during its own fault: {_excusedIncidents}",
            .. _violations.Take(ViolationsShown).Select(violation => $"- VIOLATION {violation}"),
            $"\nEndurance of {_options.Members} members, seed {_options.Seed}: {verdict}\n",
        ];
        return string.Join('\n', lines);
    }
}
