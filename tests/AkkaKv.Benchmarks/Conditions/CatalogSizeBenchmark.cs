using System.Diagnostics;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Measures a change of a user at the router of two shards, in an empty and in a large catalog, each time in a new cluster.</summary>
internal sealed class CatalogSizeBenchmark(ConditionBenchmarkOptions options)
{
    private const int LibraryBytes = 100_000;

    public void Execute()
    {
        foreach (var users in options.Has("catalog") ? (int[])[options.Size(1_000), options.Size(10_000)] : [])
        {
            options.Compare($"ACL SETUSER with {users:N0} users and 1 MB of functions", "AkkaKv, router", "µs", isLarge => Measure(isLarge ? users : 0));
        }
    }

    private double Measure(int users)
    {
        using var cluster = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort, [], ["--shards", "2"]);
        using var router = new RespConnection(cluster.RouterPort);
        using var master = new RespConnection(cluster.MasterPort(0));
        Polling.Until("the catalog", () => master.InfoNumber("replication", "feature_level") >= 2);

        // The empty catalog gets as many changes, so that both clusters have compiled the same code.
        for (var number = 0; number < Math.Max(users, options.Size(1_000)); number++)
        {
            Change(router, $"user{(users == 0 ? 0 : number)}", number);
        }

        for (var number = 0; users > 0 && number < 10; number++)
        {
            router.Call("FUNCTION", "LOAD", $"#!lua name=lib{number}\nredis.register_function('f{number}', function() end)\n--{new string('x', LibraryBytes)}");
        }

        var (count, clock) = (options.Size(1_000), Stopwatch.StartNew());
        for (var number = 0; number < count; number++)
        {
            Change(router, "user0", number);
        }

        return clock.Elapsed.TotalMicroseconds / count;
    }

    private static void Change(RespConnection router, string user, int number)
    {
        if (router.Call($"ACL SETUSER {user} reset on >password{number} ~{user}:* +@read") is var reply && !reply.EndsWith("OK", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"ACL SETUSER was answered with {reply}");
        }
    }
}
