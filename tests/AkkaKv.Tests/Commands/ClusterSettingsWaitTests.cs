using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Upgrade;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Tests that a newly started node serves no clients until it has fetched the cluster's ACL users and settings. In these tests, shard "a" owns all hash slots
/// and shard "b" is new.
/// </summary>
public sealed class ClusterSettingsWaitTests : IDisposable
{
    private const string Loading = "(error) LOADING";

    private readonly TestNode _old = Create("a");
    private readonly TestNode _new = Create("b");

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
    }

    [Theory]
    [InlineData("SUBSCRIBE news")]
    [InlineData("PUBLISH news 1")]
    [InlineData("FLUSHALL")]
    [InlineData("KEYS *")]
    [InlineData("AUTH app secret")]
    public void A_new_shard_refuses_clients_until_it_has_the_settings(string request)
    {
        SetThroughRouter("ACL SETUSER app on >secret +@all");
        Assert.StartsWith(Loading, _new.Line(request));
        Assert.Contains("cluster_state:fail", _new.Line("CLUSTER INFO"));

        Fetch();

        Assert.DoesNotContain("(error)", _new.Line(request));
    }

    [Fact]
    public void A_client_that_connected_without_the_cluster_password_is_disconnected()
    {
        SetThroughRouter("ACL SETUSER default >secret");
        TestClient early = _new.Connect();
        Assert.Equal("PONG", early.Line("PING"));

        Fetch();

        Assert.True(early.Session.IsClosing);
        Assert.StartsWith("(error) NOAUTH", _new.Connect().Line("DBSIZE"));
    }

    [Fact]
    public void A_late_answer_does_not_bring_back_a_user_that_the_stream_has_removed()
    {
        SetThroughRouter("ACL SETUSER app on >secret +@all");
        TestClient master = _new.Connect();
        master.Session.Kind = SessionKind.Master;
        master.DoMany("ACL", "SETUSER", "app");
        master.DoMany("ACL", "DELUSER", "app");

        Fetch();

        Assert.StartsWith("(error) WRONGPASS", _new.Line("AUTH app secret"));
    }

    [Fact]
    public void A_saved_password_is_taken_from_a_later_answer_and_does_not_count_as_set_through_a_router()
    {
        SavePassword();
        _new.Engine.SettingsWait!.Receive(_new.Engine, [], _new.NowMs);
        TestClient early = _new.Connect();

        Fetch();

        Assert.True(early.Session.IsClosing);
        Assert.Equal("OK", _new.Connect().Line("AUTH saved"));
        Assert.Empty(_new.Engine.Definitions.GetShardSettings());
        Assert.Equal(_old.Engine.BeforeCatalog.GetSettingsForStartingNode(), _new.Engine.BeforeCatalog.GetSettingsForStartingNode());
    }

    [Fact]
    public void A_saved_password_does_not_replace_one_from_the_stream()
    {
        SavePassword();
        TestClient master = _new.Connect();
        master.Session.Kind = SessionKind.Master;
        master.DoMany("ACL", "SETUSER", "default", ">newer");

        Fetch();

        Assert.Equal("OK", _new.Connect().Line("AUTH newer"));
        Assert.StartsWith("(error) WRONGPASS", _new.Connect().Line("AUTH saved"));
    }

    [Fact]
    public void A_replica_whose_master_never_answers_relies_on_its_stream()
    {
        _old.Replication.IsReplica = true;
        StartupSettingsSyncGate wait = _old.Engine.SettingsWait!;
        wait.Poll(_old.Engine, 0);
        Assert.StartsWith(Loading, _old.Line("DBSIZE"));

        wait.Poll(_old.Engine, 3_000);

        Assert.Equal("(integer) 0", _old.Line("DBSIZE"));
    }

    [Theory]
    [InlineData("SET key 1")]
    [InlineData("GET key")]
    [InlineData("ACL SETUSER app")]
    public void A_replica_that_waits_still_sends_a_router_to_the_master(string request)
    {
        _old.Replication.IsReplica = true;
        _old.Line("CLIENT ROUTED 1000000");
        Assert.StartsWith("(error) READONLY", _old.Line(request));
    }

    private static TestNode Create(string shard)
    {
        var node = new TestNode();
        node.Engine.Cluster = new ClusterState(shard, new ShardNode("10.0.0.1", 7001)) { AwaitsUsers = true };
        node.Engine.SettingsWait = new() { IsNewNode = true };
        node.Engine.Slots.Learn(ClusterView.Unknown.With(SlotMap.Even(["a"])).With(new Shard("a", 0, new ShardNode("10.0.0.1", 7001), [])), node.NowMs);
        return node;
    }

    private void SetThroughRouter(string request)
    {
        Assert.Equal("OK", _old.Line("CLIENT ROUTED 1000000"));
        Assert.Equal("OK", _old.Line(request));
    }

    private void SavePassword()
    {
        Assert.Equal("OK", _old.Line("CONFIG SET requirepass saved"));
        _old.Engine.BeforeCatalog.Saved.Add(Setting.RequirePass);
    }

    private void Fetch() => _new.Engine.SettingsWait!.Receive(_new.Engine, [.. _old.Engine.BeforeCatalog.GetSettingsForStartingNode()], _new.NowMs);
}
