using AkkaKv.Commands;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Search;

/// <summary>Tests creating and dropping search indexes, and that the indexes reflect every change to the indexed keys.</summary>
public sealed class IndexCatalogTests : IDisposable
{
    private readonly TestNode _node = new();

    public IndexCatalogTests()
    {
        _node.Line("HSET d:1 t red n 1");
        _node.Line("FT.CREATE i PREFIX 1 d: SCHEMA t TAG n NUMERIC");
        _node.Line("HSET d:2 t red n 2");
        _node.Line("HSET other t red n 3");
        _ = _node.Propagated;
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("PING", "d:1 d:2")]
    [InlineData("HSET d:1 t blue", "d:2")]
    [InlineData("HDEL d:1 t", "d:2")]
    [InlineData("HGETDEL d:1 FIELDS 2 t n", "d:2")]
    [InlineData("DEL d:1", "d:2")]
    [InlineData("UNLINK d:1 d:2", "")]
    [InlineData("SET d:1 text", "d:2")]
    [InlineData("RENAME d:1 d:3", "d:2 d:3")]
    [InlineData("RENAME d:1 gone", "d:2")]
    [InlineData("RENAME other d:3", "d:1 d:2 d:3")]
    [InlineData("COPY other d:3", "d:1 d:2 d:3")]
    [InlineData("MOVE d:1 1", "d:2")]
    [InlineData("MOVE d:1 1;SELECT 1;MOVE d:1 0", "d:1 d:2")]
    [InlineData("SELECT 1;HSET d:3 t red;FLUSHDB", "d:1 d:2")]
    [InlineData("SELECT 1;HSET d:3 t red;SWAPDB 0 1", "d:3")]
    [InlineData("PEXPIRE d:1 -1", "d:2")]
    [InlineData("HPEXPIRE d:1 0 FIELDS 1 t", "d:2")]
    [InlineData("SADD s x;SORT s ALPHA STORE d:1", "d:2")]
    [InlineData("EVAL redis.call('hset','d:3','t','red') 0", "d:1 d:2 d:3")]
    public void A_search_sees_what_the_commands_before_it_did(string requests, string keys)
    {
        Array.ForEach(requests.Split(';'), request => _node.Line(request));
        Assert.Equal(keys, Red());
    }

    [Theory]
    [InlineData("PEXPIRE d:1 50")]
    [InlineData("HPEXPIRE d:1 50 FIELDS 1 t")]
    public void Expired_documents_are_not_found_before_or_after_their_removal(string request)
    {
        _node.Line(request);
        Assert.Equal("d:1 d:2", Red());
        _node.NowMs += 51;
        Assert.Equal("d:2", Red());
        _node.Advance(100);
        Assert.Equal("d:2", Red());
    }

    [Fact]
    public void A_transaction_finds_its_own_writes()
    {
        _node.Line("MULTI");
        _node.Line("HSET d:3 t red");
        _node.Line("FT.SEARCH i @t:{red} LIMIT 0 0");
        Assert.Equal(3, _node.Do("EXEC").Items[1].Items[0].Integer);
    }

    [Theory]
    [InlineData("FT.CREATE i SCHEMA t TAG", "Index already exists")]
    [InlineData("FT.SEARCH none *", "ERR none: no such index")]
    [InlineData("FT.INFO none", "Unknown index name")]
    [InlineData("FT.DROPINDEX none", "Unknown Index name")]
    [InlineData("FT.DROPINDEX i ALL", "Unknown argument")]
    [InlineData("FT.ALIASADD a none", "Unknown index name (or name is an alias itself)")]
    [InlineData("FT.ALIASADD i i", "Alias conflicts with an existing index name")]
    [InlineData("FT.ALIASDEL i", "Alias does not exist")]
    public void A_refused_command_changes_nothing(string request, string error)
    {
        Assert.Equal($"(error) {error}", _node.Line(request));
        Assert.Empty(_node.Propagated);
        Assert.Equal("d:1 d:2", Red());
    }

    [Fact]
    public void An_added_field_is_indexed_in_old_documents()
    {
        _node.Line("HSET d:1 more x");
        _node.Line("FT.ALTER i SCHEMA ADD more TAG");
        Assert.Equal("d:1", Keys("i", "@more:{x}"));
        Assert.Equal("d:1 d:2", Red());
    }

    [Fact]
    public void An_alias_follows_its_updates_and_goes_with_its_index()
    {
        _node.Line("FT.CREATE j PREFIX 1 other SCHEMA t TAG");
        _node.Line("FT.ALIASADD a i");
        Assert.Equal("(error) Alias already exists", _node.Line("FT.ALIASADD a j"));
        Assert.Equal("d:1 d:2", Keys("a", "*"));
        _node.Line("FT.ALIASUPDATE a j");
        Assert.Equal("other", Keys("a", "*"));
        _node.Line("FT.DROPINDEX j");
        Assert.Equal("(error) ERR a: no such index", _node.Line("FT.SEARCH a *"));
    }

