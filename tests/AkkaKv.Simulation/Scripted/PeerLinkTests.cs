using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A master's calls to another shard share one socket.</summary>
public sealed class PeerLinkTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Increments = "EVAL return{redis.call('INCR',KEYS[1]),redis.call('INCR',KEYS[2])} 2";

    private readonly List<SimulatedTcpEndpoint> _sockets = [];

    [Fact]
    public void Concurrent_transactions_and_waiting_pops_share_one_socket()
    {
        StartWatching();
        var popped = 0;
        for (var index = 0; index < 10; index++)
        {
            Connect(Router).Call(["BLPOP", "{b}jobs", $"{{a}}jobs{index}", "0"], PatienceMs, _ => popped++);
        }

        RunTransactions(expected: "1 1");
        Assert.Equal("1", Ask(Router, "RPUSH", "{a}jobs7", "job"));

        Await("the pop", () => popped == 1);
        Assert.Single(_sockets);
    }

    [Fact]
    public void A_value_beyond_a_channels_windows_travels_both_ways()
    {
        StartWatching();

        Assert.Equal("5000001 OK 5000001", Send(Connect(Router), "SETRANGE {b}v 5000000 x | RENAME {b}v {a}v | BITOP NOT {b}v {a}v"));
        Assert.Single(_sockets);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_link_that_breaks_is_replaced_and_reported_once(bool isSilent)
    {
        StartWatching();
        RunTransactions(expected: "1 1");

        // The questions of these pops time out in turn, so the link is never without a call.
        for (var index = 0; index < 3; index++)
        {
            Connect(Router).Call(["BLPOP", "{b}jobs", $"{{a}}jobs{index}", "0"], PatienceMs, _ => { });
            World.Run(400);
        }

        if (isSilent)
        {
            Silence(_sockets[0]);
        }
        else
        {
            _sockets[0].Reset();
        }

        RunTransactions(expected: "2 2");
        World.Run(6_000);

        Assert.Equal([true, false], _sockets.Select(socket => socket.IsClosed));
        Assert.Equal("1", Info(MasterOf("shard1"), "replication", "lost_links_master"));
    }

    [Fact]
    public void A_link_that_is_never_answered_is_replaced()
    {
        StartWatching();
        World.Fabric.Opened += _ => _sockets.Take(1).ToList().ForEach(Silence);

        RunTransactions(expected: "1 1");

        Assert.Equal([true, false], _sockets.Select(socket => socket.IsClosed));
    }

    [Fact]
    public void An_unused_link_is_closed_quietly()
    {
        StartWatching();
        RunTransactions(expected: "1 1");

        World.Run(40_000);

        Assert.True(Assert.Single(_sockets).IsClosed);
        Assert.Equal("0", Info(MasterOf("shard1"), "replication", "lost_links_master"));
    }

    private static void Silence(SimulatedTcpEndpoint socket) => socket.ExtraDelayUs = 600_000_000;

    private void StartWatching()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var way = (MasterOf("shard1").Address, MasterOf("shard2").Address, SimulatedClusterTopology.DataPort);
        bool IsToPeer(SimulatedTcpEndpoint end) => (end.Host, end.Peer.Host, end.Peer.Port) == way && !end.IsClosed;
        Await("the end of earlier links", () => !World.Fabric.OpenEnds.Any(IsToPeer));
        World.Fabric.Opened += end => _sockets.AddRange(IsToPeer(end) ? [end] : []);
    }

    /// <summary>Scripts share no round, so each has calls of its own.</summary>
    private void RunTransactions(string expected)
    {
        const int count = 20;
        var replies = new List<string>();
        for (var index = 0; index < count; index++)
        {
            Connect(Router).Send(Parse($"{Increments} {{b}}{index} {{a}}{index}"), PatienceMs, (answers, _) => replies.Add(Show(answers)));
        }

        Await("the transactions", () => replies.Count == count);
        Assert.All(replies, reply => Assert.Equal(expected, reply));
    }
}
