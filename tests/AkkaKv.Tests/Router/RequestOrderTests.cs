using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Tests that a pipeline's requests take effect in order, even when the router resends some of them.</summary>
public sealed class RequestOrderTests() : RouterTestBase(shards: 1)
{
    [Theory]
    [InlineData("SET k 1|SET k 2", "SET k 2", "-TRYAGAIN|OK|2")]
    [InlineData("SET k 1|PUBLISH changed k", "PUBLISH changed k", "-TRYAGAIN|0|nil")]
    [InlineData("SET k 1|SET other 2|GET k", "SET other 2", "-TRYAGAIN|OK|nil|nil")]
    [InlineData("MULTI|INCR k|EXEC|SET k 5", "SET k 5", "OK|QUEUED|-TRYAGAIN|OK|5")]
    public void A_refused_request_is_not_repeated_after_a_later_write(string pipeline, string firstServed, string replies)
    {
        RefuseUntil(firstServed);
        Client.Send(pipeline);
        World.Pass(100);

        Assert.Equal(replies, Client.Ask("GET k"));
    }

    [Theory]
    [InlineData("SET k 1|GET k", "GET k", "OK|1")]
    [InlineData("SET k 1|PING|APPEND k 2|GET k", "GET k", "OK|PONG|2|12")]
    [InlineData("MULTI|SET k 1|EXEC|MULTI|GET k|EXEC", "GET k", "OK|QUEUED|[OK]|OK|QUEUED|[1]")]
    [InlineData("MULTI|SET k 1|EXEC|GET k", "GET k", "OK|QUEUED|[OK]|1")]
    public void A_read_behind_a_refused_write_sees_that_write(string pipeline, string firstServed, string replies)
    {
        RefuseUntil(firstServed);
        Client.Send(pipeline);

        Assert.Equal(replies, Client.ReadAfter(100));
    }

    [Theory]
    [InlineData("NONSENSE")]
    [InlineData("INCR")]
    public void A_later_invalid_request_does_not_prevent_the_retry_of_a_refused_write(string mistake)
    {
        RefuseUntil(mistake);
        Client.Send($"SET k 1|{mistake}");

        Assert.Equal("OK|-ERR", Client.ReadAfter(100));
    }

    [Fact]
    public void A_later_write_denied_by_ACL_does_not_prevent_the_retry_of_a_refused_write()
    {
        World.Configure("ACL SETUSER default -incr");
        RefuseUntil("INCR k");
        Client.Send("SET k 1|INCR k");

        Assert.Equal("OK|-NOPERM", Client.ReadAfter(100));
    }

    [Fact]
    public void A_lost_read_is_not_repeated_after_a_later_write()
    {
        SendUnanswered("GET data|DEL lock");

        Assert.Empty(World.Fail().Requests);
        Assert.Equal("-TRYAGAIN|-UNKNOWNOUTCOME", Client.Read());
    }

    [Fact]
    public void A_refused_write_keeps_its_database()
    {
        World.Master.Demote();
        Client.Send("SET k 0|SELECT 5|SET k 5");
        World.Replace();

        Assert.Equal("OK|OK|OK|5|OK|0", Client.Ask("GET k|SELECT 0|GET k"));
    }

    [Fact]
    public void Suppressed_replies_stay_suppressed_when_their_requests_are_repeated()
    {
        World.Master.Demote();
        Client.Send("CLIENT REPLY SKIP|INCR k|INCR k|CLIENT REPLY OFF|INCR k|CLIENT REPLY ON|GET k");
        World.Replace();

        Assert.Equal("2|OK|3", Client.Read());
    }

    /// <summary>Makes the master refuse requests, as if it had lost its lease, until the given request of the pipeline arrives.</summary>
    private void RefuseUntil(string request)
    {
        var replication = World.Master.Node.Replication;
        Client.Ask("MULTI|EXEC");
        replication.IsFenced = true;
        World.Master.Before(request, () => replication.IsFenced = false);
    }
}
