using System.Text;
using AkkaKv.Commands.Table;
using AkkaKv.Node.Router;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Routing.Shards;
using AkkaKv.Routing.Sharing;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Router;

/// <summary>Clients of the router that share connections to the masters read what they would read alone.</summary>
public sealed class SharedConnectionTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(2000)]
    [InlineData(3000)]
    public void Every_client_gets_its_own_replies_whatever_happens_to_connections(int firstSeed)
    {
        var (replies, heldUp, losses) = (0, 0, 0);
        for (var seed = firstSeed; seed < firstSeed + 8; seed++)
        {
            var world = new SharedWorld(seed);
            try
            {
                world.Run(steps: 1_500);
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"With seed {seed}: {e.Message}", e);
            }

            replies += world.SharedReplies;
            heldUp += world.TimesHeldUp;
            losses += world.Losses;
        }

        Assert.True(replies > 1_000 && heldUp > 5 && losses > 10, $"Too little has happened: {replies} shared replies, {heldUp} times held up, {losses} losses");
    }

    [Fact]
    public void A_client_shares_a_connection_when_its_own_has_accepted_enough_plain_requests()
    {
        var sides = Sharing();
        sides.Send("GET b", "SET b 1", "GET b");
        Assert.Equal(["GET b", "SET b 1", "GET b"], sides.SharedAt(0));
        sides.ReplyShared(0, "$-1\r\n+OK\r\n$1\r\n1\r\n");
        Assert.Equal("$-1\r\n+OK\r\n$1\r\n1\r\n", sides.ToClient());
    }

    [Fact]
    public void A_client_whose_requests_are_refused_never_shares()
    {
        var sides = new ShardedSides { HasShared = true };
        sides.Send("GET b");
        sides.Connect(0);
        sides.Reply(0, "-NOAUTH Authentication required.\r\n");
        for (var i = 0; i < 500; i++)
        {
            sides.Send("GET b");
            sides.Reply(0, "-NOAUTH Authentication required.\r\n");
        }

        Assert.Empty(sides.SharedAt(0));
    }

    [Theory]
    [InlineData("CLIENT SETNAME worker", "HELLO 2")]
    [InlineData("CLIENT SETINFO lib-name jedis", "HELLO 2")]
    [InlineData("SELECT 0", "HELLO 2")]
    [InlineData("SELECT 1", "HELLO 2", "SELECT 1")]
    [InlineData("AUTH secret", "AUTH secret", "HELLO 2")]
    [InlineData("HELLO 3", "HELLO 3")]
    [InlineData("HELLO 3 AUTH app secret SETNAME worker", "AUTH app secret", "HELLO 3")]
    [InlineData("CLIENT NO-TOUCH on", "HELLO 2", "CLIENT NO-TOUCH on")]
    public void A_client_shares_with_those_who_are_the_same_to_their_master(string request, params string[] identity)
    {
        var sides = Sharing();
        Tell(sides, request);
        sides.Send("GET b");
        Assert.Equal(["GET b"], sides.SharedAt(0));
        Assert.Equal(identity, sides.SharedAs);
    }

    [Theory]
    [InlineData("CLIENT TRACKING on")]
    [InlineData("MONITOR")]
    public void A_client_for_whom_the_master_does_something_alone_uses_its_own_connection(string request)
    {
        var sides = Sharing();
        Tell(sides, request);
        sides.Send("GET b");
        Assert.Empty(sides.SharedAt(0));
    }

    [Fact]
    public void Who_listens_to_a_channel_with_RESP3_does_not_share_until_that_has_ended()
    {
        var sides = Sharing();
        Tell(sides, "HELLO 3");
        sides.Send("SSUBSCRIBE b");
        sides.Reply(0, ">3\r\n$10\r\nssubscribe\r\n$1\r\nb\r\n:1\r\n");
        Exchange(sides, 2 * RouterLimits.Default.ShareAfter);
        sides.Send("SUNSUBSCRIBE b", "GET b");
        Assert.Empty(sides.SharedAt(0));
        sides.Reply(0, ">3\r\n$12\r\nsunsubscribe\r\n$1\r\nb\r\n:0\r\n$-1\r\n");
        Prove(sides);
        sides.Send("GET b");
        Assert.Equal(["GET b"], sides.SharedAt(0));
    }

    [Fact]
    public void A_HELLO_that_is_refused_changes_nothing_and_one_with_a_right_password_and_a_mistake_ends_the_client()
    {
        var sides = Sharing();
        sides.Send("HELLO 3 AUTH app wrong");
        sides.Reply(0, "-WRONGPASS invalid username-password pair or user is disabled.\r\n");
        Exchange(sides, RouterLimits.Default.ShareAfter);
        sides.Send("GET b");
        Assert.Equal(["GET b"], sides.SharedAt(0));
        Assert.Equal(["HELLO 2"], sides.SharedAs);
        sides.ReplyShared(0, "$-1\r\n");

        sides.Send("HELLO 3 AUTH app secret MISTAKE");
        sides.Reply(0, "+OK\r\n-ERR Syntax error in HELLO option 'MISTAKE'\r\n");
        Assert.True(sides.ClientClosed);
    }

    [Fact]
    public void A_client_is_seen_on_its_own_connection_now_and_then()
    {
        var sides = Sharing();
        sides.Send("GET b");
        sides.ReplyShared(0, "$-1\r\n");
        sides.SharedAt(0);
        sides.Now += 6_000;
        sides.Send("GET b");
        Assert.Equal(["GET b"], sides.At(0));
        sides.Reply(0, "+OK\r\n$-1\r\n");
        sides.Send("GET b");
        Assert.Equal(["GET b"], sides.SharedAt(0));
    }

    [Theory]
    [InlineData("BLPOP b 0")]
    [InlineData("WATCH b")]
    [InlineData("EVAL return 1 b")]
    [InlineData("LRANGE b 0 -1")]
    [InlineData("SET b 2 GET")]
    [InlineData("WAIT 1 0")]
    public void What_waits_or_depends_on_the_connection_goes_over_the_clients_own(string request)
    {
        var sides = Sharing();
        sides.Send("SET b 1", request);
        sides.ReplyShared(0, "+OK\r\n");
        Assert.Equal(["SET b 1"], sides.SharedAt(0));
        Assert.Equal([request], sides.At(0));
    }

    [Fact]
    public void Reads_that_others_hold_up_are_asked_again_alone()
    {
        var sides = Sharing();
        sides.Send("GET b", "TTL b");
        sides.SharedAt(0);
        sides.Session.HeldUp(0, sides.Now);
        Assert.Equal(["GET b", "TTL b"], sides.At(0));
        sides.ReplyShared(0, "$4\r\nlate\r\n");
        sides.Reply(0, "+OK\r\n$1\r\n1\r\n:-1\r\n");
        Assert.Equal("$1\r\n1\r\n:-1\r\n", sides.ToClient());
    }

    [Fact]
    public void A_write_that_others_hold_up_is_not_sent_twice()
    {
        var sides = Sharing();
        sides.Send("GET b", "INCR b");
        sides.Session.HeldUp(0, sides.Now);
        Assert.Empty(sides.At(0));
        sides.ReplyShared(0, "$-1\r\n:1\r\n");
        Assert.Equal("$-1\r\n:1\r\n", sides.ToClient());
    }

    [Fact]
    public void A_client_that_gets_long_replies_or_does_not_read_goes_on_alone()
    {
        var value = $"$20000\r\n{new string('v', 20_000)}\r\n";
        var sides = Sharing();
        sides.Send("GET b", "GET b");
        sides.ReplyShared(0, value);
        sides.Send("GET b");
        Assert.Equal(["GET b", "GET b"], sides.SharedAt(0));
        sides.ReplyShared(0, "$-1\r\n");
        Assert.Equal(["GET b"], sides.At(0));
        Assert.Equal(value + "$-1\r\n", sides.ToClient());

        sides = Sharing();
        sides.Send("GET b");
        sides.ReplyShared(0, "$-1\r\n");
        sides.Session.StopSharing(0, sides.Now);
        sides.Send("GET b");
        Assert.Equal(["GET b"], sides.At(0));
    }

    [Fact]
    public void A_lost_shared_connection_leaves_writes_unknown_and_reads_to_the_next_one()
    {
        var sides = Sharing();
        sides.Send("INCR b", "GET b");
        sides.Session.SharedLost(0, sides.Now);
        sides.Connect(0);
        Assert.Equal(["GET b"], sides.At(0));
        sides.Reply(0, "$1\r\n1\r\n");
        Assert.Equal(RouterSides.UnknownOutcome + "$1\r\n1\r\n", sides.ToClient());
    }

    [Fact]
    public void A_lost_connection_of_its_own_does_not_harm_what_a_client_has_sent_over_the_shared_one()
    {
        var sides = Sharing();
        sides.Send("INCR b");
        sides.Session.UpstreamLost(0);
        sides.ReplyShared(0, ":1\r\n");
        Assert.Equal(":1\r\n", sides.ToClient());

        sides.Send("GET b");
        sides.Connect(0);
        Assert.Equal(["GET b"], sides.At(0));
    }

    [Fact]
    public void Replies_are_cut_where_they_end_and_long_strings_are_fetched_elsewhere()
    {
        var replies = new SharedReplies();
        var (first, second) = (new RecordingUser(), new RecordingUser());
        replies.Expect(new SharedPlace(first), 2, now: 0);
        replies.Expect(new SharedPlace(second), 1, now: 0);
        replies.Expect(new SharedPlace(first), 2, now: 0);
        var text = "+OK\r\n$3\r\nabc\r\n:1\r\n$100000\r\n" + new string('x', 100_000) + "\r\n:2\r\n";
        var unread = new List<byte>();
        foreach (var one in Encoding.Latin1.GetBytes(text))
        {
            unread.Add(one);
            unread.RemoveRange(0, replies.Take([.. unread], now: 0));
        }

        Assert.Empty(unread);
        Assert.Equal("+OK\r\n$3\r\nabc\r\n", first.Text);
        Assert.Equal(":1\r\n", second.Text);
        Assert.Null(replies.AwaitedSince);
        Assert.Equal(-1, replies.Take("+OK\r\n"u8, now: 0));
    }

    [Fact]
    public void Nothing_is_allocated_per_request()
    {
        var wire = new Echo();
        for (var i = 0; i < 500; i++)
            wire.Exchange();
        Assert.True(wire.Shared > 0);

        // Other tests empty the pool of segments now and then; a request that allocated would show in every round.
        Assert.Equal(0, Enumerable.Range(0, 1_000).Min(_ =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            wire.Exchange();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }));
    }

    [Fact]
    public void Commands_that_share_a_connection_neither_wait_nor_depend_on_who_asks()
    {
        foreach (var name in SharedCommands.Reads.Concat(SharedCommands.Writes))
        {
            var row = CommandTable.Default.RowsAndSubcommands.Single(row => row.FullName == name);
            Assert.True(row.Keys.Count > 0, name);
            Assert.False(row.Has(CommandFlags.Blocking) || row.Has(CommandFlags.Admin) || row.Has(CommandFlags.NoScript), name);
            Assert.Equal(SharedCommands.Reads.Contains(name), row.Has(CommandFlags.ReadOnly));
            Assert.Equal(SharedCommands.Writes.Contains(name), row.Has(CommandFlags.Write));
        }
    }

    /// <summary>A client that shares connections from its next request on.</summary>
    private static ShardedSides Sharing()
    {
        var sides = new ShardedSides { HasShared = true };
        sides.Send("GET b");
        sides.Connect(0);
        sides.Reply(0, "$-1\r\n");
        Prove(sides);
        return sides;
    }

    /// <summary>The client tells its master something, and proves itself anew.</summary>
    private static void Tell(ShardedSides sides, string request)
    {
        sides.Send(request);
        sides.Reply(0, "+OK\r\n");
        Prove(sides);
    }

    /// <summary>One request is accepted already.</summary>
    private static void Prove(ShardedSides sides) => Exchange(sides, RouterLimits.Default.ShareAfter - 1);

    private static void Exchange(ShardedSides sides, int requests)
    {
        for (var i = 0; i < requests; i++)
        {
            sides.Send("GET b");
            sides.Reply(0, "$-1\r\n");
        }

        sides.At(0);
        sides.ToClient();
    }

    /// <summary>A client that sends the same requests again and again, and a master that answers them at once.</summary>
    private sealed class Echo : IShardEffects, ISharedUser
    {
        private const int Requests = 16;

        private static readonly byte[] Sent = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(RouterSides.Request("SET", "b", "1"), Requests)));
        private static readonly byte[] Replies = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("+OK\r\n", Requests)));

        private readonly ShardedSession _session;
        private readonly SharedReplies _replies = new();
        private readonly SharedPlace _place;
        private bool _isIntroduced;

        public Echo()
        {
            var map = SlotMap.Even(["a", "b", "c"]);
            _place = new SharedPlace(this);
            _session = new ShardedSession(this, new CommandPlaces(), RouterLimits.Default, () => map, ShardedSides.ClientId);
        }

        public int Shared { get; private set; }

        public void Exchange()
        {
            _session.ClientInput(Sent, 0, Sent.Length, 0);
            if (!_isIntroduced)
            {
                _isIntroduced = true;
                _session.UpstreamConnected(0);
                _session.UpstreamInput(0, "+OK\r\n"u8, 0);
            }

            if (_replies.AwaitedSince is null)
                _session.UpstreamInput(0, Replies, 0);
            else if (_replies.Take(Replies, 0) != Replies.Length)
                Assert.Fail("not taken");
        }

        public void SendToClient(OutputBuffer bytes) => bytes.Clear();

        public void CloseClient() => Assert.Fail("closed");

        public void SendToUpstream(int shard, OutputBuffer bytes) => bytes.Clear();

        public void ConnectUpstream(int shard)
        {
        }

        public void DisconnectUpstream(int shard) => Assert.Fail("disconnected");

        public bool TryShare(int shard, SharedIdentity identity) => true;

        public void SendShared(int shard, OutputBuffer bytes, int requests)
        {
            Shared++;
            bytes.Clear();
            _replies.Expect(_place, requests, 0);
        }

        public void LeaveShared(int shard) => Assert.Fail("left");

        public void OnReplies(SharedPlace place, ReadOnlySpan<byte> bytes) => _session.SharedInput(0, bytes, 0);

        public void OnHeldUp(SharedPlace place)
        {
        }

        public void OnLost(SharedPlace place)
        {
        }
    }

    /// <summary>Leaves as soon as it is held up.</summary>
    private sealed class RecordingUser : ISharedUser
    {
        private readonly StringBuilder _text = new();

        public string Text => _text.ToString();

        public void OnReplies(SharedPlace place, ReadOnlySpan<byte> bytes) => _text.Append(Encoding.Latin1.GetString(bytes));

        public void OnHeldUp(SharedPlace place) => place.Leave();

        public void OnLost(SharedPlace place)
        {
        }
    }
}
