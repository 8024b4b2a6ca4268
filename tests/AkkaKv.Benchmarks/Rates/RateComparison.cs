using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>Loads an AkkaKv node and its peers in many short turns, so that all suffer alike from whatever else the machine does.</summary>
internal static class RateComparison
{
    public static int Execute(SideBySideOptions options)
    {
        if (!LoadGenerator.CanRun())
            return 0;
        var (contenders, cases, leftOut) = (new List<Contender>(), new List<RateCase>(), new List<string>());
        try
        {
            var split = options.SharesProcessors ? null : new ProcessorSplit();
            split?.MoveToServers();
            foreach (var (side, server) in Start(options))
                contenders.Add(new Contender(side, server, options));
            split?.MoveToGenerator();
            foreach (var test in options.Tests)
            {
                var ready = Prepare(contenders, test, leftOut);
                cases.AddRange(options.Pipelines.Select(pipeline => Measure(ready, test, pipeline, options.Rounds)));
            }
        }
        finally
        {
            contenders.ForEach(contender => contender.Dispose());
        }

        new RateTables(contenders, cases, options).Print();
        if (leftOut.Count > 0)
            Console.WriteLine($"\nLeft out: {string.Join("; ", leftOut)}.");
        return 0;
    }

    private static IEnumerable<(Side, ServerProcess)> Start(SideBySideOptions options)
    {
        if (options.AgainstItself)
        {
            yield return (Side.Ours, ServerProcess.StartPeer(Peers.Redis));
            yield return (Side.Peer, ServerProcess.StartPeer(Peers.Redis));
            yield break;
        }

        yield return (Side.Ours, ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save="));
        if (options.Before.Length > 0)
            yield return (Side.Before, ServerProcess.StartAkkaKv(options.Before, "akkakv.persistence.save="));
        if (options.Peers.Contains("redis") && Peers.IsAvailable(Peers.Redis))
            yield return (Side.Peer, ServerProcess.StartPeer(Peers.Redis));
        if (options.Peers.Contains("valkey") && Peers.IsAvailable(Peers.Valkey))
            yield return (Side.Peer, ServerProcess.StartPeer(Peers.Valkey));
        if (options.Peers.Contains("garnet") && Peers.IsAvailable(options.Garnet))
            yield return (Side.Garnet, ServerProcess.StartGarnet(options.Garnet));
        if (options.Peers.Contains("floor"))
            yield return (Side.Floor, ServerProcess.StartFloor());
    }

    private static List<Contender> Prepare(List<Contender> contenders, RateTest test, List<string> leftOut)
    {
        var ready = new List<Contender>();
        foreach (var contender in contenders)
        {
            if (contender.Prepare(test) is { } reason)
                leftOut.Add($"{test.Name} on {contender.Name} ({reason})");
            else
                ready.Add(contender);
        }

        return ready;
    }

    private static RateCase Measure(List<Contender> contenders, RateTest test, int pipeline, int rounds)
    {
        Series[] all = [.. contenders.Select(contender => new Series(contender, []))];
        Series[] order = [.. all];
        for (var round = 0; round < rounds; round++)
        {
            // In a fixed order each server would always inherit the same neighbour's caches.
            Random.Shared.Shuffle(order);
            foreach (var series in order)
                series.Rounds.Add(series.Server.Measure(pipeline));
        }

        Console.Error.WriteLine($"{test.Name} -P {pipeline}: {string.Join(", ", all.Select(series => $"{series.Server.Name} {RateTables.Figures(series)}"))}");
        return new RateCase(test, pipeline, all);
    }
}
