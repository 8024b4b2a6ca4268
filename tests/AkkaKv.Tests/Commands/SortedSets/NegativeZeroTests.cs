using System.Text;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.SortedSets;

/// <summary>Tests the score -0. Redis preserves its sign, except where a compact sorted set stores it as an integer.</summary>
public sealed class NegativeZeroTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_compact_sorted_set_from_an_older_Redis_keeps_negative_zero()
    {
        // Redis 6.2's DUMP payload of a sorted set in which member b has the score -0 and member a the score 5.
        string payload = Encoding.Latin1.GetString(Convert.FromHexString("0c171700000014000000040000016203022d3004016103f6ff090029697f5a68fa6627"));
        Assert.Equal("OK", _node.Ask("RESTORE", "z", "0", payload));
        Assert.Equal("[\"b\", \"-0\", \"a\", \"5\"]", _node.Line("ZRANGE z 0 -1 WITHSCORES"));
    }

    [Fact]
    public void A_stored_range_that_is_known_to_be_long_keeps_negative_zero()
    {
        for (int i = 1; i <= 200; i++)
        {
            _node.Line($"ZADD long {i} {i}");
        }

        _node.Line("ZADD long -0 zero");
        _node.Line("ZRANGESTORE copy long 0 -1");
        Assert.Equal("\"-0\"", _node.Line("ZSCORE copy zero"));
        _node.Line("ZRANGESTORE copy long -inf +inf BYSCORE");
        Assert.Equal("\"0\"", _node.Line("ZSCORE copy zero"));
    }
}
