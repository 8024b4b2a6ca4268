using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using AkkaKv.Benchmarks.Latency;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>
/// Percentiles of latency far below saturation. Each server has one client, and all clients run at the same time, so a stall of the machine shows in every
/// row. The clients sleep between requests: one that spins would keep a woken server off its processor for a whole time slice.
/// </summary>
internal static class ClusterLatencyBenchmark
{
    private const int Keys = 10_000;
    private const int Clients = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(2);

    public static int Execute(WholeClusterOptions options) => !LoadGenerator.CanRun() ? 0 : ReplicatedServer.WithAll(options, servers =>
    {
        var duration = options.Rounds * RoundTime;
        Console.WriteLine($"One client for each server pauses {Pause.TotalMilliseconds} ms between requests, for {duration.TotalSeconds} s.");
        MarkdownTable.Header("", "server", "median, µs", "99th percentile", "99.9th", "longest", "99th / median");
        foreach (var server in servers)
        {
            using var generator = server.Connect(Clients, Keys);
            generator.Run(new RequestBatch($"{ThroughputTestCase.Set};{ThroughputTestCase.Get}", 1, Keys), options.WarmUp);
        }

        (string Name, Func<ReplicatedServer, string> Request)[] rows =
        [
            ("GET", _ => ThroughputTestCase.Get),
            ("SET", _ => ThroughputTestCase.Set),
            ("SET that a replica has", server => server.IsAsynchronous ? $"{ThroughputTestCase.Set};WAIT 1 0" : ThroughputTestCase.Set),
        ];
        foreach (var (name, request) in rows)
        {
            RunClients(servers, request, options.WarmUp);
            foreach (var (server, latencies) in servers.Zip(RunClients(servers, request, duration)))
            {
                var (median, slow) = (latencies.Percentile(0.5), latencies.Percentile(0.99));
                MarkdownTable.Row(name, server.Name, $"{median / 1000:N0}", $"{slow / 1000:N0}", $"{latencies.Percentile(0.999) / 1000:N0}",
                    $"{latencies.Max / 1000:N0}", $"{(double)slow / median:N1}");
            }
        }
    });

    private static LatencyHistogram[] RunClients(IReadOnlyList<ReplicatedServer> servers, Func<ReplicatedServer, string> request, TimeSpan duration) =>
        Task.WhenAll(servers.Select(server => Task.Factory.StartNew(() => RunClient(server, request(server), duration), TaskCreationOptions.LongRunning)))
            .Result;

    private static LatencyHistogram RunClient(ReplicatedServer server, string request, TimeSpan duration)
    {
        using var client = new BlockingClient(server.Port);
        client.Time(new RequestBatch(server.Login, 1, keys: 0), number: 0);
        var (batch, latencies) = (new RequestBatch(request, 1, Keys), new LatencyHistogram());
        for (var (clock, number) = (Stopwatch.StartNew(), 0); clock.Elapsed < duration; Thread.Sleep(Pause))
        {
            // A stall also delays the requests that the client would have sent meanwhile.
            for (var latency = client.Time(batch, number++); latency > TimeSpan.Zero; latency -= Pause)
            {
                latencies.Add((long)latency.TotalNanoseconds);
            }
        }

        return latencies;
    }

    private sealed class BlockingClient : IDisposable
    {
        private readonly TcpClient _connection = new() { NoDelay = true, ReceiveTimeout = 30_000 };
        private readonly ReplyCounter _replies = new();
        private readonly byte[] _input = new byte[4096];

        public BlockingClient(int port) => _connection.Connect(IPAddress.Loopback, port);

        public TimeSpan Time(RequestBatch batch, long number)
        {
            var request = batch.From(number);
            var repliesLeft = batch.Replies;
            var began = Stopwatch.GetTimestamp();
            _connection.Client.Send(request);
            while (_connection.Client.Receive(_input) is var received and > 0)
            {
                repliesLeft -= _replies.Count(_input.AsSpan(0, received));
                if (repliesLeft == 0)
                {
                    return Stopwatch.GetElapsedTime(began);
                }
            }

            throw new IOException("The server closed a connection.");
        }

        public void Dispose() => _connection.Dispose();
    }
}
