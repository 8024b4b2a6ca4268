using AkkaKv.Commands;
using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Commands.Search;

/// <summary>An index with TEMPORARY is dropped with its documents when it has been unused for its time, and never earlier.</summary>
public sealed class TemporaryIndexTests : IDisposable
{
    private const int TickMs = 100;

    /// <summary>How much longer than its time an unused index may live.</summary>
    private const int LateMs = 1_500;

    private readonly TestNode _node = new();

    public TemporaryIndexTests()
    {
        Run("FT.CREATE i PREFIX 1 d: TEMPORARY 10 SCHEMA n NUMERIC;FT.ALIASADD a i;HSET d:1 n 1;HSET d:bad n x;HSET other n 2");
        _ = _node.Propagated;
    }

    private bool Exists => _node.Engine.Indexes.Find("i") is not null;

    public void Dispose() => _node.Dispose();

    [Fact]
    public void An_unused_index_is_dropped_with_its_documents_in_one_transaction()
    {
        Assert.Contains("temporary, 10", _node.Line("FT.INFO i"));
        TestClient watcher = _node.Connect();
        watcher.Line("WATCH d:1");
        Pass(10_000);
        Assert.True(Exists);

        Pass(LateMs);
        Assert.Equal(["MULTI", "FT.DROPINDEX i", "UNLINK d:1", "EXEC"], _node.Propagated);
        Assert.Empty(_node.Engine.Indexes.GetDefinitionRequests());
        Assert.Equal((0, 2), (_node.Do("EXISTS", "d:1").Integer, _node.Do("EXISTS", "d:bad", "other").Integer));
        Assert.True(watcher.Session.Watched.IsDirty);
    }

    [Theory]
    [InlineData("FT.SEARCH i *", true)]
    [InlineData("FT.AGGREGATE a *", true)]
    [InlineData("FT.INFO i", true)]
    [InlineData("FT.ALTER i SCHEMA ADD t TAG", true)]
    [InlineData("FT.SYNUPDATE i g car auto", true)]
    [InlineData("HSET d:2 n 2", true)]
    [InlineData("HSET d:1 unindexed 2", true)]
    [InlineData("DEL d:1", true)]
    [InlineData("RENAME d:1 elsewhere", true)]
    [InlineData("HSET other n 3;SET d:text x;FT._LIST;HGETALL d:1", false)]
    public void A_use_restarts_the_timer(string requests, bool isUse)
    {
        Pass(9_000);
        Run(requests);
        Pass(10_000);
        Assert.Equal(isUse, Exists);
        Pass(LateMs);
        Assert.False(Exists);
    }

    [Theory]
    [InlineData("replica")]
    [InlineData("fenced")]
    [InlineData("importing")]
    [InlineData("paused")]
    [InlineData("with a stalled disk")]
    [InlineData("holding writers back")]
    [InlineData("without a majority")]
    [InlineData("without enough replicas")]
    public void The_timer_starts_anew_after_a_time_in_which_the_node_may_not_decide(string state)
    {
        Pass(9_000);
        (_node.Replication.IsReplica, _node.Replication.IsFenced) = (state == "replica", state == "fenced");
        Run(state == "importing" ? "CONFIG SET import-mode yes" : state == "paused" ? "CLIENT PAUSE 100000 WRITE" : "PING");
        Run(state == "without enough replicas" ? "CONFIG SET min-replicas-to-write 1" : "PING");
        _node.Replication.AnswerableOffset = state == "without a majority" ? _node.Replication.Offset++ : long.MaxValue;
        (_node.Server.CannotWrite, _node.Engine.Throttle.RoomBytes) = (state == "with a stalled disk", state == "holding writers back" ? 0 : long.MaxValue);
        Pass(30_000);
        (_node.Server.CannotWrite, _node.Engine.Throttle.RoomBytes) = (false, long.MaxValue);
        (_node.Replication.IsReplica, _node.Replication.IsFenced, _node.Replication.AnswerableOffset) = (false, false, long.MaxValue);
        Run("CLIENT UNPAUSE;CONFIG SET import-mode no min-replicas-to-write 0");
        Pass(10_000);
        Assert.True(Exists);
        Pass(LateMs);
        Assert.False(Exists);
    }

    [Fact]
    public void Neither_a_stall_nor_a_change_of_the_time_of_day_counts()
    {
        Pass(9_000);
        _node.Advance(3_600_000);
        _node.Server.TimestampNanoseconds += 60_000_000_000;
        Pass(10_000);
        Assert.True(Exists);
    }

    [Fact]
    public void A_query_that_came_during_a_short_stall_finds_the_index()
    {
        Pass(9_000);
        _node.Server.TimestampNanoseconds += 1_600_000_000;
        for (int piledUp = 0; piledUp < 16; piledUp++)
        {
            _node.Advance(TickMs);
        }

        Run("FT.SEARCH i *");
        Pass(1_000);
        Assert.True(Exists);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_query_that_a_router_or_the_disk_holds_up_for_seconds_finds_the_index(bool hasRouter)
    {
        _node.Connect().Session.IsRouted = hasRouter;
        Run(hasRouter ? "PING" : "CONFIG SET appendonly yes");
        Pass(20_000);
        Assert.True(Exists);
        Pass(LateMs);
        Assert.False(Exists);
    }

    [Theory]
    [InlineData("~mine:*", false)]
    [InlineData("%R~*", false)]
    [InlineData("~d:*", true)]
    public void Only_a_user_who_may_delete_the_documents_creates_one(string keys, bool isAllowed)
    {
        Run($"ACL SETUSER u on nopass +@all {keys};AUTH u any");
        Assert.StartsWith(isAllowed ? "OK" : "NOPERM", _node.Do("FT.CREATE j PREFIX 1 d: TEMPORARY 1 SCHEMA n NUMERIC".Split(' ')).Text);
    }

    [Fact]
    public void A_replica_refuses_queries_that_its_master_would_not_count()
    {
        _node.Replication.IsReplica = true;
        Assert.StartsWith("READONLY", _node.Do("FT.SEARCH", "i", "*").Text);
        Assert.Contains("temporary, 10", _node.Line("FT.INFO i"));

        TestClient master = _node.Connect();
        master.Session.Kind = SessionKind.Master;
        master.DoMany(["FT.DROPINDEX", "i"]);
        Assert.False(Exists);
    }

    [Fact]
    public void The_saved_definition_has_the_time()
    {
        using var loaded = new TestNode();
        Assert.Empty(loaded.Engine.Indexes.ReplaceDefinitions(_node.Engine.Indexes.GetDefinitionRequests()));
        Assert.Equal(10, loaded.Engine.Indexes.Find("a")!.Definition.IdleSecondsMax);
    }

    [Fact]
    public void Several_shards_refuse_it_with_the_remedy()
    {
        using var world = new RouterSimulation(shards: 3);
        var client = world.Connect();
        client.Send("FT.CREATE i TEMPORARY 10 SCHEMA n NUMERIC");
        Assert.Contains("several shards. Let the keys expire", client.ReadValues().Single().Text);
        Assert.Equal("[]", client.Ask("FT._LIST"));
    }

    private void Run(string requests) => Assert.All(requests.Split(';'), request => Assert.False(_node.Do(request.Split(' ')).IsError, request));

    private void Pass(int milliseconds)
    {
        for (; milliseconds > 0; milliseconds -= TickMs)
        {
            _node.Server.TimestampNanoseconds += TickMs * 1_000_000L;
            _node.Advance(TickMs);
        }
    }
}
