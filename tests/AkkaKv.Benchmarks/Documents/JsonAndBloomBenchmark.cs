using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;
using static AkkaKv.Benchmarks.Documents.SampleDocuments;

namespace AkkaKv.Benchmarks.Documents;

/// <summary>
/// Benchmarks JSON documents against hashes, and Bloom filters against sets, on one AkkaKv node, because no Redis build with modules is available for
/// comparison. Each round measures the requests in random order, and each reported ratio is the median over the rounds.
/// </summary>
internal static class JsonAndBloomBenchmark
{
    private const int Connections = 50;
    private const int Items = 1_000_000;

    private static readonly int[] Pipelines = [1, 64];
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromMilliseconds(150);

    private static readonly DocumentBenchmarkCase HashRead = new("HGET", $"HGET hash:# {Field}", RecordsInLarge);
    private static readonly DocumentBenchmarkCase HashWrite = Write("HSET", $"HSET hash:# {Field}", RecordsInLarge, quote: "");
    private static readonly DocumentBenchmarkCase SmallRead = new("JSON.GET, 1 KB", $"JSON.GET record:# $.{Field}", RecordsInLarge);
    private static readonly DocumentBenchmarkCase SmallWrite = Write("JSON.SET, 1 KB", $"JSON.SET record:# $.{Field}", RecordsInLarge);

    private static readonly (DocumentBenchmarkCase Measured, DocumentBenchmarkCase Baseline, PerformanceGoal Goal)[] Pairs =
    [
        (SmallRead, HashRead, PerformanceGoal.JsonRate),
        (SmallWrite, HashWrite, PerformanceGoal.JsonRate),
        .. InLarge("object of 25,000 strings", "wide $.member#", WideMembers),
        .. InLarge("object of 1,000 records", $"nested $.item#.{Field}", RecordsInLarge),
        .. InLarge("array of 1,000 records", $"list $[500].{Field}", 1),
        (new("BF.ADD, known item", "BF.ADD filter item:#", Items), new("SADD, known member", "SADD set item:#", Items), PerformanceGoal.BloomRate),
        (new("BF.ADD, new item", "BF.ADD fresh item:#", 0, $"DEL fresh;BF.RESERVE fresh 0.01 {Items}"),
            new("SADD, new member", "SADD fresh item:#", 0, "DEL fresh"), PerformanceGoal.BloomRate),
    ];

    public static int Execute(DocumentBenchmarkOptions options)
    {
        if (!LoadGenerator.CanRun())
        {
            return 2;
        }

        CompareRates(options);
        MarkdownTable.Header($"{options.Count:N0} documents", "bytes of text", "resident bytes each (`used_memory`)", "resident / text");
        PerformanceGoal.JsonMemory.Record([MeasureMemory(options, "records", Record), MeasureMemory(options, "arrays of short decimals", Decimals)]);
        return 0;
    }

    // Builds a write request that alternates between two values of different lengths, so that most writes must shift the bytes after the field.
    private static DocumentBenchmarkCase Write(string name, string command, int keys, string quote = "\"") =>
        new(name, $"{command} {quote}sixteen-letters-{quote};{command} {quote}now-twenty-letters--{quote}", keys);

    private static (DocumentBenchmarkCase, DocumentBenchmarkCase, PerformanceGoal)[] InLarge(string shape, string keyAndPath, int keys) =>
    [
        (new($"JSON.GET, 1 MB {shape}", $"JSON.GET {keyAndPath}", keys), SmallRead, PerformanceGoal.LargeJsonRate),
        (Write($"JSON.SET, 1 MB {shape}", $"JSON.SET {keyAndPath}", keys), SmallWrite, PerformanceGoal.LargeJsonRate),
    ];

