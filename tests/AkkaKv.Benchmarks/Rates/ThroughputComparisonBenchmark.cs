using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>Measures AkkaKv and the other servers alternately in many short intervals, so that machine noise affects all equally.</summary>
internal static class ThroughputComparisonBenchmark
{
    private const double CompilingShareMax = 0.05;

    public static int Execute(SideBySideBenchmarkOptions options)
    {
        if (!LoadGenerator.CanRun())
        {
            return 0;
        }

        var (contenders, cases, leftOut) = (new List<ComparedServer>(), new List<ThroughputCaseResult>(), new List<string>());
        var failures = new List<string>();
        try
        {
            var split = options.SharesProcessors ? null : new CpuAffinityAssignment();
            split?.MoveToServers();
            foreach (var (side, server) in Start(options))
            {
                contenders.Add(new ComparedServer(side, server, options));
            }

            split?.MoveToGenerator();
            foreach (var test in options.Tests)
            {
                try
                {
                    var ready = Prepare(contenders, test, leftOut);
                    cases.AddRange(options.Pipelines.Select(pipeline => Measure(ready, test, pipeline, options.Rounds)));
                }
                catch (InvalidOperationException failure)
                {
                    Console.Error.WriteLine(failure.Message);
                    failures.Add(failure.Message);
                }
            }
        }
        finally
        {
            contenders.ForEach(contender => contender.Dispose());
        }

        new ThroughputMarkdownTables(contenders, cases, options).Print();
        if (leftOut.Count > 0)
        {
            Console.WriteLine($"\nLeft out: {string.Join("; ", leftOut)}.");
        }

        failures.ForEach(failure => Console.WriteLine($"\nFailed: {failure}"));
        RecordGoals(cases.FindAll(one => !one.Test.IsLarge));
        return failures.Count == 0 ? 0 : 1;
    }

    private static void RecordGoals(List<ThroughputCaseResult> cases)
    {
        PerformanceGoal.RequestTime.Record(At(1, one => one.ProcessorOver(ComparedServerKind.Peer)));
        PerformanceGoal.RateAt16.Record(At(16, one => one.RateOver(ComparedServerKind.Peer)));
        PerformanceGoal.RateAt64.Record(At(64, one => one.RateOver(ComparedServerKind.Peer)));
        PerformanceGoal.RateOverGarnet.Record(cases.Where(one => one.Pipeline > 1)
            .Select(one => ($"{one.Test.Name} -P {one.Pipeline}", one.RateOver(ComparedServerKind.Garnet)?.Median ?? double.NaN)));

        IEnumerable<(string, double)> At(int pipeline, Func<ThroughputCaseResult, MedianWithConfidenceInterval?> ratio) =>
            cases.Where(one => one.Pipeline == pipeline).Select(one => (one.Test.Name, ratio(one)?.Median ?? double.NaN));
    }

    private static IEnumerable<(ComparedServerKind, ServerProcess)> Start(SideBySideBenchmarkOptions options)
    {
        if (options.AgainstItself)
        {
            yield return (ComparedServerKind.Ours, ServerProcess.StartPeer(ComparedServerExecutables.Redis));
            yield return (ComparedServerKind.Peer, ServerProcess.StartPeer(ComparedServerExecutables.Redis));
            yield break;
        }

        yield return (ComparedServerKind.Ours, ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save="));
        if (options.Before.Length > 0)
        {
            yield return (ComparedServerKind.Before, ServerProcess.StartAkkaKv(options.Before, "akkakv.persistence.save="));
        }

        if (options.Peers.Contains("redis") && ComparedServerExecutables.IsAvailable(ComparedServerExecutables.Redis))
        {
            yield return (ComparedServerKind.Peer, ServerProcess.StartPeer(ComparedServerExecutables.Redis));
        }

        if (options.Peers.Contains("valkey") && ComparedServerExecutables.IsAvailable(ComparedServerExecutables.Valkey))
        {
            yield return (ComparedServerKind.Peer, ServerProcess.StartPeer(ComparedServerExecutables.Valkey));
        }

        if (options.Peers.Contains("garnet") && ComparedServerExecutables.IsAvailable(options.Garnet))
        {
            yield return (ComparedServerKind.Garnet, ServerProcess.StartGarnet(options.Garnet));
        }

        if (options.Peers.Contains("floor"))
        {
            yield return (ComparedServerKind.Floor, ServerProcess.StartFloor());
        }
    }

    private static List<ComparedServer> Prepare(List<ComparedServer> contenders, ThroughputTestCase test, List<string> leftOut)
    {
        var ready = new List<ComparedServer>();
        foreach (var contender in contenders)
        {
            if (contender.Prepare(test) is { } reason)
            {
                leftOut.Add($"{test.Name} on {contender.Name} ({reason})");
            }
            else
            {
                ready.Add(contender);
            }
        }

        return ready;
    }

    private static ThroughputCaseResult Measure(List<ComparedServer> contenders, ThroughputTestCase test, int pipeline, int rounds)
    {
        ServerMeasurements[] all = [.. contenders.Select(contender => new ServerMeasurements(contender, []))];
        ServerMeasurements[] order = [.. all];
        var compiledBefore = contenders.ToDictionary(contender => contender, contender => contender.CompilerTime);
        for (var round = 0; round < rounds; round++)
        {
            // Shuffle the servers. In a fixed order, each would always start with the processor caches left by the same predecessor.
            Random.Shared.Shuffle(order);
            foreach (var series in order)
            {
                series.Rounds.Add(series.Server.Measure(pipeline));
            }
        }

        Console.Error.WriteLine(
            $"{test.Name} -P {pipeline}: {string.Join(", ", all.Select(series => $"{series.Server.Name} {ThroughputMarkdownTables.Figures(series)}"))}");
        foreach (var (server, samples) in all)
        {
            if ((server.CompilerTime - compiledBefore[server]).TotalSeconds / samples.Sum(sample => sample.Seconds) is > CompilingShareMax and var share)
            {
                Console.Error.WriteLine($"{server.Name} still compiled code for {share:P0} of that time; raise --warm-up-ms.");
            }
        }

        return new ThroughputCaseResult(test, pipeline, all);
    }
}
