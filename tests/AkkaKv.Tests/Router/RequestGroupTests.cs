using AkkaKv.Node.Operations;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>
/// Tests that the router forwards a pipeline's ordinary requests as one group, and that each still gets the same reply as if it were sent alone.
/// </summary>
public sealed class RequestGroupTests : RouterTestBase
{
    public RequestGroupTests()
        : base(shards: 1)
    {
        Client.SendsArrays = true;

        // A first request lifts the limits before the login, under which no groups are formed.
        Client.Ask("GET b");
        Client.Ask("DEL b");
    }

    [Fact]
    public void Statistics_count_each_request_of_a_group()
    {
        SendUnanswered("INCR k|GET k|INCR k|GET k");
        var before = Statistics();
        Assert.Equal(4, World.Loop.Clients.Single().Queue.Head!.Count);

        World.Master.HoldsReplies = false;

        Assert.Equal("1|1|2|2", Client.Read());
        var after = Statistics();
        Assert.Equal((4, 0, 4, 0), (before.RequestsInFlight, after.RequestsInFlight, after.Latencies.Sum() - before.Latencies.Sum(), after.BufferedBytes));
    }

    [Fact]
    public void A_long_pipeline_keeps_its_order_around_errors_and_other_commands()
    {
        var steps = Enumerable.Range(1, 1000)
            .Select(n => n % 37 == 0 ? ("INCR k|LPOP k", $"{n}|-WRONGTYPE") : n == 900 ? ("INCR k|SELECT 0", $"{n}|OK") : ("INCR k", $"{n}")).ToList();

        Assert.Equal(string.Join('|', steps.Select(step => step.Item2)), Client.Ask(string.Join('|', steps.Select(step => step.Item1))));
        Assert.Equal(0, Statistics().BufferedBytes);
    }

    [Fact]
    public void A_group_behind_an_error_waits_for_its_turn()
    {
        Client.Ask("SET s v");
        SendUnanswered("LPOP s");
        Client.Send("INCR k|INCR k|INCR k|INCR k");
        World.Master.HoldsReplies = false;

        Assert.Equal("-WRONGTYPE|1|2|3|4", Client.Read());
    }

    [Fact]
    public void A_group_may_begin_with_a_request_that_came_in_pieces()
    {
        Client.Socket.Write("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$2\r\n4"u8);
        World.Settle();
        Client.Socket.Write("1\r\n"u8);

        Assert.Equal("OK|42|43|44|PONG", Client.Ask("INCR k|INCR k|INCR k|PING"));
    }

    [Fact]
    public void Only_the_reads_of_a_lost_group_are_sent_again()
    {
        SendUnanswered("INCR k|INCR k|GET k|GET j");

        Assert.Equal(["GET k", "GET j"], World.Fail().Requests);
        Assert.Equal("-UNKNOWNOUTCOME|-UNKNOWNOUTCOME|nil|nil", Client.Read());
    }

    [Fact]
    public void Replies_that_came_before_the_connection_ended_are_kept()
    {
        SendUnanswered("INCR k|INCR k|INCR k|INCR k");

        World.Master.DropConnections(afterBytes: ":1\r\n:2\r\n:3".Length);

        Assert.Equal("1|2|-UNKNOWNOUTCOME|-UNKNOWNOUTCOME", Client.Read());
    }

    [Fact]
    public void A_group_that_a_former_master_refuses_goes_to_its_successor()
    {
        World.Master.Demote();
        Assert.Equal("", Client.Ask("INCR k|GET k|INCR k|GET k"));

        World.Replace();
        Assert.Equal("1|1|2|2", Client.Read());
    }

    [Fact]
    public void Each_member_gets_an_error_when_there_is_no_master()
    {
        World.Master.Kill();
        World.Settle();
        Client.Send("INCR k|GET k|INCR k|GET k");

        Assert.Equal("-TRYAGAIN|-TRYAGAIN|-TRYAGAIN|-TRYAGAIN", Client.ReadAfter(ParkedTooLongMs));
    }

    [Fact]
    public void Reads_are_answered_while_a_later_write_is_paused()
    {
        World.Master.Ask("CLIENT PAUSE 60000 WRITE");

        Assert.Equal("nil|nil|nil", Client.Ask("GET k|GET k|GET k|INCR k"));
        World.Master.Ask("CLIENT UNPAUSE");
        Assert.Equal("1", Client.ReadAfter(100));
    }

    [Theory]
    [InlineData("CLIENT REPLY SKIP", "", "2|3|4")]
    [InlineData("CLIENT REPLY OFF", "|CLIENT REPLY ON|GET k", "OK|4")]
    [InlineData("MULTI", "|EXEC", "OK|QUEUED|QUEUED|QUEUED|QUEUED|[1 2 3 4]")]
    [InlineData("SUBSCRIBE news", "", "[subscribe news 1]|-ERR|-ERR|-ERR|-ERR")]
    [InlineData("CLIENT TRACKING ON", "|PING", "OK|1|2|3|4|PONG")]
    public void The_state_of_the_client_applies_to_each_member(string before, string behind, string replies)
    {
        Client.Send(before);

        Assert.Equal(replies, Client.Ask($"INCR k|INCR k|INCR k|INCR k{behind}"));
    }

    [Fact]
    public void Replies_to_the_group_of_a_disconnected_client_are_discarded()
    {
        var other = World.Connect();
        SendUnanswered("INCR mine|INCR mine|INCR mine|INCR mine");
        other.Send("INCRBY yours 7");
        World.Loop.Clients.Single(client => client.Queue.Head!.Count == 4).Abort();
        World.Master.HoldsReplies = false;

        Assert.Equal("7", other.Read());
    }

    private RouterStatistics Statistics()
    {
        var statistics = new RouterStatistics();
        World.Loop.AddStatisticsTo(statistics);
        return statistics;
    }
}
