using System.Text;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Persistence;

public sealed class LzfCompressorTests
{
    [Fact]
    public void Compressed_data_decompress_to_the_original()
    {
        var random = new Random(3);
        var compressor = new LzfCompressor();
        for (var round = 0; round < 3000; round++)
        {
            // The inputs range from noise to long runs, and some exceed LZF's longest back-reference distance.
            var source = new byte[random.Next(1, round % 100 == 0 ? 40_000 : 600)];
            var letters = random.Next(1, 257);
            for (var at = 0; at < source.Length; at++)
            {
                source[at] = at > 40 && random.Next(10) > 1 ? source[at - random.Next(1, 40)] : (byte)random.Next(letters);
            }

            var compressed = new byte[source.Length * 2];
            var length = compressor.Compress(source, compressed);
            var output = new byte[source.Length];
            Assert.True(Lzf.TryDecompress(compressed.AsSpan(0, length), output));
            Assert.Equal(source, output);
            if (round % 10 == 0)
            {
                // A thread's compressor is shared, so earlier inputs must not show in the result.
                var fresh = new byte[compressed.Length];
                Assert.Equal(length, new LzfCompressor().Compress(source, fresh));
                Assert.Equal(compressed, fresh);
            }
        }
    }

    [Theory]
    [InlineData(8191, true)]
    [InlineData(8192, true)]
    [InlineData(8193, false)]
    public void A_repetition_is_found_up_to_the_longest_distance(int distance, bool isFound)
    {
        var source = new byte[distance + 200];
        new Random(5).NextBytes(source.AsSpan(0, 200));
        source.AsSpan(0, 200).CopyTo(source.AsSpan(distance));
        var compressed = new byte[source.Length];
        var length = new LzfCompressor().Compress(source, compressed);
        var output = new byte[source.Length];
        Assert.True(Lzf.TryDecompress(compressed.AsSpan(0, length), output));
        Assert.Equal(source, output);
        Assert.Equal(isFound, length < 400);
    }

    [Fact]
    public void Repetitive_data_become_short()
    {
        var source = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("compress me ", 500)));
        Assert.InRange(new LzfCompressor().Compress(source, new byte[source.Length]), 1, source.Length / 40);
    }

    [Fact]
    public void Output_that_does_not_fit_fails_without_writing_beyond_the_buffer()
    {
        var random = new Random(4);
        var source = new byte[200];
        random.NextBytes(source);
        var compressor = new LzfCompressor();
        for (var room = 0; room < 205; room++)
        {
            var guarded = new byte[room + 1];
            guarded[room] = 0x55;
            Assert.Equal(0, compressor.Compress(source, guarded.AsSpan(0, room)));
            Assert.Equal(0x55, guarded[room]);
        }
    }
}
