using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>
/// Failover trials with Redis: one master, two replicas and three sentinels with down-after-milliseconds 1000. There is no router, so the client does what
/// client libraries do: it asks a sentinel for the master whenever a write fails or is not answered within 100 ms.
/// </summary>
internal sealed class RedisFailoverTrials : IDisposable
{
    private const int ReplyLimitMs = 100;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    private readonly string _directory = Directory.CreateTempSubdirectory("redis-failover-").FullName;
    private readonly Dictionary<IPEndPoint, Process> _servers = [];
    private readonly List<Process> _sentinels = [];
    private readonly List<IPEndPoint> _sentinelAddresses = [];
    private readonly NetworkNamespaceTestbed? _network;

    private RedisFailoverTrials(int basePort, NetworkNamespaceTestbed? network)
    {
        _network = network;
        IPEndPoint? master = null;
        for (var number = 0; number < 3; number++)
        {
            var address = new IPEndPoint(network?.AddHost() ?? IPAddress.Loopback, basePort + number);
            StartServer(address, master);
            master ??= address;
        }

        var host = network is null ? IPAddress.Loopback : NetworkNamespaceTestbed.Center;
        for (var port = basePort + 10; port < basePort + 13; port++)
        {
            var file = Path.Combine(_directory, $"sentinel-{port}.conf");
            File.WriteAllText(file, $"""
                port {port}
                bind {host}
                protected-mode no
                dir "{_directory}"
                sentinel monitor mymaster {master!.Address} {master.Port} 2
                sentinel down-after-milliseconds mymaster 1000
                sentinel failover-timeout mymaster 10000

                """);
            _sentinelAddresses.Add(new IPEndPoint(host, port));
            _sentinels.Add(Start(host, "redis-sentinel", file));
        }
    }

    /// <summary>Runs the trials and prints them as a table.</summary>
    /// <param name="options">What to measure. Failover kinds that need an AkkaKv command are skipped.</param>
    /// <param name="network">The network that gives each server its own host; null to use loopback.</param>
    public static void Execute(FailoverBenchmarkOptions options, NetworkNamespaceTestbed? network)
    {
        using var redis = new RedisFailoverTrials(options.BasePort + 100, network);
        Console.WriteLine();
        WriteGapTable.WriteHeader();
        foreach (var kind in options.Kinds.Where(kind => kind is FailoverKind.Kill or FailoverKind.Stop or FailoverKind.Cut))
        {
            var trials = new List<(double, string)>();
            for (var trial = 1; trial <= options.RedisTrials; trial++)
            {
                trials.Add((redis.Replace(kind), ""));
            }

            WriteGapTable.WriteLine(kind, "Redis Sentinel", trials);
        }
    }

    public void Dispose()
    {
        foreach (var process in _sentinels.Concat(_servers.Values))
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        Directory.Delete(_directory, recursive: true);
    }

    private double Replace(FailoverKind kind)
    {
        Await("two replicas and three sentinels", () =>
            Master() is { } master && BestEffortCommandSender.ReplicasOnline(master) == 2
            && BestEffortCommandSender.Ask(_sentinelAddresses[0], "INFO sentinel") is var info && info.Contains("slaves=2,sentinels=3")
            && info.Contains("status=ok"));
        Thread.Sleep(1_000);
        var old = Master()!;
        Write(old);
        var server = _servers[old];
        var before = Stopwatch.GetTimestamp();
        if (kind == FailoverKind.Cut)
        {
            NetworkNamespaceTestbed.Cut(old.Address);
        }
        else
        {
            Signal(server, kind == FailoverKind.Kill ? "KILL" : "STOP");
        }

        Await("a write", () => Master() is { } master && Write(master));
        var gap = Stopwatch.GetElapsedTime(before).TotalMilliseconds;
        if (kind == FailoverKind.Kill)
        {
            server.WaitForExit();
            StartServer(old, master: null);
        }
        else if (kind == FailoverKind.Cut)
        {
            NetworkNamespaceTestbed.Heal(old.Address);
        }
        else
        {
            Signal(server, "CONT");
        }

        return gap;
    }

    private IPEndPoint? Master() => _sentinelAddresses.Select(BestEffortCommandSender.MasterBy).FirstOrDefault(master => master is not null);

    private static bool Write(IPEndPoint server)
    {
        try
        {
            using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = ReplyLimitMs };
            if (!client.ConnectAsync(server).Wait(ReplyLimitMs))
            {
                return false;
            }

            client.Send("SET key value\r\n"u8);
            var reply = new byte[64];
            return client.Receive(reply) > 0 && reply[0] == '+';
        }
        catch (Exception e) when (e is SocketException or AggregateException)
        {
            return false;
        }
    }

    private void StartServer(IPEndPoint address, IPEndPoint? master)
    {
        string[] arguments =
        [
            "--port", $"{address.Port}", "--bind", $"{address.Address}", "--protected-mode", "no", "--dir", _directory, "--dbfilename", $"{address.Port}.rdb",
            "--save", "", "--repl-diskless-sync-delay", "0",
        ];
        _servers[address] = Start(
            address.Address, "redis-server", master is null ? arguments : [.. arguments, "--replicaof", $"{master.Address}", $"{master.Port}"]);
    }

    private Process Start(IPAddress host, string program, params string[] arguments)
    {
        var info = _network?.StartInfo(host, program, arguments) ?? new ProcessStartInfo(program, arguments);
        info.RedirectStandardOutput = true;
        var process = Process.Start(info)!;
        process.OutputDataReceived += (_, _) => { };
        process.BeginOutputReadLine();
        return process;
    }

    private static void Signal(Process process, string signal)
    {
        using var kill = Process.Start("kill", [$"-{signal}", $"{process.Id}"]);
        kill.WaitForExit();
    }

    private static void Await(string what, Func<bool> condition)
    {
        var waiting = Stopwatch.StartNew();
        while (!condition())
        {
            if (waiting.Elapsed > Limit)
            {
                throw new TimeoutException($"No sign of {what} within {Limit.TotalSeconds} s.");
            }

            Thread.Sleep(2);
        }
    }
}
