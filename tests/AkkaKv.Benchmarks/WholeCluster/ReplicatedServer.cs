using System.Globalization;
using System.Net;
using AkkaKv.Benchmarks.Conditions;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>Three copies of the data with append-only files: an AkkaKv cluster, or a peer's master with two replicas.</summary>
internal sealed class ReplicatedServer(string name, int port, Func<TimeSpan> processorTime, Func<long> residentBytes, Action end) : IDisposable
{
    public string Name => name;

    public int Port => port;

    public int Shards { get; private init; } = 1;

    /// <summary>The addresses over which clients are spread. The first is on 127.0.0.1.</summary>
    public IPEndPoint[] Addresses { get; private init; } = [new(IPAddress.Loopback, port)];

    /// <summary>The password of the user <c>default</c>. A server that has none accepts any, so all clients log in alike.</summary>
    public string Password { get; private init; } = "none";

    public string Login => $"AUTH default {Password}";

    /// <summary>The processor time of all processes so far, with nothing subtracted.</summary>
    public TimeSpan ProcessorTime => processorTime();

    /// <summary>The resident memory of all processes.</summary>
    public long ResidentBytes => residentBytes();

    /// <summary>Whether a write is answered before any replica has it.</summary>
    public bool IsAsynchronous { get; private init; }

    /// <summary>Starts the installed peers, and then the clusters. Runs the measurement, and ends them all.</summary>
    /// <param name="options">The servers to start.</param>
    /// <param name="measure">Gets the servers; the first is the one to compare with.</param>
    /// <returns>The exit code.</returns>
    public static int WithAll(WholeClusterOptions options, Action<IReadOnlyList<ReplicatedServer>> measure)
    {
        List<ReplicatedServer> servers = [];
        try
        {
            foreach (var peer in options.Peers.Where(ComparedServerExecutables.IsAvailable))
            {
                servers.Add(StartPeer(peer));
            }

            if (servers.Count == 0)
            {
                return 2;
            }

            var port = options.BasePort;
            foreach (var cluster in options.Clusters)
            {
                var isLocal = int.TryParse(cluster, CultureInfo.InvariantCulture, out var shards);
                servers.Add(isLocal ? StartLocal(options.AkkaKvProgram, shards, port) : StartMembers(options.AkkaKvProgram, port));
                port += (shards + 1) * LocalClusterProcesses.ShardOffset;
            }

            measure(servers);
            return 0;
        }
        finally
        {
            servers.ForEach(server => server.Dispose());
        }
    }

    /// <summary>Gives each server a turn in each round, so that the machine's changes of speed affect all. Returns the results by server and round.</summary>
    public static T[][] TakeTurns<T>(IReadOnlyList<ReplicatedServer> servers, int rounds, Func<ReplicatedServer, T> turn)
    {
        T[][] results = [.. servers.Select(_ => new T[rounds])];
        for (var round = 0; round < rounds; round++)
        {
            for (var step = 0; step < servers.Count; step++)
            {
                var index = (round + step) % servers.Count;
                results[index][round] = turn(servers[index]);
            }
        }

        return results;
    }

    /// <summary>Connects and logs in the clients of a load, and stores the keys of <see cref="ThroughputTestCase.Get"/>.</summary>
    public LoadGenerator Connect(int clients, int keys)
    {
        const int pipeline = 100;
        var generator = new LoadGenerator(Addresses, clients);
        generator.Run(new RequestBatch(Login, pipeline: 1, keys: 0), TimeSpan.Zero);

        // The logins have taken the first numbers.
        generator.Rewind();
        generator.Run(new RequestBatch(ThroughputTestCase.Set, pipeline, keys: 0), TimeSpan.MaxValue, keys);
        return generator;
    }

    public void Dispose() => end();

    private static ReplicatedServer StartMembers(string program, int port)
    {
        var members = new StartedMembers(program, port);
        return new ReplicatedServer("`akkakv start`", port, () => members.ProcessorTime, () => members.ResidentBytes, members.Dispose)
        {
            Password = members.Password,
            Addresses = [.. StartedMembers.Hosts.Select(host => new IPEndPoint(IPAddress.Parse(host), port))],
        };
    }

    private static ReplicatedServer StartLocal(string program, int shards, int port)
    {
        var cluster = new LocalClusterProcesses(program, port, ["--shards", $"{shards}"]);
        Polling.UntilAccepted(port, "MSETNX {b}ready 1 {a}ready 1");
        return new ReplicatedServer(
            shards == 1 ? "`akkakv local`" : $"`akkakv local --shards {shards}`", port,
            () => cluster.TotalProcessorTime("router", "master", "replica", "sentinel"),
            () => cluster.Members.Sum(member => ChildProcesses.ResidentBytes(member.Id)), cluster.Dispose)
        {
            Shards = shards,
        };
    }

    private static ReplicatedServer StartPeer(string program)
    {
        var master = ServerProcess.StartPeer(program, "--appendonly", "yes", "--repl-diskless-sync-delay", "0");
        ServerProcess[] nodes = [master, StartReplica(), StartReplica()];
        using var connection = new RespConnection(master.Port);
        Polling.Until("the replicas", () => connection.Call("SET replicated 1").Length > 0 && connection.Call("WAIT 2 100") == ":2");
        return new ReplicatedServer(
            ComparedServerExecutables.Describe(master), master.Port, () => TimeSpan.FromTicks(nodes.Sum(node => node.ProcessorTime.Ticks)),
            () => nodes.Sum(node => node.ResidentBytes), () => Array.ForEach(nodes, node => node.Dispose()))
        {
            IsAsynchronous = true,
        };

        ServerProcess StartReplica() => ServerProcess.StartPeer(program, "--appendonly", "yes", "--replicaof", "127.0.0.1", $"{master.Port}");
    }
}
