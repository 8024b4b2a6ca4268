using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Feeds;

/// <summary>A change feed at one server: which entries it gets, and how they are replicated.</summary>
public sealed class ChangeFeedTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Each_change_of_a_matching_key_is_one_numbered_entry()
    {
        Order("FEED ADD u:feed PREFIX u: PREFIX order:", "SET u:1 a", "SET other b", "GET u:2", "DEL u:2", "SET u:1 b NX");
        Order("RPUSH order:1 x", "LTRIM order:1 0 5");
        Order("RENAME u:1 gone", "BF.ADD u:filter x", "BF.ADD u:filter x", "XGROUP CREATE u:feed workers 0", "SELECT 1", "SET u:1 c", "SELECT 0");

        Assert.Equal(
            [
                "seq 1 event set key u:1", "seq 2 event rpush key order:1", "seq 3 event ltrim key order:1", "seq 4 event rename_from key u:1",
                "seq 5 event bf.add key u:filter",
            ],
            Entries("u:feed", skipped: 0));
    }

    [Theory]
    [InlineData("SET k 12345678", "type string value 12345678")]
    [InlineData("SET k 123456789", "type string omitted size")]
    [InlineData("HSET k a 1 b two", "type hash value.a 1 value.b two")]
    [InlineData("HSET k a 1 b two c three", "type hash omitted size")]
    [InlineData("RPUSH k x y", "type list value.0 x value.1 y")]
    [InlineData("SADD k x", "type set value.0 x")]
    [InlineData("ZADD k 1.5 x", "type zset value.x 1.5")]
    [InlineData("JSON.SET k $ {\"a\":1}", "type ReJSON-RL value {\"a\":1}")]
    [InlineData("JSON.SET k $ {\"a\":1234}", "type ReJSON-RL omitted size")]
    [InlineData("XADD k * a 1", "type stream omitted type")]
    public void An_expiry_has_the_last_value(string write, string fields)
    {
        Order("FEED ADD feed EVENTS expired VALUES 8", "FEED ADD larger VALUES 100", write, "PEXPIRE k 10");
        _node.Advance(1_000);

        Assert.Equal([$"event expired key k {fields}"], Entries());
    }

    [Fact]
    public void An_entry_has_the_value_after_its_own_command_also_in_a_transaction_or_script()
    {
        Order("FEED ADD feed VALUES 100", "SET k old PX 10");
        _node.NowMs += 20;
        Order("MULTI", "INCR k", "INCR k", "EXEC");
        _node.Do("EVAL", "redis.call('INCR', 'k') redis.call('DEL', 'k')", "0");

        Assert.Equal(
            [
                "event expired key k type string value old", "event incrby key k type string value 1", "event incrby key k type string value 2",
                "event incrby key k type string value 3", "event del key k",
            ],
            Entries()[2..]);
    }

    [Fact]
    public void A_replica_gets_each_entry_in_one_transaction_with_its_change_and_makes_none_itself()
    {
        using var replica = new TestNode();
        replica.Line("FEED ADD feed MAXLEN 2 VALUES 5000");
        Order("FEED ADD feed MAXLEN 2 VALUES 5000");
        _ = _node.Propagated;

        Order($"RPUSH k {string.Join(' ', Enumerable.Range(1, 70).Append(99).Append(100).Select(length => new string('v', length)))}", "PEXPIRE k 10");
        _node.NowMs += 20;
        Order("SCAN 0");

        string[] stream = _node.Propagated;
        Assert.Equal("MULTI RPUSH XADD EXEC MULTI PEXPIREAT XADD EXEC MULTI DEL XADD XTRIM EXEC", string.Join(' ', stream.Select(line => line.Split(' ')[0])));
        (replica.Replication.IsReplica, replica.Client.Session.Kind) = (true, Engine.Sessions.SessionKind.Master);
        Array.ForEach(stream, line => replica.Client.DoMany(line.Split(' ')));
        Assert.Equal(_node.Line("XRANGE feed - +"), replica.Connect().Line("XRANGE feed - +"));
    }

    [Fact]
    public void A_blocked_reader_gets_the_entry_of_a_served_pop()
    {
        Order("FEED ADD feed EVENTS lpop", "XGROUP CREATE feed workers 0 MKSTREAM");
        (TestClient reader, TestClient worker) = (_node.Connect(), _node.Connect());
        reader.DoMany("XREADGROUP", "GROUP", "workers", "one", "BLOCK", "0", "STREAMS", "feed", ">");
        worker.DoMany("BLPOP", "jobs", "0");

        Order("RPUSH jobs mail");

        Assert.Equal("event lpop key jobs", Show(Assert.Single(reader.Received())[0][1][0], skipped: 2));
    }

    [Theory]
    [InlineData("FLUSHALL", "flushall")]
    [InlineData("FLUSHDB", "flushdb")]
    [InlineData("SWAPDB 0 1", "swapdb")]
    public void A_flush_begins_the_stream_again_with_a_higher_id(string command, string name)
    {
        Order("FEED ADD feed PREFIX k EVENTS set", "SET k 1", "SET k 2");
        string last = _node.Do("XREVRANGE", "feed", "+", "-")[0][0].Text;

        Order(command);

        Assert.Equal([$"seq 1 event {name} key "], _node.Do("XREAD", "STREAMS", "feed", last)[0][1].Items.Select(entry => Show(entry, skipped: 0)));
    }

    [Fact]
    public void A_reader_that_is_too_slow_sees_the_gap_in_the_numbers()
    {
        Order("FEED ADD feed MAXLEN 500");

        for (int i = 0; i < 2_000; i++)
        {
            Order($"SET k {i}");
            Assert.InRange(_node.Do("XLEN", "feed").Integer, Math.Min(i + 1, 495), 500);
        }

        string[] entries = Entries(skipped: 0);
        Assert.Equal(Enumerable.Range(2_001 - entries.Length, entries.Length).Select(number => $"seq {number} event set key k"), entries);
    }

    [Theory]
    [InlineData("allkeys-lru")]
    [InlineData("noeviction")]
    public void The_streams_together_keep_to_a_quarter_of_the_memory_also_at_a_replica(string policy)
    {
        using var replica = new TestNode();
        Order($"CONFIG SET maxmemory 8mb maxmemory-policy {policy}", "FEED ADD feed VALUES 5000", "FEED ADD other VALUES 5000");
        _ = _node.Propagated;

        for (int i = 0; i < 2_000; i++)
        {
            Order($"SET k {new string('v', 1 + (i * 7 % 5_000))}");
            Array.ForEach(_node.Propagated, line => replica.Client.DoMany(line.Split(' ')));
        }

        Assert.All(["feed", "other"], stream => Assert.InRange(_node.Do("MEMORY", "USAGE", stream, "SAMPLES", "0").Integer, 1_000_000, 1_050_000));
        Assert.StartsWith("seq 2000 ", Entries(skipped: 0)[^1], StringComparison.Ordinal);
        Assert.Equal(_node.Line("XRANGE feed - +"), replica.Line("XRANGE feed - +"));
    }

    [Fact]
    public void Lowered_limits_trim_the_stream_while_writes_are_refused()
    {
        Order("FEED ADD feed VALUES 5000");
        Order([.. Enumerable.Repeat($"SET k {new string('v', 4_000)}", 2_000)]);
        Order("CONFIG SET maxmemory 4mb maxmemory-policy allkeys-lru");
        Assert.Contains("OOM", _node.Line("SET k 1"), StringComparison.Ordinal);
        Assert.Contains("evictable_keys:0\r\nevictable_memory:0\r\n", _node.Do("INFO", "memory").Text, StringComparison.Ordinal);

        _node.Engine.Housekeeping.Cron(_node.NowMs);
        Order("SET k 1", "FEED ADD feed MAXLEN 10", "CONFIG SET maxmemory-policy noeviction");
        _ = _node.Propagated;
        _node.Engine.Housekeeping.Cron(_node.NowMs);

        Assert.Equal(10, Entries().Length);
        Assert.Contains("XTRIM feed MAXLEN 10", _node.Propagated);
    }

    [Fact]
    public void A_flush_in_a_transaction_follows_the_entries_of_its_earlier_commands()
    {
        Order("FEED ADD feed", "SET old 1", "MULTI", "SET a 1", "FLUSHDB", "SET b 1", "EXEC");

        Assert.Equal(["seq 1 event set key a", "seq 2 event flushdb key ", "seq 3 event set key b"], Entries(skipped: 0));
    }

    [Fact]
    public void Entries_wait_while_the_stream_has_another_type_and_a_gap_stands_for_those_that_do_not_fit()
    {
        Order("CONFIG SET maxmemory 16mb", "FEED ADD feed VALUES 10000", "SET feed wrong");
        for (int i = 0; i < 200; i++)
        {
            Order($"SET k{i} {new string('v', 10_000)}");
        }

        Order("DEL feed");
        for (int turn = 0; turn < 10; turn++)
        {
            _node.Engine.Housekeeping.EndTurn(_node.NowMs);
        }

        Order("SET later 1");
        string[] keys = [.. _node.Do("XRANGE", "feed", "-", "+").Items.Select(entry => $"{entry[1].Field("event")} {entry[1].Field("key")}")];
        Assert.Equal([.. Enumerable.Range(0, 104).Select(number => $"set k{number}"), "gap ", "set later"], keys);
        Assert.Contains("feed_dropped_entries:96\r\nfeed_waiting_entries:0", _node.Do("INFO", "feeds").Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("allkeys-random")]
    [InlineData("allkeys-lru")]
    [InlineData("volatile-ttl")]
    public void An_eviction_has_the_last_value_and_never_takes_the_stream(string policy)
    {
        Order("FEED ADD feed EVENTS evicted VALUES 10", "SET k last EX 100", "XADD feed * from user", "EXPIRE feed 50");

        Order($"CONFIG SET maxmemory-policy {policy} maxmemory 1", "PING");

        Assert.Equal("event evicted key k type string value last", Entries()[^1]);
        Assert.Equal(2, Entries().Length);
    }

    [Fact]
    public void A_feed_is_replaced_by_its_name_and_ends_without_losing_its_stream()
    {
        Order("FEED ADD feed PREFIX a", "FEED ADD feed prefix b db 0 events SET,del maxlen 5 values 7", "MSET a 1 b 2");
        Assert.Equal("stream feed prefix b events del,set maxlen 5 values 7", _node.Do("CONFIG", "GET", "feeds")[1].Text);

        Order("FEED REMOVE feed", "SET b 3");

        Assert.Empty(_node.Do("FEED", "LIST").Items);
        Assert.Equal(["event set key b type string value 2"], Entries());
    }

    [Theory]
    [InlineData("FEED ADD feed PREFIX", "expected options")]
    [InlineData("FEED ADD feed STREAM other", "expected options")]
    [InlineData("FEED ADD feed MAXLEN 0", "greatest length")]
    [InlineData("FEED ADD feed VALUES 1048577", "size of values")]
    [InlineData("FEED ADD feed DB 16", "out of range")]
    [InlineData("FEED ADD feed EVENTS set,", "names with commas")]
    [InlineData("FEED ADD feed EVENTS bf.add,rename_to,expierd", "no event 'expierd'")]
    [InlineData("FEED ADD akkakv:feed", "does not begin with")]
    [InlineData("CONFIG SET feeds prefix", "expected feeds")]
    public void A_wrong_rule_is_refused(string command, string error)
    {
        Assert.Contains(error, _node.Line(command), StringComparison.Ordinal);
        Assert.Empty(_node.Do("FEED", "LIST").Items);
    }

    [Fact]
    public void The_setting_refuses_an_unknown_event_too() =>
        Assert.Contains("a feed has no event 'expird'", _node.Ask("CONFIG", "SET", "feeds", "stream feed events expird"), StringComparison.Ordinal);

    [Fact]
    public void Only_an_administrator_manages_feeds()
    {
        Order("ACL SETUSER app on nopass ~* +@all -@admin", "AUTH app any");

        Assert.All(["FEED ADD feed", "FEED REMOVE feed", "FEED LIST"], line => Assert.Contains("NOPERM", _node.Line(line), StringComparison.Ordinal));
    }

    private static string Show(RespValue entry, int skipped) => string.Join(' ', entry[1].Items.Skip(skipped).Select(word => word.Text));

    private string[] Entries(string stream = "feed", int skipped = 2) => [.. _node.Do("XRANGE", stream, "-", "+").Items.Select(entry => Show(entry, skipped))];

    private void Order(params string[] lines) => Assert.All(lines, line => Assert.DoesNotContain("(error)", _node.Line(line), StringComparison.Ordinal));
}
