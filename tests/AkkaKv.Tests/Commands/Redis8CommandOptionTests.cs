using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Tests the options that Redis 8 and Valkey added to sorted set, geo and bitmap commands, and the replies that depend on <c>redis-version</c>.
/// </summary>
public sealed class Redis8CommandOptionTests
{
    [Theory]
    [InlineData("BITOP DIFF d x y", "SET d @")]
    [InlineData("BITOP DIFF1 d y x", "SET d @")]
    [InlineData("BITOP ANDOR d x y", "SET d !")]
    [InlineData("BITOP ONE d x y y", "SET d @")]
    [InlineData("BITOP ONE x missing", "DEL x")]
    [InlineData("BITOP ONE d missing")]
    [InlineData("BITOP AND d x y", "BITOP AND d x y")]
    [InlineData("ZUNIONSTORE d 2 z z WEIGHTS 1 0.5 AGGREGATE COUNT", "MULTI", "DEL d", "ZADD d 1.5 a 1.5 b", "EXEC")]
    [InlineData("ZINTERSTORE z 1 z AGGREGATE COUNT AGGREGATE MAX", "MULTI", "DEL z", "ZADD z 0.1 a 2 b", "EXEC")]
    [InlineData("ZINTERSTORE x 2 z missing AGGREGATE COUNT", "DEL x")]
    [InlineData("ZINTERSTORE d 2 z missing AGGREGATE COUNT")]
    [InlineData("GEOSEARCHSTORE d g BYPOLYGON 3 13 38 14 38 13 39", "MULTI", "DEL d", "ZADD d 3479099956230698 Palermo", "EXEC")]
    public void A_newer_option_is_propagated_as_its_result(string command, params string[] propagated)
    {
        using TestNode node = Prepared(RedisVersion.Redis70);
        _ = node.Propagated;
        node.Line(command);
        Assert.Equal(propagated, node.Propagated);
    }

    [Theory]
    [InlineData("ZRANK z b WITHSCORE", "1 2")]
    [InlineData("ZREVRANK z b WITHSCORE", "0 2")]
    [InlineData("ZINTER 2 z z AGGREGATE COUNT WITHSCORES", "a 2 b 2")]
    [InlineData("GEOSEARCH g BYPOLYGON 4 12 37 15.5 37 15.5 39 12 39 ASC", "Palermo Catania")]
    public void A_newer_option_is_served_at_the_default_version(string command, string items)
    {
        using TestNode node = Prepared(RedisVersion.Redis70);
        Assert.Equal(items,
            string.Join(' ', node.Do(command.Split(' ')).Items.Select(item => item.ToString().Replace("(integer) ", "", StringComparison.Ordinal).Trim('"'))));
    }

    [Theory]
    [InlineData("HSCAN h 0 NOVALUES MATCH f", "f")]
    [InlineData("ZSCAN z 0 NOSCORES MATCH b", "b")]
    public void A_scan_can_omit_values(string command, string name)
    {
        using TestNode node = Prepared(RedisVersion.Redis70);
        Assert.Equal(name, Assert.Single(node.Do(command.Split(' '))[1].Items).Text);
    }

    [Theory]
    [InlineData("ZSCORE z a", "0.10000000000000001", "0.1")]
    [InlineData("OBJECT ENCODING l", "quicklist", "listpack")]
    [InlineData("OBJECT ENCODING s", "hashtable", "listpack")]
    [InlineData("ZRANK z a bogus", "ERR wrong number of arguments for 'zrank' command", "ERR syntax error")]
    [InlineData("BITCOUNT l 0 x", "WRONGTYPE Operation against a key holding the wrong kind of value", "ERR value is not an integer or out of range")]
    public void The_version_selects_the_form_of_a_reply(string command, string asRedis7, string asRedis8)
    {
        using TestNode older = Prepared(RedisVersion.Redis70);
        using TestNode newer = Prepared(RedisVersion.Redis88);
        Assert.Equal(asRedis7, older.Do(command.Split(' ')).Text);
        Assert.Equal(asRedis8, newer.Do(command.Split(' ')).Text);
    }

    [Fact]
    public void A_replica_at_version_8_executes_commands_that_only_an_older_master_accepts()
    {
        using TestNode node = Prepared(RedisVersion.Redis88);
        node.Do("RPUSH", "n", "2", " 1", "2");
        TestClient master = node.Connect();
        master.Session.Kind = SessionKind.Master;
        master.DoMany("SORT", "n", "STORE", "sorted");
        master.DoMany("LREM", "sorted", "-9223372036854775808", "2");
        Assert.Equal(" 1", Assert.Single(node.Do("LRANGE", "sorted", "0", "-1").Items).Text);
    }

    private static TestNode Prepared(RedisVersion version)
    {
        TestNode node = new(new ServerSettings { RedisVersion = version });
        foreach (string line in (string[])["MSET x a y !", "ZADD z 0.1 a 2 b", "HSET h f v", "RPUSH l a", "SADD s a",
            "GEOADD g 13.361389 38.115556 Palermo 15.087269 37.502669 Catania"])
        {
            node.Line(line);
        }

        return node;
    }
}
