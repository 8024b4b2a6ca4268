using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Filters.FilterTestHelpers;

namespace AkkaKv.Tests.Commands.Filters;

/// <summary>Tests the cuckoo filter commands. Expected values attributed to Redis come from RedisBloom's documentation and tests.</summary>
public sealed class CuckooCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_filter_has_the_bytes_that_Redis_dumps()
    {
        _node.Line("CF.RESERVE f 8");
        Assert.Equal("[(integer) 0, (nil)]", _node.Line("CF.SCANDUMP f 0"));
        _node.Line("CF.ADD f item1");
        string header = Bytes("0100000000000000 0400000000000000 0000000000000000 0100000000000000 0200 1400 0100");
        Assert.Equal([("1", header), ("9", Bytes("0000000007000000"))], _node.Chunks("CF", "f"));
        Assert.Equal("[(integer) 0, (nil)]", _node.Line("CF.SCANDUMP f 9"));
    }

    [Theory]
    [InlineData("64 BUCKETSIZE 1", "bktsize:1 buckets:64 items:1000 deletes:0 filters:18 max_iterations:20 expansion:1")]
    [InlineData("64", "bktsize:2 buckets:32 items:1000 deletes:0 filters:17 max_iterations:20 expansion:1")]
    [InlineData("256 BUCKETSIZE 4 MAXITERATIONS 500", "bktsize:4 buckets:64 items:1000 deletes:0 filters:4 max_iterations:500 expansion:1")]
    [InlineData("64 EXPANSION 2", "bktsize:2 buckets:32 items:1000 deletes:0 filters:5 max_iterations:20 expansion:2")]
    [InlineData("64 EXPANSION 3 MAXITERATIONS 500", "bktsize:2 buckets:32 items:1000 deletes:0 filters:3 max_iterations:500 expansion:4")]
    public void A_filter_grows_as_in_Redis_and_misses_no_item(string parameters, string description)
    {
        _node.Line($"CF.RESERVE f {parameters}");
        Assert.Equal(1000, _node.Sum("CF.INSERT f ITEMS", Numbers(0, 1000)));
        Assert.Equal(description, _node.Do("CF.DEBUG", "f").Text);
        Assert.Equal(1000, _node.Sum("CF.MEXISTS f", Numbers(0, 1000)));
    }

    [Fact]
    public void A_filter_reaches_the_limit_of_expansions_at_the_same_item_as_in_Redis()
    {
        _node.Line("CF.RESERVE f 4");
        Assert.All(Numbers(0, 124), item => Assert.Equal("(integer) 1", _node.Line($"CF.ADD f {item}")));
        Assert.Equal("(error) Maximum expansions reached", _node.Line("CF.ADD f 2048"));
        _node.Line("CONFIG SET cf-max-expansions 33");
        Assert.Equal("(integer) 1", _node.Line("CF.ADD f 2048"));
    }

    [Fact]
    public void A_filter_that_does_not_grow_refuses_items_and_keeps_its_bytes()
    {
        _node.Line("CF.RESERVE f 4 EXPANSION 0");
        Assert.Equal(4, _node.Sum("CF.INSERT f ITEMS", Numbers(1, 4)));
        string digest = _node.DigestOf("f");
        Assert.Equal("[(integer) -1, (integer) -1]", _node.Line("CF.INSERT f ITEMS 5 6"));
        Assert.Equal("(error) Filter is full", _node.Line("CF.ADD f 7"));
        _node.Line("HELLO 3");
        Assert.Equal("[(false)]", _node.Line("CF.INSERT f ITEMS 5"));
        Assert.Equal("[(integer) 0, (integer) -1]", _node.Line("CF.INSERTNX f ITEMS 4 5"));
        Assert.Equal(digest, _node.DigestOf("f"));
    }

    [Fact]
    public void Items_are_counted_and_deleted_one_at_a_time()
    {
        _node.Line("CF.RESERVE f 1000");
        Assert.Equal(2, _node.Sum("CF.INSERT f ITEMS", ["a", "a"]));
        Assert.Equal("(integer) 0", _node.Line("CF.ADDNX f a"));
        Assert.Equal("(integer) 2", _node.Line("CF.COUNT f a"));
        Assert.Equal("(integer) 1", _node.Line("CF.DEL f a"));
        Assert.Equal("(integer) 1", _node.Line("CF.EXISTS f a"));
        Assert.Equal(
            "[Size, (integer) 1080, Number of buckets, (integer) 512, Number of filters, (integer) 1, Number of items inserted, (integer) 1, "
            + "Number of items deleted, (integer) 1, Bucket size, (integer) 2, Expansion rate, (integer) 1, Max iterations, (integer) 20]",
            _node.Line("CF.INFO f"));
        Assert.Equal("(integer) 1", _node.Line("CF.DEL f a"));
        Assert.Equal("(integer) 0", _node.Line("CF.EXISTS f a"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Deletions_free_layers_and_lose_no_other_item(int expansion)
    {
        _node.Line($"CF.RESERVE f 256 EXPANSION {expansion}");
        long emptyBytes = _node.Do("MEMORY", "USAGE", "f").Integer;
        _node.Sum("CF.INSERT f ITEMS", Numbers(0, 1500));
        Assert.All(Numbers(40, 1460), item => Assert.Equal("(integer) 1", _node.Line($"CF.DEL f {item}")));
        Assert.Equal(40, _node.Sum("CF.MEXISTS f", Numbers(0, 40)));
        Assert.Contains(" filters:1 ", _node.Line("CF.DEBUG f"), StringComparison.Ordinal);
        Assert.InRange(_node.Do("MEMORY", "USAGE", "f").Integer, emptyBytes, emptyBytes + 256);
    }

    [Fact]
    public void CF_COMPACT_moves_items_down_and_keeps_layers_that_still_have_some()
    {
        _node.Line("CF.RESERVE f 8");
        _node.Sum("CF.INSERT f ITEMS", Numbers(0, 100));
        Assert.All(Numbers(0, 3), item => _node.Line($"CF.DEL f {item}"));
        string digest = _node.DigestOf("f");
        Assert.Equal("OK", _node.Line("CF.COMPACT f"));
        Assert.NotEqual(digest, _node.DigestOf("f"));
        Assert.Contains("items:97 deletes:0", _node.Line("CF.DEBUG f"), StringComparison.Ordinal);
        Assert.Equal(97, _node.Sum("CF.MEXISTS f", Numbers(3, 97)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void False_positives_stay_below_what_the_bucket_size_allows(int bucketSize)
    {
        const int Absent = 50_000;
        _node.Line($"CF.RESERVE f 16384 BUCKETSIZE {bucketSize} EXPANSION 0");
        _node.Sum("CF.INSERT f ITEMS", Numbers(0, 14_000));
        double bound = 2.0 * bucketSize / 255;
        Assert.InRange((double)_node.Sum("CF.MEXISTS f", Numbers(1_000_000, Absent)) / Absent, bound / 2, bound);
    }

    [Fact]
    public void Settings_provide_the_defaults_for_omitted_parameters()
    {
        _node.Line("CONFIG SET cf-bucket-size 3 cf-initial-size 100 cf-max-iterations 7 cf-expansion-factor 2");
        _node.Line("CF.ADD f a");
        Assert.Equal("bktsize:3 buckets:64 items:1 deletes:0 filters:1 max_iterations:7 expansion:2", _node.Do("CF.DEBUG", "f").Text);
        _node.Line("CONFIG SET cf-initial-size 5");
        Assert.StartsWith("(error) Could not create filter", _node.Line("CF.ADD g a"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CF.EXISTS missing a", "(integer) 0")]
    [InlineData("CF.COUNT text a", "(integer) 0")]
    [InlineData("CF.ADD text a", "(error) WRONGTYPE")]
    [InlineData("CF.INFO missing", "(error) ERR not found")]
    [InlineData("CF.DEL text a", "(error) Not found")]
    [InlineData("CF.DEL f b", "(integer) 0")]
    [InlineData("CF.COMPACT missing", "(error) Cuckoo filter was not found")]
    [InlineData("CF.RESERVE f 10", "(error) ERR item exists")]
    [InlineData("CF.RESERVE n x", "(error) Bad capacity")]
    [InlineData("CF.RESERVE n 3", "(error) Capacity must be in the range [2 * BUCKETSIZE, 1073741824]")]
    [InlineData("CF.RESERVE n 10 BUCKETSIZE", "(error) ERR wrong number")]
    [InlineData("CF.RESERVE n 10 x BUCKETSIZE", "(error) Couldn't parse BUCKETSIZE")]
    [InlineData("CF.RESERVE n 1000 BUCKETSIZE 256", "(error) BUCKETSIZE: value must be in the range [1, 255]")]
    [InlineData("CF.RESERVE n 10 MAXITERATIONS 0", "(error) MAXITERATIONS: value must be in the range [1, 65535]")]
    [InlineData("CF.RESERVE n 10 EXPANSION -1", "(error) EXPANSION: value must be in the range [0, 32768]")]
    [InlineData("CF.RESERVE n 1073741824 BUCKETSIZE 255", "(error) ERR Insufficient memory to create filter")]
    [InlineData("CF.INSERT n NOCREATE ITEMS a", "(error) ERR not found")]
    [InlineData("CF.INSERT n CAPACITY 3 ITEMS a", "(error) Capacity must be in the range [cf-bucket-size * 2, 1073741824]")]
    [InlineData("CF.INSERT n NOCREATE CAPACITY", "(error) ERR wrong number")]
    [InlineData("CF.INSERTNX n NOCREATE ITEMS", "(error) ERR wrong number")]
    [InlineData("CF.INSERTNX n WHAT a", "(error) Unknown argument received")]
    [InlineData("CF.SCANDUMP f -1", "(error) Invalid position")]
    [InlineData("CF.LOADCHUNK f 0 a", "(error) Invalid position")]
    [InlineData("CF.LOADCHUNK f 1 a", "(error) ERR item exists")]
    [InlineData("CF.LOADCHUNK n 1 a", "(error) Invalid header")]
    [InlineData("CF.LOADCHUNK n 2 a", "(error) ERR not found")]
    [InlineData("CF.LOADCHUNK f -9223372036854775808 a", "(error) Couldn't load chunk!")]
    [InlineData("CF.LOADCHUNK f 4 abcd", "(error) Couldn't load chunk!")]
    [InlineData("CF.LOADCHUNK f 10 abcd", "(error) Couldn't load chunk!")]
    public void A_request_that_changes_nothing_is_answered_as_in_Redis(string request, string reply)
    {
        _node.Line("SET text x");
        _node.Line("CF.INSERT f CAPACITY 8 ITEMS a");
        _node.Replication.DropPropagated();
        Assert.StartsWith(reply, _node.Line(request), StringComparison.Ordinal);
        Assert.Empty(_node.Propagated);
        Assert.Equal("(integer) 2", _node.Line("DBSIZE"));
    }
}
