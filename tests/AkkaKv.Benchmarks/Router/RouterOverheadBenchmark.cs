using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Router;

/// <summary>
/// Measures the router's overhead by running redis-benchmark against one master, alternately directly and through the router. The router's CPU time is compared
/// with the master's CPU time for direct requests, because behind the router the master receives larger batches and needs less CPU.
/// </summary>
internal static class RouterOverheadBenchmark
{
    /// <summary>The number of requests, per unit of pipeline depth, in the trial run that estimates the request rate.</summary>
    private const int ProbeRequests = 10_000;

    private static readonly (string Test, int Pipeline)[] Rows = [("GET", 1), ("SET", 1), ("GET", 16), ("SET", 16)];

    public static int Execute(RouterBenchmarkOptions options)
    {
        if (!RedisBenchmark.CanCompare("redis-benchmark"))
        {
            return 0;
        }

        using var topology = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort, "--replicas", "0");
        using (var master = new RespConnection(topology.MasterPort(0)))
        {
            master.FillNumbered(RedisBenchmarkCase.KeySpace);
        }

        Console.WriteLine(
            $"redis-benchmark with 50 clients, one master. Medians of {options.Rounds} rounds in turn on {Environment.ProcessorCount} processors; "
            + $"in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}. Times are processor time for a request.");
        Console.WriteLine();
        Console.WriteLine(
            "| | master, direct, µs | master, routed, µs | router, µs | router / master, direct | direct, thousand/s | routed, thousand/s | routed / direct |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|");
        foreach (var (name, pipeline) in Rows)
        {
            var test = RedisBenchmarkCase.Of(name);
            var rounds = PairedThroughputResult.InTurn(options.Rounds, WarmedUp(topology.MasterPort(0)), WarmedUp(topology.RouterPort));
            var times = PairedThroughputResult.Of([.. rounds.Select(round => (round.First.MasterMicroseconds, round.Second.RouterMicroseconds))]);
            var rates = PairedThroughputResult.Of([.. rounds.Select(round => (round.First.Rate, round.Second.Rate))]);
            var masterWhenRouted = PairedThroughputResult.Median([.. rounds.Select(round => round.Second.MasterMicroseconds)]);
            Console.WriteLine(
                $"| {name} -P {pipeline} | {times.First:F2} | {masterWhenRouted:F2} | {times.Second:F2} | {times.Ratio} "
                + $"| {rates.First / 1000:F1} | {rates.Second / 1000:F1} | {rates.Ratio} |");

            // redis-benchmark takes a request count, so derive it from the previous run's rate and the wanted duration.
            Func<RouterMeasurement> WarmedUp(int port)
            {
                var rate = RedisBenchmark.Rate(port, test, pipeline, ProbeRequests * pipeline);

                // Warm-up: .NET optimises hot code while it runs, which takes processor time.
                Load();
                return Load;

                RouterMeasurement Load()
                {
                    var cost = Measure(topology, port, test, pipeline, (int)(rate * options.Seconds));
                    rate = cost.Rate;
                    return cost;
                }
            }
        }

        return 0;
    }

    private static RouterMeasurement Measure(LocalClusterProcesses topology, int port, RedisBenchmarkCase test, int pipeline, int requests)
    {
        var (masterBefore, routerBefore) = (topology.Average("master", Microseconds), topology.Average("router", Microseconds));
        var rate = RedisBenchmark.Rate(port, test, pipeline, requests);
        return new RouterMeasurement(
            rate, (topology.Average("master", Microseconds) - masterBefore) / requests, (topology.Average("router", Microseconds) - routerBefore) / requests);
    }

    private static double Microseconds(Process process) => process.TotalProcessorTime.TotalMicroseconds;

    private readonly record struct RouterMeasurement(double Rate, double MasterMicroseconds, double RouterMicroseconds);
}
