using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The limits for clients do not apply to the cluster's own links, and a link that is lost is reported.</summary>
public sealed class InternalLinkTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    [Fact]
    public void A_router_keeps_its_control_connection_while_many_clients_work_and_after_they_have_left()
    {
        Start(new() { HasPassword = true });
        var observer = Connect(Master);
        var clients = Enumerable.Range(0, 16).Select(_ => Connect(Router)).ToList();
        string CountConnections() =>
            Ask(observer, "INFO", "stats").Split("\r\n").Single(line => line.StartsWith("total_connections_received", StringComparison.Ordinal));
        void Work()
        {
            for (var round = 0; round < 10; round++)
            {
                clients.ForEach(client => Assert.Equal("OK", Ask(client, "SET", "key", "value")));
                World.Run(300);
            }
        }

        Work();
        var before = CountConnections();
        Work();
        clients.ForEach(client => Ask(client, "EVAL", "return redis.call('incr', KEYS[1])", "1", "counter"));
        clients.ForEach(client => client.Close());
        World.Run(3_000);

        Assert.Equal(before, CountConnections());
    }

    [Theory]
    [InlineData("CLIENT PAUSE 20000 ALL")]
    [InlineData("CLIENT KILL TYPE normal")]
    [InlineData("CLIENT KILL USER default")]
    [InlineData("CONFIG SET maxmemory-clients 1")]
    [InlineData("CONFIG SET timeout 1")]
    [InlineData("CONFIG SET client-output-buffer-limit", "normal 100 0 0")]
    [InlineData("ACL SETUSER default off -@all")]
    public void What_an_operator_does_to_clients_costs_no_link(string command, params string[] more)
    {
        Start(new() { HasPassword = true });
        var (master, lost) = (Master, WatchLostLinks());

        Assert.DoesNotContain("ERR", Ask(Connect(Router), [.. command.Split(' '), .. more]));
        World.Run(22_000);

        Assert.Empty(lost);
        Assert.Equal(master, Master);
    }

    [Fact]
    public void A_value_beyond_the_targets_limits_for_requests_is_moved()
    {
        Start(TwoShards);
        AwaitReply("3000001", Node(1), "SETRANGE", "hello", "3000000", "x");
        Assert.Equal("OK", Ask(Node(4), "CONFIG", "SET", "proto-max-bulk-len", "1mb", "client-query-buffer-limit", "1mb"));

        Ask(Node(4), "CLUSTER", "MIGRATION", "IMPORT", "866", "866");

        AwaitReply("3000001", Node(4), "STRLEN", "hello");
    }

    [Fact]
    public void Each_role_reports_its_lost_link_to_a_killed_master()
    {
        Start(TwoShards);
        var lost = WatchLostLinks();
        AwaitReply("OK", Router, "MSET", "a", "1", "b", "2");
        AwaitReply("OK", Router, "MSET", "b", "1", "a", "2");
        var (caller, victim, replica) = Info(Node(1), "everything", "cross_shard_requests") != "0" ? (Node(1), Node(4), Node(5)) : (Node(4), Node(1), Node(2));
        Assert.Empty(lost);

        Kill(victim);
        World.Run(5_000);

        Assert.All([Router, caller, replica], host => Assert.Contains(lost, line => line.Host == host && line.Text.Contains(victim.Address)));
        Assert.Single(lost, line => line.Host == Sentinel);
        Assert.NotEqual("0", Info(replica, "replication", "lost_links_replica"));
        Assert.NotEqual("0", Info(caller, "replication", "lost_links_master"));
    }

    [Fact]
    public void A_routers_client_sees_neither_the_sentinels_nor_their_commands()
    {
        Start(new() { HasPassword = true });
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "CONFIG", "RESETSTAT"));
        World.Run(3_000);

        Assert.Contains("name=sentinel-", Ask(Master, "CLIENT", "LIST"), StringComparison.Ordinal);
        Assert.DoesNotContain("name=sentinel-", Ask(client, "CLIENT", "LIST"), StringComparison.Ordinal);
        Assert.DoesNotMatch("cmdstat_ping|cmdstat_replconf|routed", Ask(client, "INFO", "commandstats"));
    }

    private List<(SimulatedHost Host, string Text)> WatchLostLinks()
    {
        List<(SimulatedHost, string)> lost = [];
        World.Logged += (host, line) =>
        {
            if (line.Contains("Lost the link to", StringComparison.Ordinal))
            {
                lost.Add((host, line));
            }
        };
        return lost;
    }
}
