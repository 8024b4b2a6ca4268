using AkkaKv.EndToEnd.Tests.AtWork;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Proof.Checkers;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>BullMQ and Celery at a steady rate. Neither keeps a finished job.</summary>
/// <remarks>
/// BullMQ connects to all members, and shares the cache's database. Celery takes jobs with BRPOP, which loses one if the worker's router dies at that moment.
/// So it connects to the member that stays reachable, where each job must run exactly once.
/// </remarks>
internal sealed class JobQueues : IDisposable
{
    public const string BullMqPrefix = "bull";
    public const int CeleryDatabase = 2;

    /// <summary>When its member fails, the producer sends its last job again, and the worker may repeat its last one.</summary>
    private const int RepeatsPerDisconnect = 2;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(500);

    private readonly JobFrameworkRun _bullMq;
    private readonly JobFrameworkRun _celery;

    /// <summary>Starts the producers and workers.</summary>
    public JobQueues(StartedCluster cluster, ClusterMember anchor)
    {
        JobFramework bullMq = JobFramework.All.Single(framework => framework.Name == "BullMQ");
        _bullMq = new(bullMq with { Producer = [.. bullMq.Producer, BullMqPrefix, "remove-completed"] }, cluster, [.. cluster.Members], CacheClients.Database);
        _celery = new(JobFramework.All.Single(framework => framework.Name == "Celery"), cluster, [anchor], CeleryDatabase);
    }

    public IReadOnlyList<JobFrameworkRun> Runs => [_bullMq, _celery];

    /// <summary>Orders jobs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var pace = new PeriodicTimer(Pace);
        while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            _bullMq.Order(_bullMq.Ordered + 1);
            _celery.Order(_celery.Ordered + 1);
        }
    }

    /// <summary>Waits until every ordered job has run.</summary>
    /// <exception cref="TimeoutException">A job is lost.</exception>
    public async Task AwaitAllAsync()
    {
        foreach (JobFrameworkRun run in Runs)
        {
            await Eventually.ResultAsync(
                $"every job of {run.Name}",
                () => run.Missing is [_, ..] missing
                    ? throw new IOException($"{missing.Length} have not run, such as {missing[0]}")
                    : Task.FromResult<JobFrameworkRun?>(run),
                StartedCluster.Patience, interval: TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Stops the programs, and checks how often the jobs ran.</summary>
    /// <param name="disconnects">How many faults may have disconnected clients.</param>
    public async Task<IReadOnlyList<ConsistencyViolation>> FinishAsync(int disconnects)
    {
        await _celery.FinishAsync();
        await _bullMq.StopAsync();
        int repeats = _bullMq.Executed - _bullMq.Ordered;
        return repeats > RepeatsPerDisconnect * disconnects ? [new("jobs run once", _bullMq.Name, $"{repeats} repeats after {disconnects} faults")] : [];
    }

    public void Dispose()
    {
        _bullMq.Dispose();
        _celery.Dispose();
    }

    public override string ToString() => string.Join(", ", Runs.Select(run => $"{run.Name} {run.Executed} executions of {run.Ordered} jobs"));
}
