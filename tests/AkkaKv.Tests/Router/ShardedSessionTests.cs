using AkkaKv.Commands.Table;
using AkkaKv.Routing.Shards;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Router;

/// <summary>What a plain client of a router of three shards sees. The key hello is at the first shard (slot 866), b at the first (3300), a at the last (15495), c at the second (7365).</summary>
public sealed class ShardedSessionTests
{
    private const string Pong = "*2\r\n$4\r\npong\r\n$0\r\n\r\n";

    private readonly ShardedSides _sides = new();

    [Fact]
    public void Requests_go_where_their_keys_are_and_replies_come_in_their_order()
    {
        _sides.Send("GET a", "GET b", "GET c", "PING");
        Assert.Equal([0, 1, 2], _sides.Wanted.Order().Distinct());
        _sides.Connect(0, 1, 2);
        Assert.Equal(["GET b", "PING"], _sides.At(0));
        Assert.Equal(["GET c"], _sides.At(1));
        Assert.Equal(["GET a"], _sides.At(2));

        _sides.Reply(0, "$1\r\nB\r\n+PONG\r\n");
        _sides.Reply(1, "$1\r\nC\r\n");
        Assert.Equal("", _sides.ToClient());
        _sides.Reply(2, "$1\r\n");
        Assert.Equal("$1\r\n", _sides.ToClient());
        _sides.Reply(2, "A\r\n");
        Assert.Equal("A\r\n$1\r\nB\r\n$1\r\nC\r\n+PONG\r\n", _sides.ToClient());
    }

    [Fact]
    public void Keys_of_several_shards_are_asked_for_in_parts()
    {
        _sides.Send("MGET a b c hello", "DEL a b", "MSET a 1 c 2");
        _sides.Connect(0, 1, 2);
        Assert.Equal(["MGET b hello", "DEL b"], _sides.At(0));
        Assert.Equal(["MGET c", "MSET c 2"], _sides.At(1));
        Assert.Equal(["MGET a", "DEL a", "MSET a 1"], _sides.At(2));
        _sides.Reply(0, "*2\r\n$1\r\nB\r\n$-1\r\n:1\r\n");
        _sides.Reply(1, "*1\r\n$1\r\nC\r\n+OK\r\n");
        _sides.Reply(2, "*1\r\n$1\r\nA\r\n:1\r\n+OK\r\n");
        Assert.Equal("*4\r\n$1\r\nA\r\n$1\r\nB\r\n$1\r\nC\r\n$-1\r\n:2\r\n+OK\r\n", _sides.ToClient());
    }

