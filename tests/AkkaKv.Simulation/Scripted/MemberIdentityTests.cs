using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The cluster's processes depend on its secret, and on no user or password.</summary>
public sealed class MemberIdentityTests(ITestOutputHelper output) : PasswordChangeTestBase(output)
{
    private const string Secret = "only-for-the-simulation";

    [Theory]
    [InlineData("off")]
    [InlineData("-@all")]
    [InlineData("resetpass")]
    public void Failovers_moves_and_restarts_work_without_the_default_user(string rule)
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, HasPassword = true });
        Order(Router, $"ACL SETUSER admin on >{New} ~* &* +@all", "SET hello moved");
        Assert.Equal("OK", AskAsAdmin(Router, "ACL", "SETUSER", "default", rule));
        World.ClientPassword = null;

        Kill(Node(1));
        Await("a write to both shards", () => AskAsAdmin(Router, "MSET", "a", "1", "b", "1") == "OK");
        Restart(Node(1));
        AskAsAdmin(Node(4), "CLUSTER", "MIGRATION", "IMPORT", "866", "866");
        Await("the moved key", () => AskAsAdmin(Node(4), "GET", "hello") == "moved");

        SimulatedHost[] all = [.. World.DataHosts, .. World.SentinelHosts, Router];
        Kill(all);
        Restart(all);
        Await("a write after the restart", () => AskAsAdmin(Router, "MSET", "a", "2", "b", "2") == "OK");
    }

    [Fact]
    public void A_node_that_has_missed_a_password_stays_in_its_quorum_and_shows_the_difference()
    {
        ConfigureFile();
        StartWithOldPassword(new());
        Assert.Equal(MarksOf(Node(2)), MarksOf(Node(3)));
        Assert.Empty(Info(Node(2), "replication", "password_marks"));

        Array.ForEach([Node(1), Node(2), .. World.SentinelHosts], host => WriteFile(host, PasswordFile, New));
        Await("the new password", () => Accepted(Node(2)) is [New]);
        World.ClientPassword = null;
        Assert.NotEqual(MarksOf(Node(2)), MarksOf(Node(3)));

        Kill(Node(1));
        Await("a write", () => Array.Exists([Node(2), Node(3)], node => Ask(ConnectAsMember(node), "SET", "key", "value") == "OK"));
    }

    [Fact]
    public void A_proof_holds_only_for_its_secret_node_and_challenge_and_never_for_a_routers_client()
    {
        Start(new() { HasPassword = true });
        var (master, replica) = (Master, Replicas[0]);
        World.ClientPassword = null;
        var (direct, routed, throughRouter) = (Connect(master), Connect(master), Connect(Router));
        Assert.Equal("OK", Ask(routed, "CLIENT", "ROUTED", "777777"));

        Assert.StartsWith("WRONGPASS", Ask(direct, ProofOn(direct, master, "another secret")));
        Assert.StartsWith("WRONGPASS", Ask(direct, ProofOn(direct, replica)));
        Assert.StartsWith("WRONGPASS", Ask(routed, ProofOn(routed, master)));
        var proof = ProofOn(direct, master);
        Assert.NotEqual("OK", Ask(throughRouter, proof));
        Assert.All([direct, routed, throughRouter], client => Assert.StartsWith("NOAUTH", Ask(client, "DBSIZE")));

        Assert.Equal("OK", Ask(direct, proof));
        Assert.Equal("0", Ask(direct, "DBSIZE"));
        Assert.Equal("RESET", Ask(direct, "RESET"));
        Assert.StartsWith("WRONGPASS", Ask(direct, proof));
        Assert.StartsWith("WRONGPASS", Ask(direct, "AUTH", "wrong"));
        Assert.StartsWith("NOAUTH", Ask(direct, "DBSIZE"));
    }

    private string[] ProofOn(SimulatedRespClient client, SimulatedHost node, string secret = Secret)
    {
        var address = new HostPort(node.Address, SimulatedClusterTopology.DataPort);
        return new MemberProof(new(secret), address, HasPassword: false).Answer(Ask(client, MemberProof.ChallengeRequest), address.ToString())!;
    }

    private SimulatedRespClient ConnectAsMember(SimulatedHost node)
    {
        var client = Connect(node);
        Ask(client, ProofOn(client, node));
        return client;
    }

    private string MarksOf(SimulatedHost node) =>
        Ask(ConnectAsMember(node), "INFO", "replication").Split("\r\n").Single(line => line.StartsWith("password_marks:", StringComparison.Ordinal));

    private string AskAsAdmin(SimulatedHost host, params string[] command)
    {
        var client = Connect(host);
        var reply = Ask(client, "AUTH", "admin", New) == "OK" ? Ask(client, command) : NoAnswer;
        client.Close();
        return reply;
    }
}
