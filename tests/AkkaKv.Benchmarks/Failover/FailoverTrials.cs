using System.Diagnostics;
using System.Globalization;
using System.Net;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;
using AkkaKv.Protocol;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>
/// Fails over a topology's master repeatedly while a client writes through the router. The old master must return and catch up as a replica before the next
/// trial.
/// </summary>
internal sealed class FailoverTrials : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>The wait after a node's restart. A new node warms up for more than a second, which would take processor time from the next failover.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);

    private readonly FailoverBenchmarkOptions _options;
    private readonly string _directory = Directory.CreateTempSubdirectory("akkakv-failover-").FullName;
    private readonly IPEndPoint _sentinel;
    private readonly List<Process> _processes = [];
    private readonly List<string> _lines = [];

    /// <param name="options">The failover benchmark's options.</param>
    /// <param name="network">The network that gives each data node its own host; null to use <c>akkakv local</c>.</param>
    private FailoverTrials(FailoverBenchmarkOptions options, NetworkNamespaceTestbed? network)
    {
        _options = options;
        _sentinel = new IPEndPoint(network is null ? IPAddress.Loopback : NetworkNamespaceTestbed.Center, options.BasePort + 11);
        if (network is null)
        {
            _processes.Add(Start(new ProcessStartInfo(
                options.AkkaKvProgram, ["local", "--base-port", $"{options.BasePort}", "--data-dir", _directory, "--verbose", .. options.Sets])));
        }
        else
        {
            _processes.AddRange(MultiHostTopology.Plan(network, options, _directory).Select(Start));
        }
    }

    /// <summary>Runs the trials and prints them as tables.</summary>
    public static int Execute(FailoverBenchmarkOptions options)
    {
        FailoverKind[] local = [.. options.Kinds.Where(kind => kind != FailoverKind.Cut)];
        if (local.Length > 0)
        {
            Execute(options with { Kinds = local }, network: null);
        }

        if (local.Length == options.Kinds.Count)
        {
            return 0;
        }

        if (NetworkNamespaceTestbed.WhyUnavailable is { } obstacle)
        {
            Console.WriteLine($"\ncut is left out: it {obstacle}.");
        }
        else
        {
            NetworkNamespaceTestbed.Use(network => Execute(options with { Kinds = [FailoverKind.Cut] }, network));
        }

        return 0;
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            if (!process.HasExited)
            {
                Signal(process.Id, "TERM");
            }

            if (!process.WaitForExit(TimeSpan.FromSeconds(10)))
            {
                process.Kill(entireProcessTree: true);
            }

            process.Dispose();
        }
        Directory.Delete(_directory, recursive: true);
    }

    private static void Execute(FailoverBenchmarkOptions options, NetworkNamespaceTestbed? network)
    {
        using (var trials = new FailoverTrials(options, network))
        {
            trials.Run();
        }

        if (options.RedisTrials > 0)
        {
            RedisFailoverTrials.Execute(options, network);
        }
    }

    private void Run()
    {
        Await("the topology", () => ReplicasOnline() == 2 && HasFeatureLevel());
        using var writer = new WriteGapMeasuringClient(_options.BasePort);
        WriteGapTable.WriteHeader();
        foreach (var kind in _options.Kinds)
        {
            var trials = new List<(double GapMs, string Phases)>();
            for (var trial = 1; trial <= _options.Trials; trial++)
            {
                trials.Add(Replace(kind, writer));
            }

            WriteGapTable.WriteLine(kind, "AkkaKv", trials);
            if (kind == FailoverKind.Kill)
            {
                (_options.IsAsynchronous ? PerformanceGoal.AsynchronousFailover : PerformanceGoal.QuorumFailover)
                    .Record(MedianWithConfidenceInterval.Of(trials.Select(trial => trial.GapMs)).Median);
            }
        }

        Await("both replicas", () => ReplicasOnline() == 2);
        Console.WriteLine();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{writer.Written} writes acknowledged, {writer.Refused} answered with an error"));
        if (writer.FirstError is { } error)
        {
            Console.WriteLine($"The first error came {error}");
        }
    }

    /// <summary>Runs one failover, and waits until the old master returns as a replica.</summary>
    private (double GapMs, string Phases) Replace(FailoverKind kind, WriteGapMeasuringClient writer)
    {
        Await("both replicas", () => ReplicasOnline() == 2);
        Thread.Sleep(Settling);
        var old = BestEffortCommandSender.MasterBy(_sentinel)!;
        writer.TakeLongestGap();
        var seen = Timelines().Count;
        int process;
        using (var connection = new RespConnection(old))
        {
            process = (int)connection.InfoNumber("server", "process_id")!.Value;
        }

        switch (kind)
        {
            case FailoverKind.Kill:
                // Kill the master with a direct system call, because starting the external kill program would take processor time from the failover.
                using (var master = Process.GetProcessById(process))
                {
                    master.Kill();
                }

                break;
            case FailoverKind.Stop:
                Signal(process, "STOP");
                break;
            case FailoverKind.Cut:
                NetworkNamespaceTestbed.Cut(old.Address);
                break;
            case FailoverKind.Coordinated:
                BestEffortCommandSender.Ask(_sentinel, "SENTINEL FAILOVER mymaster COORDINATED");
                break;
            case FailoverKind.Command:
                BestEffortCommandSender.Ask(old, "FAILOVER");
                break;
        }

        // Wait before searching the logs for the failover's timeline, because the search would take processor time from the running failover.
        Thread.Sleep(200);
        Await("the timeline", () => TimelineAfter(seen) is not null);
        var written = writer.Written;
        Await("a write", () => writer.Written > written);
        var gap = writer.TakeLongestGap().TotalMilliseconds;

        // Prolong the outage. Sentinels treat a silence of up to three times down-after as a late reply, and after three late replies in a minute they would
        // wait longer in every further trial.
        if (kind is FailoverKind.Stop or FailoverKind.Cut)
        {
            Thread.Sleep(TimeSpan.FromMilliseconds(2.5 * gap));
        }

        if (kind == FailoverKind.Kill)
        {
            _processes.Add(
                Start(new ProcessStartInfo(_options.AkkaKvProgram, ["node", Directory.GetFiles(_directory, $"*-{old.Port}.conf").Single(), .. _options.Sets])));
        }
        else if (kind == FailoverKind.Stop)
        {
            Signal(process, "CONT");
        }
        else if (kind == FailoverKind.Cut)
        {
            NetworkNamespaceTestbed.Heal(old.Address);
        }

        return (gap, TimelineAfter(seen)!.Split("ms: ")[^1]);
    }

    private int ReplicasOnline() => BestEffortCommandSender.MasterBy(_sentinel) is { } master ? BestEffortCommandSender.ReplicasOnline(master) : 0;

    /// <summary>Whether the new cluster has agreed on its feature level, without which the router cannot hide a failover.</summary>
    private bool HasFeatureLevel()
    {
        using var master = new RespConnection(BestEffortCommandSender.MasterBy(_sentinel)!);
        return master.InfoNumber("replication", "feature_level") > FeatureLevels.Initial;
    }

    private string? TimelineAfter(int seen) => Timelines().Skip(seen).FirstOrDefault(line => line.Contains(": switched;", StringComparison.Ordinal));

    /// <summary>The timelines logged by the sentinels that led a failover, oldest first.</summary>
    private List<string> Timelines()
    {
        lock (_lines)
        {
            return
            [
                .. _lines.Where(line => line.Contains("Failover of ", StringComparison.Ordinal))
                    .Select(line => line[line.IndexOf("Failover of ", StringComparison.Ordinal)..])
                    .OrderBy(EpochOf),
            ];
        }
    }

    private static int EpochOf(string line) => int.Parse(line.Split("in epoch ")[1].Split(' ')[0], CultureInfo.InvariantCulture);

    private Process Start(ProcessStartInfo info)
    {
        info.RedirectStandardOutput = info.RedirectStandardError = true;
        var process = new Process { StartInfo = info };
        process.OutputDataReceived += (_, line) => Keep(line.Data);
        process.ErrorDataReceived += (_, line) => Keep(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private void Keep(string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (_lines)
        {
            _lines.Add(line);
        }
    }

    private void Await(string what, Func<bool> condition)
    {
        var waiting = Stopwatch.StartNew();
        while (!condition())
        {
            if (waiting.Elapsed < Limit)
            {
                Thread.Sleep(10);
                continue;
            }
            lock (_lines)
            {
                throw new TimeoutException($"No sign of {what} within {Limit.TotalSeconds} s. The last lines:\n{string.Join('\n', _lines.TakeLast(30))}");
            }
        }
    }

    private static void Signal(int processId, string signal)
    {
        using var kill = Process.Start("kill", [$"-{signal}", $"{processId}"]);
        kill.WaitForExit();
    }
}