    [Fact]
    public void What_cannot_be_split_is_an_error_and_harms_nothing_else()
    {
        _sides.Send("SINTER a b", "GET b");
        _sides.Connect(0);
        _sides.Reply(0, "$-1\r\n");
        Assert.Equal("-CROSSSLOT Keys in request don't hash to the same slot\r\n$-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void What_is_about_all_data_is_asked_of_all_and_joined()
    {
        _sides.Send("DBSIZE", "KEYS *", "FLUSHALL", "RANDOMKEY");
        _sides.Connect(0, 1, 2);
        _sides.Reply(0, ":1\r\n*1\r\n$1\r\nb\r\n+OK\r\n$-1\r\n");
        _sides.Reply(1, ":2\r\n*0\r\n+OK\r\n$1\r\nc\r\n");
        _sides.Reply(2, ":3\r\n*2\r\n$1\r\na\r\n$1\r\nd\r\n-MISCONF no\r\n$1\r\na\r\n");
        Assert.Equal(":6\r\n*3\r\n$1\r\nb\r\n$1\r\na\r\n$1\r\nd\r\n-UNKNOWNOUTCOME The command may have taken effect at some shards, but one refused its part: MISCONF no\r\n$1\r\nc\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_scan_goes_through_the_shards_one_after_the_other()
    {
        string cursor = "0";
        var pages = new List<string>();
        _sides.Send("PING");
        _sides.Connect(0);
        _sides.Reply(0, "+PONG\r\n");
        _sides.ToClient();
        string[] positions = ["7", "0", "0", "0"];
        for (int page = 0; page < positions.Length; page++)
        {
            _sides.Send($"SCAN {cursor} COUNT 10");
            int shard = Math.Max(0, page - 1);
            if (page > 1)
            {
                _sides.Connect(shard);
            }

            pages.Add(_sides.At(shard)[^1]);
            _sides.Reply(shard, $"*2\r\n${positions[page].Length}\r\n{positions[page]}\r\n*1\r\n$1\r\nk\r\n");
            string reply = _sides.ToClient();
            Assert.EndsWith("*1\r\n$1\r\nk\r\n", reply, StringComparison.Ordinal);
            cursor = reply.Split("\r\n")[2];
        }

        Assert.Equal("0", cursor);
        Assert.Equal(["SCAN 0 COUNT 10", "SCAN 7 COUNT 10", "SCAN 0 COUNT 10", "SCAN 0 COUNT 10"], pages);
    }

    [Fact]
    public void A_scan_looks_at_all_shards_once_more_when_slots_have_moved_meanwhile()
    {
        string cursor = "0";
        var shards = new List<int>();
        _sides.Send("PING");
        _sides.Connect(0);
        _sides.Reply(0, "+PONG\r\n");
        _sides.ToClient();
        for (int page = 0; page == 0 || cursor != "0"; page++)
        {
            // The last slots go to a shard that the scan is through with.
            if (page == 1)
                _sides.Learn(SlotMap.Even(["a", "b", "c"]).With([new SlotRange(16_000, 16_383)], "a"));
            _sides.Send($"SCAN {cursor}");
            int shard = page % 3;
            if (page is 1 or 2)
                _sides.Connect(shard);
            Assert.Equal("SCAN 0", _sides.At(shard)[^1]);
            shards.Add(shard);
            _sides.Reply(shard, "*2\r\n$1\r\n0\r\n*0\r\n");
            cursor = _sides.ToClient().Split("\r\n")[2];
        }

        Assert.Equal([0, 1, 2, 0, 1, 2], shards);
    }

    [Fact]
    public void A_transaction_goes_to_the_shard_of_its_keys()
    {
        _sides.Send("MULTI", "SET a 1", "INCR a", "EXEC");
        _sides.Connect(2);
        Assert.Equal(["MULTI", "SET a 1", "INCR a", "EXEC"], _sides.At(2));
        _sides.Reply(2, "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:2\r\n");
        Assert.Equal("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:2\r\n", _sides.ToClient());
    }

    [Fact]
    public void What_is_queued_without_a_key_moves_to_the_shard_of_the_first_key()
    {
        _sides.Send("MULTI", "PING");
        _sides.Connect(0);
        Assert.Equal(["MULTI", "PING"], _sides.At(0));
        _sides.Reply(0, "+OK\r\n+QUEUED\r\n");
        Assert.Equal("+OK\r\n+QUEUED\r\n", _sides.ToClient());
        _sides.Send("SET a 1", "EXEC");
        Assert.Equal(["DISCARD"], _sides.At(0));
        _sides.Reply(0, "+OK\r\n");
        _sides.Connect(2);
        Assert.Equal(["MULTI", "PING", "SET a 1", "EXEC"], _sides.At(2));
        _sides.Reply(2, "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+PONG\r\n+OK\r\n");
        Assert.Equal("+QUEUED\r\n*2\r\n+PONG\r\n+OK\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_transaction_with_keys_of_two_slots_is_not_executed()
    {
        _sides.Send("MULTI", "SET a 1", "SET b 1", "DBSIZE", "EXEC", "MULTI", "EXEC");
        _sides.Connect(2);
        Assert.Equal(["MULTI", "SET a 1", "DISCARD"], _sides.At(2));
        _sides.Reply(2, "+OK\r\n+QUEUED\r\n+OK\r\n");
        Assert.Equal(
            "+OK\r\n+QUEUED\r\n-CROSSSLOT Keys in request don't hash to the same slot\r\n-ERR This command is for all shards, and a transaction is for one\r\n"
            + "-EXECABORT Transaction discarded because of previous errors.\r\n+OK\r\n*0\r\n",
            _sides.ToClient());
    }

    [Fact]
    public void A_watched_key_and_its_transaction_are_at_the_same_shard()
    {
        _sides.Send("WATCH a", "MULTI", "SET a 1", "EXEC", "WATCH a b");
        _sides.Connect(2);
        Assert.Equal(["WATCH a", "MULTI", "SET a 1", "EXEC"], _sides.At(2));
        _sides.Reply(2, "+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n");
        Assert.Equal("+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n-CROSSSLOT Keys in request don't hash to the same slot\r\n", _sides.ToClient());
    }

    [Fact]
    public void What_a_client_says_of_itself_holds_at_every_shard()
    {
        _sides.Send("SELECT 3", "GET b");
        _sides.Connect(0);
        _sides.Reply(0, "+OK\r\n$-1\r\n");
        _sides.At(0);
        _sides.Send("GET a");
        _sides.Connect(2);
        _sides.Reply(2, "+OK\r\n");
        Assert.Equal(["SELECT 3", "GET a"], _sides.At(2));
        _sides.Reply(2, "$-1\r\n");
        _sides.ToClient();
        _sides.Send("SELECT 5", "GET a");
        Assert.Equal(["SELECT 5"], _sides.At(0));
        Assert.Equal(["SELECT 5", "GET a"], _sides.At(2));
        _sides.Reply(2, "+OK\r\n$-1\r\n");
        Assert.Equal("", _sides.ToClient());
        _sides.Reply(0, "+OK\r\n");
        Assert.Equal("+OK\r\n$-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void What_stands_behind_a_request_that_waits_is_not_sent_before_its_answer()
    {
        _sides.Send("BLPOP a 5", "GET b");
        _sides.Connect(2);
        Assert.Equal(["BLPOP a 5"], _sides.At(2));
        Assert.DoesNotContain("GET b", _sides.At(0));
        _sides.Reply(2, "*2\r\n$1\r\na\r\n$1\r\nx\r\n");
        _sides.Connect(0);
        Assert.Equal(["GET b"], _sides.At(0));
    }

    [Fact]
    public void A_key_without_a_value_keeps_all_others_from_being_written()
    {
        _sides.Send("MSET b 1 a 2 c");
        _sides.Connect(0);
        Assert.Equal(["MSET b"], _sides.At(0));
        Assert.Equal([0], _sides.Wanted);
    }

    [Fact]
    public void A_message_is_published_when_what_was_written_before_is_there()
    {
        _sides.Send("SET a 1", "PUBLISH news x");
        _sides.Connect(2);
        Assert.Empty(_sides.At(0));
        _sides.Reply(2, "+OK\r\n");
        _sides.Connect(0);
        Assert.Equal(["PUBLISH news x"], _sides.At(0));
    }

    [Fact]
    public void A_listener_hears_every_shard_and_one_confirmation()
    {
        _sides.Send("SUBSCRIBE news");
        _sides.Connect(0, 1, 2);
        Listen("subscribe", count: 1);
        _sides.Reply(1, "*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\n");
        _sides.Reply(2, Message("y"));
        _sides.Reply(1, "x\r\n");
        Assert.Equal(Message("y") + Message("x"), _sides.ToClient());
        _sides.Send("PING");
        _sides.Reply(0, Pong);
        Assert.Equal(Pong, _sides.ToClient());
    }

    [Fact]
    public void Between_a_confirmation_and_its_request_nothing_comes_that_a_client_could_take_for_it()
    {
        _sides.Send("SUBSCRIBE news");
        _sides.Connect(0, 1, 2);
        _sides.Reply(1, Confirmation("subscribe", 1) + Message("early"));
        Assert.Empty(_sides.At(0));
        _sides.Reply(1, Pong);
        _sides.Reply(2, Confirmation("subscribe", 1) + Pong);
        Assert.Equal(["SUBSCRIBE news"], _sides.At(0));
        _sides.Reply(2, Message("early"));
        Assert.Equal("", _sides.ToClient());
        _sides.Reply(0, Confirmation("subscribe", 1) + Message("heard"));
        Assert.Equal(Confirmation("subscribe", 1) + Message("heard"), _sides.ToClient());
        _sides.At(1);
        _sides.At(2);

        _sides.Send("UNSUBSCRIBE news", "GET a");
        _sides.Reply(1, Message("last"));
        Assert.Equal(Message("last"), _sides.ToClient());
        Listen("unsubscribe", count: 0);
        _sides.Reply(2, "$1\r\nx\r\n");
        Assert.Equal("$1\r\nx\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_shard_that_refuses_a_subscription_does_not_hold_it_up()
    {
        const string Refusal = "-NOPERM this user has no permissions to access one of the channels used as arguments\r\n";
        _sides.Send("SUBSCRIBE news");
        _sides.Connect(0, 1, 2);
        for (int shard = 1; shard < 3; shard++)
            _sides.Reply(shard, Refusal + "+PONG\r\n");
        _sides.Reply(0, Refusal);
        Assert.Equal(Refusal, _sides.ToClient());
    }

    [Fact]
    public void The_loss_of_one_master_concerns_the_requests_to_it_alone()
    {
        _sides.Send("INCR a", "INCR b");
        _sides.Connect(0, 2);
        _sides.Session.UpstreamLost(2);
        _sides.Reply(0, ":1\r\n");
        Assert.Equal(RouterSides.UnknownOutcome + ":1\r\n", _sides.ToClient());
        Assert.False(_sides.ClientClosed);
    }

    [Fact]
    public void A_connection_may_be_there_before_the_request_for_it_returns()
    {
        _sides.ConnectsAtOnce = true;
        _sides.Know(false);
        _sides.Send("GET a", "GET b", "GET c");
        _sides.Know(true);
        _sides.Session.Tick(0);
        for (int shard = 0; shard < 3; shard++)
        {
            _sides.Reply(shard, $"+OK\r\n:{shard}\r\n");
        }

        Assert.Equal(":2\r\n:0\r\n:1\r\n", _sides.ToClient());
    }

    [Fact]
    public void Replies_that_nobody_wants_are_left_out()
    {
        _sides.Send("CLIENT REPLY SKIP", "SET a 1", "GET b");
        _sides.Connect(0, 2);
        _sides.Reply(0, "$-1\r\n");
        _sides.Reply(2, "+OK\r\n");
        Assert.Equal("$-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void While_nobody_knows_the_slots_requests_wait_and_then_hear_that_they_were_not_executed()
    {
        _sides.Know(false);
        _sides.Send("SET a 1");
        Assert.True(_sides.Session.IsWaiting);
        _sides.Now = 5_000;
        _sides.Session.Tick(_sides.Now);
        Assert.Equal("-TRYAGAIN No master is reachable; the command was not executed\r\n", _sides.ToClient());
        _sides.Send("SET a 2");
        _sides.Know(true);
        _sides.Session.Tick(_sides.Now);
        Assert.Contains(2, _sides.Wanted);
    }

    [Fact]
    public void Quitting_is_answered_behind_all_others_and_ends_the_connection()
    {
        _sides.Send("GET a", "QUIT", "GET b");
        _sides.Connect(2);
        _sides.Reply(2, "$-1\r\n");
        _sides.Connect(0);
        Assert.Equal(["QUIT"], _sides.At(0));
        _sides.Reply(0, "+OK\r\n");
        Assert.Equal("$-1\r\n+OK\r\n", _sides.ToClient());
        Assert.True(_sides.ClientClosed);
    }

    /// <summary>Redis tells clients how to spread commands over shards; where this router does it differently, it is here with the reason.</summary>
    [Fact]
    public void Commands_are_spread_as_redis_tells_clients()
    {
        string[] exceptions =
        [
            "ping", // any shard can say that the router is there
            "msetnx", // all or nothing is what it is for
            "function|stats", "latency|doctor", "latency|graph", "latency|histogram", "latency|history", "latency|latest", "memory|doctor", "memory|malloc-stats", "memory|stats",
            "slowlog|get", // what one server says of itself cannot be joined
        ];
        foreach (CommandRow row in CommandTable.Default.RowsAndSubcommands.Where(row => row.Tips.Contains("request_policy", StringComparison.Ordinal) && !exceptions.Contains(row.FullName)))
        {
            Spread spread = Spread.Of(row.FullName);
            SpreadTo[] expected = row.Tips.Contains("multi_shard", StringComparison.Ordinal) ? [SpreadTo.Parts]
                : row.Tips.Contains("request_policy:special", StringComparison.Ordinal) ? [SpreadTo.Cursor]
                : [SpreadTo.EveryShard, SpreadTo.KnownShards];
            Assert.True(expected.Contains(spread.To), $"{row.FullName}: {row.Tips}, but {spread}");
            JoinBy? join = row.Tips switch
            {
                var tips when tips.Contains("agg_sum", StringComparison.Ordinal) => JoinBy.Sum,
                var tips when tips.Contains("agg_min", StringComparison.Ordinal) || tips.Contains("agg_logical_and", StringComparison.Ordinal) => JoinBy.Minimum,
                var tips when tips.Contains("all_succeeded", StringComparison.Ordinal) => JoinBy.AllSucceed,
                var tips when tips.Contains("one_succeeded", StringComparison.Ordinal) => JoinBy.OneSucceeds,
                _ => null,
            };
            Assert.True(join is null || join == spread.Join, $"{row.FullName}: {row.Tips}, but {spread}");
        }
    }

    private static string Message(string text) => $"*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n${text.Length}\r\n{text}\r\n";

    private static string Confirmation(string kind, int count) => $"*3\r\n${kind.Length}\r\n{kind}\r\n$4\r\nnews\r\n:{count}\r\n";

    /// <summary>The shards get and confirm a request, the client's own last.</summary>
    private void Listen(string kind, int count)
    {
        string request = $"{kind.ToUpperInvariant()} news";
        for (int shard = 1; shard < 3; shard++)
        {
            Assert.Equal([request, "PING"], _sides.At(shard));
            _sides.Reply(shard, Confirmation(kind, count) + (count > 0 ? Pong : "+PONG\r\n"));
        }

        Assert.Equal([request], _sides.At(0));
        _sides.Reply(0, Confirmation(kind, count));
        Assert.Equal(Confirmation(kind, count), _sides.ToClient());
    }
}