    private static void CompareRates(DocumentBenchmarkOptions options)
    {
        var processors = new CpuAffinityAssignment();
        processors.MoveToServers();
        using var server = ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save=");
        processors.MoveToGenerator();
        using var connection = new RespConnection(server.Port);
        Fill(server, connection, Math.Min(Items, options.Count));
        using var generator = new LoadGenerator(server.Port, Connections);
        DocumentBenchmarkCase[] requests = [.. Pairs.SelectMany(pair => (DocumentBenchmarkCase[])[pair.Measured, pair.Baseline]).Distinct()];
        var rates = requests.SelectMany(request => Pipelines.Select(pipeline => (request, pipeline))).ToDictionary(turn => turn, _ => new List<double>());
        var random = new Random(1);
        for (var round = options.Rounds > 1 ? -3 : 0; round < options.Rounds; round++)
        {
            foreach (var (request, pipeline) in rates.Keys.OrderBy(_ => random.Next()))
            {
                Array.ForEach(request.Preparation.Split(';', StringSplitOptions.RemoveEmptyEntries), command => connection.Call(command));
                var batch = new RequestBatch(request.Words, pipeline, request.Keys);
                var rate = generator.Run(batch, round < 0 ? WarmUpTime : options.RoundTime).Rate * batch.Replies / pipeline;
                if (round >= 0)
                {
                    rates[(request, pipeline)].Add(rate);
                }
            }
        }

        MarkdownTable.Header(
            ["request", "compared with", .. Pipelines.Select(pipeline => $"ratio of rates, -P {pipeline}"), $"thousands a second, -P {Pipelines[^1]}"]);
        foreach (var (measured, baseline, _) in Pairs)
        {
            var rate = MedianWithConfidenceInterval.Of(rates[(measured, Pipelines[^1])]).Median / 1000;
            MarkdownTable.Row(
                [measured.Name, baseline.Name, .. Pipelines.Select(pipeline => $"{Ratio(measured, baseline, pipeline)}"), MarkdownTable.Number(rate)]);
        }

        foreach (var pairs in Pairs.GroupBy(pair => pair.Goal))
        {
            pairs.Key.Record(pairs.SelectMany(
                pair => Pipelines.Select(pipeline => ($"{pair.Measured.Name} -P {pipeline}", Ratio(pair.Measured, pair.Baseline, pipeline).Median))));
        }

        MedianWithConfidenceInterval Ratio(DocumentBenchmarkCase measured, DocumentBenchmarkCase baseline, int pipeline) =>
            MedianWithConfidenceInterval.Of(rates[(measured, pipeline)].Zip(rates[(baseline, pipeline)], (one, other) => one / other));
    }

    private static void Fill(ServerProcess server, RespConnection connection, int items)
    {
        LoadGenerator.Fill(server.Port, $"HSET hash:# {RecordAsHash}", RecordsInLarge);
        LoadGenerator.Fill(server.Port, $"JSON.SET record:# $ {Record}", RecordsInLarge);
        connection.Call("JSON.SET", "wide", "$", Wide);
        connection.Call("JSON.SET", "nested", "$", Nested);
        connection.Call("JSON.SET", "list", "$", List);
        connection.Call($"BF.RESERVE filter 0.01 {Items}");
        LoadGenerator.Fill(server.Port, "BF.ADD filter item:#", items);
        LoadGenerator.Fill(server.Port, "SADD set item:#", items);
    }

    private static (string, double) MeasureMemory(DocumentBenchmarkOptions options, string name, string document)
    {
        using var server = ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save=");
        using var connection = new RespConnection(server.Port);
        var request = $"JSON.SET record:# $ {document}";
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < WarmUpTime * 5;)
        {
            LoadGenerator.Fill(server.Port, request, RecordsInLarge);
        }

        connection.Call("FLUSHALL SYNC");
        var (usedBefore, residentBefore) = (connection.InfoNumber("memory", "used_memory") ?? 0, server.ResidentBytes);
        LoadGenerator.Fill(server.Port, request, options.Count);
        var used = ((connection.InfoNumber("memory", "used_memory") ?? 0) - usedBefore) / (double)options.Count;
        var resident = (server.ResidentBytes - residentBefore) / (double)options.Count;
        MarkdownTable.Row(name, $"{document.Length:N0}", $"{resident:N0} ({used:N0})", $"{resident / document.Length:F2}");
        return (name, resident / document.Length);
    }

    /// <param name="Name">The request's label in the result table.</param>
    /// <param name="Words">The request's text, in the syntax of <see cref="RequestBatch"/>.</param>
    /// <param name="Keys">
    /// The exclusive upper bound of the random numbers inserted into the request. With 0, every request gets a number that was not used before.
    /// </param>
    /// <param name="Preparation">Semicolon-separated commands that run before each measurement of the request.</param>
    private sealed record DocumentBenchmarkCase(string Name, string Words, int Keys, string Preparation = "");
}
