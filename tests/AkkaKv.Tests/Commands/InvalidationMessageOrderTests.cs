using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>With client-side caching, a command's reply arrives before the invalidation message that the command causes.</summary>
public sealed class InvalidationMessageOrderTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("BLMOVE src dst LEFT LEFT 0")]
    [InlineData("BRPOPLPUSH src dst 0")]
    public void A_client_that_is_served_after_a_wait_reads_its_reply_first(string waits)
    {
        TestClient caching = _node.Connect();
        caching.Line("HELLO 3");
        caching.Line("CLIENT TRACKING ON");
        caching.Line("EXISTS dst");
        Assert.Empty(caching.DoMany(waits.Split(' ')));
        _node.Line("RPUSH src x");
        Assert.Equal(["\"x\"", ">[\"invalidate\", [\"dst\"]]"], caching.ReceivedText());
    }

    [Fact]
    public void A_client_that_serves_a_waiting_client_reads_its_own_reply_first()
    {
        TestClient waiting = _node.Connect();
        waiting.DoMany("BLMOVE", "src", "dst", "LEFT", "LEFT", "0");
        TestClient caching = _node.Connect();
        caching.Line("HELLO 3");
        caching.Line("CLIENT TRACKING ON");
        caching.Line("EXISTS src dst");
        string[] received = [.. caching.DoMany("RPUSH", "src", "x").Select(value => value.ToString())];
        Assert.Equal(["(integer) 1", ">[\"invalidate\", [\"src\"]]", ">[\"invalidate\", [\"dst\"]]"], received);
    }
}
