using System.Buffers;
using System.Text;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Filters.FilterTestHelpers;

namespace AkkaKv.Tests.Commands.Filters;

/// <summary>Tests how Bloom and cuckoo filters are saved and loaded, both as RDB values and as SCANDUMP chunks.</summary>
public sealed class BloomAndCuckooFormatTests : IDisposable
{
    private const string Bloom = "MBbloom--";
    private const string Cuckoo = "MBbloomCF";
    private const int FooterLength = 10;

    // The dumped filters from the SCANDUMP examples in Redis's documentation. They contain the item "item1".
    private static readonly object[] BloomFields = [1, 1, 5, 2, 10, 0.05, 5, BitConverter.UInt64BitsToDouble(0x4018f0de9ed4f74a), 64, 0,
        Bytes("0108008000042000"), 1];
    private static readonly object[] CuckooFields = [1, 4, 1, 0, 2, 20, 1, 4, Bytes("0000000007000000")];

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(Bloom, "BF.INSERT made ERROR 0.1 CAPACITY 10 ITEMS item1")]
    [InlineData(Cuckoo, "CF.INSERT made CAPACITY 8 ITEMS item1")]
    public void A_filter_is_saved_and_loaded_with_the_fields_of_Redis(string type, string creation)
    {
        _node.Line(creation);
        byte[] payload = Payload(type, version: 4, type == Bloom ? BloomFields : CuckooFields);
        Assert.Equal(payload[..^FooterLength], _node.Do("DUMP", "made").Bytes[..^FooterLength]);
        Assert.True(TryLoad(payload));
        Assert.Equal(_node.DigestOf("made"), _node.DigestOf("f"));
    }

    [Fact]
    public void A_cuckoo_filter_of_version_3_has_the_default_parameters()
    {
        Assert.True(TryLoad(Payload(Cuckoo, version: 3, 1, 4, 1, Bytes("0000000007000000"))));
        Assert.Equal("bktsize:2 buckets:4 items:1 deletes:0 filters:1 max_iterations:20 expansion:1", _node.Do("CF.DEBUG", "f").Text);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public void An_early_Bloom_filter_has_narrow_hashes_and_grows_by_powers_of_two(int version)
    {
        object[] options = version >= 2 ? [0] : [];
        object[] bits = version >= 1 ? [0, 6] : [];
        Assert.True(TryLoad(Payload(Bloom, version, [0, 1, .. options, 10, 0.05, 5, BloomFields[7], .. bits, new string('\0', 8), 0])));
        _node.Sum("BF.MADD f", Numbers(0, 20));
        Assert.Equal(20, _node.Sum("BF.MEXISTS f", Numbers(0, 20)));
        Assert.StartsWith("bytes:32 bits:256 hashes:6 hashwidth:32 capacity:33 ", _node.Do("BF.DEBUG", "f")[2].Text, StringComparison.Ordinal);
        Assert.Equal("OK", _node.Ask("RESTORE", "again", "0", _node.Do("DUMP", "f").AsArgument()));
        Assert.Equal(_node.DigestOf("f"), _node.DigestOf("again"));
    }

    /// <summary>Runs SMHasher's verification: hash keys of 0 to 255 bytes with decreasing seeds, and then hash the concatenated results.</summary>
    [Fact]
    public void The_hash_functions_have_their_published_verification_values()
    {
        byte[] key = [.. Enumerable.Range(0, 256).Select(number => (byte)number)];
        byte[] wide = [.. key.SelectMany(length => BitConverter.GetBytes(MurmurHash.Of64(key.AsSpan(0, length), 256u - length)))];
        byte[] narrow = [.. key.SelectMany(length => BitConverter.GetBytes(MurmurHash.Of32(key.AsSpan(0, length), 256u - length)))];
        Assert.Equal(0x1F0D3804u, (uint)MurmurHash.Of64(wide, 0));
        Assert.Equal(0x27864C1Eu, MurmurHash.Of32(narrow, 0));
    }

    [Theory]
    [InlineData(Bloom, 0, 2)]
    [InlineData(Bloom, 1, 0)]
    [InlineData(Bloom, 1, 2)]
    [InlineData(Bloom, 1, int.MaxValue)]
    [InlineData(Bloom, 2, 16)]
    [InlineData(Bloom, 3, 0)]
    [InlineData(Bloom, 4, 0)]
    [InlineData(Bloom, 5, double.NaN)]
    [InlineData(Bloom, 6, int.MaxValue)]
    [InlineData(Bloom, 7, 100.0)]
    [InlineData(Bloom, 8, 0)]
    [InlineData(Bloom, 8, 65)]
    [InlineData(Bloom, 9, 7)]
    [InlineData(Bloom, 9, 64)]
    [InlineData(Bloom, 10, "short")]
    [InlineData(Cuckoo, 0, 0)]
    [InlineData(Cuckoo, 0, 2)]
    [InlineData(Cuckoo, 1, 3)]
    [InlineData(Cuckoo, 4, 0)]
    [InlineData(Cuckoo, 4, 65_538)]
    [InlineData(Cuckoo, 5, 0)]
    [InlineData(Cuckoo, 6, 3)]
    [InlineData(Cuckoo, 7, 8)]
    [InlineData(Cuckoo, 8, "short")]
    public void A_value_with_a_wrong_field_is_refused_and_leaves_no_memory_behind(string type, int index, object wrong)
    {
        object[] fields = [.. type == Bloom ? BloomFields : CuckooFields];
        fields[index] = wrong;
        long used = _node.Store.UsedMemory;
        Assert.False(TryLoad(Payload(type, version: 4, fields)));
        Assert.Equal(used, _node.Store.UsedMemory);
    }

    [Theory]
    [InlineData("BF")]
    [InlineData("CF")]
    public void A_filter_of_several_layers_is_loaded_from_its_chunks(string family)
    {
        _node.Sum($"{family}.INSERT f CAPACITY 64 ITEMS", Numbers(0, 500));
        List<(string Position, string Data)> chunks = _node.Chunks(family, "f");
        Assert.InRange(chunks.Count, 4, 12);
        Assert.All(chunks, chunk => Assert.Equal("OK", _node.Ask($"{family}.LOADCHUNK", "copy", chunk.Position, chunk.Data)));
        Assert.Equal(_node.DigestOf("f"), _node.DigestOf("copy"));
    }

    [Theory]
    [InlineData("BF", 8, "ERR received bad data")]
    [InlineData("BF", 24, "ERR received bad data")]
    [InlineData("BF", 29, "ERR received bad data")]
    [InlineData("BF", 22, "OOM")]
    [InlineData("CF", 12, "Couldn't create filter!")]
    [InlineData("CF", 25, "Couldn't create filter!")]
    public void A_header_is_checked_before_memory_is_taken(string family, int changedByte, string error)
    {
        _node.Line($"{family}.ADD f a");
        char[] header = _node.Chunks(family, "f")[0].Data.ToCharArray();
        header[changedByte] = '\xf0';
        _node.Line("CONFIG SET maxmemory 5000000");
        Assert.StartsWith($"(error) {error}", _node.Ask($"{family}.LOADCHUNK", "copy", "1", new string(header)), StringComparison.Ordinal);
    }

    private static byte[] Payload(string type, int version, params object[] fields)
    {
        ArrayBufferWriter<byte> bytes = new();
        RdbOutput output = new(bytes, checksum: false, compress: false);
        output.Byte(RdbValueType.Module);
        output.Number(RdbModuleTypeId.Of(type, version));
        foreach (object field in fields)
        {
            switch (field)
            {
                case int number:
                    output.Number((ulong)ModuleFieldKind.Unsigned);
                    output.Number((ulong)number);
                    break;
                case double number:
                    output.Number((ulong)ModuleFieldKind.Double);
                    output.Double(number);
                    break;
                default:
                    output.Number((ulong)ModuleFieldKind.String);
                    output.String(Encoding.Latin1.GetBytes((string)field));
                    break;
            }
        }

        output.Number((ulong)ModuleFieldKind.End);
        output.Bytes([10, 0, .. new byte[8]]);
        output.Flush();
        return bytes.WrittenSpan.ToArray();
    }

    private bool TryLoad(byte[] payload) => DumpPayload.TryLoad(payload, _node.Store[0], "f"u8);
}
