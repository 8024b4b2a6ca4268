using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Loses the replies between a master and a router.</summary>
public abstract class ExactlyOnceTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private FirewallRule[] _cut = [];
    private Func<RespValue?[]?> _lostReplies = () => null;

    /// <summary>While a move's target lags, the source holds and releases requests in turns of 5 ms. These lags end in one kind of turn each.</summary>
    public static TheoryData<int> ThrottlingLagsMs => [800, 805];

    private protected static FirewallRule[] Cut(SimulatedHost one, SimulatedHost other) =>
        [new(one.Address, other.Address, null, PacketDeliveryOutcome.Dropped), new(other.Address, one.Address, null, PacketDeliveryOutcome.Dropped)];

    private protected static string[][] Parse(string pipeline) => [.. pipeline.Split(" | ").Select(command => command.Split(' '))];

    /// <summary>The replies' values, and the codes of errors.</summary>
    private protected static string Show(IEnumerable<RespValue?> replies) => string.Join(' ', replies.Select(reply =>
        reply is null ? NoAnswer : reply.IsError ? reply.Text.Split(' ')[0] : reply.Items.Count > 0 ? Show(reply.Items) : reply.Text));

    private protected string Send(SimulatedRespClient client, string pipeline, Action? meanwhile = null)
    {
        RespValue?[]? replies = null;
        client.Send(Parse(pipeline), PatienceMs, (answers, _) => replies = answers);
        World.Run(50);
        meanwhile?.Invoke();
        Await("the replies", () => replies is not null);
        return Show(replies!);
    }

    private protected void AwaitRegistration()
    {
        AwaitFeatureLevel();
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "MSET", "probe", "1", "other probe", "1"));
        World.Run(1_000);
        client.Close();
    }

    private protected void StartWithPatientRouter(ClusterOptions options, params string[] settings)
    {
        Launch(options);
        Router.Tuning = ["router.park-timeout=2m", .. settings];
        AwaitOrder();
        AwaitRegistration();
    }

    /// <summary>Starts a cluster whose router is patient, and loses the reply to a write.</summary>
    private protected SimulatedRespClient StartWithLostReply(ClusterOptions options, string[] write, string[]? meanwhile = null)
    {
        StartWithPatientRouter(options);
        var writer = Connect(Router);
        LoseReply(writer, write, meanwhile);
        return writer;
    }

    /// <summary>Lets the master execute a write, and cuts the router off from all data nodes before the reply arrives.</summary>
    private protected void LoseReply(SimulatedRespClient writer, string[] write, string[]? meanwhile = null) =>
        LoseReplies(writer, [write], meanwhile);

    private protected void LoseReplies(SimulatedRespClient writer, string[][] pipeline, string[]? meanwhile = null)
    {
        var (master, replies) = (Master, (RespValue?[]?)null);
        Assert.Equal("OK", Ask(writer, "SET", "probe", "1"));
        Array.ForEach(LinksOf(master), end => end.Stall(durationUs: 1_000_000));
        writer.Send(pipeline, 2 * PatienceMs, (answers, _) => replies = answers);
        World.Run(200);
        Ask(master, meanwhile ?? ["PING"]);
        World.Run(200);
        CutRouterFrom([.. World.DataHosts]);
        BreakLinks(master);
        _lostReplies = () => replies;
    }

    private protected RespValue AwaitLostReply() => AwaitLostReplies()[0];

    private protected RespValue[] AwaitLostReplies()
    {
        Assert.Null(_lostReplies());
        ReconnectRouter();
        Await("the lost replies", () => _lostReplies() is not null);
        return [.. _lostReplies()!.Select(Assert.IsType<RespValue>)];
    }

    private protected void ReconnectRouter() => World.Fabric.Remove(_cut);

    private protected void CutRouterFrom(SimulatedHost[] nodes) => World.Fabric.Add(
        _cut = [.. nodes.Select(node => new FirewallRule(Router.Address, node.Address, SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Rejected))]);

    /// <summary>A node's ends of the router's connections.</summary>
    private protected SimulatedTcpEndpoint[] LinksOf(SimulatedHost node) =>
        [.. World.Fabric.OpenEnds.Where(end => (end.Host, end.Port, end.Peer.Host) == (node.Address, SimulatedClusterTopology.DataPort, Router.Address))];

    private protected void BreakLinks(SimulatedHost node)
    {
        foreach (var end in LinksOf(node))
        {
            end.Reset();
            end.Peer.Reset();
        }
    }

    /// <summary>Begins to move the slot of <c>{a}</c>, lets the target lag when it gets <paramref name="key"/>, and returns once it has caught up.</summary>
    private protected void BeginThrottledMove(SimulatedHost source, SimulatedHost target, string key, int lagMs)
    {
        var hasLagged = false;
        World.Fabric.Sent += (end, bytes) =>
        {
            if (!hasLagged && end.Peer.Host == target.Address && bytes.IndexOf(Encoding.ASCII.GetBytes(key)) >= 0)
            {
                hasLagged = true;
                end.Peer.Stall(durationUs: 1_000 * lagMs);
            }
        };
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "15495", "15495", "NODE", Ask(target, "CLUSTER", "MYID")));
        Await("the copy", () => hasLagged);
        World.Run(lagMs + 100);
    }

    /// <summary>Restarts nodes, and waits until they count towards their quorum again.</summary>
    private protected void Rejoin(params SimulatedHost[] nodes)
    {
        Restart(nodes);
        Await("the replicas", () => World.DataHosts.Count(node => Info(node, "replication", "master_link_status") == "up")
            == World.Options.Shards * (World.Options.NodesPerShard - 1));
        World.Run(3_000);
    }
}