    [Fact]
    public void Dropping_an_index_with_its_documents_propagates_the_deleted_keys()
    {
        _node.Line("SET d:text x");
        _ = _node.Propagated;
        _node.Line("FT.DROPINDEX i DD");
        Assert.Equal(["MULTI", "FT.DROPINDEX i", "UNLINK d:1", "UNLINK d:2", "EXEC"], _node.Propagated);
        Assert.Equal(2, _node.Do("DBSIZE").Integer);
    }

    [Theory]
    [InlineData("FLUSHALL")]
    [InlineData("FLUSHDB ASYNC")]
    public void A_flush_drops_the_indexes(string request)
    {
        _node.Line(request);
        Assert.Empty(_node.Do("FT._LIST").Items);
    }

    [Fact]
    public void Adopted_definitions_replace_the_others_and_report_their_errors()
    {
        using var source = new TestNode();
        source.Line("FT.CREATE j PREFIX 1 other SKIPINITIALSCAN SCHEMA t TAG");
        source.Line("FT.ALIASADD i j");
        byte[][] wrong = [.. "FT.CREATE k SCHEMA t NOTHING".Split(' ').Select(System.Text.Encoding.ASCII.GetBytes)];
        IReadOnlyList<string> problems = _node.Engine.Indexes.ReplaceDefinitions([.. source.Engine.Indexes.GetDefinitionRequests(), wrong]);
        Assert.StartsWith("k: ", Assert.Single(problems));
        Assert.Equal("other", Red());
    }

    [Theory]
    [InlineData("~d:*", "FT.SEARCH i *", true)]
    [InlineData("%R~d*", "FT.AGGREGATE i *", true)]
    [InlineData("~d:1*", "FT.SEARCH i *", false)]
    [InlineData("~d:", "FT.SEARCH i *", false)]
    [InlineData("~d[:*", "FT.SEARCH i *", false)]
    [InlineData("%W~d:*", "FT.SEARCH i *", false)]
    [InlineData("~other", "FT.INFO i", false)]
    [InlineData("~other", "FT.DROPINDEX i", false)]
    [InlineData("%R~d:*", "FT.DROPINDEX i DD", false)]
    [InlineData("~d:*", "FT.DROPINDEX i DD", true)]
    public void A_user_needs_the_right_to_all_keys_of_an_index(string keys, string request, bool isAllowed)
    {
        _node.Line($"ACL SETUSER u on nopass +@search {keys}");
        _node.Line("AUTH u x");
        Assert.Equal(!isAllowed, _node.Line(request).StartsWith("(error) NOPERM", StringComparison.Ordinal));
    }

    [Fact]
    public void Evicted_keys_leave_the_index_and_its_memory_counts()
    {
        long before = _node.Store.UsedMemory - _node.Store[0].UsedMemory;
        for (int i = 0; i < 5000; i++)
        {
            _node.Line($"HSET d:{i} t red,tag{i} n {i}");
        }

        Assert.True(_node.Store.UsedMemory - _node.Store[0].UsedMemory > before + 100_000);
        _node.Line("CONFIG SET maxmemory-policy allkeys-random maxmemory-eviction-tenacity 100");
        _node.Line($"CONFIG SET maxmemory {_node.Engine.MemoryLimit.CountedBytes - 200_000}");
        long found = _node.Do("FT.SEARCH", "i", "*", "LIMIT", "0", "0").Items[0].Integer;
        Assert.InRange(found, 2500, 4999);
        Assert.Equal(_node.Store[0].Count - (_node.Store[0].Find("other"u8).Exists ? 1 : 0), found);
    }

    [Fact]
    public void The_rows_of_an_open_cursor_count_towards_maxmemory()
    {
        _node.Line($"HSET d:2 text {new string('x', 100_000)}");
        long before = _node.Engine.MemoryLimit.CountedBytes;
        long cursor = _node.Do("FT.AGGREGATE i * LOAD 1 text WITHCURSOR COUNT 1".Split(' ')).Items[1].Integer;
        Assert.InRange(_node.Engine.MemoryLimit.CountedBytes - before, 100_000, 110_000);
        _node.Line($"FT.CURSOR DEL i {cursor}");
        Assert.InRange(_node.Engine.MemoryLimit.CountedBytes - before, -1000, 1000);
    }

    private string Red() => Keys("i", "@t:{red}");

    private string Keys(string index, string query) => string.Join(' ', _node.Do("FT.SEARCH", index, query, "NOCONTENT").Items.Skip(1).Select(key => key.Text));
}
