using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Hashes;

/// <summary>Tests the expiry of hash fields, as in Redis 7.4.</summary>
public sealed class FieldExpiryTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("listpack")]
    [InlineData("hashtable")]
    public void Every_field_gets_its_own_result_code(string encoding)
    {
        Use(encoding);
        long now = _node.NowMs;
        _node.Line("HSET h a 1 b 2 c 3 d 4");
        Assert.Equal("[1, -2]", Numbers("HPEXPIRE h 2000 FIELDS 2 a nothing"));
        Assert.Equal("[0, 1]", Numbers("HPEXPIRE h 3000 NX FIELDS 2 a b"));
        Assert.Equal("[1, 0]", Numbers("HEXPIRE h 4 XX FIELDS 2 a c"));
        Assert.Equal("[0, 1, 0]", Numbers("HPEXPIRE h 3500 GT FIELDS 3 a b c"));
        Assert.Equal("[1, 0, 1]", Numbers("HPEXPIRE h 3500 LT FIELDS 3 a b c"));
        Assert.Equal("[3500, 3500, 3500, -1, -2]", Numbers("HPTTL h FIELDS 5 a b c d nothing"));
        Assert.Equal("[4, -1]", Numbers("HTTL h FIELDS 2 a d"));
        Assert.Equal($"[{now + 3500}, -2]", Numbers("HPEXPIRETIME h FIELDS 2 a nothing"));
        Assert.Equal($"[{(now + 3500 + 999) / 1000}]", Numbers("HEXPIRETIME h FIELDS 1 a"));
        Assert.Equal("[1, -1, -2]", Numbers("HPERSIST h FIELDS 3 a d nothing"));
        Assert.Equal("[2, -2]", Numbers("HEXPIREAT h 1 FIELDS 2 a a"));
        Assert.Equal("(integer) 3", _node.Line("HLEN h"));
        Assert.Equal("[2, 2, 2, -2]", Numbers("HPEXPIRE h 0 FIELDS 4 b c d b"));
        Assert.Equal("(integer) 0", _node.Line("EXISTS h"));
        foreach (string command in (string[])["HTTL h", "HPTTL h", "HEXPIRETIME h", "HPEXPIRETIME h", "HPERSIST h", "HEXPIRE h 1", "HPEXPIREAT h 1"])
        {
            Assert.Equal("[-2, -2]", Numbers(command + " FIELDS 2 a b"));
        }
    }

    [Theory]
    [InlineData("HEXPIRE h -1 FIELDS 1 f", "ERR invalid expire time, must be >= 0")]
    [InlineData("HEXPIRE h x FIELDS 1 f", "ERR value is not an integer or out of range")]
    [InlineData("HEXPIRE h 281474976710 FIELDS 1 f", "ERR invalid expire time in 'hexpire' command")]
    [InlineData("HPEXPIREAT h 70368744177664 FIELDS 1 f", "ERR invalid expire time in 'hpexpireat' command")]
    [InlineData("HPEXPIRE h 1 NX FIELDS 0 f", "ERR Parameter `numFields` should be greater than 0")]
    [InlineData("HPEXPIRE h 1 FIELDS 2 f", "ERR The `numfields` parameter must match the number of arguments")]
    [InlineData("HPEXPIRE h 1 NX XX FIELDS 1 f", "ERR Mandatory argument FIELDS is missing or not at the right position")]
    [InlineData("HPEXPIRE h 1 FIELDS 1", "ERR wrong number of arguments for 'hpexpire' command")]
    [InlineData("HTTL h FIELDS 0 f", "ERR Number of fields must be a positive integer")]
    [InlineData("HTTL h 1 f f", "ERR Mandatory argument FIELDS is missing or not at the right position")]
    [InlineData("HPERSIST h FIELDS 1 f g", "ERR The `numfields` parameter must match the number of arguments")]
    [InlineData("HPERSIST s FIELDS 1 f", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    [InlineData("HEXPIRE s x FIELDS 1 f", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    public void Errors_are_in_redis_words(string line, string error)
    {
        _node.Line("SET s text");
        _node.Line("HSET h f v");
        Assert.Equal("(error) " + error, _node.Line(line));
    }

    [Theory]
    [InlineData("listpack")]
    [InlineData("hashtable")]
    public void Expired_fields_are_gone_for_every_command(string encoding)
    {
        Use(encoding);
        _node.Line("CONFIG RESETSTAT");
        foreach (string line in (string[])["HGET h a", "HMGET h a b", "HLEN h", "HGETALL h", "HKEYS h", "HVALS h", "HEXISTS h a", "HSTRLEN h a",
            "HRANDFIELD h 5", "HSCAN h 0", "HSETNX h a 9",
            "HINCRBY h a 5", "HINCRBYFLOAT h a 5", "HSET h a 9", "HDEL h a b", "HTTL h FIELDS 2 a b", "HPERSIST h FIELDS 2 a b", "HEXPIRE h 5 FIELDS 2 a b",
            "SORT l BY h->* GET h->*", "COPY h copy"])
        {
            _node.Line("FLUSHALL");
            _node.Line("RPUSH l a b");
            _node.Line("HSET h b 2");
            string expected = _node.Line(line);
            _node.Line("DEL h copy");
            _node.Line("HSET h a 1 b 2");
            _node.Line("HPEXPIRE h 10 FIELDS 1 a");
            _node.NowMs += 11;
            Assert.Equal(expected, _node.Line(line));
        }
    }

    [Fact]
    public void Setting_a_field_clears_its_expiry_and_incrementing_it_does_not()
    {
        _node.Line("HSET h a 1 b 2 c 3 d 4");
        _node.Line("HEXPIRE h 100 FIELDS 4 a b c d");
        _node.Line("HSET h a 5");
        _node.Line("HINCRBY h b 5");
        _node.Line("HINCRBYFLOAT h c 5");
        _node.Line("HDEL h d");
        _node.Line("HSET h d 5");
        Assert.Equal("[-1, 100, 100, -1]", Numbers("HTTL h FIELDS 4 a b c d"));
    }

    [Fact]
    public void A_field_keeps_its_expiry_when_its_key_is_renamed_copied_moved_or_restored()
    {
        _node.Line("HSET h a 1 b 2");
        _node.Line("HEXPIRE h 100 FIELDS 1 a");
        _node.Line("RENAME h i");
        _node.Line("COPY i j");
        string payload = System.Text.Encoding.Latin1.GetString(_node.Do("DUMP", "j").Bytes);
        Assert.Equal("OK", _node.Ask("RESTORE", "k", "0", payload));
        _node.Line("MOVE j 5");
        _node.Line("SWAPDB 0 5");
        Assert.Equal("[100, -1]", Numbers("HTTL j FIELDS 2 a b"));
        _node.Line("SELECT 5");
        Assert.Equal("[100, -1]", Numbers("HTTL i FIELDS 2 a b"));
        Assert.Equal("[100, -1]", Numbers("HTTL k FIELDS 2 a b"));
        Assert.Equal("\"listpackex\"", _node.Line("OBJECT ENCODING k"));
        Assert.Contains(",subexpiry=2", _node.Do("INFO", "keyspace").Text);
        _node.Line("SET i text");
        _node.Line("DEL k");
        Assert.DoesNotContain("subexpiry", _node.Do("INFO", "keyspace").Text!.Split("db5")[1]);
    }

    [Theory]
    [InlineData("listpack")]
    [InlineData("hashtable")]
    public void Fields_expire_in_the_background_and_the_hash_is_removed_with_the_last_one(string encoding)
    {
        Use(encoding);
        _node.Line("CONFIG SET notify-keyspace-events EA");
        TestClient listener = _node.Connect();
        for (int i = 0; i < 300; i++)
        {
            _node.Line($"HSET h f{i} v");
            _node.Line($"HPEXPIRE h {i + 1} FIELDS 1 f{i}");
        }

        _node.Line("HSET other a 1 b 2");
        _node.Line("HPEXPIRE other 10 FIELDS 1 a");
        _node.Replication.DropPropagated();
        listener.DoMany("PSUBSCRIBE", "*");
        _node.Advance(100);
        Assert.Equal("(integer) 201", _node.Line("HLEN h"));
        _node.Advance(1_000);
        Assert.Equal("(integer) 1", _node.Line("DBSIZE"));
        Assert.Contains("expired_subkeys:301", _node.Do("INFO", "stats").Text);
        string[] propagated = _node.Propagated;
        Assert.All(propagated, command => Assert.StartsWith("HDEL ", command));
        Assert.Equal(Enumerable.Range(0, 300).Select(i => $"f{i}"),
            propagated.Where(command => command.StartsWith("HDEL h ", StringComparison.Ordinal)).SelectMany(command => command.Split(' ')[2..]));
        Assert.Equal(["hexpired", "hexpired", "hexpired", "hexpired", "del"], listener.Received().Select(message => message.Items[2].Text!.Split(':')[1]));
    }

    [Fact]
    public void Replicas_get_absolute_times_and_only_the_fields_concerned()
    {
        long now = _node.NowMs;
        foreach (string line in (string[])["HSET h a 1 b 2 c 3", "HEXPIRE h 5 FIELDS 2 a nothing", "HPEXPIRE h 50 NX FIELDS 3 a b nothing",
            "HPEXPIRE h 50 XX FIELDS 1 c", "HEXPIREAT h 1 FIELDS 3 a nothing c",
            "HPERSIST h FIELDS 1 nothing", "HINCRBYFLOAT h b 0.5", "HPERSIST h FIELDS 1 b", "HINCRBYFLOAT h b 0.5"])
        {
            _node.Line(line);
        }

        Assert.Equal(
            ["HSET h a 1 b 2 c 3", $"HPEXPIREAT h {now + 5000} FIELDS 1 a", $"HPEXPIREAT h {now + 50} NX FIELDS 1 b", "MULTI", "HDEL h a", "HDEL h c", "EXEC",
                "MULTI", "HSET h b 2.5", $"HPEXPIREAT h {now + 50} FIELDS 1 b", "EXEC",
                "MULTI", "HPEXPIREAT h 35184372088832 FIELDS 1 b", "HPERSIST h FIELDS 1 b", "EXEC", "HSET h b 3"],
            _node.Propagated);
    }

    [Fact]
    public void Among_many_expired_fields_those_that_a_command_names_are_removed_first()
    {
        Use("hashtable");
        for (int i = 0; i < 1_000; i++)
        {
            _node.Line($"HSET h f{i} 7");
        }

        _node.Ask(["HPEXPIRE", "h", "10", "FIELDS", "1000", .. Enumerable.Range(0, 1_000).Select(i => $"f{i}")]);
        _node.Line("HSET h stays 1");
        _node.NowMs += 11;
        _node.Replication.DropPropagated();
        Assert.Equal("(integer) 1", _node.Line("HLEN h"));
        Assert.Equal("\"stays\"", _node.Do("HRANDFIELD", "h").ToString());
        Assert.Equal("(integer) 1", _node.Line("HINCRBY h f999 1"));
        Assert.Contains("HDEL h f999", _node.Propagated);
        Assert.Equal("(integer) 2", _node.Line("HLEN h"));
    }

    [Fact]
    public void A_replica_hides_expired_fields_and_waits_for_its_master()
    {
        _node.Line("HSET h a 1 b 2");
        _node.Line("HPEXPIRE h 10 FIELDS 2 a b");
        _node.Replication.IsReplica = true;
        _node.Advance(11);
        Assert.Equal("(integer) 0", _node.Line("HLEN h"));
        Assert.Equal("(nil)", _node.Line("HRANDFIELD h"));
        Assert.Empty(_node.Do("HRANDFIELD", "h", "5").Items);
        Assert.Equal("(nil)", _node.Line("HGET h a"));
        Assert.Equal("(integer) 1", _node.Line("EXISTS h"));
        Assert.Equal(1, _node.Store[0].ExpiringHashCount);
    }

    private void Use(string encoding)
    {
        if (encoding == "hashtable")
        {
            _node.Line("CONFIG SET hash-max-listpack-entries 0");
        }
    }

    private string Numbers(string line) => $"[{string.Join(", ", _node.Do(line.Split(' ')).Items.Select(item => item.Integer))}]";
}
