using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests the password rotation procedures of docs/guides/rotation.md.</summary>
public sealed class PasswordRotationTests(ITestOutputHelper output) : PasswordChangeTestBase(output)
{
    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    private SimulatedHost[] Servers => [.. World.DataHosts, .. World.SentinelHosts];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_client_notices_nothing_of_a_rotation_with_a_move_restarts_and_failovers_in_between(bool callersFirst)
    {
        ConfigureFile();
        StartWithOldPassword(TwoShards);
        var client = new CountingClient(World.Queue, Connect(Router), "hello");
        var idle = Connect(Router);
        Assert.Equal("OK", Ask(idle, "AUTH", "app", Old));
        SimulatedHost[] callers = [Node(1), Node(5), Node(6), .. World.SentinelHosts];

        Rotate(callersFirst ? callers : [.. Servers.Except(callers)]);
        MoveSlot(Node(1), Node(4));
        StartAgain(Node(2), Node(5), Sentinel);
        AwaitOrder();
        FailOver("shard2");
        Rotate(Servers);
        Retire();
        FailOver("shard2");
        MoveSlot(MasterOf("shard2"), Node(1));

        var count = client.Count;
        Await("more writes", () => client.Count > count);
        Assert.Equal("OK", Ask(idle, "MSET", "a", "1", "b", "2"));
        Assert.Equal("app", Ask(idle, "ACL", "WHOAMI"));
        Assert.Equal([New], Accepted(Router));
    }

    [Fact]
    public void A_retired_password_returns_neither_from_state_files_nor_at_a_new_shard()
    {
        ConfigureFile("nodes-per-shard=1");
        StartWithOldPassword(OneNode with { Layout = DataNodeLayout.FoundShards, Routers = 1 });
        Order(Router, "ACL SETUSER default -lolwut", "ACL SETUSER app -lolwut", "CONFIG REWRITE");
        Rotate(Servers);
        Retire();

        WriteFile(Node(2), PasswordFile, New);
        Node(2).IsWanted = true;
        Node(2).Start();
        AwaitReply("cluster_size:2", Node(1), "CLUSTER", "INFO");
        Order(Router, "CONFIG REWRITE");
        StartAgain(Servers);
        AwaitOrder();

        Assert.StartsWith("NOPERM", Ask(Node(2), "LOLWUT"));
        AwaitAccepted(Servers, New);
        Assert.All(Servers, host => Assert.DoesNotContain(
            host.Disk.Files,
            file => file.Path.StartsWith("/data/", StringComparison.Ordinal) && ReadFile(host, file.Path).Contains("-secret", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_deleted_user_that_is_recreated_gets_the_password_from_its_file()
    {
        ConfigureFile();
        StartWithOldPassword(OneNode);
        foreach (var host in Servers)
        {
            Assert.Equal("1", Ask(host, "ACL", "DELUSER", "app"));
            Assert.Contains("password file", Ask(host, "ACL", "SETUSER", "app", "on", "nopass"));
            Order(host, "ACL SETUSER app on +@all");
            Assert.Equal([Old], Accepted(host, "app"));
        }
    }

    [Fact]
    public void Commands_cannot_change_a_password_that_comes_from_a_file()
    {
        ConfigureFile();
        StartWithOldPassword(OneNode);
        string[] refused = [$"CONFIG SET requirepass {Leaked}", $"CONFIG SET primaryauth {Leaked}", "ACL SETUSER default nopass",
            $"ACL SETUSER app reset on >{Leaked}"];

        Assert.All(refused, command => Assert.Contains("password file", Ask(Node(1), command.Split(' '))));
        Assert.Contains("password file", Ask(Sentinel, "ACL", "SETUSER", "app", $">{Leaked}"));
        Order(Node(1), "ACL SETUSER app reset on nopass +@all");
        AwaitAccepted(Servers, Old);

        Assert.Equal("1", Ask(Node(1), "ACL", "DELUSER", "app"));
        Order(Node(1), "CONFIG REWRITE");
        StartAgain(Node(1));
        Assert.Empty(Accepted(Node(1), "app"));
    }

    [Fact]
    public void A_rotation_by_commands_survives_a_restart_and_a_failover()
    {
        Configure(Old);
        StartWithOldPassword(TwoShards);
        var client = new CountingClient(World.Queue, Connect(Router), "hello");

        Order(Router, $"ACL SETUSER default >{New}", $"CONFIG SET masterauth {New}");
        foreach (var sentinel in World.SentinelHosts)
        {
            Order(sentinel, $"SENTINEL SET shard1 auth-pass {New}", $"SENTINEL SET shard2 auth-pass {New}", $"ACL SETUSER default >{New}");
        }

        World.ClientPassword = New;
        Order(Router, $"CONFIG SET requirepass {New}", "CONFIG REWRITE");
        AwaitOrder();
        StartAgain(Node(2));
        Configure(New);
        StartAgain(Node(5), Sentinel);
        AwaitOrder();
        FailOver("shard1");

        var count = client.Count;
        Await("more writes", () => client.Count > count);
        Assert.All(World.DataHosts, node => Assert.Equal([New], Accepted(node)));
    }

    private void Rotate(SimulatedHost[] hosts)
    {
        foreach (var host in hosts)
        {
            WriteFile(host, PasswordFile + ".previous", Old);
            WriteFile(host, PasswordFile, New);
        }

        AwaitAccepted(hosts, Old, New);
    }

    private void Retire()
    {
        World.ClientPassword = New;
        Array.ForEach(Servers, host => host.Disk.Mount().Delete(PasswordFile + ".previous"));
        AwaitAccepted(Servers, New);
    }

    private void AwaitAccepted(SimulatedHost[] hosts, params string[] passwords) =>
        Await($"only {string.Join(" and ", passwords)}",
            () => hosts.All(host => Accepted(host).SequenceEqual(passwords) && Accepted(host, "app").SequenceEqual(passwords)));

    private void MoveSlot(SimulatedHost source, SimulatedHost target)
    {
        Order(source, $"CLUSTER MIGRATESLOTS SLOTSRANGE 866 866 NODE {Ask(target, "CLUSTER", "MYID")}");
        AwaitReply("MOVED", source, "GET", "hello");
    }
}
