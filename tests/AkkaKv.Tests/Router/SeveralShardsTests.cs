using System.Text;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Tests that a router in front of three shards replies as a single server would.</summary>
public sealed class SeveralShardsTests() : RouterTestBase(shards: 3)
{
    [Theory]
    [InlineData("MSET a 1 b 2 c 3|MGET c a nosuch b|EXISTS a b a|DBSIZE|DEL a c|KEYS *", "OK|[3 1 nil 2]|3|3|2|[b]")]
    [InlineData("MSETEX 3 a 1 b 2 c 3 PXAT 4000000000000|MGET c a b|PEXPIRETIME a|PEXPIRETIME b", "1|[3 1 2]|4000000000000|4000000000000")]
    [InlineData("MSETEX 2 a 1 b 2 NX|MSETEX 2 a 1 b 2 bogus|MSETEX 2 a 1 b|MSETEX 2 a 1 b 2 EX 0|DBSIZE|MSETEX 2 a 1 {a}2 2 NX",
        "-CROSSSLOT|-CROSSSLOT|-CROSSSLOT|-ERR|0|1")]
    [InlineData(
        "JSON.MSET a $ [1] b $ [2] c $ [3]|JSON.MSET a $[0] 4 b $[0] 2|JSON.MGET c a nosuch b [0]|JSON.MGET a b $|DBSIZE", "OK|OK|[3 4 nil 2]|[[[4]] [[2]]]|3")]
    [InlineData("JSON.MSET a $ 1 b $ 2 c $|DBSIZE|JSON.MSET a $ 1 b $ oops|DBSIZE|JSON.MSET a $ 1 b $.x 2|DBSIZE", "-ERR|0|-expected|0|-UNKNOWNOUTCOME|1")]
    [InlineData("CMS.MERGE a 1 b|TDIGEST.MERGE a 1 b|TDIGEST.CREATE a|TDIGEST.MERGE {a}2 1 a", "-CROSSSLOT|-CROSSSLOT|OK|OK")]
    [InlineData("RENAME a b|SET a 1", "-CROSSSLOT|OK")]
    [InlineData("CLIENT ROUTED USER default 0|PING", "-ERR|PONG")]
    [InlineData("EVAL 'return 1' 1 a|EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 1 b", "1|1")]
    public void A_pipeline_gets_the_same_replies_as_from_a_single_server(string pipeline, string replies) => Assert.Equal(replies, Client.Ask(pipeline));

    [Fact]
    public void A_request_after_a_transaction_that_changes_client_state_has_the_new_state_at_another_shard()
    {
        Client.Ask("SET c first|GET c");
        Client.Ask("GET c");
        World[1].HoldsReplies = true;
        Client.Send("GET c|MULTI|SELECT 3|EXEC|GET c");

        World[1].HoldsReplies = false;

        Assert.Equal("first|OK|QUEUED|[OK]|nil", Client.Read());
    }

    [Fact]
    public void Replies_wait_for_those_of_a_slow_shard_but_not_for_later_ones()
    {
        Client.Ask("MSET a 1 b 2 c 3");
        World[1].IsFrozen = true;
        Assert.Equal("2", Client.Ask("GET b|GET c|RENAME a b|GET a"));

        World[1].IsFrozen = false;
        Assert.Equal("3|-CROSSSLOT|1", Client.Read());
    }

    [Fact]
    public void INFO_names_each_module_as_a_single_server_does() => Assert.Equal(World[0].Ask("INFO modules"), Client.Ask("INFO modules"));

    [Fact]
    public void A_router_gets_no_name_twice_in_INFO_because_earlier_releases_fail_on_that()
    {
        var routed = World[0].Node.Connect();
        routed.Session.IsRouted = true;
        Assert.Distinct(routed.Do("INFO", "everything").Text.Split("\r\n", StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(':')[0]));
    }

    [Fact]
    public void A_scan_goes_through_all_shards()
    {
        Client.Ask("MSET a 1 b 2 c 3");
        var (cursor, keys) = ("0", new List<string>());
        do
        {
            var words = Client.Ask($"SCAN {cursor}").Split(['[', ']', ' '], StringSplitOptions.RemoveEmptyEntries);
            cursor = words[0];
            keys.AddRange(words[1..]);
        }
        while (cursor != "0");

        Assert.Equal(["b", "c", "a"], keys);
    }

    [Fact]
    public void Old_and_new_clients_use_the_other_shards_while_one_is_down()
    {
        Client.Ask("SELECT 1");
        World.Master.Kill();
        World.Settle();

        Assert.Equal("1|PONG", Client.Ask("INCR a|PING"));
        Assert.Equal("OK|2", World.Connect().Ask("SELECT 1|INCR a"));
    }

    [Fact]
    public void A_subscriber_gets_messages_from_every_shard_but_only_one_confirmation()
    {
        Assert.Equal("[subscribe news 1]|[subscribe more 2]", Client.Ask("SUBSCRIBE news more"));
        World.Fail(2);
        World[1].Ask("PUBLISH news 1");
        World[2].Ask("PUBLISH more 2");

        Assert.Equal("[message news 1]|[message more 2]", Client.Read());
    }

    [Fact]
    public void A_message_waits_for_the_earlier_writes_at_other_shards()
    {
        World[2].IsFrozen = true;
        Client.Send("SET a 1|PUBLISH changed a");

        Assert.Empty(World.Master.Requests);
    }

    [Fact]
    public void An_invalidation_does_not_overtake_the_value_that_it_invalidates()
    {
        Client.Ask("HELLO 3|CLIENT TRACKING ON|MSET a old c 3");
        World[1].IsFrozen = true;
        Client.Send("GET c|GET a");
        World[2].Ask("SET a new");
        Assert.Equal("", Client.Read());

        World[1].IsFrozen = false;
        Assert.Equal("3|old|[invalidate [a]]", Client.Read());
    }

    [Fact]
    public void A_request_may_arrive_byte_by_byte()
    {
        foreach (var piece in Encoding.ASCII.GetBytes("*2\r\n$4\r\nINCR\r\n$1\r\na\r\nINCR a\r\n"))
        {
            Client.Socket.Write([piece]);
            World.Settle();
        }

        Assert.Equal("1|2", Client.Read());
    }
}
