using AkkaKv.Modules.BloomFilters;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Filters.FilterTestHelpers;

namespace AkkaKv.Tests.Commands.Filters;

/// <summary>Tests the Bloom filter commands. Expected values attributed to Redis come from RedisBloom's documentation and tests.</summary>
public sealed class BloomCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_filter_has_the_bytes_that_Redis_dumps()
    {
        _node.Line("BF.RESERVE f 0.1 10");
        _node.Line("BF.ADD f item1");
        string header = Bytes("0100000000000000 01000000 05000000 02000000")
            + Bytes("0800000000000000 4000000000000000 0100000000000000 9a9999999999a93f 4af7d49edef01840 05000000 0a00000000000000 00");
        Assert.Equal([("1", header), ("9", Bytes("0108008000042000"))], _node.Chunks("BF", "f"));
        Assert.Equal("[(integer) 0, \"\"]", _node.Line("BF.SCANDUMP f 9"));
    }

    [Fact]
    public void A_filter_scales_and_gives_false_positives_as_in_Redis()
    {
        _node.Line("BF.RESERVE f 0.001 100");
        Assert.Equal(3997, _node.Sum("BF.MADD f", Numbers(0, 4000)));
        Assert.Equal(
            [
                "size:3997",
                "bytes:200 bits:1600 hashes:11 hashwidth:64 capacity:100 size:100 ratio:0.0005",
                "bytes:432 bits:3456 hashes:12 hashwidth:64 capacity:200 size:200 ratio:0.00025",
                "bytes:936 bits:7488 hashes:13 hashwidth:64 capacity:400 size:400 ratio:0.000125",
                "bytes:2016 bits:16128 hashes:14 hashwidth:64 capacity:800 size:800 ratio:6.25e-05",
                "bytes:4320 bits:34560 hashes:15 hashwidth:64 capacity:1600 size:1600 ratio:3.125e-05",
                "bytes:9216 bits:73728 hashes:16 hashwidth:64 capacity:3200 size:897 ratio:1.5625e-05",
            ],
            _node.Do("BF.DEBUG", "f").Items.Select(line => line.Text));
        Assert.Equal("(integer) 3997", _node.Line("BF.CARD f"));
        Assert.Equal("[(integer) 6300]", _node.Line("BF.INFO f capacity"));
    }

    [Theory]
    [InlineData(1, 23)]
    [InlineData(2, 5)]
    [InlineData(4, 4)]
    public void The_expansion_gives_as_many_layers_as_in_Redis(int expansion, int layers)
    {
        _node.Line($"BF.RESERVE f 0.01 4 EXPANSION {expansion}");
        _node.Sum("BF.MADD f", Numbers(0, 100));
        Assert.Equal($"[(integer) {layers}]", _node.Line("BF.INFO f FILTERS"));
    }

    [Theory]
    [InlineData(0.1, "1000 NONSCALING")]
    [InlineData(0.01, "20000 NONSCALING")]
    [InlineData(0.01, "1000")]
    [InlineData(0.001, "20000")]
    public void No_item_is_missed_and_false_positives_are_as_rare_as_was_asked_for(double rate, string parameters)
    {
        const int Absent = 50_000;
        string[] items = Numbers(0, rate < 0.1 ? 20_000 : 1000);
        _node.Line(FormattableString.Invariant($"BF.RESERVE f {rate} {parameters}"));
        _node.Sum("BF.MADD f", items);
        Assert.Equal(items.Length, _node.Sum("BF.MEXISTS f", items));

        // A full Bloom filter that does not scale has exactly the configured error rate, so the count of false positives scatters around it.
        Assert.InRange((double)_node.Sum("BF.MEXISTS f", Numbers(1_000_000, Absent)) / Absent, rate / 4, rate * 1.15);
    }

    [Fact]
    public void The_division_free_probe_position_equals_the_hash_modulo_the_bit_count()
    {
        Random random = new(1);
        foreach (ulong bits in (ulong[])[1, 2, 64, 1088, 791_040, 1UL << 33, 12_884_901_824])
        {
            BloomLayerBitAccessor probes = new(new BloomLayer { Bits = bits });
            ulong lastMultiple = ulong.MaxValue / bits * bits;
            IEnumerable<ulong> drawn = Enumerable.Range(0, 1000).Select(_ => (ulong)random.NextInt64(long.MinValue, long.MaxValue));
            ulong[] hashes = [0, bits - 1, bits, lastMultiple - 1, lastMultiple, ulong.MaxValue, .. drawn];
            Assert.Equal(hashes.Select(hash => hash % bits), hashes.Select(probes.PositionOf));
        }
    }

    [Fact]
    public void A_non_scaling_filter_ends_the_reply_at_the_first_item_that_does_not_fit()
    {
        Assert.Equal(3, _node.Sum("BF.INSERT f CAPACITY 3 NONSCALING ITEMS", ["a", "b", "c"]));
        Assert.Equal("[(integer) 0, (error) ERR non scaling filter is full]", _node.Line("BF.MADD f a d b"));
        Assert.Equal("(error) ERR non scaling filter is full", _node.Line("BF.ADD f d"));
        Assert.Equal("[Capacity, (integer) 3, Size, (integer) 104, Number of filters, (integer) 1, Number of items inserted, (integer) 3, Expansion rate, "
            + "(nil)]", _node.Line("BF.INFO f"));
    }

    [Fact]
    public void RESP3_has_booleans_and_maps()
    {
        _node.Line("HELLO 3");
        Assert.Equal("(true)", _node.Line("BF.ADD f a"));
        Assert.Equal("[(false), (true)]", _node.Line("BF.MADD f a b"));
        Assert.Equal("[(true), (false)]", _node.Line("BF.MEXISTS f a c"));
        Assert.Equal("{Size, (integer) 240}", _node.Line("BF.INFO f SIZE"));
    }

    [Fact]
    public void Settings_provide_the_defaults_for_omitted_parameters()
    {
        Assert.Equal("OK", _node.Line("CONFIG SET bf-error-rate 0.02 bf-initial-size 200 bf-expansion-factor 3"));
        Assert.Equal("[\"bf-error-rate\", \"0.02\"]", _node.Line("CONFIG GET bf-error-rate"));
        _node.Line("BF.ADD implicit a");
        _node.Line("CONFIG SET bf-error-rate 0.5 bf-initial-size 1 bf-expansion-factor 0");
        _node.Line("BF.INSERT explicit ERROR 0.02 CAPACITY 200 EXPANSION 3 ITEMS a");
        Assert.Equal(_node.DigestOf("explicit"), _node.DigestOf("implicit"));

        Assert.Equal("[(integer) 1, (error) ERR non scaling filter is full]", _node.Line("BF.MADD tiny a b"));
        Assert.EndsWith("ratio:0.25\"]", _node.Line("BF.DEBUG tiny"), StringComparison.Ordinal);
        Assert.Contains("must be in the range", _node.Line("CONFIG SET bf-error-rate 1"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_filter_whose_next_layer_exceeds_the_limit_stays_as_it_is()
    {
        _node.Line("BF.RESERVE f 1e-200 500 EXPANSION 32768");
        _node.Sum("BF.MADD f", Numbers(0, 500));
        string digest = _node.DigestOf("f");
        Assert.StartsWith("(error) ERR problem inserting into filter", _node.Line("BF.ADD f more"), StringComparison.Ordinal);
        Assert.Equal(digest, _node.DigestOf("f"));
    }

    [Theory]
    [InlineData("BF.EXISTS missing a", "(integer) 0")]
    [InlineData("BF.MEXISTS text a", "[(integer) 0]")]
    [InlineData("BF.CARD missing", "(integer) 0")]
    [InlineData("BF.CARD text", "(error) WRONGTYPE")]
    [InlineData("BF.ADD text a", "(error) WRONGTYPE")]
    [InlineData("BF.INFO missing", "(error) ERR not found")]
    [InlineData("BF.INFO f other", "(error) Invalid information value")]
    [InlineData("BF.INFO f size items", "(error) ERR wrong number")]
    [InlineData("BF.RESERVE f 0.1 10", "(error) ERR item exists")]
    [InlineData("BF.RESERVE n x 10", "(error) ERR bad error rate")]
    [InlineData("BF.RESERVE n 1 10", "(error) ERR error rate must be in the range (0.000000, 1.000000)")]
    [InlineData("BF.RESERVE n 0.1 x", "(error) ERR bad capacity")]
    [InlineData("BF.RESERVE n 0.1 1073741825", "(error) ERR capacity must be in the range [1, 1073741824]")]
    [InlineData("BF.RESERVE n 0.1 10 EXPANSION", "(error) ERR no expansion")]
    [InlineData("BF.RESERVE n 0.1 10 EXPANSION x", "(error) ERR bad expansion")]
    [InlineData("BF.RESERVE n 0.1 10 EXPANSION -1", "(error) ERR expansion must be in the range [0, 32768]")]
    [InlineData("BF.RESERVE n 0.1 10 NONSCALING EXPANSION 2", "(error) Nonscaling filters cannot expand")]
    [InlineData("BF.RESERVE n 0.0001 1073741824", "(error) ERR Insufficient memory to create filter")]
    [InlineData("BF.RESERVE n 5e-324 1", "(error) ERR")]
    [InlineData("BF.INSERT n NOCREATE ITEMS a", "(error) ERR not found")]
    [InlineData("BF.INSERT n ERROR 0 ITEMS a", "(error) Bad error rate")]
    [InlineData("BF.INSERT n CAPACITY 0 ITEMS a", "(error) Bad capacity")]
    [InlineData("BF.INSERT n EXPANSION 32769 ITEMS a", "(error) Bad expansion")]
    [InlineData("BF.INSERT n NOCREATE WHAT", "(error) Unknown argument received")]
    [InlineData("BF.INSERT n NOCREATE ITEMS", "(error) ERR wrong number")]
    [InlineData("BF.INSERT n NOCREATE CAPACITY", "(error) ERR wrong number")]
    [InlineData("BF.SCANDUMP f x", "(error) Second argument must be numeric")]
    [InlineData("BF.SCANDUMP f -9223372036854775808", "[(integer) 0, \"\"]")]
    [InlineData("BF.LOADCHUNK n 1 abc", "(error) ERR received bad data")]
    [InlineData("BF.LOADCHUNK n 4 abc", "(error) ERR not found")]
    [InlineData("BF.LOADCHUNK f -9223372036854775808 a", "(error) ERR received bad data")]
    [InlineData("BF.LOADCHUNK f 4 abcd", "(error) ERR invalid offset - no link found")]
    [InlineData("BF.LOADCHUNK f 10 abcd", "(error) ERR invalid chunk - Too big for current filter")]
    [InlineData("BF.ADD f a", "(integer) 0")]
    public void A_request_that_changes_nothing_is_answered_as_in_Redis(string request, string reply)
    {
        _node.Line("SET text x");
        _node.Line("BF.INSERT f ERROR 0.1 CAPACITY 10 ITEMS a");
        _node.Replication.DropPropagated();
        Assert.StartsWith(reply, _node.Line(request), StringComparison.Ordinal);
        Assert.Empty(_node.Propagated);
        Assert.Equal("(integer) 2", _node.Line("DBSIZE"));
    }
}
