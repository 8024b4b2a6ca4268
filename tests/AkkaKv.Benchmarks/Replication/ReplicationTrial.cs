using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Replication;

/// <summary>A replication benchmark: starts a master with many keys, and attaches replicas that run the same server software.</summary>
internal sealed class ReplicationTrial : IDisposable
{
    private const int SetsOfLoad = 2_000_000;
    private const int SetsBehind = 500_000;

    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly Func<ServerProcess> _start;
    private readonly ComparisonTable _table;
    private readonly ServerProcess _master;
    private readonly RespConnection _asking;
    private readonly List<ServerProcess> _replicas = [];

    /// <param name="start">Starts a server of the measured kind, for the master and each replica.</param>
    /// <param name="keys">How many keys the master has.</param>
    /// <param name="table">The table that receives the measurements.</param>
    public ReplicationTrial(Func<ServerProcess> start, int keys, ComparisonTable table)
    {
        (_start, _table, _master) = (start, table, start());
        _asking = new RespConnection(_master.Port);
        _asking.FillNumbered(keys);
    }

    public void Dispose()
    {
        _asking.Dispose();
        _replicas.ForEach(replica => replica.Dispose());
        _master.Dispose();
    }

    /// <summary>Measures a full resynchronisation of an idle master.</summary>
    public void AttachIdle()
    {
        var replica = StartReplica();
        using var probe = new PingLatencySampler(_master.Port);
        _table.Add("full resynchronisation, ms", _master, Attach(replica));
        _table.Add("longest PING of the master meanwhile, ms", _master, probe.End());
        replica.Dispose();
        _replicas.Clear();
    }

    /// <summary>Measures a full resynchronisation while redis-benchmark sets keys as fast as it can.</summary>
    public void AttachUnderWrites()
    {
        var replica = StartReplica();
        using var load = RedisBenchmark.StartSets(_master);
        using var probe = new PingLatencySampler(_master.Port);
        Thread.Sleep(WarmUp);
        var before = _asking.InfoNumber("stats", "total_commands_processed") ?? 0;
        var elapsedMs = Attach(replica);
        var commands = (_asking.InfoNumber("stats", "total_commands_processed") ?? 0) - before;
        _table.Add("full resynchronisation under SET -P 16, ms", _master, elapsedMs);
        _table.Add("longest PING during that, ms", _master, probe.End());
        _table.Add("SETs during that, thousand/s", _master, commands / elapsedMs);
        load.Kill();
        load.WaitForExit();
    }

    /// <summary>Measures the SET rate with two replicas, and how long they need to catch up afterwards.</summary>
    public void KeepUp()
    {
        Attach(StartReplica());
        AwaitAll();
        _table.Add(
            "SET -P 16 with two replicas, thousand/s", _master, RedisBenchmark.RateOnFreshKeys(_master, RedisBenchmarkCase.Of("SET"), 16, SetsOfLoad) / 1000);
        _table.Add("until both have everything after that, ms", _master, AwaitAll());
    }

    /// <summary>Measures how a replica catches up after being frozen while many keys were set.</summary>
    public void CatchUp()
    {
        _replicas[0].Freeze(true);
        _asking.FillNumbered(SetsBehind);
        _replicas[0].Freeze(false);
        _table.Add($"a replica {SetsBehind:N0} SETs behind catches up, ms", _master, AwaitAll());
    }

    private ServerProcess StartReplica()
    {
        var replica = _start();
        _replicas.Add(replica);
        return replica;
    }

    /// <summary>Points a server at the master and waits until it has the master's data; returns the milliseconds.</summary>
    private double Attach(ServerProcess replica)
    {
        using var connection = new RespConnection(replica.Port);
        var start = Stopwatch.GetTimestamp();
        connection.Call($"REPLICAOF 127.0.0.1 {_master.Port}");
        Await(() => connection.Call("INFO replication").Contains("master_link_status:up", StringComparison.Ordinal));
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }

    /// <summary>Waits until all replicas have caught up with the master, and returns the time waited in milliseconds.</summary>
    private double AwaitAll()
    {
        var start = Stopwatch.GetTimestamp();
        foreach (var replica in _replicas)
        {
            using var connection = new RespConnection(replica.Port);
            Await(() => connection.InfoNumber("replication", "slave_repl_offset") == _asking.InfoNumber("replication", "master_repl_offset"));
        }

        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }

    private static void Await(Func<bool> condition)
    {
        var start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(start) > Limit)
            {
                throw new TimeoutException($"A replica was not where it should be after {Limit}.");
            }

            Thread.Sleep(5);
        }
    }
}
