using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>
/// How many replies a server sends at once. strace delays each send call, so a small machine can show whether the server would use the processors of a large
/// one.
/// </summary>
internal static class OverlappingSendsBenchmark
{
    public const string Usage =
        """
        sends [--akkakv PATH] [--threads N]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --threads N        the servers' io-threads (8). Needs strace, and the right to trace
        """;

    private const int Clients = 56;

    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(100);

    public static int Execute(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var (program, threads) = (arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Number("--threads", 8, max: 128));
        arguments.End();
        if (!ComparedServerExecutables.IsAvailable("strace"))
        {
            return 2;
        }

        MarkdownTable.Header($"{Clients} replies, each send delayed by {Delay.TotalMilliseconds} ms, io-threads {threads}", "seconds", "sends at once");
        using (var node = ServerProcess.StartAkkaKv(program, $"akkakv.gateway.io-threads={threads}"))
        {
            Measure(node);
        }

        if (ComparedServerExecutables.IsAvailable(ComparedServerExecutables.Redis))
        {
            using var redis = ServerProcess.StartPeer(ComparedServerExecutables.Redis, "--io-threads", $"{threads}");
            Measure(redis);
        }

        return 0;
    }

    private static void Measure(ServerProcess server)
    {
        const string calls = "sendto,sendmsg,write,writev";
        List<Socket> clients = [.. Enumerable.Range(0, Clients).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp))];
        clients.ForEach(client => client.Connect(IPAddress.Loopback, server.Port));
        Ask(clients);

        // Threads wake each other with writes too, so only calls on the clients' sockets are delayed.
        var sockets = Directory.GetFiles($"/proc/{server.Id}/fd").Select(file => new FileInfo(file).LinkTarget ?? "")
            .Where(target => target.StartsWith("socket:", StringComparison.Ordinal)).SelectMany(socket => (string[])["-P", socket]);
        using var tracer = Process.Start(
            "strace",
            [
                "-f", "-qq", "-o", "/dev/null", "-e", $"trace={calls}", "-e", $"inject={calls}:delay_enter={Delay.TotalMicroseconds}", .. sockets,
                "-p", $"{server.Id}",
            ]);
        Thread.Sleep(TimeSpan.FromSeconds(2));
        var (alone, all) = (Ask(clients[..1]), Ask(clients));
        tracer.Kill();
        tracer.WaitForExit();
        clients.ForEach(client => client.Dispose());
        if (alone < Delay)
        {
            throw new InvalidOperationException($"strace has not delayed the sends of {server.Name}.");
        }

        MarkdownTable.Row(ComparedServerExecutables.Describe(server), $"{all.TotalSeconds:N2}", $"{Delay * Clients / all:N1}");
    }

    private static TimeSpan Ask(List<Socket> clients)
    {
        var (clock, reply) = (Stopwatch.StartNew(), new byte[64]);
        clients.ForEach(client => client.Send("GET key\r\n"u8));
        clients.ForEach(client => client.Receive(reply));
        return clock.Elapsed;
    }
}
