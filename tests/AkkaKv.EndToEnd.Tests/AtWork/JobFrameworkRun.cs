using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>The producer and workers of a <see cref="JobFramework"/>. Their jobs are numbered, and record their executions outside the server.</summary>
internal sealed class JobFrameworkRun : IDisposable
{
    /// <summary>How many jobs the producer is asked for beyond those that have run.</summary>
    private const int BacklogMax = 40;

    private const int LineLength = 9;

    /// <summary>
    /// Sidekiq logs this after five pings in a row of more than 50 ms. Here that measures how long the balancer and the members wait for a processor, which
    /// they share with all workers. The benchmarks measure latency.
    /// </summary>
    private const string SlowPingWarning = "Your Redis network connection is performing extremely poorly";

    private readonly TestDirectory _directory = new();
    private readonly string _log;
    private readonly TestProcess _producer;
    private readonly TestProcess[] _workers;

    /// <summary>Starts the programs, whose connections are spread over <paramref name="members"/>.</summary>
    public JobFrameworkRun(JobFramework framework, StartedCluster cluster, ClusterMember[] members, int database = 0)
    {
        Name = framework.Name;
        _log = _directory.Write("executions", "");
        Balancer = new LoadBalancer(members, login: null);
        string url = $"redis://{cluster.User?.Name}:{cluster.User?.Password ?? cluster.Password}@127.0.0.1:{Balancer.Port}/{database}";
        _producer = JobFramework.Start(framework.Producer, url, _log);
        _workers = [.. framework.Workers.Select(worker => JobFramework.Start(worker, url, _log))];
    }

    public string Name { get; }

    /// <summary>The port that its programs connect to.</summary>
    public LoadBalancer Balancer { get; }

    /// <summary>How many jobs the producer has been asked for.</summary>
    public int Ordered { get; private set; }

    /// <summary>How many executions there have been.</summary>
    public int Executed => (int)(new FileInfo(_log).Length / LineLength);

    /// <summary>The ordered jobs that have not run yet.</summary>
    public string[] Missing => [.. Enumerable.Range(1, Ordered).Select(Line).Except(File.ReadLines(_log))];

    /// <summary>What its programs have written.</summary>
    public string[] Output => [.. Programs.SelectMany(program => program.Output.Split('\n'))];

    private TestProcess[] Programs => [_producer, .. _workers];

    /// <summary>Fails if anything has gone wrong so far. Otherwise fills the backlog, up to a total of <paramref name="limit"/> jobs.</summary>
    public void Feed(int limit = int.MaxValue)
    {
        Check(Balancer.Incidents.IsEmpty, $"saw this: {string.Join("; ", Balancer.Incidents)}");
        Order(limit);
    }

    /// <summary>As <see cref="Feed"/>, but leaves it to the caller to judge error replies and disconnects.</summary>
    public void Order(int limit)
    {
        Check(!Programs.Any(program => program.HasEnded), "has lost a process");
        for (int last = Math.Min(limit, Executed + BacklogMax); Ordered < last;)
        {
            _producer.Input.WriteLine(Line(++Ordered));
        }
    }

    /// <summary>Stops the programs, and checks that none has complained, that each job ran once, and that none is left to run again.</summary>
    public async Task FinishAsync()
    {
        Feed(Ordered);
        await StopAsync();
        string[] complaints = [.. Output.Where(IsComplaint).Take(10)];
        Check(complaints.Length == 0, $"logged this:\n{string.Join('\n', complaints)}");
        Assert.Equal(Enumerable.Range(1, Ordered).Select(Line), File.ReadLines(_log).Order(StringComparer.Ordinal));
    }

    /// <summary>Stops the programs, and checks that each ends well and that no job is left to run.</summary>
    public async Task StopAsync()
    {
        Array.ForEach(_workers, worker => worker.Signal("TERM"));
        await Task.WhenAll(_workers.Select(worker => worker.EndAsync()));
        _producer.Input.Close();
        await _producer.EndAsync();
        Check(Programs.All(program => program.ExitCode == 0), "has a process that failed");
        Check(_producer.Output.Split('\n').Contains("unfinished: 0"), "has unfinished jobs");
    }

    public void Dispose()
    {
        Array.ForEach(Programs, program => program.Dispose());
        Balancer.Dispose();
        _directory.Dispose();
    }

    private static string Line(int job) => $"{job:D8}";

    private static bool IsComplaint(string line) =>
        Regex.IsMatch(line, "(?i:error|exception|traceback|reconnect|retry|failed)|WARN|CRITICAL") && !line.Contains(SlowPingWarning, StringComparison.Ordinal);

    private void Check(bool condition, string problem)
    {
        if (!condition)
        {
            IEnumerable<string> ends = Programs.Select(program => string.Join('\n', program.Output.Split('\n').TakeLast(15)));
            Assert.Fail($"After {Executed} of {Ordered} jobs, {Name} {problem}\nIts programs last wrote:\n{string.Join("\n--\n", ends)}");
        }
    }
}
