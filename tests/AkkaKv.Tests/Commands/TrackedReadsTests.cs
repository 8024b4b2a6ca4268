using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Reads for which client tracking must send an invalidation.</summary>
public sealed class TrackedReadsTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_refused_command_uses_up_CLIENT_CACHING()
    {
        TestClient caching = _node.Connect();
        caching.Line("HELLO 3");
        caching.Line("CLIENT TRACKING ON OPTOUT");
        caching.Line("CLIENT CACHING NO");
        caching.Line("GET");
        caching.Line("GET key");
        _node.Line("SET key 1");
        Assert.Equal([">[\"invalidate\", [\"key\"]]"], caching.ReceivedText());
    }

    [Fact]
    public void A_redirected_invalidation_follows_the_reply_to_the_transaction_of_its_target()
    {
        TestClient target = _node.Connect();
        target.Line("HELLO 3");
        _node.Line($"CLIENT TRACKING ON REDIRECT {target.Session.Id}");
        _node.Line("GET key");
        target.Line("MULTI");
        target.Line("INCR key");
        Assert.Equal(["[(integer) 1]", ">[\"invalidate\", [\"key\"]]"], target.DoMany("EXEC").Select(value => value.ToString()));
    }

    [Fact]
    public void A_subscriber_that_speaks_RESP2_may_redirect_to_itself()
    {
        TestClient caching = _node.Connect();
        caching.Line($"CLIENT TRACKING ON REDIRECT {caching.Session.Id}");
        caching.Line("GET key");
        caching.Line("SUBSCRIBE __redis__:invalidate");
        _node.Line("SET key 1");
        Assert.Equal(["[\"message\", \"__redis__:invalidate\", [\"key\"]]"], caching.ReceivedText());
    }
}
