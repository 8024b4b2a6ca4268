using AkkaKv.Slots;

namespace AkkaKv.Tests.Router;

/// <summary>A client of the router whose slots move from the first shard to the second: hello is in slot 866, bar in 5061, and both move.</summary>
public sealed class MovedRequestTests
{
    private static readonly SlotMap Moving = SlotMap.Even(["a", "b", "c"]).Begin(new SlotMove("m", "a", "b", [new SlotRange(866, 866), new SlotRange(5061, 5061)]))!;

    private readonly ShardedSides _sides = new();

    public MovedRequestTests() => _sides.Learn(Moving);

    [Fact]
    public void What_was_refused_goes_to_the_new_master_and_the_client_hears_nothing()
    {
        _sides.Send("GET hello", "GET foo", "GET {hello}2");
        _sides.Connect(0, 2);
        Assert.Equal(["GET hello", "GET {hello}2"], _sides.At(0));
        _sides.Reply(2, "$1\r\n3\r\n");
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n-MOVED 866 10.0.0.2:7002\r\n");
        Assert.Equal("", _sides.ToClient());

        // News of the map may come later than the refusal.
        Assert.Empty(_sides.At(1));
        _sides.Learn(Moving.Complete("m")!);
        _sides.Connect(1);
        Assert.Equal(["GET hello", "GET {hello}2"], _sides.At(1));
        _sides.Reply(1, "$1\r\n1\r\n$1\r\n2\r\n");
        Assert.Equal("$1\r\n1\r\n$1\r\n3\r\n$1\r\n2\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_router_that_has_not_heard_of_a_move_sends_its_client_to_no_node()
    {
        _sides.Learn(SlotMap.Even(["a", "b", "c"]));
        _sides.Send("INCR hello", "GET b");
        _sides.Connect(0);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n$1\r\n1\r\n");
        Assert.Equal("-TRYAGAIN The slots of these keys have just moved to another shard; nothing was executed\r\n$1\r\n1\r\n", _sides.ToClient());
    }

    [Fact]
    public void The_end_of_a_value_is_not_taken_for_a_redirection()
    {
        _sides.Send("GET hello");
        _sides.Connect(0);
        _sides.Reply(0, "$12\r\nab");
        _sides.Reply(0, "-MOVED 866\r\n");
        Assert.Equal("$12\r\nab-MOVED 866\r\n", _sides.ToClient());
    }

    [Fact]
    public void Nothing_overtakes_what_is_still_to_be_sent_again()
    {
        _sides.Send("SET hello 1");
        _sides.Connect(0);
        _sides.Learn(Moving.Complete("m")!);
        _sides.Send("GET hello");
        _ = _sides.At(0);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        _sides.Connect(1);
        Assert.Equal(["SET hello 1", "GET hello"], _sides.At(1));
    }

    [Fact]
    public void A_request_waits_for_an_earlier_one_that_joins_its_key_with_a_moving_one()
    {
        _sides.Send("MSET hello 1 b 1", "GET {hello}2", "SET b 2");
        _sides.Connect(0);
        Assert.Equal(["MSET hello 1 b 1"], _sides.At(0));
        _sides.Learn(Moving.Complete("m")!);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        _sides.Connect(1);
        Assert.Equal(["MSET b 1", "SET b 2"], _sides.At(0));
        Assert.Equal(["MSET hello 1", "GET {hello}2"], _sides.At(1));
    }

    [Fact]
    public void A_request_for_all_shards_waits_for_one_that_may_be_sent_again()
    {
        _sides.Send("SET hello 1", "FLUSHALL");
        _sides.Connect(0);
        Assert.Equal(["SET hello 1"], _sides.At(0));
        _sides.Learn(Moving.Complete("m")!);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        _sides.Connect(1);
        _sides.Reply(1, "+OK\r\n");
        Assert.Equal(["SET hello 1", "FLUSHALL"], _sides.At(1));
    }

    [Fact]
    public void Requests_that_are_refused_twice_keep_their_order()
    {
        _sides.Send("SET hello 1", "SET hello 2");
        _sides.Connect(0);
        _ = _sides.At(0);
        var newer = Moving.Begin(new SlotMove("n", "c", "b", [new SlotRange(16000, 16000)]))!;
        _sides.Learn(newer);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        _sides.Learn(newer.Complete("m")!);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        Assert.Empty(_sides.At(0));
        _sides.Connect(1);
        Assert.Equal(["SET hello 1", "SET hello 2"], _sides.At(1));
    }

    [Fact]
    public void A_request_whose_keys_went_apart_is_divided()
    {
        _sides.Send("MGET hello bar foo");
        _sides.Connect(0, 2);
        Assert.Equal(["MGET hello bar"], _sides.At(0));
        _sides.Learn(Moving.Complete("m")!.Begin(new SlotMove("n", "b", "c", [new SlotRange(5061, 5061)]))!.Complete("n")!);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        _sides.Connect(1);
        Assert.Equal(["MGET hello"], _sides.At(1));
        Assert.Equal(["MGET foo", "MGET bar"], _sides.At(2));
        _sides.Reply(1, "*1\r\n$1\r\n1\r\n");
        _sides.Reply(2, "*1\r\n$1\r\n3\r\n*1\r\n$1\r\n2\r\n");
        Assert.Equal("*3\r\n$1\r\n1\r\n$1\r\n2\r\n$1\r\n3\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_transaction_goes_to_the_new_master_as_a_whole()
    {
        _sides.Send("MULTI", "INCR hello", "INCR {hello}2", "EXEC");
        _sides.Connect(0);
        Assert.Equal(["MULTI", "INCR hello", "INCR {hello}2", "EXEC"], _sides.At(0));
        Assert.Equal("+OK\r\n+QUEUED\r\n+QUEUED\r\n", _sides.ToClient());
        _sides.Learn(Moving.Complete("m")!);
        _sides.Reply(0, "+OK\r\n+QUEUED\r\n+QUEUED\r\n-MOVED 866 10.0.0.2:7002\r\n");
        _sides.Connect(1);
        Assert.Equal(["MULTI", "INCR hello", "INCR {hello}2", "EXEC"], _sides.At(1));
        _sides.Reply(1, "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n:1\r\n");
        Assert.Equal("*2\r\n:1\r\n:1\r\n", _sides.ToClient());
    }

    [Fact]
    public void Watched_keys_are_watched_no_longer_when_they_have_moved()
    {
        _sides.Send("WATCH hello", "MULTI", "INCR hello", "EXEC");
        _sides.Connect(0);
        _sides.Learn(Moving.Complete("m")!);
        _sides.Reply(0, "+OK\r\n+OK\r\n+QUEUED\r\n-MOVED 866 10.0.0.2:7002\r\n");
        Assert.Equal("+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_refused_watch_fails_its_own_transaction_and_leaves_nothing_at_the_new_master()
    {
        _sides.Send("WATCH hello");
        _sides.Connect(0);
        Assert.Equal(["WATCH hello"], _sides.At(0));
        _sides.Learn(Moving.Complete("m")!);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        Assert.Equal("+OK\r\n", _sides.ToClient());

        _sides.Send("MULTI", "INCR hello", "EXEC", "GET hello");
        _sides.Connect(1);

        Assert.Equal(["MULTI", "INCR hello", "DISCARD"], _sides.At(0));
        Assert.Equal(["GET hello"], _sides.At(1));
        _sides.Reply(0, "+OK\r\n+QUEUED\r\n+OK\r\n");
        Assert.Equal("+OK\r\n+QUEUED\r\n*-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void No_part_of_a_transaction_whose_watch_is_lost_reaches_the_next_master()
    {
        _sides.Send("WATCH hello");
        _sides.Connect(0);
        Assert.Equal(["WATCH hello"], _sides.At(0));
        _sides.Reply(0, "+OK\r\n");
        _sides.Session.UpstreamLost(0);

        _sides.Send("MULTI", "SET hello 1", "EXEC", "INCR hello");
        _sides.Connect(0);

        Assert.Equal(["INCR hello"], _sides.At(0));
        Assert.Equal("+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void Who_waits_goes_on_waiting_at_the_new_master_for_what_is_left_of_the_time()
    {
        _sides.Learn(SlotMap.Even(["a", "b", "c"]));
        _sides.Send("BLPOP hello 10");
        _sides.Connect(0);
        Assert.Equal(["BLPOP hello 10"], _sides.At(0));
        _sides.Now = 4_000;
        _sides.Learn(Moving);
        _sides.Learn(Moving.Complete("m")!);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        _sides.Connect(1);
        Assert.Equal(["BLPOP hello 6"], _sides.At(1));
        _sides.Reply(1, "*2\r\n$5\r\nhello\r\n$1\r\n1\r\n");
        Assert.Equal("*2\r\n$5\r\nhello\r\n$1\r\n1\r\n", _sides.ToClient());
    }

    [Fact]
    public void Who_waits_for_new_entries_hears_that_they_may_have_been_missed()
    {
        _sides.Learn(SlotMap.Even(["a", "b", "c"]));
        _sides.Send("XREAD BLOCK 0 STREAMS hello $");
        _sides.Connect(0);
        _sides.Learn(Moving);
        _sides.Learn(Moving.Complete("m")!);
        _sides.Reply(0, "-MOVED 866 10.0.0.2:7002\r\n");
        Assert.StartsWith("-TRYAGAIN ", _sides.ToClient(), StringComparison.Ordinal);
    }

    [Fact]
    public void Who_listens_does_so_at_a_shard_that_is_about_to_get_its_first_slots()
    {
        SlotMap two = SlotMap.Of(1, [("a", [new SlotSpan(new SlotRange(0, 8191), 1)]), ("b", [new SlotSpan(new SlotRange(8192, 16383), 1)])]);
        _sides.Learn(two);
        _sides.Send("SUBSCRIBE news");
        _sides.Connect(0, 1);
        _sides.Reply(1, "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n+PONG\r\n");
        _sides.Reply(0, "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n");
        Assert.DoesNotContain(2, _sides.Wanted);

        _sides.Learn(two.Begin(new SlotMove("m", "a", "c", [new SlotRange(866, 866)]))!);
        Assert.Contains(2, _sides.Wanted);
        _sides.Connect(2);
        Assert.Equal(["SUBSCRIBE news"], _sides.At(2));
    }

    [Fact]
    public void A_subscription_to_a_channel_of_a_shard_moves_with_its_slot()
    {
        _sides.Send("SSUBSCRIBE hello");
        _sides.Connect(0);
        Assert.Equal(["SSUBSCRIBE hello"], _sides.At(0));
        _sides.Reply(0, "*3\r\n$10\r\nssubscribe\r\n$5\r\nhello\r\n:1\r\n");
        Assert.Contains("ssubscribe", _sides.ToClient(), StringComparison.Ordinal);

        _sides.Reply(0, "*3\r\n$12\r\nsunsubscribe\r\n$5\r\nhello\r\n:0\r\n");
        Assert.Equal("", _sides.ToClient());
        _sides.Learn(Moving.Complete("m")!);
        _sides.Connect(1);
        Assert.Equal(["SSUBSCRIBE hello"], _sides.At(1));
        _sides.Reply(1, "*3\r\n$10\r\nssubscribe\r\n$5\r\nhello\r\n:1\r\n*3\r\n$8\r\nsmessage\r\n$5\r\nhello\r\n$4\r\nnews\r\n");
        Assert.Equal("*3\r\n$8\r\nsmessage\r\n$5\r\nhello\r\n$4\r\nnews\r\n", _sides.ToClient());

        // Who ends it himself hears so.
        _sides.Send("SUNSUBSCRIBE hello");
        _sides.Reply(1, "*3\r\n$12\r\nsunsubscribe\r\n$5\r\nhello\r\n:0\r\n");
        Assert.Contains("sunsubscribe", _sides.ToClient(), StringComparison.Ordinal);
    }
}
