using AkkaKv.Benchmarks.Replication;
using AkkaKv.Benchmarks.SideBySide;
using AkkaKv.Benchmarks.Slots;

namespace AkkaKv.Benchmarks.Backups;

/// <summary>Measures what a backup costs the cluster and its clients.</summary>
internal static class BackupImpactBenchmark
{
    /// <summary>
    /// Measures one client's write latency at one master of a three-shard cluster with quorum writes, during a backup and for the same time without a backup.
    /// </summary>
    public static void MeasureWaits(BackupBenchmarkOptions options)
    {
        using var cluster = new LocalClusterProcesses(options.Program, options.BasePort, "--shards", "3", "--set", "akkakv.persistence.save=");
        ClusterStateReader.AwaitOk(cluster.MasterPort(0));
        using (var connection = new RespConnection(cluster.RouterPort))
        {
            connection.FillNumbered(options.Keys);
        }

        var (table, write) = (new MeasurementTable(), $"INCR {{{SlotMoveLatencyClient.Tags[0]}}}");

        // Warm-up: the nodes compile the write path during their first seconds of writes.
        using (new PingLatencySampler(cluster.MasterPort(0), write))
        {
            Thread.Sleep(TimeSpan.FromSeconds(10));
        }

        for (var round = 0; round < options.Rounds; round++)
        {
            using var archive = new ScratchArchive();
            using var during = new PingLatencySampler(cluster.MasterPort(0), write);
            var (time, _) = BackupCommandProcess.Run(options.Program, "backup", "create", archive.Path, "--from", $"127.0.0.1:{cluster.RouterPort}");
            table.Add("a writer's longest wait during `backup create`, ms", during.End());
            using var without = new PingLatencySampler(cluster.MasterPort(0), write);
            Thread.Sleep(time);
            table.Add("the same without a backup, ms", without.End());
            table.Add("the backup, s", time.TotalSeconds);
        }

        table.Print($"three shards, {options.Keys:N0} keys");
    }

    /// <summary>
    /// Compares a master's CPU time under redis-benchmark's SET load when it feeds one replica and when it feeds a continuous backup (<c>backup follow</c>).
    /// </summary>
    public static void MeasureFollower(BackupBenchmarkOptions options)
    {
        if (!RedisBenchmark.CanCompare("redis-benchmark"))
        {
            return;
        }

        using var master = options.StartNode(options.Keys);
        var table = new MeasurementTable();
        foreach (var pipeline in (int[])[1, 16])
        {
            var requests = pipeline == 1 ? options.Keys / 4 : options.Keys * 2;
            Load();
            for (var round = 0; round < options.Rounds; round++)
            {
                double withReplica;
                using (StartReplica(options, master))
                {
                    withReplica = Load();
                }

                using var archive = new ScratchArchive();
                using var follower = new BackupCommandProcess(
                    options.Program, "backup", "follow", archive.Path, "--from", $"127.0.0.1:{master.Port}", "--json");
                follower.AwaitLag();
                table.Add($"-P {pipeline}: the master's processor time with `follow`, over that with a replica", Load() / withReplica);
                follower.AwaitLag();
                table.Add($"-P {pipeline}: the largest lag, s", follower.LagsMs.Max() / 1000.0);
            }

            double Load()
            {
                var before = master.ProcessorTime;
                RedisBenchmark.Rate(master.Port, RedisBenchmarkCase.Of("SET"), pipeline, requests);
                return (master.ProcessorTime - before).TotalSeconds;
            }
        }

        table.Print("one master under SET");
    }

    private static ServerProcess StartReplica(BackupBenchmarkOptions options, ServerProcess master)
    {
        var replica = options.StartNode();
        using var connection = new RespConnection(replica.Port);
        connection.Call($"REPLICAOF 127.0.0.1 {master.Port}");
        return SpinWait.SpinUntil(
            () => connection.Call("INFO replication").Contains("master_link_status:up", StringComparison.Ordinal), TimeSpan.FromMinutes(2))
            ? replica
            : throw new TimeoutException("The replica did not attach.");
    }
}
