using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A transaction defines a user or an index and writes a key, and its master is lost at each moment in turn.</summary>
public sealed class DefinitionInTransactionTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const int DelayMaxMs = 30;

    private static readonly ClusterOptions OneShard = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 1 };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_user_and_the_write_are_both_made_once_and_the_client_gets_their_replies(bool killsMaster)
    {
        StartWithPatientRouter(OneShard);
        for (var delayMs = 0; delayMs <= DelayMaxMs; delayMs += 2)
        {
            var client = Queue($"INCR counter{delayMs} | ACL SETUSER user{delayMs} on >secret");

            Assert.Equal("1 OK", Execute(client, delayMs, killsMaster));
            Assert.Equal("1 OK", Send(client, $"GET counter{delayMs} | AUTH user{delayMs} secret"));
        }
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void An_index_and_the_write_are_both_made_once_and_the_client_never_hears_that_the_index_existed()
    {
        StartWithPatientRouter(OneShard);
        SortedSet<string> replies = [];
        for (var delayMs = 0; delayMs <= DelayMaxMs; delayMs += 2)
        {
            var client = Queue($"INCR counter{delayMs} | FT.CREATE index{delayMs} SCHEMA f TAG");

            replies.Add(Execute(client, delayMs, killsMaster: true));
            Assert.Equal("1 0", Send(client, $"GET counter{delayMs} | FT.SEARCH index{delayMs} *"));
        }

        Assert.Equal(["1 OK"], replies);
    }

    [Fact]
    public void A_repetition_that_a_watched_key_stops_has_changed_nothing()
    {
        StartWithPatientRouter(OneShard);
        var (client, master, reply) = (Connect(Router), MasterOf("shard1"), (RespValue?)null);
        Assert.Equal("OK OK QUEUED QUEUED", Send(client, "WATCH watched | MULTI | INCR counter | ACL SETUSER app on >secret"));
        World.Fabric.Add([.. World.SentinelHosts.SelectMany(sentinel => Cut(master, sentinel))]);
        client.Call(["EXEC"], 2 * PatienceMs, answer => reply = answer);
        World.Run(20);

        CutRouterFrom([.. World.DataHosts]);
        Kill(master);
        Await("a write at the next master", () => World.DataHosts.Except([master]).Any(node => Ask(node, "SET", "watched", "1") == "OK"));
        ReconnectRouter();

        Await("the reply", () => reply is not null);
        Assert.True(reply!.IsNull, $"{reply}");
        Assert.Equal("0 WRONGPASS", Send(client, "EXISTS counter | AUTH app secret"));
    }

    [Fact]
    public void A_transaction_that_reads_a_setting_before_it_changes_it_never_sees_its_own_change()
    {
        StartWithPatientRouter(OneShard);
        for (var (delayMs, value) = (0, 10); delayMs <= DelayMaxMs; delayMs += 3, value++)
        {
            var client = Connect(Router);
            var commands = $"INCR n{delayMs} | CONFIG GET lfu-log-factor | CONFIG SET lfu-log-factor {value + 1}";
            Assert.Equal("OK QUEUED QUEUED QUEUED", Send(client, $"MULTI | {commands}"));

            Assert.Equal($"1 lfu-log-factor {value} OK", Execute(client, delayMs, killsMaster: true));
        }
    }

    [Theory]
    [InlineData("INCR counter | CONFIG SET masterauth secret")]
    [InlineData("CONFIG GET lfu-log-factor | CONFIG SET lfu-log-factor 7")]
    public void A_transaction_whose_change_the_sentinels_get_first_is_not_repeated(string commands)
    {
        StartWithPatientRouter(OneShard);

        Assert.Equal("UNKNOWNOUTCOME", Execute(Queue(commands), delayMs: 2, killsMaster: true));
    }

    private SimulatedRespClient Queue(string commands)
    {
        var client = Connect(Router);
        Assert.Equal("OK QUEUED QUEUED", Send(client, $"MULTI | {commands}"));
        return client;
    }

    /// <summary>Sends EXEC, and after a delay kills the master or only breaks the router's connections to it.</summary>
    private string Execute(SimulatedRespClient client, int delayMs, bool killsMaster)
    {
        var (master, replies) = (MasterOf("shard1"), (RespValue?[]?)null);
        client.Send([["EXEC"]], PatienceMs, (answers, _) => replies = answers);
        World.Run(delayMs);
        if (killsMaster)
        {
            Kill(master);
        }
        else
        {
            BreakLinks(master);
        }

        Await("the reply", () => replies is not null);
        Rejoin(killsMaster ? [master] : []);
        return Show(replies!);
    }
}
