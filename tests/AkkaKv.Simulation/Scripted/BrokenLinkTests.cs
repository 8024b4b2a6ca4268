using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A master's replica relays for a member that cannot reach that master. The tag <c>{b}</c> is on the first shard, <c>{a}</c> on the second.</summary>
public sealed class BrokenLinkTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const long PauseMaxMs = 5_000;

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    [Trait("Suite", "Long")]
    public void All_machines_serve_while_one_cannot_reach_a_master(int machines)
    {
        Form(machines);
        var (master, other) = (MachineOfMaster("shard1"), machines == 6 ? MachineOfMaster("shard2") : Node(3));
        var clients = Enumerable.Range(1, machines).Select(number => CountOnBothShards(Node(number))).ToArray();
        World.Run(1_000);

        var cut = Cut(master, other);
        World.Fabric.Add(cut);
        AssertServed(clients, forMs: 40_000);
        World.Fabric.Remove(cut);
        AwaitLog(other, "no longer relayed");
        AssertServed(clients, forMs: 5_000);

        Assert.Equal(master, MachineOfMaster("shard1"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_notices_a_broken_link_before_its_call_times_out(bool hasCallArrived)
    {
        StartWithPatientRouter(TwoShards);
        var client = CountOnBothShards(Router);
        World.Run(1_000);
        SimulatedHost[] paused = hasCallArrived ? [Node(4)] : [];
        Pause(paused);
        World.Run(150);

        World.Fabric.Add(Cut(Node(1), Node(4)));
        Resume(paused);

        AssertServed([client], forMs: 10_000, pauseMaxMs: 4_500);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Clients_keep_their_state_on_the_way_to_a_relay_and_back(bool isSilent)
    {
        StartWithPatientRouter(TwoShards);
        var (counter, client, popped) = (CountOnBothShards(Router), Connect(Router), new List<string>());
        Connect(Router).Call(["BLPOP", "{b}first", "0"], PatienceMs, reply => popped.Add(Show([reply])));
        Connect(Router).Call(["BLPOP", "{b}second", "0"], PatienceMs, reply => popped.Add(Show([reply])));
        var (subscriber, heard) = (Connect(Router), new List<string>());
        Assert.Equal("subscribe news 1", Send(subscriber, "SUBSCRIBE news"));
        subscriber.Pushed += message => heard.Add(message[2].Text);
        var effect = isSilent ? PacketDeliveryOutcome.Dropped : PacketDeliveryOutcome.Rejected;
        FirewallRule[] cut = [new(Router.Address, Node(1).Address, SimulatedClusterTopology.DataPort, effect)];

        World.Fabric.Add(cut);
        AssertServed([counter], forMs: 8_000);
        Assert.Equal("1 1", Send(client, "RPUSH {b}first 1 | PUBLISH news 1"));
        World.Fabric.Remove(cut);
        AwaitLog(Router, "no longer relayed");
        AssertServed([counter], forMs: 3_000);
        Assert.Equal("1 1", Send(client, "RPUSH {b}second 2 | PUBLISH news 2"));

        var opened = 0;
        World.Fabric.Opened += end => opened += end.Host == Router.Address ? 1 : 0;
        World.Run(10_000);
        Assert.Equal(["{b}first 1", "{b}second 2"], popped);
        Assert.Equal(["1", "2"], heard);
        Assert.Equal((0, 0), (opened, LinksOf(Node(2)).Concat(LinksOf(Node(3))).Count(end => !end.IsClosed)));
    }

    [Theory]
    [InlineData("dies")]
    [InlineData("freezes")]
    [InlineData("loses its master")]
    public void Another_replica_takes_over_when_the_relay(string fault)
    {
        StartWithPatientRouter(TwoShards);
        var client = CountOnBothShards(Router);
        World.Fabric.Add(Cut(Router, Node(1)));
        AssertServed([client], forMs: 8_000);
        var relay = Assert.Single([Node(2), Node(3)], replica => LinksOf(replica).Any(end => !end.IsClosed));

        switch (fault)
        {
            case "dies":
                Kill(relay);
                break;
            case "freezes":
                Pause(relay);
                break;
            default:
                World.Fabric.Add(Cut(relay, Node(1)));
                break;
        }

        AssertServed([client], forMs: 12_000, pauseMaxMs: 8_000);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Large_values_and_slots_travel_through_relays()
    {
        StartWithPatientRouter(TwoShards);
        World.Fabric.Add([.. Cut(Router, Node(1)), .. Cut(Node(1), Node(4))]);
        var value = string.Concat(Enumerable.Range(0, 1_000_000));

        Assert.Equal("OK OK OK", Send(Connect(Router), $"SET {{b}}v {value} | RENAME {{b}}v {{a}}v | RENAME {{a}}v {{b}}v"));
        Assert.Equal(value, Ask(Router, "GET", "{b}v"));

        Assert.Equal("OK", Ask(Node(1), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", Ask(Node(4), "CLUSTER", "MYID")));
        AwaitLog(Node(1), "have moved");
        Assert.Equal(value, Ask(Router, "GET", "{b}v"));
    }

    [Fact]
    public void A_replica_relays_only_for_members_and_only_to_its_master()
    {
        StartWithPatientRouter(TwoShards);
        Assert.StartsWith("ERR", AskForRelay(Connect(Node(2)), Node(1)));
        Assert.StartsWith("ERR", AskForRelay(Connect(Router), Node(1)));

        var member = Connect(Node(2));
        var proof = new MemberProof(new CurrentAndPreviousSecret("only-for-the-simulation"), AddressOf(Node(2)), HasPassword: true);
        Assert.Equal("OK", Ask(member, proof.Answer(Ask(member, MemberProof.ChallengeRequest), reachedAddress: "")!));
        Assert.All([Node(3), Node(4), Router], other => Assert.Equal("ERR This node is not a replica of that master", AskForRelay(member, other)));

        static HostPort AddressOf(SimulatedHost host) => new(host.Address, SimulatedClusterTopology.DataPort);

        string AskForRelay(SimulatedRespClient client, SimulatedHost target) => Ask(client, "CLIENT", "ROUTED", "RELAY", AddressOf(target).ToString());
    }

    private void Form(int machines)
    {
        Start(RosterWorld.Plain);
        var admin = new MachineOperator(World);
        foreach (var together in Enumerable.Range(2, machines - 1).GroupBy(number => number > 3))
        {
            together.Select(Node).ToList().ForEach(admin.Join);
            Assert.Null(admin.Await(PatienceMs));
        }

        AwaitFeatureLevel();
    }

    private SimulatedHost MachineOfMaster(string shard)
    {
        var address = Send(World.Cli.Connect(Node(1), SimulatedClusterTopology.SentinelPort), $"SENTINEL GET-MASTER-ADDR-BY-NAME {shard}").Split(' ')[0];
        return World.Hosts.Single(host => host.Address == address);
    }

    private CountingClient CountOnBothShards(SimulatedHost host)
    {
        string[] increment = ["EVAL", "return (redis.call('INCR', KEYS[1]) + redis.call('INCR', KEYS[2])) / 2", "2", $"{{b}}{host}", $"{{a}}{host}"];
        return new CountingClient(World.Queue, World.Cli.Connect(host, SimulatedClusterTopology.RouterPort), $"{host}", increment) { PauseMs = 100 };
    }

    private void AssertServed(CountingClient[] clients, long forMs, long pauseMaxMs = PauseMaxMs)
    {
        World.Run(forMs);
        foreach (var client in clients)
        {
            var before = client.Count;
            Await("further writes", () => client.Count > before);
            Assert.InRange(client.LongestWaitMs, 0, pauseMaxMs);
        }
    }
}
