using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Memory;

/// <summary>EVICTION PROTECT at one server: no policy evicts a protected key, and every other key can still be evicted.</summary>
public sealed class ProtectedKeyTests : IDisposable
{
    private static readonly string Value = new('x', 500);

    private readonly TestNode _node = new();

    public static TheoryData<string, string> PoliciesAndRules
    {
        get
        {
            TheoryData<string, string> cases = [];
            foreach (EvictionPolicy policy in EvictionPolicy.All.Where(policy => policy != EvictionPolicy.NoEviction))
            {
                cases.Add(policy.Name, "PREFIX job:");
                cases.Add(policy.Name, "DB 1");
            }

            return cases;
        }
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [MemberData(nameof(PoliciesAndRules))]
    public void Jobs_outlast_a_cache_and_fill_the_memory_until_they_expire(string policy, string rule)
    {
        Order($"CONFIG SET maxmemory-policy {policy}", "SELECT 1");
        Fill("job:", 500, seconds: 1_000);
        Order($"EVICTION PROTECT {rule}", $"CONFIG SET maxmemory {_node.Engine.MemoryLimit.CountedBytes + 200_000}");
        _node.Advance(5_000);

        Order(rule == "DB 1" ? "SELECT 0" : "SELECT 1");
        Fill("page:", 5_000, seconds: 5_000);
        Assert.Equal(500, KeysOf(1).Count(key => key.StartsWith("job:", StringComparison.Ordinal)));
        Assert.InRange(InfoField("evictable_keys"), 100, 400);

        Order("SELECT 1");
        int jobs = 500;
        while (jobs < 2_000 && _node.Ask("SET", $"job:{jobs}", Value, "EX", "900") == "OK")
        {
            jobs++;
        }

        Assert.StartsWith("(error) OOM", _node.Ask("SET", "page:more", Value, "EX", "900"), StringComparison.Ordinal);
        Assert.Equal((jobs, 0, 0), (_node.Store[1].Count, _node.Store[0].Count, InfoField("evictable_keys")));
        Assert.False(_node.Engine.EvictableKeys.CanFreeMostMemory);

        _node.Advance(1_001_000);
        Order("SET page:more x");
        Assert.Equal(0, _node.Do("EXISTS", "job:0", "job:500").Integer);
    }

    [Theory]
    [InlineData("allkeys-lru", "EVICTION PROTECT PREFIX old:")]
    [InlineData("allkeys-lfu", "EVICTION PROTECT DB 0")]
    [InlineData("allkeys-lru", "SWAPDB 0 1")]
    public void A_key_that_was_a_candidate_before_it_became_protected_stays(string policy, string change)
    {
        Order($"CONFIG SET maxmemory-policy {policy}", "EVICTION PROTECT DB 2");
        Fill("old:", 200, seconds: 5_000);
        Order($"CONFIG SET maxmemory {_node.Engine.MemoryLimit.CountedBytes - 20_000}", "PING");
        long kept = _node.Store[0].Count;

        Order("CONFIG SET maxmemory 0", "EVICTION PROTECT DB 1", change, "SELECT 3");
        Fill("new:", 200, seconds: 5_000);
        EvictAll();

        Assert.InRange(kept, 100, 199);
        Assert.Equal((kept, 0), (_node.Store[0].Count + _node.Store[1].Count, _node.Store[3].Count));
    }

    [Fact]
    public void The_TTL_policy_prefers_the_unprotected_keys_that_expire_first()
    {
        Order("CONFIG SET maxmemory-policy volatile-ttl", "EVICTION PROTECT PREFIX job:");
        Fill("job:", 1_000, seconds: 10);
        Fill("soon:", 500, seconds: 100);
        Fill("late:", 500, seconds: 1_000);

        Order($"CONFIG SET maxmemory {_node.Engine.MemoryLimit.CountedBytes - 100_000}", "PING");

        Assert.InRange(KeysOf(0).Count(key => key[0] == 's'), 250, 400);
        Assert.InRange(KeysOf(0).Count(key => key[0] == 'l'), 495, 500);
    }

    [Fact]
    public void The_last_unprotected_key_is_found_among_many_protected_ones()
    {
        Order("CONFIG SET maxmemory-policy allkeys-random");
        Fill("job:", 20_000, seconds: 100);
        Order("SET page x", "EVICTION PROTECT PREFIX job:");

        EvictAll();

        Assert.Equal((20_000, 1), (_node.Store[0].Count, InfoField("evicted_keys")));
    }

    [Theory]
    [InlineData("allkeys-lru", 1)]
    [InlineData("volatile-random", 2)]
    [InlineData("volatile-ttl", 3)]
    public void After_random_changes_exactly_the_unprotected_keys_are_evicted(string policy, int seed)
    {
        string[] commands =
        [
            "SET K v", "SET K V", "SET K v EX 9000", "SET K V KEEPTTL", "APPEND K V", "RPUSH K V", "HSET K V V", "SADD K 1 V", "EXPIRE K 9000", "PERSIST K",
            "PEXPIRE K 5", "DEL K", "RENAME K K", "RENAME K K", "MOVE K D", "COPY K K DB D REPLACE", "SUNIONSTORE K K K", "SELECT D",
        ];
        string[] rare = ["SWAPDB D D", "SWAPDB D D", "FLUSHDB", "EVICTION UNPROTECT PREFIX other", "EVICTION PROTECT PREFIX other"];
        var random = new Random(seed);
        Order($"CONFIG SET maxmemory-policy {policy}", "EVICTION PROTECT PREFIX job: DB 2");
        for (int round = 0; round < 10; round++)
        {
            for (int step = 1; step <= 5_000; step++)
            {
                string[] choices = step % 900 == 0 ? rare : commands;
                _node.Do([.. choices[random.Next(choices.Length)].Split(' ').Select(word => word switch
                {
                    "K" => $"{(random.Next(2) == 0 ? "job:" : "page:")}{random.Next(600)}",
                    "V" => new string('v', random.Next(300)),
                    "D" => $"{random.Next(3)}",
                    _ => word,
                })]);
                if (step % 250 == 0)
                {
                    int budget = 2_000;
                    _node.Store[random.Next(3)].Compact(ref budget);
                    _node.Advance(100);
                }
            }

            _node.Advance(1_000);
            string[][] kept = [.. Enumerable.Range(0, 3).Select(database => KeysOf(database).Where(key => Stays(database, key)).ToArray())];
            EvictAll();
            Assert.Equal(kept, Enumerable.Range(0, 3).Select(database => KeysOf(database).ToArray()));
            Order("CONFIG SET maxmemory 0");
        }

        bool Stays(int database, string key) => database == 2 || key[0] == 'j'
            || (policy[0] == 'v' && _node.Store[database].Find(Encoding.ASCII.GetBytes(key)).ExpireAtMs == Database.NoExpiry);
    }

    [Fact]
    public void The_index_is_freed_with_the_last_prefix()
    {
        Order("CONFIG SET maxmemory-policy allkeys-lru");
        Fill("page:", 5_000, seconds: 100);
        long before = _node.Store.UsedMemory;

        Order("EVICTION PROTECT PREFIX job:");
        _node.Advance(1_000);
        Assert.InRange(_node.Store.UsedMemory - before, 5_000 * 7, 5_000 * 20);
        Assert.True(_node.Engine.EvictableKeys.CanFreeMostMemory);

        Order("EVICTION UNPROTECT PREFIX job:");
        _node.Advance(1_000);
        Assert.Equal(before, _node.Store.UsedMemory);
        Assert.DoesNotContain("evictable", _node.Do("INFO", "memory").Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Rules_are_added_and_removed_one_by_one_and_are_the_setting()
    {
        Order("EVICTION PROTECT PREFIX b db 3", "EVICTION PROTECT prefix a{ DB 3 DB 1", "EVICTION UNPROTECT DB 1 PREFIX absent");

        Assert.Equal("prefix a{ prefix b db 3", _node.Do("CONFIG", "GET", "maxmemory-protected")[1].Text);
        Assert.Equal(["a{", "b"], _node.Do("EVICTION", "LIST")[1].Items.Select(prefix => prefix.Text));
        Assert.Equal(3, Assert.Single(_node.Do("EVICTION", "LIST")[3].Items).Integer);
    }

    [Theory]
    [InlineData("PREFIX", "", "printable ASCII")]
    [InlineData("PREFIX", "two words", "without spaces")]
    [InlineData("PREFIX", "é", "printable ASCII")]
    [InlineData("DB", "-1", "a number from 0")]
    [InlineData("DB", "16", "out of range")]
    [InlineData("KEY", "a", "expected rules")]
    public void A_wrong_rule_changes_nothing(string kind, string name, string error)
    {
        Assert.Contains(error, _node.Ask("EVICTION", "PROTECT", "DB", "1", kind, name), StringComparison.Ordinal);
        Assert.Equal(0, _node.Settings.MaxMemoryProtected.Count);
    }

    [Fact]
    public void The_number_of_rules_is_limited()
    {
        Order([.. Enumerable.Range(0, EvictionProtection.RulesMax).Select(number => $"EVICTION PROTECT PREFIX {number}:")]);

        Assert.Contains("at most 128", _node.Line("EVICTION PROTECT DB 1"), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_an_administrator_changes_the_rules()
    {
        Order("ACL SETUSER app on nopass ~* +@all -@admin", "AUTH app any");

        Assert.All((string[])["PROTECT", "UNPROTECT"], verb => Assert.Contains("NOPERM", _node.Line($"EVICTION {verb} DB 1"), StringComparison.Ordinal));
    }

    [Fact]
    public void A_server_that_cannot_save_the_rules_says_so()
    {
        _node.Server.Refusal = "ERR The server is running without a config file";

        Assert.EndsWith("only until this server restarts", _node.Line("EVICTION PROTECT DB 1"), StringComparison.Ordinal);
    }

    private void Order(params string[] lines) => Assert.All(lines, line => Assert.DoesNotContain("(error)", _node.Line(line), StringComparison.Ordinal));

    private void EvictAll() => Order("CONFIG SET maxmemory-eviction-tenacity 100 maxmemory 1", "PING");

    private void Fill(string prefix, int count, int seconds)
    {
        for (int i = 0; i < count; i++)
        {
            Assert.Equal("OK", _node.Ask("SET", prefix + i, Value, "EX", $"{seconds}"));
        }
    }

    private List<string> KeysOf(int database)
    {
        (List<string> keys, ulong cursor) = ([], 0);
        do
        {
            cursor = _node.Store[database].Scan(
                cursor, ref keys, static (ref List<string> found, KeyValueEntry entry) => found.Add(Encoding.ASCII.GetString(entry.Key)));
        }
        while (cursor != 0);
        return [.. keys.Distinct().Order(StringComparer.Ordinal)];
    }

    private long InfoField(string name) => long.Parse(
        _node.Do("INFO", "everything").Text.Split("\r\n").Single(line => line.StartsWith(name + ":", StringComparison.Ordinal))[(name.Length + 1)..],
        CultureInfo.InvariantCulture);
}
