using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Backups;

/// <summary>Measures the time and memory that the backup and restore commands take.</summary>
internal static class BackupToolCostBenchmark
{
    private const double Megabyte = 1024 * 1024;

    /// <summary>Compares a restore into a new node with starting Redis and Valkey from the same file. Both times include the start of the process.</summary>
    public static void MeasureRestore(BackupBenchmarkOptions options)
    {
        using var archive = new ScratchArchive();
        using (var source = options.StartNode(options.Keys))
        {
            BackupCommandProcess.Run(options.Program, "backup", "create", archive.Path, "--from", $"127.0.0.1:{source.Port}");
        }

        var file = new FileInfo(Directory.GetFiles(archive.Path, "*.rdb", SearchOption.AllDirectories).Single());
        string[] peers = [.. ((string[])[ComparedServerExecutables.Redis, ComparedServerExecutables.Valkey]).Where(peer => RedisBenchmark.CanCompare(peer))];
        var table = new MeasurementTable();
        for (var round = 0; round < options.Rounds; round++)
        {
            TimeSpan time;
            using (var target = options.StartNode())
            {
                time = BackupCommandProcess.Run(options.Program, "restore", archive.Path, "--to", $"127.0.0.1:{target.Port}").Time;
                CheckKeys(target, options.Keys);
            }

            table.Add("`restore`, s", time.TotalSeconds);
            foreach (var peer in peers)
            {
                using var server = ServerProcess.StartPeer(peer, "--dir", file.DirectoryName!, "--dbfilename", file.Name);
                CheckKeys(server, options.Keys);
                table.Add($"over the start of {peer}", time / server.StartTime);
            }
        }

        table.Print($"one node, {options.Keys:N0} keys");
    }

    public static void MeasureMemory(BackupBenchmarkOptions options)
    {
        Console.WriteLine("| keys | create | follow | verify | restore | copy with cutover |");
        Console.WriteLine("|--:|--:|--:|--:|--:|--:|");
        foreach (var keys in (int[])[options.Keys, 10 * options.Keys])
        {
            using ScratchArchive archive = new(), followed = new(), work = new();
            using ServerProcess source = options.StartNode(keys), target = options.StartNode();
            var (from, to) = ($"--from=127.0.0.1:{source.Port}", $"--to=127.0.0.1:{target.Port}");
            Console.Write($"| {keys:N0} | {Measure("backup", "create", archive.Path, from)} ");
            using (var follower = new BackupCommandProcess(options.Program, "backup", "follow", followed.Path, from, "--json"))
            {
                follower.AwaitLag();
                Console.Write($"| {follower.ReadPeakBytes() / Megabyte:F0} MB ");
            }

            Console.Write($"| {Measure("backup", "verify", archive.Path)} | {Measure("restore", archive.Path, to)} ");
            CheckKeys(target, keys);
            Console.WriteLine($"| {Measure("copy", from, to, "--replace", "--cutover", "--pause=0", "--work-dir", Path.Combine(work.Path, "copy"))} |");
        }

        string Measure(params string[] arguments)
        {
            var (time, peakBytes) = BackupCommandProcess.Run(options.Program, arguments);
            return $"{peakBytes / Megabyte:F0} MB, {time.TotalSeconds:F1} s";
        }
    }

    private static void CheckKeys(ServerProcess server, int keys)
    {
        using var connection = new RespConnection(server.Port);
        if (!connection.Call("INFO keyspace").Contains($"db0:keys={keys},", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"{server.Name} does not have {keys} keys.");
        }
    }
}
