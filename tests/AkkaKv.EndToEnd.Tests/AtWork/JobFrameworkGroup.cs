using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>Job frameworks that work at the same time, with their connections spread over some members of a cluster.</summary>
internal sealed class JobFrameworkGroup(IEnumerable<JobFramework> frameworks, StartedCluster cluster, ClusterMember[] members) : IDisposable
{
    /// <summary>So many jobs show that a framework is at work.</summary>
    private const int Progress = 10;

    /// <summary>More than a dozen interpreters start at once, which takes long on a busy machine.</summary>
    private static readonly TimeSpan StartDeadline = TimeSpan.FromSeconds(90);

    private readonly JobFrameworkRun[] _runs = [.. frameworks.Select(framework => new JobFrameworkRun(framework, cluster, members))];

    /// <summary>How many jobs each framework runs at least in a test.</summary>
    public static int Jobs { get; } = DifferentialTestHelpers.Setting("FRAMEWORK_JOBS", 300);

    /// <summary>Feeds all frameworks until each has made progress, and leaves each with a full backlog.</summary>
    public Task AwaitProgressAsync()
    {
        int[] before = [.. _runs.Select(run => run.Executed)];
        return Eventually.TrueAsync("progress of each framework", () =>
        {
            Array.ForEach(_runs, run => run.Feed());
            return Task.FromResult(_runs.Zip(before).All(pair => pair.First.Executed >= pair.Second + Progress));
        }, StartDeadline);
    }

    /// <summary>Runs the jobs that have been ordered, and more up to a total of <paramref name="jobs"/> for each framework.</summary>
    public Task RunUntilAsync(int jobs) => Task.WhenAll(_runs.Select(async run =>
    {
        while (run.Executed is var before && before < Math.Max(jobs, run.Ordered))
        {
            await Eventually.TrueAsync($"{run.Name}'s next execution after {before}", () =>
            {
                run.Feed(jobs);
                return Task.FromResult(run.Executed > before);
            }, before == 0 ? StartDeadline : null);
        }
    }));

    /// <summary>Causes a fault. From before its beginning until after its end, no framework runs out of jobs.</summary>
    public async Task RunThroughAsync(Func<Task> fault)
    {
        await AwaitProgressAsync();
        Task running = fault();
        try
        {
            while (!running.IsCompleted)
            {
                await AwaitProgressAsync();
            }
        }
        finally
        {
            // A fault must not restart a member after a failed test has ended the cluster.
            await running;
        }

        await AwaitProgressAsync();
    }

    /// <inheritdoc cref="JobFrameworkRun.FinishAsync"/>
    public Task FinishAsync() => Task.WhenAll(_runs.Select(run => run.FinishAsync()));

    public void Dispose() => Array.ForEach(_runs, run => run.Dispose());

    public override string ToString() => string.Join(", ", _runs.Select(run => $"{run.Name} {run.Executed} of {run.Ordered}"));
}
