using System.Globalization;
using System.IO.Compression;
using System.IO.Hashing;
using System.Text;
using K4os.Compression.LZ4;
using K4os.Compression.LZ4.Encoders;
using static AkkaKv.Tests.Persistence.HandWrittenRdbBuilder;

namespace AkkaKv.Tests.Persistence.Newer;

/// <summary>A random file in a format that AkkaKv only reads, with a file of the same data in the plainest format.</summary>
internal sealed record RandomNewerRdb(byte[] File, byte[] Plain)
{
    /// <summary>The module id of <c>ReJSON-RL</c> without its last byte, which holds the encoding's version.</summary>
    private static readonly byte[] JsonId = [0x81, 0x45, 0xE2, 0x52, 0x38, 0xDF, 0x91, 0x2C];

    public static byte[] FileOf(string header, params IEnumerable<byte[]> records) =>
        [.. Encoding.ASCII.GetBytes(header), .. records.SelectMany(record => record), 255, .. new byte[8]];

    public static byte[] JsonKey(string key, byte version, params byte[][] fields) => Key(7, key, [[.. JsonId, version], .. fields, [0]]);

    /// <summary>Hashes of all four types that have a template.</summary>
    public static RandomNewerRdb Templates(Random random)
    {
        string[][] templates = [.. Enumerable.Range(0, 3).Select(_ => Enumerable.Range(0, random.Next(1, 9)).Select(_ => Word(random)).Distinct().ToArray())];
        List<byte[]> records = [.. templates.Select((names, id) => (byte[])[242, .. Length(id * 100), .. Length(names.Length), .. Texts(names)])];
        List<byte[]> plain = [];
        for (var index = 0; index < 8; index++)
        {
            var (id, type) = (random.Next(templates.Length), (byte)(29 + (index % 4)));
            var (names, values) = (templates[id], Array.ConvertAll(templates[id], _ => Word(random)));
            byte[] head = type == 30 ? []
                : type == 32 ? Length(id * 100)
                : random.Next(2) == 0 ? [0, .. Text(Listpack(names))] : [1, .. Length(names.Length), .. Texts(names)];
            records.Add(Key(type, $"k{index}", head, type <= 30 ? Text(Listpack([$"{id * 100}", .. values])) : Texts(values)));
            plain.Add(Key(4, $"k{index}", Length(names.Length), Texts([.. names.Zip(values).SelectMany(pair => new[] { pair.First, pair.Second })])));
        }

        return new(FileOf("REDIS0015", records), FileOf("REDIS0010", plain));
    }

    /// <summary>A compressed bitmap with containers of every kind.</summary>
    public static RandomNewerRdb Bitmap(Random random)
    {
        var containers = Enumerable.Range(0, 7).Where(_ => random.Next(3) > 0).Select(key => Container(random, key)).ToList();
        var bits = containers.SelectMany(container => container.Bits.Select(bit => (container.Key << 16) + bit)).ToList();
        var text = new byte[(bits.Count == 0 ? 0 : (bits[^1] / 8) + 1) + random.Next(3)];
        bits.ForEach(bit => text[bit / 8] |= (byte)(0x80 >> (bit % 8)));
        var marks = (byte)containers.Select((container, index) => container.IsRuns ? 1 << index : 0).Sum();
        byte[] serialized =
        [
            .. Int64(1), .. new byte[4],
            .. marks == 0 ? Shorts(12346, 0, containers.Count, 0) : [.. Shorts(12347, containers.Count - 1), marks],
            .. containers.SelectMany(container => Shorts(container.Key, container.Bits.Length - 1)),
            .. new byte[marks == 0 || containers.Count >= 4 ? 4 * containers.Count : 0],
            .. containers.SelectMany(container => container.Saved),
        ];
        return new(FileOf("REDIS0016", Key(33, "k", Length(text.Length), Text(serialized))), FileOf("REDIS0010", Key(0, "k", Text(text))));
    }

    /// <summary>A document of RedisJSON 1.</summary>
    public static RandomNewerRdb Json(Random random)
    {
        var (fields, text) = JsonValue(random, depth: 0);
        return new(FileOf("REDIS0009", JsonKey("k", 0, fields)), FileOf("REDIS0009", JsonKey("k", 3, [5], Text(text))));
    }

    /// <summary>A file that is compressed as a whole, with any of the frames' options.</summary>
    public static RandomNewerRdb Compressed(Random random, int keysMax)
    {
        var values = Enumerable.Range(0, 50).Select(_ => Word(random) + Word(random)).ToArray();
        var plain = FileOf("VALKEY081", Enumerable.Range(0, random.Next(keysMax)).Select(index => Key(0, $"k{index}", Text(values[random.Next(50)]))));
        var isLz4 = random.Next(2) == 0;
        int[] ends = [.. Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(plain.Length)).Order(), plain.Length];
        List<byte> file = [.. "VCS"u8, 1, (byte)(isLz4 ? 1 : 2), 0, 1];
        foreach (var (start, end) in ends.Prepend(0).Zip(ends))
        {
            file.AddRange(random.Next(4) == 0 ? SkippableFrame(random) : []);
            file.AddRange(Frame(random, isLz4, plain[start..end]));
        }

