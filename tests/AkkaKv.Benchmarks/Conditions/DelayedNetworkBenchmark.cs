using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Measures a master whose two replicas and router reach it through a <see cref="DelayingRelay"/>. Peers end each pipeline with WAIT.</summary>
internal sealed class DelayedNetworkBenchmark(ConditionBenchmarkOptions options)
{
    /// <summary>Long enough to count round trips on a noisy machine.</summary>
    private const int FarMs = 100;

    private const int ZoneMs = 2;

    public void Execute()
    {
        if (!options.Has("round-trips", "pipelines", "reads"))
        {
            return;
        }

        MeasureOurs();
        foreach (var peer in options.Peers)
        {
            using var master = ServerProcess.StartPeer(peer, "--repl-diskless-sync-delay", "0");
            using var relay = new DelayingRelay(master.Port);
            using var first = ServerProcess.StartPeer(peer, "--replicaof", "127.0.0.1", $"{relay.Port}");
            using var second = ServerProcess.StartPeer(peer, "--replicaof", "127.0.0.1", $"{relay.Port}");
            Measure(ComparedServerExecutables.Describe(master), master.Port, relay, ";WAIT 1 0");
        }
    }

    private static string RoundTrips(double withoutMs, double withMs) => $"{Math.Max(0, withMs - withoutMs) / FarMs:F1} round trips";

    private static RequestBatch Sets(int count, int bytes, string wait) =>
        new(string.Join(';', Enumerable.Range(0, count).Select(i => $"SET key:{i} {new string('x', bytes)}")) + wait, pipeline: 1, keys: 1);

    private static LoadResult RunOnNewConnection(int port, RequestBatch batch, TimeSpan time)
    {
        using var generator = new LoadGenerator(port, connections: 1);
        return generator.Run(batch, time);
    }

    private void MeasureOurs()
    {
        var (port, sentinelPort) = (options.BasePort, options.BasePort + 11);
        using var relay = new DelayingRelay(port + 1);
        var quorum = $"replication.quorum.nodes=127.0.0.1:{relay.Port},127.0.0.1:{port + 2},127.0.0.1:{port + 3}";
        using var sentinel = Start(sentinelPort, "roles=sentinel", $"sentinel.port={sentinelPort}", $"sentinel.voters=node-{sentinelPort}",
            "sentinel.masters.mymaster.host=127.0.0.1", $"sentinel.masters.mymaster.port={relay.Port}", "sentinel.master-defaults.quorum=1",
            "sentinel.master-defaults.down-after=10s");
        using var master = Start(port + 1, quorum, $"gateway.port={port + 1}", $"gateway.announce-port={relay.Port}");
        using var first = Start(port + 2, quorum, $"gateway.port={port + 2}", $"replication.replicaof=127.0.0.1:{relay.Port}");
        using var second = Start(port + 3, quorum, $"gateway.port={port + 3}", $"replication.replicaof=127.0.0.1:{relay.Port}");
        Polling.UntilAccepted(master.Port, "SET unchanged 1");
        using var router = Start(port, "roles=router", $"router.port={port}", $"router.sentinels=127.0.0.1:{sentinelPort}");
        Measure("AkkaKv", master.Port, relay, wait: "");
        Measure("AkkaKv, router", router.Port, relay, wait: "");

        ServerProcess Start(int at, params string[] settings) => ServerProcess.StartNode(options.AkkaKvProgram, at,
            [.. settings, $"name=node-{at}", $"cluster.port={at + 20}", $"cluster.seeds=127.0.0.1:{sentinelPort + 20}", "cluster.secret=not-much-of-a-secret"]);
    }

    private void Measure(string server, int port, DelayingRelay relay, string wait)
    {
        var time = TimeSpan.FromMilliseconds(options.Size(3_000));
        using var client = new RespConnection(port);
        Polling.Until("the replicas", () => client.Call("SET unchanged 1") == "+OK" && client.Call("WAIT 2 1000") == ":2");
        if (options.Has("round-trips"))
        {
            var batch = Sets(200, 8_000, wait);
            RunOnNewConnection(port, batch, time);
            options.Compare($"200 SETs of 8 KB, replicas {FarMs} ms away", server, "ms", isDelayed =>
            {
                relay.DelayMs = (isDelayed ? FarMs : 0, 0);
                return RunOnNewConnection(port, batch, TimeSpan.Zero).Seconds * 1000;
            }, RoundTrips);
        }

        (int Count, int Bytes)[] pipelines = options.Has("pipelines") ? [(options.Size(100_000), 32), (options.Size(4_000), 8_000)] : [];
        foreach (var (count, bytes) in pipelines)
        {
            var batch = Sets(count, bytes, wait);
            relay.DelayMs = default;
            RunOnNewConnection(port, batch, time);
            options.Compare($"pipelines of {count:N0} SETs of {bytes:N0} bytes, {ZoneMs} ms between nodes", server, "a second", isDelayed =>
            {
                relay.DelayMs = isDelayed ? (ZoneMs, ZoneMs) : default;
                return RunOnNewConnection(port, batch, time).Rate * count;
            });
        }

        if (options.Has("reads"))
        {
            relay.DelayMs = (FarMs, 0);
            options.Compare($"GET beside a writer and a reader of another key, replicas {FarMs} ms away", server, "ms", isBeside =>
            {
                using var writer = isBeside ? new BackgroundLoad(port, clients: 1, $"INCR other{wait}") : null;
                using var reader = isBeside ? new BackgroundLoad(port, clients: 1, "GET other") : null;
                return Enumerable.Range(0, 31).Select(_ => TimeRead()).Order().ElementAt(15);
            }, RoundTrips);
        }

        relay.DelayMs = default;

        double TimeRead()
        {
            Thread.Sleep(13);
            var clock = Stopwatch.StartNew();
            client.Call("GET unchanged");
            return clock.Elapsed.TotalMilliseconds;
        }
    }
}
