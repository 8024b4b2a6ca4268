using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Bitmaps;

public sealed class BitOpTests : IDisposable
{
    private const int Large = LargeValueReceiveBuffer.LengthMin;
    private static readonly int[] Lengths = [0, 1, 15, 16, 17, 31, 32, 33, 65, 149, 8191, 8193, Large - 1, Large, Large + 37];

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("AND", 1, 4)]
    [InlineData("OR", 1, 4)]
    [InlineData("XOR", 1, 4)]
    [InlineData("NOT", 1, 1)]
    [InlineData("DIFF", 2, 4)]
    [InlineData("DIFF1", 2, 4)]
    [InlineData("ANDOR", 2, 4)]
    [InlineData("ONE", 1, 4)]
    public void The_result_matches_a_byte_by_byte_loop_and_a_short_source_is_zero_padded(string operation, int sourcesMin, int sourcesMax)
    {
        Random random = new(21);
        for (int round = 0; round < 80; round++)
        {
            byte[][] sources = new byte[random.Next(sourcesMin, sourcesMax + 1)][];
            for (int i = 0; i < sources.Length; i++)
            {
                random.NextBytes(sources[i] = new byte[Lengths[random.Next(Lengths.Length)]]);
                _node.Do("SET", $"k{i}", Encoding.Latin1.GetString(sources[i]));
            }

            byte[] expected = new byte[sources.Max(source => source.Length)];
            for (int i = 0; i < expected.Length; i++)
            {
                expected[i] = Combine(operation, sources, i);
            }

            // The destination is often one of the sources.
            string destination = $"k{random.Next(5)}";
            Assert.Equal(expected.Length, _node.Do(["BITOP", operation, destination, .. sources.Select((_, i) => $"k{i}")]).Integer);
            Assert.Equal(expected, _node.Do("GETRANGE", destination, "0", "-1").Bytes);
        }
    }

    [Fact]
    public void A_large_result_replaces_any_value_and_is_propagated_and_freed()
    {
        _node.Line("SETRANGE a 99999 x");
        _node.Line("RPUSH d x");
        _node.Line("EXPIRE d 100");
        _ = _node.Propagated;
        Assert.Equal("(integer) 100000", _node.Line("BITOP DIFF d a missing"));
        Assert.Equal("(integer) -1", _node.Line("TTL d"));
        Assert.StartsWith("SET d ", Assert.Single(_node.Propagated), StringComparison.Ordinal);

        long used = _node.Store.UsedMemory;
        _node.Line("BITOP NOT d a");
        Assert.Equal(used, _node.Store.UsedMemory);
        Assert.Null(_node.Store.AdoptableBuffer);
    }

    private static byte Combine(string operation, byte[][] sources, int index)
    {
        int first = sources[0].ElementAtOrDefault(index);
        int all = first, odd = first, others = 0, twice = 0;
        foreach (byte[] source in sources.AsSpan(1))
        {
            int bits = index < source.Length ? source[index] : 0;
            twice |= (first | others) & bits;
            (all, odd, others) = (all & bits, odd ^ bits, others | bits);
        }

        return (byte)(operation switch
        {
            "AND" => all,
            "OR" => first | others,
            "XOR" => odd,
            "NOT" => ~first,
            "DIFF" => first & ~others,
            "DIFF1" => ~first & others,
            "ANDOR" => first & others,
            _ => (first | others) & ~twice,
        });
    }
}
