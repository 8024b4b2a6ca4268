using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Routing.Shards;

namespace AkkaKv.Tests.Router;

/// <summary>Plain requests go past the sessions at the shards, and the client cannot tell. The keys b, c and a are at the first, the second and the third shard.</summary>
public sealed class DirectRequestsTests
{
    [Fact]
    public void A_pipeline_over_several_shards_is_answered_in_its_order_and_in_one_piece()
    {
        var sides = Sharing();
        sides.Send("GET a", "INCR b", "SET c 1", "GET b");
        Assert.True(sides.Session.WasInputDirect);
        Assert.Equal(["INCR b", "GET b"], sides.SharedAt(0));
        Assert.False(Reply(sides, 2, "$-1\r\n"));
        Assert.False(Reply(sides, 0, ":1\r\n$1\r\n1\r\n"));
        Assert.Equal("", sides.ToClient());
        Assert.False(Reply(sides, 1, "+OK\r\n"));
        Assert.Equal("$-1\r\n:1\r\n+OK\r\n$1\r\n1\r\n", sides.ToClient());
    }

    [Fact]
    public void A_reply_does_not_wait_for_that_of_a_later_request()
    {
        var sides = Sharing();
        sides.Send("INCR a");
        sides.Send("INCR b");
        sides.ReplyShared(2, ":1\r\n");
        Assert.Equal(":1\r\n", sides.ToClient());
    }

    [Theory]
    [InlineData("-WRONGTYPE Operation against a key holding the wrong kind of value\r\n")]
    [InlineData("$5\r\nab", "cde\r\n")]
    [InlineData("=8\r\ntxt:abcd\r\n")]
    public void An_error_or_a_part_of_a_reply_keeps_its_place_among_replies_that_have_come(params string[] pieces)
    {
        var early = $"$600\r\n{new string('e', 600)}\r\n";
        var sides = Sharing();
        sides.Send("GET a", "INCR b", "GET b", "GET c", "INCR c", "INCR b");
        sides.ReplyShared(1, early + ":2\r\n");
        sides.ReplyShared(0, ":1\r\n" + pieces[0]);
        sides.ReplyShared(2, "$-1\r\n");
        sides.ReplyShared(0, string.Concat(pieces[1..]) + ":3\r\n");
        Assert.Equal($"$-1\r\n:1\r\n{string.Concat(pieces)}{early}:2\r\n:3\r\n", sides.ToClient());

        sides.Send("INCR b");
        Assert.False(Reply(sides, 0, ":4\r\n"));
    }

    [Fact]
    public void What_a_former_master_refuses_goes_to_the_next_one_and_what_it_has_executed_does_not()
    {
        var sides = Sharing();
        sides.Send("INCR a", "INCRBY b 1", "INCRBY b 10");
        sides.ReplyShared(0, ":1\r\n-READONLY You can't write against a read only replica.\r\n");
        sides.Session.MasterMoved(0, sides.Now);
        sides.Connect(0);
        Assert.Equal(["INCRBY b 10"], sides.At(0));
        sides.Reply(0, ":11\r\n");
        sides.ReplyShared(2, ":7\r\n");
        Assert.Equal(":7\r\n:1\r\n:11\r\n", sides.ToClient());
    }

    [Fact]
    public void Answers_of_the_router_come_behind_what_was_asked_before()
    {
        var sides = Sharing();
        sides.Send("INCR a", "CLIENT REPLY SKIP", "INCR b", "INCR c", "CLIENT REPLY ON");
        sides.ReplyShared(0, ":2\r\n");
        sides.ReplyShared(1, ":3\r\n");
        sides.ReplyShared(2, ":1\r\n");
        Assert.Equal(":1\r\n:3\r\n+OK\r\n", sides.ToClient());

        var bytes = Encoding.ASCII.GetBytes(RouterSides.Request("INCR", "a") + "*x\r\n");
        sides.Session.ClientInput(bytes, 0, bytes.Length, sides.Now);
        Assert.False(sides.ClientClosed);
        sides.ReplyShared(2, ":2\r\n");
        Assert.Equal(":2\r\n-ERR Protocol error: invalid multibulk length\r\n", sides.ToClient());
        Assert.True(sides.ClientClosed);
    }

    [Fact]
    public void A_reply_that_is_skipped_by_itself_is_not_shown()
    {
        var sides = Sharing();
        sides.Send("CLIENT REPLY SKIP", "INCR b");
        sides.ReplyShared(0, ":1\r\n");
        Assert.Equal("", sides.ToClient());
    }

    [Fact]
    public void A_client_with_hundreds_of_requests_under_way_goes_on_alone()
    {
        var sides = Sharing();
        sides.Send([.. Enumerable.Repeat("INCR b", 300)]);
        Assert.False(sides.Session.WasInputDirect);
        Assert.Equal(256, sides.SharedAt(0).Length);
        sides.ReplyShared(0, Counts(1, 256));
        Assert.Equal(44, sides.At(0).Length);
        sides.Reply(0, "+OK\r\n" + Counts(257, 44));
        Assert.Equal(Counts(1, 300), sides.ToClient());

        static string Counts(int first, int count) => string.Concat(Enumerable.Range(first, count).Select(number => $":{number}\r\n"));
    }

    [Fact]
    public void A_short_reply_ends_where_the_scanner_says()
    {
        string[] parts = ["+OK", ":-12", "_", ",1.5", "$-1", "$0", "$3", "$12", "$12345", "-ERR", "*1", "abc", "twelve bytes", "\r\n", "\r\n", "\r\n"];
        var random = new Random(1);
        var found = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var bytes = Encoding.ASCII.GetBytes(string.Concat(random.GetItems(parts, random.Next(6))));
            var (length, position) = (ShortReply.LengthAt(bytes), 0);
            if (length == 0)
                continue;

            // What is no reply at all, the shared connection has refused before.
            if (new ReplyScanner().Scan(bytes, ref position) is var status && status == ParseStatus.Error)
                continue;
            Assert.Equal((ParseStatus.Ok, position), (status, length));
            Assert.NotEqual((byte)'-', bytes[0]);
            found++;
        }

        Assert.True(found > 500, $"Only {found} replies.");
    }

    /// <summary>True: the sessions had to look at it.</summary>
    private static bool Reply(ShardedSides sides, int shard, string text) => sides.Session.SharedInput(shard, Encoding.Latin1.GetBytes(text), sides.Now);

    /// <summary>A client that shares a connection to each shard, and is owed nothing.</summary>
    private static ShardedSides Sharing()
    {
        var sides = new ShardedSides { HasShared = true };
        foreach (var (shard, key) in "bca".Index())
        {
            for (var i = 0; i < RouterLimits.Default.ShareAfter; i++)
            {
                sides.Send($"GET {key}");
                if (i == 0)
                    sides.Connect(shard);
                sides.Reply(shard, "$-1\r\n");
            }

            sides.Send($"GET {key}");
            Assert.Single(sides.SharedAt(shard));
            sides.ReplyShared(shard, "$-1\r\n");
            sides.At(shard);
        }

        sides.ToClient();
        return sides;
    }
}
