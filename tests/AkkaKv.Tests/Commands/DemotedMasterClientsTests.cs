using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>What happens to the clients of a server that stops being a master.</summary>
public sealed class DemotedMasterClientsTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_server_that_stops_being_a_master_disconnects_its_clients_and_subscribers()
    {
        TestClient subscriber = _node.Connect();
        subscriber.DoMany("SUBSCRIBE", "news");
        _node.Client.Line("PING");
        BecomeReplica();

        Assert.NotNull(_node.Client.CloseReason);
        Assert.NotNull(subscriber.CloseReason);
    }

    [Fact]
    public void Clients_that_order_or_notice_the_role_change_stay_connected()
    {
        TestClient sentinel = _node.Connect();
        sentinel.Line("CLIENT SETNAME sentinel-1234abcd-cmd");
        TestClient routed = _node.Connect();
        routed.Line("CLIENT ROUTED 1099511627776");
        _node.Client.Line("REPLICAOF other 1");
        BecomeReplica();

        Assert.Null(_node.Client.CloseReason);
        Assert.Null(sentinel.CloseReason);
        Assert.Null(routed.CloseReason);
    }

    [Fact]
    public void While_a_failover_is_under_way_clients_stay_because_the_role_may_come_back()
    {
        _node.Replication.IsFailingOver = true;
        BecomeReplica();
        Assert.Null(_node.Client.CloseReason);

        _node.Replication.IsFailingOver = false;
        _node.Engine.Events.RoleChanged(_node.NowMs);
        Assert.NotNull(_node.Client.CloseReason);
    }

    [Fact]
    public void A_client_that_reconnects_too_early_is_disconnected_once_a_write_is_refused()
    {
        BecomeReplica();
        TestClient reader = _node.Connect();
        reader.Line("GET a");
        TestClient writer = _node.Connect();
        Assert.StartsWith("(error) READONLY", writer.Line("SET a 1"));

        _node.Engine.Housekeeping.Cron(_node.NowMs);

        Assert.Null(reader.CloseReason);
        Assert.NotNull(writer.CloseReason);
    }

    [Fact]
    public void A_sentinel_disconnects_only_clients_that_connected_before_the_promotion()
    {
        TestClient sentinel = _node.Connect();
        sentinel.Line("CLIENT SETNAME sentinel-1234abcd-cmd");
        BecomeReplica();
        _node.Advance(6_000);
        TestClient reader = _node.Connect();
        _node.Replication.IsReplica = false;
        Assert.Equal("(integer) 1", sentinel.Line("CLIENT KILL TYPE normal"));
        Assert.NotNull(reader.CloseReason);

        _node.Engine.Events.RoleChanged(_node.NowMs);
        TestClient writer = _node.Connect();
        Assert.Equal("(integer) 0", sentinel.Line("CLIENT KILL TYPE normal"));
        Assert.Null(writer.CloseReason);
        _node.Connect().Line("CLIENT KILL TYPE normal");
        Assert.NotNull(writer.CloseReason);
    }

    [Fact]
    public void A_routed_client_keeps_its_id_and_gets_READONLY_from_a_replica_for_requests_that_need_a_master()
    {
        TestClient routed = _node.Connect();
        Assert.Equal("OK", routed.Line("CLIENT ROUTED 1099511627776"));
        Assert.Equal("(integer) 1099511627776", routed.Line("CLIENT ID"));
        TestClient other = _node.Connect();
        Assert.StartsWith("(error) ERR another connection", other.Line("CLIENT ROUTED 1099511627776"));
        BecomeReplica();

        foreach (string request in (string[])["GET a", "SET a 1", "PUBLISH news hi", "EVAL return(1) 0", "DBSIZE", "WAIT 1 0"])
        {
            Assert.StartsWith("(error) READONLY", routed.Line(request));
        }

        Assert.Equal("PONG", routed.Line("PING"));
        Assert.Equal("OK", routed.Line("SELECT 1"));
    }

    [Fact]
    public void A_waiting_client_of_a_router_gets_an_error_that_nothing_was_executed()
    {
        TestClient routed = _node.Connect();
        routed.Line("CLIENT ROUTED 1099511627776");
        Assert.Empty(routed.DoMany("BLPOP", "q", "0"));
        BecomeReplica();

        Assert.Equal(["(error) UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"], routed.ReceivedText());
        Assert.Null(routed.CloseReason);
    }

    private void BecomeReplica()
    {
        _node.Replication.IsReplica = true;
        _node.Engine.Events.RoleChanged(_node.NowMs);
    }
}
