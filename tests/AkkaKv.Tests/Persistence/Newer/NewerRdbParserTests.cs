using AkkaKv.Keyspace;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using static AkkaKv.Tests.Persistence.HandWrittenRdbBuilder;
using static AkkaKv.Tests.Persistence.Newer.RandomNewerRdb;

namespace AkkaKv.Tests.Persistence.Newer;

public sealed class NewerRdbParserTests
{
    private const int Seed = 20270101;

    private static readonly byte[] Huge = [0x81, 0x7F, .. new byte[7]];
    private static readonly byte[] Template = [242, 1, 2, .. Texts("a", "b")];

    public static TheoryData<string> Formats => ["templates", "bitmap", "json", "compressed"];

    public static TheoryData<string, byte[]> Damaged => new()
    {
        { "a hash template without fields", FileOf("REDIS0015", [242, 1, 0]) },
        { "hash templates whose names take more than", FileOf("REDIS0015", [242, 1], Huge) },
        { "a hash template that occurs twice", FileOf("REDIS0015", Template, Template) },
        { "the template 2, which is not defined", FileOf("REDIS0015", Template, Key(32, "k", [2], Texts("1", "2"))) },
        { "1 values for a template of 2 fields", FileOf("REDIS0015", Template, Key(30, "k", Text(Listpack("1", "x")))) },
        { "a hash without the id of its template", FileOf("REDIS0015", Template, Key(30, "k", Text(Listpack()))) },
        { "a field of a hash that occurs twice", FileOf("REDIS0015", Key(31, "k", [1, 2], Texts("a", "a", "1", "2"))) },
        { "above a string's limit", FileOf("REDIS0016", Key(33, "k", Huge)) },
        { "a compressed bitmap that ends too early", BitmapOf(500_000_000, "00000000 3A300000 FFFFFFFF") },
        { "with a bit beyond its length", BitmapOf(1, "00000000 3A300000 01000000 00000000 00000000 0800") },
        { "with a bit beyond its length", BitmapOf(500_000_000, "FFFFFFFF 3A300000 01000000 00000000 00000000 0000") },
        { "whose bits are out of order", BitmapOf(1, "00000000 3A300000 01000000 00000100 00000000 0500 0500") },
        { "a run that leaves its container", BitmapOf(100_000, "00000000 3B300000 01 00000100 0100 FFFF0100") },
        { "another number of bits than it declares", BitmapOf(1, "00000000 3B300000 01 00000000 0100 00000100") },
        { "recursion limit exceeded", FileOf("REDIS0009", JsonKey("k", 0, [.. Enumerable.Repeat<byte[]>([2, 0x40, 64, 2, 1], 100_000)])) },
        { "a field of the kind Unsigned is missing", FileOf("REDIS0009", JsonKey("k", 0, [2, 0x40, 64, 2], Huge)) },
        { "a number that is not finite", FileOf("REDIS0009", JsonKey("k", 0, [2, 4, 4], Int64(-1))) },
        { "an unknown form of compression (version 1, codec 3", [.. "VCS"u8, 1, 3, 0, 1] },
        { "an LZ4 frame with a block above its own limit", [.. "VCS"u8, .. Hex("01010001 04224D18 5440AE FFFFFF7F")] },
        { "has a window above 128 MB", [.. "VCS"u8, .. Hex("01020001 28B52FFD 0090 010000")] },
        { "a Zstandard frame that is damaged", [.. "VCS"u8, .. Hex("01020001 28B52FFD 010007 010000")] },
        { "a command within the snapshot of a forkless synchronisation", FileOf("VALKEY081", [242]) },
        { "the key \"k\" is a count-min sketch in the newer format 1", FileOf("REDIS0017", Key(7, "k", Hex("8108C4A4F9360F1001"))) },
    };

    public static TheoryData<string, string, byte[]> Sound => new()
    {
        { "the key \"k\" is a set with expiring members", "convert such keys", FileOf("REDIS0017", Key(35, "k")) },
        { "the key \"k\" has a value of the module type", "convert such keys", FileOf("REDIS0012", Key(7, "k", Hex("810102030405060708"))) },
        { "the key \"k\" of value type 6", "convert such keys", FileOf("REDIS0008", Key(6, "k")) },
        { "the key \"k\" of value type 99", "If a newer server wrote the file", FileOf("REDIS0099", Key(99, "k")) },
        { "\"TSDB-TYPE\" in version 1", "a newer version of that module", FileOf("REDIS0009", Key(7, "k", Hex("814D20C1F9360F1001"))) },
        { "database 9, but this server has 1", "Set databases", FileOf("REDIS0010", [254, 9]) },
        { "previews of Redis 7", "FUNCTION LOAD", FileOf("REDIS0010", [246]) },
        { "slots were being moved", "after the move", FileOf("VALKEY080", [243]) },
        { "an unknown form of compression", "without compression", [.. "VCS"u8, 1, 3, 0, 1] },
        { "an LZ4 frame that needs a dictionary", "without compression", [.. "VCS"u8, .. Hex("01010001 04224D18 5540")] },
    };

