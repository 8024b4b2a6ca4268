using System.Text;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;
using static AkkaKv.Simulation.Clusters.SimulatedClusterTopology;

namespace AkkaKv.Simulation.Scripted;

/// <summary>At every RESP port, a client gets only a small, fixed amount of memory until it has logged in.</summary>
public sealed class BeforeLoginTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string Secret = "before-login";

    public static TheoryData<int> Ports => [DataPort, RouterPort, SentinelPort];

    [Theory]
    [MemberData(nameof(Ports))]
    public void A_client_that_reads_no_reply_is_disconnected(int port)
    {
        var client = Open(StartWithPassword(port), port);

        // Each reply has 34 bytes, so about 300 KB of them do not fit into the connection.
        Send(client, Repeat("PING\r\n", (World.Fabric.Weather.WindowBytes / 34) + 9_000));

        Await("the disconnection", () => client.Peer.IsClosed, timeoutMs: 10_000);
    }

    [Theory]
    [MemberData(nameof(Ports))]
    public void A_long_pipeline_is_answered_in_order_across_the_login(int port)
    {
        var client = Open(StartWithPassword(port), port);
        var large = new string('x', 20_000);

        Send(client, $"{Repeat("PING\r\n", 1_000)}AUTH {Secret}\r\n*2\r\n$4\r\nPING\r\n$20000\r\n{large}\r\n{Repeat("PING\r\n", 1_000)}QUIT\r\n");

        Assert.Equal(
            $"{Repeat("-NOAUTH Authentication required.\r\n", 1_000)}+OK\r\n$20000\r\n{large}\r\n{Repeat("+PONG\r\n", 1_000)}+OK\r\n", ReadToEnd(client));
    }

    [Theory]
    [MemberData(nameof(Ports))]
    public void A_large_request_is_refused_at_its_header(int port)
    {
        var client = Open(StartWithPassword(port), port);

        Send(client, "*1000000\r\n");

        Assert.Equal("-ERR Protocol error: unauthenticated multibulk length\r\n", ReadToEnd(client));
    }

    [Fact]
    public void A_router_without_masters_takes_no_large_request()
    {
        StartWithPassword(RouterPort);
        Kill([.. World.DataHosts]);
        var client = Open(Router, RouterPort);

        Send(client, "*2\r\n$4\r\nPING\r\n$100000000\r\n");

        Assert.StartsWith("-TRYAGAIN No master is reachable", ReadToEnd(client));
    }

    [Fact]
    public void A_router_without_masters_stops_reading_small_requests()
    {
        StartWithPassword(RouterPort);
        Kill([.. World.DataHosts]);
        var client = Open(Router, RouterPort);

        for (var round = 0; round < 100; round++)
        {
            Send(client, Repeat("BLPOP list 0\r\n", 50));
            World.Run(5);
        }

        Assert.InRange(client.Peer.UnreadBytes, 60_000, 70_000);
    }

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static void Send(SimulatedTcpEndpoint client, string text) => client.Write(Encoding.ASCII.GetBytes(text));

    private SimulatedHost StartWithPassword(int port)
    {
        Start(new());
        var guarded = port == SentinelPort ? Sentinel : Master;
        Assert.Equal("OK", Ask(guarded, "ACL", "SETUSER", "default", "resetpass", $">{Secret}"));

        // The router learns of the password from the master's next report, which it fetches while it has clients.
        Open(Router, RouterPort);
        World.Run(2_000);
        return port == RouterPort ? Router : guarded;
    }

    private SimulatedTcpEndpoint Open(SimulatedHost host, int port)
    {
        SimulatedTcpEndpoint? client = null;
        World.Fabric.Connect(Router.Address, host.Address, port, timeoutUs: 1_000_000, (end, _) => client = end);
        Await("the connection", () => client is not null);
        return client!;
    }

    private string ReadToEnd(SimulatedTcpEndpoint client)
    {
        var text = new StringBuilder();
        Await("the end of the connection", () =>
        {
            var bytes = new byte[client.UnreadBytes];
            text.Append(Encoding.ASCII.GetString(bytes, 0, client.Read(bytes)));
            return client.HasPeerEnded || client.IsReset;
        });
        return text.ToString();
    }
}
