using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>An unexpected exception on one connection closes only that connection. A broken invariant stops the node.</summary>
public sealed class UnexpectedExceptionTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string Defect = "An internal error occurred while handling";

    [Fact]
    public void A_replica_reconnects_after_an_unexpected_exception_on_its_link()
    {
        Start(new ClusterOptions());
        var replica = Replicas[0];
        BreakOneSocket(replica, end => end.Peer.Port == SimulatedClusterTopology.DataPort);
        Assert.Equal("1", Ask(replica, "CLIENT", "KILL", "TYPE", "MASTER"));
        AwaitLog(replica, Defect);

        // Use a timeout that expires before the sentinels would intervene, to prove that the replica reconnects by itself.
        Await("the link", () => Info(replica, "replication", "master_link_status") == "up", timeoutMs: 3_000);
    }

    [Theory]
    [InlineData(SimulatedClusterTopology.DataPort)]
    [InlineData(SimulatedClusterTopology.RouterPort)]
    public void A_process_keeps_its_port_and_its_clients_after_an_exception_on_a_new_connection(int port)
    {
        Start(new ClusterOptions());
        var host = port == SimulatedClusterTopology.DataPort ? Master : Router;
        var earlier = Connect(host);
        Assert.Equal("PONG", Ask(earlier, "PING"));
        BreakOneSocket(host, end => end.Port == port);
        Connect(host).Call(["PING"], 1_000, Assert.Null);
        AwaitLog(host, Defect);

        Assert.Equal("PONG", Ask(earlier, "PING"));
        Assert.Equal("PONG", Ask(host, "PING"));
    }

    [Theory]
    [InlineData("SHUTDOWN SAVE")]
    [InlineData("CLIENT KILL TYPE MASTER")]
    public void A_node_stops_without_recording_a_clean_shutdown_when_an_invariant_is_broken(string command)
    {
        Start(new ClusterOptions { AppendFsync = null });
        var (replica, count) = (Replicas[0], 0);
        World.Run(3_000);
        var defect = replica.Process!.Network.Defect = new BrokenInvariantException("A rule.", new InjectedDefectException());
        replica.Disk.Syncing += () => _ = ++count == 1 ? throw defect : false;
        BreakOneSocket(replica, end => end.Peer.Port == SimulatedClusterTopology.DataPort && ++count == 1);

        Ask(replica, command.Split(' '));

        Await("the exit", () => replica.Process is null, timeoutMs: 5_000);
        AwaitLog(replica, "it starts without its data");
        AwaitOrder();
    }

    private static void BreakOneSocket(SimulatedHost host, Func<SimulatedTcpEndpoint, bool> isChosen)
    {
        var count = 0;
        host.Process!.Network.IsDefective = end => isChosen(end) && ++count == 1;
    }
}