    [Theory]
    [MemberData(nameof(Formats))]
    [Trait("Suite", "Slow")]
    public void A_random_file_has_the_data_of_its_plain_form_in_chunks_of_any_size(string format)
    {
        var random = new Random(Seed);
        for (var round = 0; round < 60; round++)
        {
            var sample = Generate(format, random, keysMax: round % 10 == 0 ? 20_000 : 50);
            var expected = Digest(sample.Plain, int.MaxValue);
            Assert.All([1, random.Next(2, 300), int.MaxValue], chunkLength => Assert.Equal(expected, Digest(sample.File, chunkLength)));
        }
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void A_file_that_is_cut_off_anywhere_is_refused(string format)
    {
        var random = new Random(Seed);
        for (var round = 0; round < 100; round++)
        {
            var file = Generate(format, random, keysMax: 50).File;
            var length = round % 2 == 0 ? random.Next(file.Length) : file.Length - random.Next(1, 10);
            Assert.Throws<RdbFormatException>(() => Digest(file[..length], int.MaxValue));
        }
    }

    [Fact]
    public void Frames_without_content_may_follow_the_end_of_the_data()
    {
        var random = new Random(Seed);
        for (var round = 0; round < 100; round++)
        {
            var sample = Compressed(random, keysMax: 20);
            var isLz4 = sample.File is [_, _, _, _, 1, ..];
            var tail = Enumerable.Range(0, random.Next(1, 4)).SelectMany(_ => random.Next(2) == 0 ? SkippableFrame(random) : Frame(random, isLz4, []));
            byte[] file = [.. sample.File, .. tail];
            var expected = Digest(sample.Plain, int.MaxValue);
            foreach (var chunkLength in (int[])[1, sample.File.Length, int.MaxValue])
            {
                Assert.Equal(expected, Digest(file, chunkLength));
                Assert.Throws<RdbFormatException>(() => Digest(file[..^1], chunkLength));
                Assert.Contains("extra bytes", Assert.Throws<RdbFormatException>(() => Digest([.. file, .. Frame(random, isLz4, [0])], chunkLength)).Problem);
            }
        }
    }

    [Fact]
    public void The_bytes_after_the_last_frame_are_left_to_the_caller()
    {
        var random = new Random(Seed);
        foreach (var file in Enumerable.Range(0, 100).Select(_ => Compressed(random, keysMax: 50).File))
        {
            using var store = new KeyValueStore(1, hashSeed: 1);
            var reader = new RdbReader(new RdbKeyspaceLoader(store));

            Assert.Equal((file.Length, true), (reader.Feed([.. file, .. "*1\r\n$4\r\nPING\r\n"u8]), reader.IsFinished));
            Assert.Equal(file.Length, reader.Position);
        }
    }

    [Theory]
    [MemberData(nameof(Sound))]
    public void A_file_that_may_be_sound_is_refused_with_its_remedy(string problem, string remedy, byte[] file)
    {
        var error = Assert.Throws<RdbFormatException>(() => Digest(file, int.MaxValue));
        Assert.Contains(problem, error.Problem);
        Assert.Contains(remedy, error.Remedy);
    }

    [Theory]
    [MemberData(nameof(Damaged))]
    public void Damage_is_named_before_memory_is_taken_for_what_the_file_declares(string problem, byte[] file)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Contains(problem, Assert.Throws<RdbFormatException>(() => Digest(file, int.MaxValue)).Problem);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 << 20);
    }

    [Theory]
    [InlineData("built_lz4_valkey81.rdb")]
    [InlineData("built_zstd_valkey81.rdb")]
    public void A_frames_checksum_finds_any_changed_byte_that_matters(string name)
    {
        using var stream = typeof(NewerRdbParserTests).Assembly.GetManifestResourceStream(name)!;
        var file = new BinaryReader(stream).ReadBytes((int)stream.Length);
        var expected = Digest(file, int.MaxValue);
        for (var at = 0; at < file.Length; at++)
        {
            file[at] ^= 4;
            string? digest = null;
            var error = Record.Exception(() => digest = Digest(file, int.MaxValue));
            Assert.True(error is RdbFormatException || digest == expected, $"at {at}: {error}");
            file[at] ^= 4;
        }
    }

    private static byte[] Hex(string digits) => Convert.FromHexString(digits.Replace(" ", ""));

    private static byte[] BitmapOf(int length, string bucket) => FileOf("REDIS0016", Key(33, "k", Length(length), Text([.. Int64(1), .. Hex(bucket)])));

    private static RandomNewerRdb Generate(string format, Random random, int keysMax) => format switch
    {
        "templates" => Templates(random),
        "bitmap" => Bitmap(random),
        "json" => Json(random),
        _ => Compressed(random, keysMax),
    };

    private static string Digest(byte[] file, int chunkLength)
    {
        using var store = new KeyValueStore(1, hashSeed: 1);
        var reader = new RdbReader(new RdbKeyspaceLoader(store));
        for (long at = 0; at < file.Length; at += chunkLength)
        {
            reader.Feed(file.AsSpan((int)at, (int)Math.Min(chunkLength, file.Length - at)));
        }

        reader.Complete();
        return DataDigest.Of(store);
    }
}
