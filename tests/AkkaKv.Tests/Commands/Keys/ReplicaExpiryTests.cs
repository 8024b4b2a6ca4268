using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Keys;

/// <summary>A writable replica: keys that its clients wrote expire locally, and the master's keys wait for the master's DEL.</summary>
public sealed class ReplicaExpiryTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly TestClient _master;

    public ReplicaExpiryTests()
    {
        _node.Settings.ReplicaReadOnly = false;
        _node.Replication.IsReplica = true;
        _master = _node.Connect();
        _master.Session.Kind = SessionKind.Master;
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Keys_written_by_clients_expire_and_keys_of_the_master_stay_until_it_deletes_them()
    {
        _node.Line("SET own 1 PX 2000");
        _node.Line("HSET hash expires 1 stays 2");
        _node.Line("HPEXPIRE hash 3000 FIELDS 1 expires");
        _master.DoMany("SET", "masters", "1", "PX", "2000");
        Assert.Contains("slave_expires_tracked_keys:2", _node.Do("INFO", "stats").Text);
        _node.Advance(2001);
        Assert.Equal("(integer) 2", _node.Line("DBSIZE"));
        _node.Advance(1000);
        Assert.Equal("(integer) 1", _node.Line("HLEN hash"));
        Assert.Equal(1, _node.Engine.Statistics.ExpiredFields);
        Assert.Equal("(nil)", _node.Line("GET masters"));
        Assert.Equal("(integer) 2", _node.Line("DBSIZE"));
        Assert.Contains("slave_expires_tracked_keys:0", _node.Do("INFO", "stats").Text);
    }

    [Fact]
    public void A_key_expires_at_its_most_recently_set_time()
    {
        _node.Line("SET later 1 PX 100");
        _node.Line("PEXPIRE later 300");
        _node.Line("SET sooner 1 PX 300");
        _node.Line("PEXPIRE sooner 100");
        _node.Line("SET never 1 PX 100");
        _node.Line("PERSIST never");
        _node.Advance(101);
        Assert.Equal("(integer) 2", _node.Line("DBSIZE"));
        Assert.Equal("(nil)", _node.Line("GET sooner"));
        _node.Advance(200);
        Assert.Equal("(integer) 1", _node.Line("DBSIZE"));
        Assert.Equal("1", _node.Do("GET", "never").Text);
    }

    [Fact]
    public void A_replica_does_not_delete_an_expired_key_that_the_master_has_also_written()
    {
        _node.Line("SET key 1 PX 100");
        _master.DoMany("SET", "key", "2", "PX", "100");
        _node.Advance(101);
        Assert.Equal("(integer) 1", _node.Line("DBSIZE"));
    }

    [Fact]
    public void Nothing_is_written_over_an_expired_key_of_another_type()
    {
        _node.Line("SET key string PX 100");
        _master.DoMany("SET", "masters", "string", "PX", "100");
        _node.NowMs += 101;
        Assert.Equal("(integer) 1", _node.Line("RPUSH key element"));
        Assert.Equal("(integer) 1", _node.Line("HSET masters field value"));
        Assert.Equal("list", _node.Line("TYPE key"));
        Assert.Equal("hash", _node.Line("TYPE masters"));
        Assert.Equal("(integer) 2", _node.Line("DBSIZE"));
    }
}
