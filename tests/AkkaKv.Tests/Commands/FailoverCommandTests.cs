using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests FAILOVER's arguments, and which commands are delayed or refused during a failover.</summary>
public sealed class FailoverCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("FAILOVER", " 0 False ")]
    [InlineData("FAILOVER TIMEOUT 100", " 0 False 100")]
    [InlineData("failover to db-2 7002 force timeout 5", "db-2 7002 True 5")]
    [InlineData("FAILOVER FORCE TIMEOUT 5 TO db-2 7002", "db-2 7002 True 5")]
    public void Options_may_come_in_any_order(string request, string expected)
    {
        Assert.Equal("OK", _node.Line(request));
        Assert.Equal(expected, _node.Replication.FailoverRequested);
    }

    [Theory]
    [InlineData("FAILOVER TO", "ERR syntax error")]
    [InlineData("FAILOVER TO h", "ERR syntax error")]
    [InlineData("FAILOVER ABORT x", "ERR syntax error")]
    [InlineData("FAILOVER TIMEOUT", "ERR syntax error")]
    [InlineData("FAILOVER FORCE FORCE", "ERR syntax error")]
    [InlineData("FAILOVER TIMEOUT 1 TIMEOUT 1", "ERR syntax error")]
    [InlineData("FAILOVER TO h abc", "ERR value is not an integer or out of range")]
    [InlineData("FAILOVER TIMEOUT x", "ERR value is not an integer or out of range")]
    [InlineData("FAILOVER TIMEOUT 0", "ERR FAILOVER timeout must be greater than 0")]
    public void Invalid_options_are_refused_with_the_error_messages_of_Redis(string request, string expected)
    {
        Assert.Equal($"(error) {expected}", _node.Line(request));
        Assert.Null(_node.Replication.FailoverRequested);
    }

    [Fact]
    public void During_a_failover_REPLICAOF_is_refused_and_writes_wait_despite_CLIENT_UNPAUSE()
    {
        _node.Replication.IsFailingOver = true;
        Assert.Equal("(error) ERR REPLICAOF not allowed while failing over.", _node.Line("REPLICAOF NO ONE"));

        _node.Engine.Pause.IsForFailover = true;
        Assert.Equal("OK", _node.Line("CLIENT UNPAUSE"));
        Assert.Equal("(nil)", _node.Line("GET a"));
        TestClient writer = _node.Connect();
        Assert.Empty(writer.DoMany("SET", "a", "b"));
        _node.Engine.Pause.IsForFailover = false;
        _node.Engine.Events.RoleChanged(_node.NowMs);
        Assert.Equal(["OK"], writer.ReceivedText());
        Assert.Equal("\"b\"", _node.Line("GET a"));
    }
}
