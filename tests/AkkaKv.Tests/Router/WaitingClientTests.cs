using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>After a failover, a blocked client stays blocked at the new master. It never gets an error, which would make job workers exit.</summary>
public sealed class WaitingClientTests() : RouterTestBase(shards: 3)
{
    [Theory]
    [InlineData("BLPOP b 15", "BLPOP b 11")]
    [InlineData("brpop b {b}2 15.5", "brpop b {b}2 11.5")]
    [InlineData("BLMOVE b {b}2 LEFT RIGHT 15", "BLMOVE b {b}2 LEFT RIGHT 11")]
    [InlineData("BLMPOP 15 1 b LEFT", "BLMPOP 11 1 b LEFT")]
    [InlineData("BZMPOP 15 1 b MIN", "BZMPOP 11 1 b MIN")]
    [InlineData("XREAD COUNT 1 BLOCK 15000 STREAMS b 0", "XREAD COUNT 1 BLOCK 11000 STREAMS b 0")]
    [InlineData("WAIT 5 15000", "WAIT 5 11000")]
    [InlineData("BLPOP b 0", "BLPOP b 0")]
    public void A_blocking_command_is_resent_to_the_next_master_with_the_remaining_timeout(string request, string rest)
    {
        Client.Send(request);
        World.Pass(4_000);
        World.Master.Demote();

        Assert.Equal([rest], World.Replace().Requests);
        Assert.Equal("", Client.Read());
    }

    [Fact]
    public void A_worker_outlasts_handovers_and_moves_that_are_far_apart()
    {
        Client.Send("BLPOP hello 0");
        World.HandOver();
        World.Pass(10_000);
        World.HandOver();
        World.Pass(10_000);
        World.Move("hello", to: 1);
        World[1].Ask("RPUSH hello job");

        Assert.Equal("[hello job]", Client.Read());
    }

    [Fact]
    public void When_an_element_may_have_been_taken_the_connection_ends_without_an_error()
    {
        Client.Send("GET b|BLPOP b 15");

        Assert.Empty(World.Fail().Requests);
        Assert.Equal(("nil", true), (Client.Read(), Client.IsClosed));
    }

    [Fact]
    public void A_reader_of_new_entries_misses_none_when_its_master_dies()
    {
        World.Master.Ask("XADD b 5-0 f old");
        Client.Send("XREAD BLOCK 0 STREAMS b $");

        Assert.Equal(["XREAD BLOCK 0 STREAMS b 5-0"], World.Fail().Requests);
    }

    [Fact]
    public void An_interrupted_wait_that_finds_no_master_ends_as_a_timeout()
    {
        Client.Send("BLPOP b 15");
        World.Master.Demote();
        World.Settle();
        World.Master.Kill();

        Assert.Equal("nil", Client.ReadAfter(ParkedTooLongMs));
    }

    [Fact]
    public void A_client_that_has_left_takes_no_element()
    {
        Client.Send("BLPOP b 0");
        Client.Socket.HasEnded = true;

        Assert.Equal(("", true), (Client.ReadAfter(100), Client.IsClosed));
        Assert.Equal("1|1", World.Connect().Ask("RPUSH b job|LLEN b"));
    }

    [Fact]
    public void CLIENT_UNBLOCK_reaches_a_client_at_any_shard()
    {
        var id = Client.Ask("CLIENT ID");
        Client.Send("BLPOP foo 0");

        Assert.Equal("1", World.Connect().Ask($"CLIENT UNBLOCK {id} ERROR"));
        Assert.Equal("-UNBLOCKED", Client.Read());
    }
}
