using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>The processor time that all processes of a cluster spend on a request, beside that of a peer with two replicas.</summary>
internal static class ClusterCostBenchmark
{
    private const int Clients = 48;
    private const int Keys = 100_000;
    private const int PoolSize = 30;
    private const int ShortConnectionsPerSecond = 1_000;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(500);

    /// <summary>After a turn, the peers' replicas get this long to do their part of it.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromMilliseconds(30);

    private static readonly (string Name, string Request)[] OtherRequests =
    [
        ("INCR", "INCR counter:#"),
        ("a script on two keys", "EVAL redis.call('incr',KEYS[1])return(redis.call('incr',KEYS[2])) 2 counter:# counter:#"),
        ("EXEC on two keys", "MULTI;INCR counter:#;INCR counter:#;EXEC"),
        ("MSET of ten", $"MSET{string.Concat(Enumerable.Repeat(" counter:# 1", 10))}"),
        ("MGET of ten", $"MGET{string.Concat(Enumerable.Repeat(" key:#", 10))}"),
        ("20 pipelined DELs of three", string.Join(';', Enumerable.Repeat("DEL counter:# counter:# counter:#", 20))),
    ];

    public static int Execute(WholeClusterOptions options) => !LoadGenerator.CanRun() ? 0 : ReplicatedServer.WithAll(options, servers =>
    {
        Console.WriteLine(
            $"{Clients} clients, {Keys:N0} keys. Medians of {options.Rounds} turns; in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        var generators = servers.ToDictionary(server => server, server => server.Connect(Clients, Keys));
        MeasureFirstSeconds(options, generators);
        MeasureStreamBytes(generators);
        MarkdownTable.Header("", "server", "µs of processor time", $"over {servers[0].Name}", "requests/s");
        foreach (var pipeline in (int[])[1, 16])
        {
            foreach (var request in (string[])[ThroughputTestCase.Get, ThroughputTestCase.Set])
            {
                var batch = new RequestBatch(request, pipeline, Keys);
                Measure(options, servers, $"{request.Split(' ')[0]} -P {pipeline}", (server, time) => generators[server].Run(batch, time).Requests);
            }
        }

        foreach (var (name, request) in OtherRequests)
        {
            var batch = new RequestBatch(request, pipeline: 1, Keys);
            Measure(options, servers, name, (server, time) => generators[server].Run(batch, time).Requests);
        }

        Measure(options, servers, "connect, AUTH, GET, close", ConnectAndClose);
        List<RespConnection> open = [];
        Measure(options, servers, "connect, AUTH, EXISTS, stay open", (server, _) => OpenPool(server, open));
        open.ForEach(connection => connection.Dispose());
        Array.ForEach([.. generators.Values], generator => generator.Dispose());
    });

    /// <summary>Compares the first period of load, in which .NET optimises the code, with the third. Only the keys have been stored before.</summary>
    private static void MeasureFirstSeconds(WholeClusterOptions options, Dictionary<ReplicatedServer, LoadGenerator> generators)
    {
        var period = options.WarmUp / 2;
        var batch = new RequestBatch(OtherRequests[0].Request, pipeline: 1, Keys);
        MarkdownTable.Header("server", $"µs of processor time for an INCR in the first {period.TotalSeconds} s", "later", "ratio");
        foreach (var (server, generator) in generators)
        {
            var first = RunPeriod();
            RunPeriod();
            var later = RunPeriod();
            MarkdownTable.Row(server.Name, MarkdownTable.Number(first), MarkdownTable.Number(later), $"{first / later:F2}");

            double RunPeriod()
            {
                var before = server.ProcessorTime;
                var requests = generator.Run(batch, period).Requests;
                return (server.ProcessorTime - before).TotalMicroseconds / requests;
            }
        }
    }

    /// <summary>With several shards, INFO has the stream of only one.</summary>
    private static void MeasureStreamBytes(Dictionary<ReplicatedServer, LoadGenerator> generators)
    {
        var batch = new RequestBatch("SET key v", pipeline: 1, keys: 0);
        MarkdownTable.Header("server", "bytes in the replication stream for a SET of 29");
        foreach (var (server, generator) in generators.Where(pair => pair.Key.Shards == 1))
        {
            using var connection = new RespConnection(server.Port);
            connection.Call(server.Login);
            var before = ReadOffset();
            var requests = generator.Run(batch, Turn).Requests;
            MarkdownTable.Row(server.Name, MarkdownTable.Number((double)(ReadOffset() - before) / requests));

            long ReadOffset() => connection.InfoNumber("replication", "master_repl_offset")!.Value;
        }
    }

    /// <summary>One client after the other, as with PHP. Their number is limited, because each leaves a port unusable for a minute.</summary>
    private static long ConnectAndClose(ReplicatedServer server, TimeSpan time)
    {
        var (count, clock) = (0, Stopwatch.StartNew());
        for (; clock.Elapsed < time && count < ShortConnectionsPerSecond * time.TotalSeconds; count++)
        {
            using var connection = new RespConnection(server.Addresses[count % server.Addresses.Length]);
            connection.Call(server.Login);
            connection.Call("GET key");
        }

        return count;
    }

    private static long OpenPool(ReplicatedServer server, List<RespConnection> open)
    {
        for (var number = 0; number < PoolSize; number++)
        {
            var connection = new RespConnection(server.Addresses[number % server.Addresses.Length]);
            open.Add(connection);
            connection.Call(server.Login);
            connection.Call("EXISTS key");
        }

        return PoolSize;
    }

    /// <summary>Prints a row for each server. The load runs for a given time, and returns the number of its requests.</summary>
    private static void Measure(WholeClusterOptions options, IReadOnlyList<ReplicatedServer> servers, string name, Func<ReplicatedServer, TimeSpan, long> load)
    {
        var clusters = servers.TakeLast(options.Clusters.Length);
        ReplicatedServer.TakeTurns(servers, 1, server => load(server, clusters.Contains(server) ? options.WarmUp : Turn));
        var turns = ReplicatedServer.TakeTurns(servers, options.Rounds, server =>
        {
            var (before, clock) = (server.ProcessorTime, Stopwatch.StartNew());
            var requests = load(server, Turn);
            var rate = requests / clock.Elapsed.TotalSeconds;
            Thread.Sleep(CatchUp);
            return (Microseconds: (server.ProcessorTime - before).TotalMicroseconds / requests, Rate: rate);
        });
        foreach (var (server, own) in servers.Zip(turns))
        {
            var ratio = MedianWithConfidenceInterval.Of(own.Zip(turns[0], (ours, theirs) => ours.Microseconds / theirs.Microseconds));
            MarkdownTable.Row(name, server.Name, MarkdownTable.Median(own.Select(turn => turn.Microseconds)), $"{ratio}",
                MarkdownTable.Median(own.Select(turn => turn.Rate)));
        }
    }
}