        return new([.. file], plain);
    }

    public static byte[] Frame(Random random, bool isLz4, byte[] content) => isLz4 ? Lz4Frame(random, content) : ZstandardFrame(random, content);

    public static byte[] SkippableFrame(Random random)
    {
        var length = random.Next(5);
        return [(byte)(0x50 + random.Next(16)), 0x2A, 0x4D, 0x18, .. Int64(length)[..(4 + length)]];
    }

    private static string Word(Random random) => random.Next(3) == 0
        ? random.Next(-5000, 5000).ToString(CultureInfo.InvariantCulture)
        : random.GetString("abcxyz", random.Next(4) == 0 ? random.Next(100) : random.Next(6));

    private static byte[] Shorts(params int[] numbers) => [.. numbers.SelectMany(number => Int64(number)[..2])];

    private static (int Key, int[] Bits, bool IsRuns, byte[] Saved) Container(Random random, int key)
    {
        var kind = random.Next(8);
        int[] bits = [.. Enumerable.Range(0, kind == 0 ? 5000 : 2 * random.Next(1, 9)).Select(_ => random.Next(1 << 16)).Distinct().Order()];
        if (kind > 4 && bits.Length % 2 == 0)
        {
            var runs = bits.Chunk(2).Select(ends => (First: ends[0], Length: Math.Min(ends[1] - ends[0], 300) + 1)).ToList();
            return (key, [.. runs.SelectMany(run => Enumerable.Range(run.First, run.Length))], true,
                Shorts([runs.Count, .. runs.SelectMany(run => new[] { run.First, run.Length - 1 })]));
        }

        var words = new byte[8192];
        Array.ForEach(bits, bit => words[bit / 8] |= (byte)(1 << (bit % 8)));
        return (key, bits, false, bits.Length > 4096 ? words : Shorts(bits));
    }

    private static (byte[] Fields, string Text) JsonValue(Random random, int depth)
    {
        var (kind, number, word) = (depth == 0 ? random.Next(5, 7) : random.Next(depth < 4 ? 7 : 5), random.Next(-1000, 1000), Word(random));
        var children = Enumerable.Range(0, kind < 5 ? 0 : random.Next(5)).Select(_ => JsonValue(random, depth + 1)).ToList();
        return kind switch
        {
            0 => ([2, 1], "null"),
            1 => ([2, 2, 5, .. Text(word + "\"\n")], $"\"{word}\\\"\\n\""),
            2 => ([2, 4, 4, .. Int64(BitConverter.DoubleToInt64Bits(number / 8.0))], (number / 8.0).ToString("F3", CultureInfo.InvariantCulture)),
            3 => ([2, 8, 2, 0x81, .. Enumerable.Reverse(Int64(number))], number.ToString(CultureInfo.InvariantCulture)),
            4 => ([2, 16, 5, .. Text(number > 0 ? "1" : "0")], number > 0 ? "true" : "false"),
            5 => ([2, .. Length(64), 2, .. Length(children.Count), .. children.SelectMany(child => child.Fields)],
                $"[{string.Join(',', children.Select(child => child.Text))}]"),
            _ => ([2, 32, 2, .. Length(children.Count),
                    .. children.SelectMany((child, at) => (byte[])[2, .. Length(128), 5, .. Text($"m{at}"), .. child.Fields])],
                $"{{{string.Join(',', children.Select((child, at) => $"\"m{at}\":{child.Text}"))}}}"),
        };
    }

    private static byte[] ZstandardFrame(Random random, byte[] content)
    {
        using var encoder = new ZstandardEncoder(new ZstandardCompressionOptions { Quality = random.Next(1, 6), AppendChecksum = random.Next(2) == 1 });
        var frame = new byte[ZstandardEncoder.GetMaxCompressedLength(content.Length)];
        encoder.Compress(content, frame, out _, out var length, isFinalBlock: true);
        return frame[..length];
    }

    private static byte[] Lz4Frame(Random random, byte[] content)
    {
        const int blockLength = 64 * 1024;
        var flags = (byte)(0x40 | (random.Next(16) << 2));
        var (isLinked, hasBlockSums, hasLength, hasSum) = ((flags & 0x20) == 0, (flags & 0x10) != 0, (flags & 8) != 0, (flags & 4) != 0);
        byte[] descriptor = [flags, 0x40, .. hasLength ? Int64(content.Length) : []];
        List<byte> frame = [4, 0x22, 0x4D, 0x18, .. descriptor, (byte)(XxHash32.HashToUInt32(descriptor) >> 8)];
        using var encoder = LZ4Encoder.Create(isLinked, LZ4Level.L00_FAST, blockLength);
        var buffer = new byte[LZ4Codec.MaximumOutputSize(blockLength)];
        foreach (var piece in content.Chunk(random.Next(2) == 0 ? blockLength : random.Next(20, 5000)))
        {
            var action = encoder.TopupAndEncode(piece, buffer, forceEncode: true, allowCopy: true, out _, out var length);
            var block = buffer[..length];
            frame.AddRange([.. Int64(length + (action == EncoderAction.Copied ? 1L << 31 : 0))[..4], .. block, .. hasBlockSums ? Sum(block) : []]);
        }

        return [.. frame, .. new byte[4], .. hasSum ? Sum(content) : []];

        static byte[] Sum(byte[] bytes) => Int64(XxHash32.HashToUInt32(bytes))[..4];
    }
}
