using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Fencing;

/// <summary>How a master treats commands after its lease has expired.</summary>
public sealed class FencedCommandTests : IDisposable
{
    private const string Fenced = "READONLY This master has no lease from a majority of the sentinels; another node may be the master.";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_fenced_master_refuses_writes_and_still_serves_reads()
    {
        _node.Line("SET a 1");
        _node.Replication.IsFenced = true;

        Assert.Equal($"(error) {Fenced}", _node.Line("SET a 2"));
        Assert.Equal("\"1\"", _node.Line("GET a"));

        _node.Replication.IsFenced = false;
        Assert.Equal("OK", _node.Line("SET a 2"));
    }

    [Fact]
    public void A_transaction_that_would_write_is_refused_as_a_whole()
    {
        Assert.Equal("OK", _node.Line("MULTI"));
        Assert.Equal("QUEUED", _node.Line("SET a 1"));
        _node.Replication.IsFenced = true;

        Assert.Contains(Fenced, _node.Line("EXEC"));
        Assert.Equal("(nil)", _node.Line("GET a"));
    }

    [Fact]
    public void A_script_may_read_and_not_write()
    {
        _node.Line("SET a 1");
        _node.Replication.IsFenced = true;

        Assert.Equal("\"1\"", _node.Do("EVAL", "return redis.call('GET', 'a')", "0").ToString());
        Assert.Contains(Fenced, _node.Do("EVAL", "return redis.call('SET', 'a', '2')", "0").Text);
        Assert.Equal("\"1\"", _node.Line("GET a"));
    }

    [Fact]
    public void Writes_wait_while_the_lease_is_pending()
    {
        _node.Engine.Pause.AwaitsLease = true;
        TestClient writer = _node.Connect();
        Assert.Empty(writer.DoMany("SET", "a", "1"));
        Assert.Equal("(nil)", _node.Line("GET a"));

        _node.Engine.Pause.AwaitsLease = false;
        _node.Engine.Events.WritePermissionChanged(_node.NowMs);

        Assert.Equal(["OK"], writer.ReceivedText());
    }

    [Fact]
    public void Waiting_writes_are_refused_if_the_lease_is_not_granted()
    {
        _node.Engine.Pause.AwaitsLease = true;
        TestClient writer = _node.Connect();
        Assert.Empty(writer.DoMany("SET", "a", "1"));

        _node.Replication.IsFenced = true;
        _node.Engine.Pause.AwaitsLease = false;
        _node.Engine.Events.WritePermissionChanged(_node.NowMs);

        Assert.Contains(Fenced, Assert.Single(writer.ReceivedText()));
    }
}
