using AkkaKv.Definitions;
using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Tests how long-established commands are replicated when Redis 8 or Valkey would refuse them or execute them differently. The clock is fixed at
/// 1700000000000.
/// </summary>
public sealed class PortablePropagationTests : IDisposable
{
    private const string ExpiringField = "HSET h f 1 g 1;HPEXPIRE h 5 FIELDS 1 f";
    private const string DeletedEntry = "XADD s 1 f v;XADD s 5 f v;XDEL s 5";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("ZADD z 1 a", "ZADD z 0x10 0x10 1.0 b -0X.8 c", "zadd z 16 0x10 1.0 b -0.5 c")]
    [InlineData("ZADD z 1 a", "ZADD z 0x1 a", "")]
    [InlineData("ZADD z 1 a;ZCOUNT z 0x1 0x2", "ZINCRBY z 0x2 a", "zincrby z 2 a")]
    [InlineData("ZADD z 1 a", "MULTI;ZADD z 2 a;ZADD z 0x3 a;EXEC", "MULTI;ZADD z 2 a;zadd z 3 a;EXEC")]
    [InlineData("ZADD z 1 a", "EVAL redis.call('zadd','z','0x3','a') 0", "zadd z 3 a")]
    [InlineData("ZADD z 1 a", "ZUNIONSTORE t 1 z WEIGHTS 0x2", "zunionstore t 1 z WEIGHTS 2")]
    [InlineData("ZADD z 1 a", "ZREMRANGEBYSCORE z (\t0 \tinf", "zremrangebyscore z (0 inf")]
    [InlineData("ZADD z 1 a", "ZRANGESTORE t z 0x5 ( BYSCORE REV", "zrangestore t z 5 (0 BYSCORE REV")]
    [InlineData("ZADD z 1 a;SET t v", "ZRANGESTORE t z 0x0 5 BYSCORE LIMIT -1 7", "DEL t")]
    [InlineData("GEOADD g 1 1 a", "GEORADIUS g 0x1 1 0x10 km STORE t", "georadius g 1 1 16 km STORE t")]
    [InlineData("RPUSH l a a", "LREM l -9223372036854775808 a", "lrem l 0 a")]
    [InlineData("RPUSH l 0x2 1", "SORT l STORE t", "MULTI;DEL t;RPUSH t 1 0x2;EXEC")]
    [InlineData("RPUSH l 1e-310", "SORT l LIMIT 0 0 STORE l", "DEL l")]
    [InlineData("RPUSH l a b", "SORT l BY w* ALPHA LIMIT 0 1 STORE t", "MULTI;DEL t;RPUSH t a;EXEC")]
    [InlineData("RPUSH l a b;MSET wa y wb x", "SORT l BY w* ALPHA STORE t", "SORT l BY w* ALPHA STORE t")]
    [InlineData(ExpiringField + ";RPUSH l h", "SORT l ALPHA GET *->f STORE t", "MULTI;DEL t;RPUSH t 1;EXEC")]
    [InlineData(ExpiringField, "HPERSIST h FIELDS 2 f g", "MULTI;HPEXPIREAT h 35184372088832 FIELDS 1 f;HPERSIST h FIELDS 1 f;EXEC")]
    [InlineData(ExpiringField, "HINCRBY h f 1", "MULTI;HSET h f 2;HPEXPIREAT h 1700000000005 FIELDS 1 f;EXEC")]
    [InlineData(ExpiringField, "HINCRBY h g 1", "HINCRBY h g 1")]
    [InlineData(DeletedEntry, "XSETID s 3 MAXDELETEDID 2", "MULTI;XSETID s 5-0 MAXDELETEDID 2-0;XSETID s 3 MAXDELETEDID 2;EXEC")]
    [InlineData(DeletedEntry, "XSETID s 5", "XSETID s 5")]
    public void Only_edge_cases_are_rewritten_for_propagation(string before, string requests, string expected)
    {
        Run(before);
        Assert.Equal(expected, Run(requests));
    }

    [Fact]
    public void A_stream_whose_last_id_stays_below_a_deleted_one_is_propagated_whole()
    {
        Run(DeletedEntry + ";PEXPIRE s 5");
        Assert.Matches("(?s)^RESTORE s 1700000000005 .* REPLACE ABSTTL$", Run("XSETID s 3"));
    }

    [Theory]
    [InlineData(RedisVersion.Redis88, false, 9)]
    [InlineData(RedisVersion.Redis70, true, 0)]
    public void A_replica_limits_the_entries_read_only_if_its_master_does(RedisVersion version, bool isFromRedis8, long expected)
    {
        _node.Settings.RedisVersion = version;
        TestClient master = _node.Connect();
        master.Session.Kind = SessionKind.Master;
        master.Session.IsFromRedis8 = isFromRedis8;
        master.DoMany("XGROUP", "CREATE", "s", "g", "0", "MKSTREAM", "ENTRIESREAD", "9");
        Assert.Equal(expected, _node.Do("XINFO", "GROUPS", "s")[0][9].Integer);
    }

    /// <summary>Returns what the requests have propagated.</summary>
    private string Run(string requests)
    {
        foreach (string request in requests.Split(';'))
        {
            Assert.DoesNotContain("(error)", _node.Line(request), StringComparison.Ordinal);
        }

        return string.Join(';', _node.Propagated);
    }
}
