using AkkaKv.Engine.Host;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>CLIENT features newer than Redis 7.0 that depend on time or on the server's role.</summary>
public sealed class Redis8ClientCommandTests : IDisposable
{
    private const string Redirect = "(error) REDIRECT 10.0.0.9:7009";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("IDLE 10", 1)]
    [InlineData("IDLE 11", 0)]
    [InlineData("MAXAGE 10", 2)]
    [InlineData("MAXAGE 10 SKIPME no", 3)]
    public void Clients_are_chosen_by_age_and_by_idle_time(string filter, int count)
    {
        _node.Line("PING");
        _node.Connect();
        TestClient active = _node.Connect();
        _node.NowMs += 10_000;
        active.Line("PING");

        Assert.Equal(count, _node.Do($"CLIENT KILL {filter}".Split(' ')).Integer);
    }

    [Fact]
    public void A_replica_redirects_a_client_that_has_announced_the_capability()
    {
        _node.Line("CLIENT CAPA redirect");
        _node.Line("MULTI");
        _node.Line("SET k 1");
        _node.Replication.IsReplica = true;
        _node.Replication.Facts = _node.Replication.Facts with { Master = new MasterLinkInfo { Host = "10.0.0.9", Port = 7009, State = "connected" } };

        Assert.Equal([Redirect, Redirect, Redirect, "PONG"], ((string[])["EXEC", "GET k", "SET k 1", "PING"]).Select(_node.Line));
        Assert.Equal("OK", _node.Line("READONLY"));
        Assert.True(_node.Do("GET", "k").IsNull);
        Assert.Equal(Redirect, _node.Line("SET k 1"));
        Assert.StartsWith("(error) READONLY", _node.Connect().Line("SET k 1"), StringComparison.Ordinal);
    }
}
