using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Persistence;

public sealed class RdbCollectionFuzzTests
{
    private static readonly byte[][] Samples =
        [.. RdbCollectionSamples.KnownToRedis70.Concat(RdbCollectionSamples.NewerThanRedis70).Select(value => RdbSamples.Framed(value.Bytes))];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Suite", "Slow")]
    public void Mutated_collections_are_read_or_refused_but_never_crash_the_reader(int seed)
    {
        var random = new Random(seed);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var round = 0; round < 60_000; round++)
        {
            Read(Mutated(Samples[round % Samples.Length], random));
        }

        // A corrupt length field must not make the RDB reader allocate memory. The asserted limit leaves room only for the test's own copies, about one input
        // per round.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 60_000L * 128 * 1024);
    }

    [Fact]
    public void A_collection_cut_at_any_byte_is_incomplete_and_nothing_else()
    {
        foreach (var sample in Samples)
        {
            for (var length = 0; length < sample.Length; length++)
            {
                var reader = new RdbReader(new RecordingRdbSink());
                reader.Feed(sample.AsSpan(0, length));
                Assert.Contains("ends before", Assert.Throws<RdbFormatException>(reader.Complete).Message);
            }
        }
    }

    private static byte[] Mutated(byte[] sample, Random random)
    {
        var bytes = sample.ToArray();
        for (var change = random.Next(1, 5); change > 0; change--)
        {
            var at = random.Next(9, bytes.Length);
            bytes[at] = random.Next(3) switch
            {
                0 => (byte)random.Next(256),
                1 => (byte)(bytes[at] ^ (1 << random.Next(8))),
                _ => (byte)(bytes[at] + random.Next(-2, 3)),
            };
        }

        return random.Next(8) == 0 ? bytes[..random.Next(9, bytes.Length)] : bytes;
    }

    /// <summary>
    /// Parses the bytes as an RDB file. Any exception other than the one for a corrupt file fails the test. The sink reads every byte of each value that it
    /// receives.
    /// </summary>
    private static void Read(byte[] bytes)
    {
        try
        {
            var reader = new RdbReader(new RecordingRdbSink());
            reader.Feed(bytes);
            reader.Complete();
        }
        catch (RdbFormatException)
        {
            // The damaged RDB was refused, as expected.
        }
    }
}
