using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Settings made through a router apply to the whole shard and survive a failover.</summary>
public sealed class ShardSettingsTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly TestClient _routed;

    public ShardSettingsTests()
    {
        _routed = _node.Connect();
        _routed.Line("CLIENT ROUTED 1099511627776");
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Settings_made_through_a_router_are_replicated_with_passwords_as_hashes_only()
    {
        Assert.Equal("OK", _routed.Line("CONFIG SET notify-keyspace-events KEA"));
        Assert.Equal(["CONFIG SET notify-keyspace-events KEA"], _node.Replication.TakePropagated());
        Assert.Equal("OK", _routed.Line("ACL SETUSER app on >pw ~app:* +get"));
        string sent = Assert.Single(_node.Replication.TakePropagated());
        Assert.StartsWith("ACL SETUSER app reset on ", sent);
        Assert.DoesNotContain(">pw", sent);
        Assert.Equal("(integer) 1", _routed.Line("ACL DELUSER app"));
        Assert.Equal(["ACL DELUSER app"], _node.Replication.TakePropagated());
    }

    [Fact]
    public void Settings_made_directly_at_a_node_are_not_replicated()
    {
        _node.Line("CONFIG SET notify-keyspace-events KEA");
        _node.Line("ACL SETUSER app on");
        _node.Engine.Events.ReplicaAttached();

        Assert.Empty(_node.Replication.TakePropagated());
    }

    [Fact]
    public void A_replica_applies_the_settings_of_its_master_and_sends_them_to_replicas_once_promoted()
    {
        using TestNode replica = new();
        replica.Replication.IsReplica = true;
        TestClient master = replica.Connect();
        master.Session.Kind = SessionKind.Master;
        master.DoMany("CONFIG", "SET", "notify-keyspace-events", "KEA");
        master.DoMany("ACL", "SETUSER", "app", "reset", "on", "~app:*", "+get");
        master.DoMany("CONFIG", "RESETSTAT");

        Assert.Contains("AKE", replica.Line("CONFIG GET notify-keyspace-events"));
        Assert.Contains("user app on", replica.Line("ACL LIST"));
        replica.Replication.IsReplica = false;
        replica.Engine.Events.ReplicaAttached();
        Assert.Equal(["CONFIG SET notify-keyspace-events KEA", "ACL SETUSER app reset on"],
            replica.Replication.TakePropagated().Select(sent => sent.Split(" sanitize")[0]));
    }

    [Fact]
    public void Node_specific_settings_are_refused_through_a_router_with_the_address_of_the_node()
    {
        Assert.Contains($"the current master is {_routed.Session.LocalAddress}", _routed.Line("CONFIG SET replica-priority 0"));
        Assert.Equal("OK", _node.Line("CONFIG SET replica-priority 0"));
    }

    [Fact]
    public void During_a_handover_settings_wait_for_the_next_master()
    {
        _node.Engine.Pause.IsForFailover = true;
        Assert.Empty(_routed.DoMany("CONFIG", "SET", "hz", "20"));
        _node.Replication.IsReplica = true;
        _node.Engine.Pause.IsForFailover = false;
        _node.Engine.Events.RoleChanged(_node.NowMs);

        Assert.StartsWith("(error) READONLY", Assert.Single(_routed.ReceivedText()));
    }
}
