using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>The processor time of a new TLS connection to <c>akkakv start --tls</c>, beside a Redis that shows the same certificate.</summary>
internal static class TlsHandshakeBenchmark
{
    /// <summary>Most of a handshake is OpenSSL's work. The system's Redis has the library that .NET uses, and other builds bring their own.</summary>
    private const string Peer = "redis-server";

    private const int ConnectionsPerTurn = 300;

    public static int Execute(WholeClusterOptions options)
    {
        if (!LoadGenerator.CanRun() || !ComparedServerExecutables.IsAvailable(Peer))
        {
            return 0;
        }

        var (ourPort, peerPort) = (options.BasePort + 1, options.BasePort + 2);
        using var members = new StartedMembers(options.AkkaKvProgram, options.BasePort, "--tls", "--set", $"akkakv.router.tls-port={ourPort}");
        var (keyAndCertificate, authorityFile) = (members.PathAtFirstHost("tls.pem"), members.PathAtFirstHost("ca.crt"));
        using var peer = ServerProcess.StartPeer(
            Peer, "--tls-port", $"{peerPort}", "--tls-cert-file", keyAndCertificate, "--tls-key-file", keyAndCertificate, "--tls-auth-clients", "no");
        using var authority = X509CertificateLoader.LoadCertificateFromFile(authorityFile);
        var login = Encoding.ASCII.GetBytes($"AUTH default {members.Password}\r\n");

        var first = TakeTurn();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < options.WarmUp;)
        {
            MeasureMicroseconds(ourPort, () => members.ProcessorTime);
        }

        var later = Enumerable.Range(0, options.Rounds).Select(_ => TakeTurn()).ToList();
        Console.WriteLine(
            $"One client after the other shakes hands without resuming a session, logs in and closes. A turn has {ConnectionsPerTurn} of them. "
            + $"In brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        MarkdownTable.Header("", "µs of processor time, `akkakv start`", ComparedServerExecutables.Describe(peer), "ratio");
        PrintRow("the first turn", [first]);
        PrintRow($"{options.Rounds} turns after {options.WarmUp.TotalSeconds} s", later);
        return 0;

        (double Ours, double Peer) TakeTurn() =>
            (MeasureMicroseconds(ourPort, () => members.ProcessorTime), MeasureMicroseconds(peerPort, () => peer.ProcessorTime));

        double MeasureMicroseconds(int port, Func<TimeSpan> processorTime)
        {
            var before = processorTime();
            for (var count = 0; count < ConnectionsPerTurn; count++)
            {
                ConnectAndLogIn(port, authority, login);
            }

            return (processorTime() - before).TotalMicroseconds / ConnectionsPerTurn;
        }
    }

    private static void PrintRow(string name, List<(double Ours, double Peer)> turns) => MarkdownTable.Row(
        name, MarkdownTable.Median(turns.Select(turn => turn.Ours)), MarkdownTable.Median(turns.Select(turn => turn.Peer)),
        $"{MedianWithConfidenceInterval.Of(turns.Select(turn => turn.Ours / turn.Peer))}");

    private static void ConnectAndLogIn(int port, X509Certificate2 authority, byte[] login)
    {
        using var client = new TcpClient(AddressFamily.InterNetwork) { NoDelay = true, ReceiveTimeout = 30_000 };
        client.Connect(IPAddress.Loopback, port);
        using var tls = new SslStream(client.GetStream());
        tls.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            AllowTlsResume = false,
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { authority },
            },
        });
        tls.Write(login);
        Span<byte> reply = stackalloc byte[5];
        tls.ReadExactly(reply);
        if (!reply.SequenceEqual("+OK\r\n"u8))
        {
            throw new InvalidOperationException($"The server at port {port} has refused the login.");
        }
    }
}
