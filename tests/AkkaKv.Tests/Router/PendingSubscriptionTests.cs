using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>A publication does not overtake a subscription that the router has read before it.</summary>
public sealed class PendingSubscriptionTests() : RouterTestBase(shards: 3)
{
    [Theory]
    [InlineData("SUBSCRIBE room", "PUBLISH room hello")]
    [InlineData("PSUBSCRIBE r*m", "PUBLISH room hello")]
    [InlineData("SSUBSCRIBE b", "SPUBLISH b hello")]
    public void A_message_waits_for_an_unconfirmed_subscription_to_its_channel(string subscription, string publication)
    {
        // In a master's first second, all requests wait for new subscribers.
        World.Pass(1_000);
        var listener = World.Connect();
        World[2].HoldsReplies = true;
        listener.Send($"SUBSCRIBE first|{subscription}");
        World.Pass(20);

        Assert.Equal("0", Client.Ask($"PUBLISH c hello|{publication}"));
        World[2].HoldsReplies = false;

        Assert.Equal("1", Client.Read());
        Assert.EndsWith(" hello]", listener.Read(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_subscription_behind_a_blocked_pop_delays_a_message_only_briefly()
    {
        World.Connect().Send("BLPOP jobs 0|SUBSCRIBE room");
        World.Pass(20);

        Client.Send("PUBLISH room hello");

        Assert.Equal("0", Client.ReadAfter(260));
    }
}
