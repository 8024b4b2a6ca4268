using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A router's clients share one socket to the master, and cannot tell.</summary>
public sealed class ShardLinkTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private int _opened;

    [Fact]
    public void Clients_that_connect_for_each_request_need_no_new_connections_to_the_master()
    {
        StartCounting();
        Visit("INCR", "k");
        var before = _opened;

        for (var visit = 2; visit <= 20; visit++)
        {
            Assert.Equal($"{visit}", Visit("INCR", "k"));
        }

        Assert.Equal(before, _opened);
    }

    [Fact]
    public void The_next_client_inherits_nothing()
    {
        StartCounting();
        Assert.Equal("OK", Visit("ACL", "SETUSER", "ann", "on", ">secret", "+@all", "~*"));
        var first = Connect(Router);
        string[][] changes = [["AUTH", "ann", "secret"], ["SELECT", "3"], ["CLIENT", "SETNAME", "first"], ["WATCH", "k"], ["HELLO", "3"]];
        Assert.All(changes, change => Assert.False(Ask(first, change).StartsWith("ERR", StringComparison.Ordinal)));
        var (id, before) = (Ask(first, "CLIENT", "ID"), _opened);
        first.Close();
        World.Run(200);
        Assert.DoesNotContain("name=first", Ask(Master, "CLIENT", "LIST"), StringComparison.Ordinal);

        var info = Visit("CLIENT", "INFO");

        Assert.Equal(before, _opened);
        Assert.DoesNotContain($"id={id} ", info, StringComparison.Ordinal);
        Assert.All([" name= ", " db=0 ", " user=default ", " resp=2", " flags=N "], field => Assert.Contains(field, info, StringComparison.Ordinal));
    }

    [Fact]
    public void A_password_that_was_set_meanwhile_is_required()
    {
        StartCounting();
        var admin = Connect(Router);
        Assert.Equal(("PONG", "PONG"), (Ask(admin, "PING"), Visit("PING")));

        Assert.Equal("OK", Ask(admin, "CONFIG", "SET", "requirepass", "secret"));

        Assert.StartsWith("NOAUTH", Visit("GET", "k"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_link_takes_no_clients_place()
    {
        StartCounting();
        var admin = Connect(Master);
        var clients = Enumerable.Range(0, 100).Select(_ => Connect(Router)).ToList();
        Assert.All(clients, client => Assert.Equal("OK", Ask(client, "SET", "k", "1")));
        clients.ForEach(client => client.Close());
        World.Run(200);

        Assert.Equal("OK", Ask(admin, "CONFIG", "SET", "maxclients", "3"));

        // The simulation's observer is the third client.
        Assert.Equal("1", Ask(Connect(Master), "GET", "k"));
        Assert.Equal("ERR max number of clients reached", Visit("GET", "k"));
    }

    [Fact]
    public void A_failover_leaves_no_client_with_a_connection_to_the_former_master()
    {
        StartCounting();
        Assert.Equal("1", Visit("INCR", "k"));

        Kill(Master);

        Assert.Equal("2", Visit("INCR", "k"));
    }

    [Fact]
    public void Blocked_subscribed_and_busy_clients_share_one_socket()
    {
        StartCounting();
        var (popped, heard) = (0, 0);
        for (var index = 0; index < 100; index++)
        {
            Connect(Router).Call(["BLPOP", "jobs", "0"], PatienceMs, job => popped += job![1].Text == "job" ? 1 : 0);
            var subscriber = Connect(Router);
            Ask(subscriber, "SUBSCRIBE", "news");
            subscriber.Pushed += _ => heard++;
        }

        var large = string.Concat(Enumerable.Range(0, 300_000));
        Assert.Equal(("OK", large), (Visit("SET", "large", large), Visit("GET", "large")));
        Assert.Equal(("100", "100"), (Visit("PUBLISH", "news", "1"), Visit(["RPUSH", "jobs", .. Enumerable.Repeat("job", 100)])));
        Assert.Equal((100, 100), (popped, heard));

        Assert.Single(World.Fabric.OpenEnds, end => IsToMaster(end) && !end.IsClosed);
    }

    [Theory]
    [InlineData("{a}jobs")]
    [InlineData("{b}jobs")]
    public void A_killed_client_takes_no_element_at_any_shard(string key)
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, Routers = 2 });
        var (victim, admin) = (Connect(Router), Connect(World.Hosts.Last(host => host.HasRouter)));
        var id = Ask(victim, "CLIENT", "ID");
        victim.Call(["BLPOP", key, "0"], PatienceMs, _ => { });
        World.Run(3_000);
        World.Fabric.OpenEnds.Where(IsToMaster).ToList().ForEach(end => end.ExtraDelayUs = 200_000);

        Assert.Equal(("1", "1", "job"), (Ask(admin, "CLIENT", "KILL", "ID", id), Ask(admin, "RPUSH", key, "job"), Ask(admin, "LPOP", key)));
    }

    [Fact]
    public void A_connection_without_the_secret_cannot_become_a_link()
    {
        StartCounting();
        var stranger = Connect(Master);
        Assert.StartsWith("ERR", Ask(stranger, "CLIENT", "ROUTED", "LINK"), StringComparison.Ordinal);
        Assert.Equal("PONG", Ask(stranger, "PING"));
    }

    [Fact]
    public void A_connection_without_the_secret_cannot_pass_for_a_channel()
    {
        StartCounting();
        var stranger = Connect(Master);
        Assert.StartsWith("ERR", Ask(stranger, "CLIENT", "ROUTED", "OPEN", "7", "a", "b", "0"), StringComparison.Ordinal);
        Assert.StartsWith("ERR", Ask(stranger, "CLIENT", "ROUTED", "USER", "default", "0", "PASSWORD"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_client_logs_in_and_reads_in_two_round_trips()
    {
        const long delayMs = 100;
        StartCounting();
        Assert.Equal("OK", Visit("ACL", "SETUSER", "ann", "on", ">secret", "+@all", "~*"));
        var earlier = Connect(Router);
        Assert.Equal(("OK", "0"), (Ask(earlier, "AUTH", "ann", "secret"), Ask(earlier, "EXISTS", "k")));
        World.Fabric.OpenEnds.Where(IsToMaster).ToList().ForEach(end => end.ExtraDelayUs = delayMs * 1_000);
        var (client, replies) = (Connect(Router), new List<string?>());

        client.Call(["AUTH", "ann", "secret"], PatienceMs, reply => replies.Add(reply?.Text));
        client.Call(["EXISTS", "k"], PatienceMs, reply => replies.Add(reply?.Text));
        World.Run((2 * delayMs) + (delayMs / 2));

        Assert.Equal(["OK", "0"], replies);
    }

    [Fact]
    public void A_login_beyond_maxclients_gets_only_the_refusal()
    {
        StartCounting();
        Assert.Equal("OK", Ask(Connect(Master), "CONFIG", "SET", "maxclients", "1"));
        World.Fabric.OpenEnds.Where(IsToMaster).ToList().ForEach(end => end.ExtraDelayUs = 50_000);

        Assert.Equal("ERR max number of clients reached", Visit("HELLO", "3"));
    }

    [Fact]
    public void A_link_that_is_never_answered_is_replaced()
    {
        StartCounting();
        var stalled = 0;
        var link = World.Fabric.OpenEnds.Where(end => IsToMaster(end) && !end.IsClosed).MaxBy(end => end.Port)!;
        World.Fabric.Opened += end =>
        {
            // The packets are acknowledged, as by a proxy that passes nothing on.
            if (IsToMaster(end) && stalled++ == 0)
            {
                end.ExtraDelayUs = 600_000_000;
            }
        };
        link.Reset();

        AwaitReply("OK", Router, "SET", "k", "1");

        AwaitLog(Router, "has not answered on a new link");
    }

    private bool IsToMaster(SimulatedTcpEndpoint end) => end.Host == Router.Address && end.Peer.Port == SimulatedClusterTopology.DataPort;

    private void StartCounting()
    {
        Start(new());
        AwaitReply("0", Router, "DEL", "k");
        World.Run(500);
        World.Fabric.Opened += end => _opened += IsToMaster(end) ? 1 : 0;
    }

    /// <summary>Connects to the router, sends one request and leaves.</summary>
    private string Visit(params string[] command)
    {
        var client = Connect(Router);
        var reply = Ask(client, command);
        client.Close();
        World.Run(100);
        return reply;
    }
}
