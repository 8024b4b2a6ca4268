using AkkaKv.Benchmarks.Conditions;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Scripts;

/// <summary>Measures what scripts pay for being undoable. Two builds take short turns, so that the machine's changes of speed affect both.</summary>
internal sealed class UndoCostBenchmark(string program, string earlierProgram, int members, int rounds, int basePort)
{
    public const string Usage =
        """
        undo --before PATH [--akkakv PATH] [--shards A,B] [--members N] [--rounds N] [--base-port PORT]
          --before PATH      the earlier program, with which the processor time of a script that stays on its shard is compared
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --shards A,B       the numbers of shards (1,2)
          --members N        members of each large collection (1000000)
          --rounds N         turns of each script, after as many for warming up (21)
          --base-port PORT   first port of the topologies (7400)
        """;

    private const int Clients = 8;
    private const int Pipeline = 32;
    private const int SmallKeys = 1_000;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(70);

    /// <summary>The scripts do nothing but write, which is the worst case, and keep their collections' sizes. The tag b is on the first shard.</summary>
    private static readonly Workload[] Workloads =
    [
        new("small keys", "2 {b}n# {b}h#", Filling: null, ["'INCR',KEYS[1]", "'EXPIRE',KEYS[1],900", "'HSET',KEYS[2],'last',ARGV[1]"]),
        new("hash", "1 {b}hash", "HSET {b}hash # 1", ["'HINCRBY',KEYS[1],ARGV[1],1", "'HSET',KEYS[1],'last',ARGV[1]"]),
        new("set", "1 {b}set", "SADD {b}set #", ["'SREM',KEYS[1],ARGV[1]", "'SADD',KEYS[1],ARGV[1]"]),
        new("sorted set", "1 {b}zset", "ZADD {b}zset # #", ["'ZREM',KEYS[1],ARGV[1]", "'ZADD',KEYS[1],ARGV[1],ARGV[1]"]),
        new("list", "1 {b}list", "RPUSH {b}list #", ["'LPOP',KEYS[1]", "'RPUSH',KEYS[1],ARGV[1]"]),
        new("stream", "1 {b}stream", "XADD {b}stream * f #", ["'XADD',KEYS[1],'*','f',ARGV[1]", "'XTRIM',KEYS[1],'MAXLEN',ARGV[2]"]),
    ];

    /// <exception cref="FormatException">An argument is unknown or missing; the message says which.</exception>
    public static int Execute(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var before = arguments.Text("--before", "") is { Length: > 0 } path ? path : throw arguments.Wrong("--before is missing.");
        var (shards, turns) = (arguments.Numbers("--shards", [1, 2], max: 4), arguments.Number("--rounds", 21, max: 1_000));
        var benchmark = new UndoCostBenchmark(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), before, arguments.Number("--members", 1_000_000), turns,
            arguments.Number("--base-port", 7400, max: 50_000));
        arguments.End();
        if (LoadGenerator.CanRun())
        {
            Console.WriteLine($"{Clients} clients with pipelines of {Pipeline} at the router, shards of three nodes without files. "
                + $"Processor time of the masters for a script. Medians of {turns} turns; in brackets {MedianWithConfidenceInterval.Bounds(turns)}.");
            MarkdownTable.Header("shards", "script writes", "µs", "before, µs", "ratio");
            Array.ForEach(shards, benchmark.Compare);
        }

        return 0;
    }

    private static double MeasureMicroseconds(LocalClusterProcesses cluster, LoadGenerator generator, RequestBatch batch)
    {
        var before = cluster.ProcessorTime("master");
        var requests = generator.Run(batch, Turn).Requests;
        return (cluster.ProcessorTime("master") - before).TotalMicroseconds / requests;
    }

    private void Compare(int shards)
    {
        // Only with a quorum can scripts reach other shards, and so need undo. Further sentinels and snapshots would only add noise.
        string[] topology = ["--shards", $"{shards}", "--sentinels", "1", "--set", "akkakv.persistence.save=", "--set", "akkakv.persistence.appendonly=off"];
        using var ours = new LocalClusterProcesses(program, basePort, topology);
        using var earlier = new LocalClusterProcesses(earlierProgram, basePort + (shards * LocalClusterProcesses.ShardOffset), topology);
        var (ourBatches, earlierBatches) = (Prepare(ours), Prepare(earlier));
        using LoadGenerator ourClients = new(ours.RouterPort, Clients), earlierClients = new(earlier.RouterPort, Clients);
        var turns = Array.ConvertAll(Workloads, _ => new List<(double Ours, double Earlier)>());
        for (var turn = 0; turn < 2 * rounds * Workloads.Length; turn++)
        {
            var index = turn % Workloads.Length;
            turns[index].Add((MeasureMicroseconds(ours, ourClients, ourBatches[index]), MeasureMicroseconds(earlier, earlierClients, earlierBatches[index])));
        }

        foreach (var (workload, warm) in Workloads.Zip(turns.Select(all => all[rounds..])))
        {
            MarkdownTable.Row($"{shards}", workload.Filling is null ? workload.Name : $"{workload.Name} of {members:N0}",
                MarkdownTable.Median(warm.Select(turn => turn.Ours)), MarkdownTable.Median(warm.Select(turn => turn.Earlier)),
                $"{MedianWithConfidenceInterval.Of(warm.Select(turn => turn.Ours / turn.Earlier))}");
        }
    }

    private RequestBatch[] Prepare(LocalClusterProcesses cluster)
    {
        // A command across shards succeeds only when the cluster has its feature level.
        Polling.UntilAccepted(cluster.RouterPort, "MSETNX {b}ready 1 {a}ready 1");
        using var router = new RespConnection(cluster.RouterPort);
        return Array.ConvertAll(Workloads, workload =>
        {
            if (workload.Filling is not null)
            {
                Fill(cluster.MasterPort(0), workload.Filling.Split(' '));
            }

            var digest = router.Call("SCRIPT", "LOAD", string.Concat(workload.Calls.Select(call => $"redis.call({call}) ")) + "return 1");
            return new RequestBatch($"EVALSHA {digest} {workload.Keys} # {members}", Pipeline, workload.Filling is null ? SmallKeys : members);
        });
    }

    /// <summary>Repeats the words after the key for many members in one command, except for XADD, which takes only one.</summary>
    private void Fill(int port, string[] words)
    {
        var perCommand = words[0] == "XADD" ? 1 : 500;
        using var master = new RespConnection(port);
        master.SendMany((members + perCommand - 1) / perCommand, (request, command) =>
        {
            request.Add(words[0]).Add(words[1]);
            for (var member = command * perCommand; member < Math.Min(members, (command + 1) * perCommand); member++)
            {
                foreach (var word in words.AsSpan(2))
                {
                    request.Add(word == "#" ? $"{member:D12}" : word);
                }
            }
        });
    }

    private sealed record Workload(string Name, string Keys, string? Filling, string[] Calls);
}
