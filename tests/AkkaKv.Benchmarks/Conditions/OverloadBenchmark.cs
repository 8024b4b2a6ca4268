using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;
using AkkaKv.Benchmarks.Slots;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Measures a server's own work while fifty clients saturate it with slow reads, and the memory that a load leaves behind.</summary>
internal sealed class OverloadBenchmark(ConditionBenchmarkOptions options)
{
    private const int Megabyte = 1024 * 1024;

    /// <summary>Two sets in slot 5061, which stays with the first of two shards.</summary>
    private static readonly string[] Sets = ["{bar}a", "{bar}b"];

    private int Keys => options.Size(1_000_000);

    public void Execute()
    {
        foreach (var peer in (string?[])[null, .. options.Peers])
        {
            if (options.Has("snapshot", "resync"))
            {
                MeasureSnapshots(peer);
            }

            if (options.Has("memory"))
            {
                MeasureMemory(peer);
            }
        }

        if (options.Has("move"))
        {
            options.Compare($"move of {Keys:N0} keys, saturated", "AkkaKv", "ms", isBusy =>
            {
                using var cluster = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort, "--shards", "2", "--replicas", "0");
                ClusterStateReader.AwaitOk(cluster.MasterPort(0));
                Fill(cluster.MasterPort(0));
                return Time(cluster.MasterPort(0), isBusy, () => SlotMoveBenchmark.Move(cluster.MasterPort(0), cluster.MasterPort(1)));
            });
        }
    }

    private static double Time(int port, bool isBusy, Action work)
    {
        using var load = isBusy ? new BackgroundLoad(port, clients: 50, $"SINTERCARD 2 {Sets[0]} {Sets[1]}") : null;
        var clock = Stopwatch.StartNew();
        work();
        return clock.Elapsed.TotalMilliseconds;
    }

    private ServerProcess Start(string? peer) => peer is null ? ServerProcess.StartAkkaKv(options.AkkaKvProgram) : ServerProcess.StartPeer(peer);

    private void Fill(int port)
    {
        using var client = new RespConnection(port);
        var value = new byte[100];
        client.SendMany(Keys, (request, i) => request.Add("SET"u8).Add($"{{{SlotMoveLatencyClient.Tags[i % SlotMoveBenchmark.MovingSlots]}}}:{i}").Add(value));
        Array.ForEach(Sets, set => LoadGenerator.Fill(port, $"SADD {set} m#", options.Size(20_000)));
    }

    private void MeasureSnapshots(string? peer)
    {
        using var server = Start(peer);
        using var admin = new RespConnection(server.Port);
        var name = ComparedServerExecutables.Describe(server);
        admin.Call("CONFIG SET repl-diskless-sync-delay 0");
        Fill(server.Port);
        if (options.Has("snapshot"))
        {
            options.Compare($"snapshot of {Keys:N0} keys, saturated", name, "ms", isBusy => Time(server.Port, isBusy, () =>
            {
                admin.Call("BGSAVE");
                Polling.Until("the snapshot", () => admin.InfoNumber("persistence", "rdb_bgsave_in_progress") == 0);
            }));
        }

        if (options.Has("resync"))
        {
            options.Compare($"resynchronisation of {Keys:N0} keys, saturated", name, "ms", isBusy =>
            {
                using var replica = Start(peer);
                using var follower = new RespConnection(replica.Port);
                return Time(server.Port, isBusy, () =>
                {
                    follower.Call($"REPLICAOF 127.0.0.1 {server.Port}");
                    Polling.Until("the replica", () => follower.InfoText("replication", "master_link_status") == "up");
                });
            });
        }
    }

    private void MeasureMemory(string? peer)
    {
        using var server = Start(peer);
        using var admin = new RespConnection(server.Port);
        var (name, limitMb, emptyMb) = (ComparedServerExecutables.Describe(server), options.Size(400), server.ResidentBytes / Megabyte);
        admin.Call($"CONFIG SET maxmemory {limitMb}mb maxmemory-policy allkeys-lru");
        try
        {
            admin.Call("CONFIG SET activedefrag yes");
        }
        catch (InvalidOperationException)
        {
            name += ", built without activedefrag";
        }

        foreach (var bytes in (int[])[20_000, 2_000])
        {
            LoadGenerator.Fill(server.Port, $"SET {bytes}:# {new string('x', bytes)}", 3L * limitMb * Megabyte / 2 / bytes);
        }

        Thread.Sleep(options.Size(10_000));
        var residentMb = server.ResidentBytes / Megabyte;
        MarkdownTable.Row($"resident after values of 20 KB, then 2 KB, at maxmemory {limitMb}mb (control: empty)", name, $"{emptyMb} MB", $"{residentMb} MB",
            $"empty + {(double)(residentMb - emptyMb) / limitMb:F2} × maxmemory");
    }
}
