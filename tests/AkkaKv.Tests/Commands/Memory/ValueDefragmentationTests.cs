using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Persistence;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Memory;

/// <summary>Defragmentation empties the pages of every kind of value and index. A second node, which does not defragment, gives the expected replies.</summary>
public sealed class ValueDefragmentationTests : IDisposable
{
    private readonly TestNode _node = new(store: new KeyValueStore(16, hashSeed: 5, guarded: true));
    private readonly TestNode _reference = new(store: new KeyValueStore(16, hashSeed: 5));

    public void Dispose()
    {
        _node.Dispose();
        _reference.Dispose();
    }

    // In the commands, KEY is the key, # the element's number, and ~ a long text.
    [Theory]
    [InlineData("PING", "RPUSH KEY #~~~~", "LPOP KEY;RPUSH KEY #")]
    [InlineData("PING", "SADD KEY #~", "SREM KEY #~")]
    [InlineData("PING", "HSET KEY # ~ a# ~;HEXPIRE KEY 1000# FIELDS 1 #", "HTTL KEY FIELDS 1 #;HDEL KEY #")]
    [InlineData("PING", "ZADD KEY # #~", "ZREVRANGE KEY # #;ZREM KEY #~")]
    [InlineData(
        "XGROUP CREATE KEY g 0 MKSTREAM", "XADD KEY #-1 f ~;XREADGROUP GROUP g c CLAIM 1000000 STREAMS KEY >",
        "XPENDING KEY g - + 3 c;XREADGROUP GROUP g d COUNT 1 CLAIM 0 STREAMS KEY >;XNACK KEY g FAIL IDS 1 1#-1;XACK KEY g #-1;XDEL KEY #-1")]
    [InlineData("JSON.SET KEY $ {\"a\":{}}", "JSON.SET KEY $.a.long_name_# \"~\"", "JSON.DEL KEY $.a.long_name_#")]
    [InlineData("PING", "VADD KEY VALUES 2 # 100 #~ M 4 EF 4 SETATTR {\"a\":#}", "VSIM KEY VALUES 2 # 100 COUNT 1;VREM KEY #~")]
    [Trait("Suite", "Slow")]
    public void The_blocks_of_large_values_are_moved_while_the_values_change(string create, string add, string change)
    {
        for (int i = 0; i < 12_000; i++)
        {
            Run((i < 4 ? create : add).Replace("KEY", $"key{i % 4}", StringComparison.Ordinal), i / 4);
        }

        Run("DEL key1 key2 key3", 0);
        Defragment(change.Replace("KEY", "key0", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("PING", "BF.RESERVE key# 0.01 500;BF.ADD key# #", "BF.EXISTS key#0 #0")]
    [InlineData("CONFIG SET set-max-intset-entries 0", "SADD key# ~ MANY", "SREM key#0 7 8 9")]
    [InlineData(
        "FT.CREATE index SCHEMA t TEXT SORTABLE n NUMERIC v VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 EF_CONSTRUCTION 4",
        "HSET key# t w#~ n # v VECTOR8",
        "FT.SEARCH index w#0* SORTBY n;FT.SEARCH index * FILTER n # #00 SORTBY n;DEL key#0")]
    [Trait("Suite", "Slow")]
    public void The_blocks_of_small_values_and_of_indexes_are_moved(string create, string add, string change)
    {
        Run(create, 0);
        for (int i = 0; i < 5_000; i++)
        {
            Run(add.Replace("MANY", string.Join(' ', Enumerable.Range(0, 60)), StringComparison.Ordinal), i);
        }

        Advance();
        for (int i = 0; i < 5_000; i++)
        {
            Run(i % 5 == 0 ? "PING" : "DEL key#", i);
        }

        Defragment(change);
    }

    private void Defragment(string change)
    {
        Advance();
        long before = CountSparePages();
        _node.Line("CONFIG SET active-defrag-ignore-bytes 1 active-defrag-threshold-lower 0");
        _node.Server.NanosecondsPerLook = 200_000;
        for (int i = 1; i < 100; i++)
        {
            _node.Engine.Defragmentation.Cron();
            _node.Server.NanosecondsPerLook = 0;
            Run(change, i);
            _node.Server.NanosecondsPerLook = i < 90 ? 200_000 : 0;
        }

        Assert.InRange(CountSparePages(), 0, before / 8);
        Assert.True(before >= 16, $"Only {before} pages could be freed.");
        Assert.Equal(DataDigest.Of(_reference.Store), DataDigest.Of(_node.Store));

        // The waste that remains is above the thresholds, but another pass would not reduce it.
        Assert.Equal(0, _node.Engine.Defragmentation.RunningPercent);

        // The guarded heap throws if a stale pointer is freed.
        _node.Do(["DEL", .. _node.Do("KEYS", "*").Items.Select(key => key.Text)]);
        Advance();
    }

    private long CountSparePages() => _node.Store.DescribeBlockSizes().Sum(size => size.FreeBlocks * size.Pages / (size.FreeBlocks + size.UsedBlocks));

    private void Advance()
    {
        _node.Advance(100);
        _reference.Advance(100);
    }

    private void Run(string commands, int number)
    {
        var text = new StringBuilder(commands).Replace("#", $"{number}").Replace("~", new string('x', 200)).Replace("VECTOR8", $"{number:D8}");
        foreach (string[] command in text.ToString().Split(';').Select(line => line.Split(' ')))
        {
            string reply = _node.Ask(command);
            Assert.DoesNotContain("(error)", reply, StringComparison.Ordinal);
            Assert.Equal(_reference.Ask(command), reply);
        }
    }
}
