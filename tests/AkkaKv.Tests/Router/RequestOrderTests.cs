using static AkkaKv.Tests.Router.RouterSides;

namespace AkkaKv.Tests.Router;

/// <summary>The requests of a pipeline take effect in their order, also when some of them are sent to the next master.</summary>
public sealed class RequestOrderTests
{
    private const string Refused = "-READONLY This master has no lease from a majority of the sentinels; another node may be the master.\r\n";
    private const string Ok = "+OK\r\n";
    private const string Queued = "+QUEUED\r\n";

    private readonly RouterSides _sides = new();

    public RequestOrderTests() => _sides.Connect();

    [Theory]
    [InlineData("GET k|APPEND k v", Refused + ":1\r\n", Overtaken + ":1\r\n")]
    [InlineData("SET k 1|SET k 2", Refused + Ok, Overtaken + Ok)]
    [InlineData("SET k 1|SET k 2", Refused, Overtaken + UnknownOutcome)]
    [InlineData("GET k|APPEND k v", "", Overtaken + UnknownOutcome)]
    [InlineData("GET data|DEL lock", "", Overtaken + UnknownOutcome)]
    [InlineData("SET k 1|PUBLISH changed k", Refused + ":1\r\n", Overtaken + ":1\r\n")]
    [InlineData("SET k 1|CLIENT REPLY SKIP|SET k 2", Refused + Ok, Overtaken)]
    [InlineData("GET k|MULTI|INCR k|EXEC", "", Overtaken + Ok + Queued + UnknownOutcome)]
    [InlineData("GET k|MULTI|INCR k|EXEC", Refused + Ok + Queued + "*1\r\n:1\r\n", Overtaken + Ok + Queued + "*1\r\n:1\r\n")]
    [InlineData("MULTI|INCR k|EXEC|SET k 5", Ok + Refused + "-EXECABORT Transaction discarded\r\n" + Ok, Ok + Queued + Overtaken + Ok)]
    public void A_request_is_not_repeated_after_a_later_write(string pipeline, string replies, string expected)
    {
        Assert.Equal("", RepeatedAfter(pipeline, replies));
        Assert.Equal(expected, _sides.ToClient());
    }

    [Theory]
    [InlineData("SET k 1|GET k", Refused + "$3\r\nold\r\n", "SET k 1|GET k")]
    [InlineData("SET k 1|SELECT 5|SET k 2", Refused + Ok + Refused, "SET k 1|SELECT 5|SET k 2")]
    [InlineData("SET k 1|MULTI|GET k|EXEC", Refused + Ok + Queued + "*1\r\n$3\r\nold\r\n", "SET k 1|MULTI|GET k|EXEC")]
    [InlineData("SET k 1|PING|SET k 2", Refused + "+PONG\r\n" + Refused, "SET k 1|SET k 2")]
    [InlineData("SET k 1|SET k 2", Refused + "-LOADING Redis is loading the dataset in memory\r\n", "SET k 1")]
    [InlineData("SET k 1|SELECT 5|SET k 2|SET k 3", Refused + Ok + Ok + Refused, "SELECT 5|SET k 3")]
    [InlineData("INCR k|GET k", "", "GET k")]
    public void Requests_are_repeated_in_order_where_no_later_write_was_executed(string pipeline, string replies, string repeated) =>
        Assert.Equal(Requests(repeated), RepeatedAfter(pipeline, replies));

    [Fact]
    public void A_refused_request_is_no_part_of_a_later_transaction_whose_watch_is_lost()
    {
        Assert.Equal(Requests("GET k"), RepeatedAfter("WATCH k|GET k|MULTI", Ok + Refused + Ok));
        _sides.FromUpstream("$1\r\n1\r\n");
        _sides.FromClient(Requests("INCR k|EXEC"));

        Assert.Equal(Ok + "$1\r\n1\r\n" + Ok + Queued + "*-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_repeated_transaction_does_not_hide_the_loss_of_a_later_watch()
    {
        Assert.Equal(Requests("MULTI|INCR a|EXEC"), RepeatedAfter("MULTI|INCR a|EXEC|WATCH k", Ok + Queued + Refused + Ok));
        _sides.FromUpstream(Ok + Queued + "*1\r\n:1\r\n");
        _sides.FromClient(Requests("MULTI|INCR k|EXEC"));

        Assert.Equal(Ok + Queued + "*1\r\n:1\r\n" + Ok + Ok + Queued + "*-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_transaction_is_not_repeated_without_a_part_that_was_too_large_to_keep()
    {
        Assert.Equal("", RepeatedAfter($"MULTI|SET a {new string('x', 300_000)}|INCR b|EXEC", Ok + Queued + Queued + Refused));
        Assert.Equal(Ok + Queued + Queued + Refused, _sides.ToClient());
    }

    private static string Requests(string pipeline) => string.Concat(pipeline.Split('|').Select(line => Request(line.Split(' '))));

    /// <summary>What the next master gets after the first one has sent these replies and was lost.</summary>
    private string RepeatedAfter(string pipeline, string replies)
    {
        _sides.FromClient(Requests(pipeline));
        _sides.ToUpstream();
        _sides.FromUpstreamByteByByte(replies);
        _sides.Session.UpstreamLost();
        _sides.Connect();
        return _sides.ToUpstream();
    }
}
