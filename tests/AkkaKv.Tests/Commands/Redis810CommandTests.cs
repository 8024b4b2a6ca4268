using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Sessions;
using AkkaKv.Persistence;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>The commands of Redis 8.10 and 8.12. No such server is at hand, so the tests compare them with older commands and with models.</summary>
public sealed class Redis810CommandTests : IDisposable
{
    private const string WrongType = "WRONGTYPE Operation against a key holding the wrong kind of value";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("LMOVEM l m LEFT RIGHT", "[1]", "LRANGE m 0 -1", "[x, 1]")]
    [InlineData("LMOVEM l m LEFT LEFT COUNT 2 OBO", "[2, 1]", "LRANGE m 0 -1", "[2, 1, x]")]
    [InlineData("LMOVEM l m LEFT LEFT COUNT 2 BULK", "[1, 2]", "LRANGE m 0 -1", "[1, 2, x]")]
    [InlineData("LMOVEM l m right right count 9223372036854775807 obo", "[3, 2, 1]", "EXISTS l", "0")]
    [InlineData("LMOVEM l l LEFT LEFT EXACTLY 2 OBO", "[2, 1]", "LRANGE l 0 -1", "[2, 1, 3]")]
    [InlineData("LMOVEM l new LEFT LEFT EXACTLY 4 BULK", "(nil)", "EXISTS new", "0")]
    [InlineData("LMOVEM l z LEFT LEFT", WrongType, "LLEN l", "3")]
    [InlineData("LMOVEM l m LEFT LEFT COUNT 0 OBO", "ERR count should be greater than 0", "LLEN l", "3")]
    [InlineData("LMOVEM l m LEFT LEFT COUNT 2", "ERR syntax error", "LLEN l", "3")]
    [InlineData("BLMOVEM l m LEFT UP 0", "ERR syntax error", "LLEN l", "3")]
    [InlineData("BLMOVEM l m LEFT LEFT -1", "ERR timeout is negative", "LLEN l", "3")]
    [InlineData("ZMOVE z y MIN", "[[a, 1]]", "ZRANGE y 0 -1", "[a, b]")]
    [InlineData("ZMOVE z y MAX COUNT 2", "[[c, inf], [b, 2.5]]", "ZSCORE y b", "2.5")]
    [InlineData("ZMOVE z new BYSCORE -inf +inf", "[[a, 1], [b, 2.5], [c, inf]]", "EXISTS z", "0")]
    [InlineData("ZMOVE z y BYSCORE (1 +inf COUNT 1", "[[b, 2.5]]", "ZRANGE z 0 -1", "[a, c]")]
    [InlineData("ZMOVE z new BYSCORE 4 3", "(nil)", "EXISTS new", "0")]
    [InlineData("ZMOVE z z MIN", "(nil)", "ZCARD z", "3")]
    [InlineData("ZMOVE z l MIN", WrongType, "ZCARD z", "3")]
    [InlineData("ZMOVE z y BYSCORE x 1", "ERR min or max is not a float", "ZCARD z", "3")]
    [InlineData("BZMOVE z y BYSCORE 0 1", "ERR syntax error", "ZCARD z", "3")]
    [InlineData("ZMOVEMEMBER z y MEMBERS 4 c none c b", "[[c, inf], [b, 2.5]]", "ZRANGE z 0 -1", "[a]")]
    [InlineData("ZMOVEMEMBER z y NX MEMBERS 2 a b", "[[a, 1]]", "ZSCORE y b", "7")]
    [InlineData("ZMOVEMEMBER z y MEMBERS 2 a b XX", "[[b, 2.5]]", "ZRANGE z 0 -1", "[a, c]")]
    [InlineData("ZMOVEMEMBER z new XX MEMBERS 1 a", "(nil)", "EXISTS new", "0")]
    [InlineData("ZMOVEMEMBER z y NX XX MEMBERS 1 a", "ERR XX and NX options at the same time are not compatible", "ZCARD z", "3")]
    [InlineData("ZMOVEMEMBER z y MEMBERS 2 a", "ERR nummembers must be greater than 0 and match the number of members", "ZCARD z", "3")]
    public void A_move_replies_with_what_it_has_moved(string move, string reply, string read, string result)
    {
        Run(_node, "RPUSH l 1 2 3 | RPUSH m x | ZADD z 1 a 2.5 b inf c | ZADD y 7 b");
        Assert.Equal((reply, result), (Run(_node, move), Run(_node, read)));
    }

    [Theory]
    [InlineData(1, 6)]
    [InlineData(2, 1500)]
    [Trait("Suite", "Slow")]
    public void Random_list_moves_equal_pops_and_pushes_of_a_model_also_at_a_replica(int seed, int lengthMax)
    {
        var (random, lists) = (new Random(seed), new Dictionary<string, List<string>> { ["a"] = [], ["b"] = [] });
        using var replica = new TestNode();
        for (var step = 0; step < 200; step++)
        {
            var (source, target, from, to) = (Pick(random, "a b"), Pick(random, "a b"), Pick(random, "LEFT RIGHT"), Pick(random, "LEFT RIGHT"));
            var (selector, count, order) = (Pick(random, "COUNT EXACTLY"), random.Next(1, lengthMax), Pick(random, "OBO BULK"));
            if (lists[source].Count == 0)
            {
                lists[source] = [.. Enumerable.Range(0, random.Next(1, lengthMax)).Select(index => index % 2 == 0 ? $"{index}" : $"e{step}-{index}")];
                Run(_node, $"RPUSH {source} {string.Join(' ', lists[source])} | EXPIRE {source} 100");
            }

            var length = selector == "EXACTLY" && count > lists[source].Count ? 0 : Math.Min(count, lists[source].Count);
            var first = from == "LEFT" ? 0 : lists[source].Count - length;
            var moved = lists[source].GetRange(first, length);
            lists[source].RemoveRange(first, length);
            moved.Reverse(0, order == "OBO" && from == to ? length : 0);
            lists[target].InsertRange(to == "LEFT" ? 0 : lists[target].Count, moved);

            Assert.Equal(length == 0 ? "(nil)" : Show(moved), Run(_node, $"LMOVEM {source} {target} {from} {to} {selector} {count} {order}"));
            Assert.Equal($"{Show(lists["a"])} {Show(lists["b"])}", Run(_node, "LRANGE a 0 -1 | LRANGE b 0 -1"));
            AssertReplicates(replica, "LPOP RPOP LPUSH RPUSH PEXPIREAT");
        }
    }

    [Theory]
    [InlineData(1, 6)]
    [InlineData(2, 2000)]
    [Trait("Suite", "Slow")]
    public void Random_sorted_set_moves_take_what_a_read_selects_also_at_a_replica(int seed, int lengthMax)
    {
        var random = new Random(seed);
        using var replica = new TestNode();
        for (var step = 0; step < 60; step++)
        {
            var (source, target) = step % 2 == 0 ? ("a", "b") : ("b", "a");
            Run(_node, $"ZADD {source} " + string.Join(' ', Enumerable.Range(0, lengthMax).Select(_ => $"{random.Next(99)}.1 {random.Next(2 * lengthMax)}")));
            var (count, min) = (random.Next(1, lengthMax), random.Next(60));
            var (move, read) = random.Next(3) switch
            {
                0 => ("MIN", $"0 {count - 1}"),
                1 => ("MAX", $"0 {count - 1} REV"),
                _ => ($"BYSCORE {min} 90", $"{min} 90 BYSCORE LIMIT 0 {count}"),
            };
            var pairs = _node.Do($"ZRANGE {source} {read} WITHSCORES".Split(' ')).Items.Select(item => item.Text).Chunk(2).ToList();
            var request = step % 3 > 0 || pairs.Count == 0
                ? $"ZMOVE {source} {target} {move} COUNT {count}"
                : $"ZMOVEMEMBER {source} {target} MEMBERS {pairs.Count} {string.Join(' ', pairs.Select(pair => pair[0]))}";

            Assert.Equal(pairs.Count == 0 ? "(nil)" : Show(pairs.Select(Show)), Run(_node, request));
            Assert.All(pairs, pair => Assert.Equal($"(nil) {pair[1]}", Run(_node, $"ZSCORE {source} {pair[0]} | ZSCORE {target} {pair[0]}")));
            AssertReplicates(replica, "ZADD ZREM");
        }
    }

    [Theory]
    [InlineData(RedisVersion.Redis70)]
    [InlineData(RedisVersion.Redis88)]
    public void A_blocked_move_waits_for_enough_elements_and_lets_other_clients_pass(RedisVersion version)
    {
        using var node = new TestNode(new ServerSettings { RedisVersion = version });
        var (exact, any) = (Waiting(node, "BLMOVEM l m LEFT RIGHT 0 EXACTLY 3 BULK"), Waiting(node, "BLMOVEM l m LEFT RIGHT 0 COUNT 5 OBO"));
        var (sorted, late) = (Waiting(node, "BZMOVE z y MAX 0 COUNT 2"), Waiting(node, "BZMOVE none y MIN 1"));
        Run(node, "RPUSH l a | RPUSH l b c");
        Assert.Equal(("", "[a]"), (Heard(exact), Heard(any)));
        Run(node, "RPUSH l d e | ZADD z 1 a 2 b 3 c");
        node.Advance(1_100);

        Assert.Equal(("[b, c, d]", "[[c, 3], [b, 2]]", "(nil)"), (Heard(exact), Heard(sorted), Heard(late)));
        Assert.Equal(
            ["RPUSH l a", "LPOP l 1", "RPUSH m a", "RPUSH l b c", "RPUSH l d e", "LPOP l 3", "RPUSH m b c d",
                "ZADD z 1 a 2 b 3 c", "ZADD y 3 c 2 b", "ZREM z b c"],
            node.Propagated.Where(command => command is not ("MULTI" or "EXEC")));
        Assert.Equal("OK QUEUED QUEUED [(nil), (nil)]", Run(node, "MULTI | BLMOVEM l m LEFT LEFT 0 EXACTLY 2 OBO | BZMOVE none y MIN 0 | EXEC"));
    }

    [Fact]
    public void Counts_of_random_sets_are_the_sizes_of_SUNION_and_SDIFF()
    {
        var random = new Random(1);
        for (var step = 0; step < 200; step++)
        {
            var (key, prefix) = (Pick(random, "a b c"), Pick(random, "1 m"));
            Run(_node, $"DEL {key} | SADD {key} " + string.Join(' ', Enumerable.Range(0, random.Next(1, 300)).Select(_ => prefix + random.Next(400))));
            string[] keys = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => Pick(random, "a b c none"))];
            var (command, limit) = (Pick(random, "SUNION SDIFF"), random.Next(2) * random.Next(400));
            var size = _node.Do([command, .. keys]).Items.Count;
            Assert.Equal(limit == 0 ? size : Math.Min(size, limit), _node.Do([command + "CARD", $"{keys.Length}", .. keys, "LIMIT", $"{limit}"]).Integer);
        }
    }

    [Theory]
    [InlineData("SUNIONCARD 2 a b APPROX LIMIT 9", "3")]
    [InlineData("SDIFFCARD 2 a b APPROX", "ERR syntax error")]
    [InlineData("SUNIONCARD 1 a LIMIT", "ERR syntax error")]
    [InlineData("SUNIONCARD 1 a LIMIT -1", "ERR LIMIT can't be negative")]
    [InlineData("SDIFFCARD 0 a", "ERR numkeys should be greater than 0")]
    [InlineData("SDIFFCARD 3 a b", "ERR Number of keys can't be greater than number of args")]
    [InlineData("SDIFFCARD 2 none text", WrongType)]
    public void A_count_of_sets_checks_its_arguments(string request, string reply)
    {
        Run(_node, "SADD a 1 2 | SADD b 2 3 | SET text x");
        Assert.Equal(reply, Run(_node, request));
    }

    [Fact]
    public void An_import_replaces_the_hash_and_its_expiry_also_at_a_replica()
    {
        using var replica = new TestNode();
        Run(_node, "HSET h old 1 | EXPIRE h 100 | HIMPORT PREPARE f name id b");
        Assert.Equal("OK [b, 3, id, 2, name, 1] -1", Run(_node, "HIMPORT SET h f 1 2 3 | HGETALL h | TTL h"));
        AssertReplicates(replica, "HSET PEXPIREAT DEL");
    }

    [Theory]
    [InlineData("HIMPORT SET h F 1 2", "ERR no such fieldset")]
    [InlineData("HIMPORT SET h f 1", "ERR value count does not match fieldset field count")]
    [InlineData("SET h x | HIMPORT SET h f 1 2", "OK " + WrongType)]
    [InlineData("HIMPORT PREPARE f c d c | HIMPORT SET h f 1 2", "ERR duplicate field name in fieldset OK")]
    [InlineData("HIMPORT PREPARE f c | HIMPORT SET h f 1 | HKEYS h", "OK OK [c]")]
    [InlineData("HIMPORT DISCARD f | HIMPORT DISCARD f | HIMPORT SET h f 1 2", "1 0 ERR no such fieldset")]
    [InlineData("HIMPORT PREPARE g c | HIMPORT DISCARDALL | HIMPORT DISCARDALL", "OK 2 0")]
    [InlineData("RESET | HIMPORT SET h f 1 2", "RESET ERR no such fieldset")]
    [InlineData("ACL SETUSER u on nopass %W~h +@hash | AUTH u any | HIMPORT SET h f GET GET", "OK OK OK")]
    public void A_fieldset_belongs_to_its_connection_until_it_is_replaced_or_discarded(string requests, string replies)
    {
        Run(_node, "HIMPORT PREPARE f a b");
        Assert.Equal("(error) ERR no such fieldset", _node.Connect().Line("HIMPORT SET h f 1 2"));
        Assert.Equal(replies, Run(_node, requests));
    }

    [Fact]
    public void Fieldsets_count_as_their_clients_memory()
    {
        Run(_node, "PING");
        long before = _node.Engine.Sessions.Bytes;
        Run(_node, $"HIMPORT PREPARE f a | HIMPORT PREPARE f {new string('x', 100_000)}");
        Assert.InRange(_node.Engine.Sessions.Bytes - before, 100_000, 101_000);
        Run(_node, "HIMPORT DISCARD f");
        Assert.Equal(before, _node.Engine.Sessions.Bytes);
    }

    [Theory]
    [InlineData("LMOVEM l m LEFT RIGHT COUNT 2 BULK", "new m, rpush m, lpop l, del l")]
    [InlineData("ZMOVE z y MIN", "new y, zadd y, zrem z, del z")]
    [InlineData("ZMOVEMEMBER z y MEMBERS 1 a", "new y, zadd y, zrem z, del z")]
    [InlineData("HIMPORT SET h f 1 | HIMPORT SET h f 2", "new h, hset h, overwritten h, hset h")]
    [InlineData("ZMOVE z y BYSCORE 5 6", "")]
    public void A_write_publishes_the_events_of_its_effects(string request, string events)
    {
        Run(_node, "RPUSH l 1 2 | ZADD z 1 a | HIMPORT PREPARE f a | CONFIG SET notify-keyspace-events EAno");
        var listener = _node.Connect();
        listener.DoMany("PSUBSCRIBE", "__keyevent@0__:*");
        Run(_node, request);
        Assert.Equal(events, string.Join(", ", listener.Received().Select(message => $"{message[2].Text.Split(':')[1]} {message[3].Text}")));
    }

    private static string Pick(Random random, string words) => random.GetItems<string>(words.Split(' '), 1)[0];

    private static string Show(IEnumerable<string> elements) => $"[{string.Join(", ", elements)}]";

    private static string Plain(string reply) => reply.Replace("\"", "").Replace("(integer) ", "").Replace("(error) ", "");

    private static string Run(TestNode node, string requests) => string.Join(' ', requests.Split(" | ").Select(request => Plain(node.Line(request))));

    private static string Heard(TestClient client) => Plain(string.Concat(client.ReceivedText()));

    private static TestClient Waiting(TestNode node, string request)
    {
        var client = node.Connect();
        Assert.Empty(client.DoMany(request.Split(' ')));
        Assert.Equal(ExecutionResult.Blocked, client.LastResult);
        return client;
    }

    private void AssertReplicates(TestNode replica, string allowedCommands)
    {
        replica.Client.Session.Kind = SessionKind.Master;
        foreach (var words in _node.Propagated.Select(command => command.Split(' ')))
        {
            Assert.Contains(words[0], $"MULTI EXEC {allowedCommands}".Split(' '));
            replica.Client.DoMany(words);
        }

        Assert.Equal(DataDigest.Of(_node.Store), DataDigest.Of(replica.Store));
    }
}
