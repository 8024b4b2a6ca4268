using System.Diagnostics;
using AkkaKv.Benchmarks.Report;

namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>
/// Measures how much the resident memory of AkkaKv, Redis and Valkey grows for many keys, many small hashes, one large sorted set, and idle connections. Each
/// server runs in a fresh process; used_memory is the server's own figure.
/// </summary>
internal static class MemoryUsageBenchmark
{
    // The number of warm-up items. It is small, because a server may keep their pages and reuse them for the measured items.
    private const int WarmUpItems = 2000;

    // The warm-up time in which a process makes its one-off allocations (buffers, and in .NET optimised code), so that they are not counted for the items.
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(1.5);

    // Lets a server finish a rehash and free the old table.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMilliseconds(500);

    private static readonly MemoryBenchmarkCase[] Kinds =
    [
        new("strings", $"keys of {PrefilledBenchmarkStore.KeyLength} bytes with {PrefilledBenchmarkStore.ValueLength}-byte values",
            (connection, count) => connection.FillNumbered(count)),
        new("expiring", "keys of 16 bytes with 16-byte values and a TTL", FillExpiring),
        new("hashes", "hashes of 5 fields with 16-byte values", FillHashes),
        new("zset", "elements of one sorted set, 20-byte members", FillSortedSet),
    ];

    public static int Execute(MemoryBenchmarkOptions options)
    {
        Func<ServerProcess>[] starts =
        [
            () => ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save="),
            .. ((string[])[ComparedServerExecutables.Redis, ComparedServerExecutables.Valkey]).Where(ComparedServerExecutables.IsAvailable)
                .Select(peer => (Func<ServerProcess>)(() => ServerProcess.StartPeer(peer))),
        ];
        MarkdownTable.Header(["resident bytes each (`used_memory`)", .. OnEach(starts, ComparedServerExecutables.Describe), "resident, ours / best peer"]);
        var ratios = new List<(string, double)>();
        foreach (var kind in Kinds.Where(kind => options.Kinds.Contains(kind.Name)))
        {
            ratios.Add((kind.Name, Show($"{options.Count:N0} {kind.What}", OnEach(starts, server => MeasureItems(server, kind, options.Count)))));
        }

        PerformanceGoal.BytesPerKey.Record(ratios);
        if (options.Kinds.Contains("connections"))
        {
            foreach (var count in options.Connections)
            {
                Show($"{count:N0} idle connections", OnEach(starts, server => IdleConnectionMemoryBenchmark.Measure(server, count)));
            }
        }

        return 0;
    }

    private static T[] OnEach<T>(Func<ServerProcess>[] starts, Func<ServerProcess, T> measure) => Array.ConvertAll(starts, start =>
    {
        using var server = start();
        return measure(server);
    });

    /// <summary>Prints a table row with AkkaKv's figure first, and returns the row's ratio.</summary>
    private static double Show(string what, MemoryPerStoredItem[] sizes)
    {
        var ratio = sizes.Length > 1 ? sizes[0].Resident / sizes[1..].Min(size => size.Resident) : double.NaN;
        MarkdownTable.Row([what, .. sizes.Select(size => $"{size.Resident:N1} ({size.Used:N1})"), double.IsFinite(ratio) ? $"{ratio:F2}" : "–"]);
        return ratio;
    }

    private static MemoryPerStoredItem MeasureItems(ServerProcess server, MemoryBenchmarkCase kind, int count)
    {
        using var connection = new RespConnection(server.Port);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < WarmUpTime / (server.IsOurs ? 1 : 10);)
        {
            kind.Fill(connection, WarmUpItems);
        }

        connection.Call("FLUSHALL SYNC");
        var (usedBefore, residentBefore) = (connection.InfoNumber("memory", "used_memory") ?? 0, server.ResidentBytes);
        kind.Fill(connection, count);
        Thread.Sleep(SettlingTime);
        var used = (connection.InfoNumber("memory", "used_memory") ?? 0) - usedBefore;
        return new MemoryPerStoredItem(used / (double)count, (server.ResidentBytes - residentBefore) / (double)count);
    }

    private static void FillExpiring(RespConnection connection, int count) =>
        connection.SendMany(count, (request, number) => request.Add("SET"u8).Add($"key:{number:D12}").Add($"val:{number:D12}").Add("EX"u8).Add("3600"u8));

    private static void FillHashes(RespConnection connection, int count) => connection.SendMany(count, (request, number) =>
    {
        request.Add("HSET"u8).Add($"hash:{number:D12}");
        for (var field = 1; field <= 5; field++)
        {
            request.Add($"field{field}").Add($"{field}{number:D15}");
        }
    });

    private static void FillSortedSet(RespConnection connection, int count)
    {
        var random = new Random(1);
        connection.SendMany(count, (request, number) => request.Add("ZADD"u8).Add("zset").Add($"{random.Next()}").Add($"element:{number:D12}"));
    }

    private sealed record MemoryBenchmarkCase(string Name, string What, Action<RespConnection, int> Fill);
}

/// <summary>The memory that one stored item takes.</summary>
/// <param name="Used">Bytes per item according to the server's used_memory.</param>
/// <param name="Resident">The growth of the server's resident memory, in bytes per stored item.</param>
internal sealed record MemoryPerStoredItem(double Used, double Resident);
