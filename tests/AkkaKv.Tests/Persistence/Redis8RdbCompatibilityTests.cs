using System.Buffers.Binary;
using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using static AkkaKv.Tests.Persistence.HandWrittenRdbBuilder;

namespace AkkaKv.Tests.Persistence;

/// <summary>Files and payloads from newer servers: known parts are read, and unknown ones are named in the error.</summary>
public sealed class Redis8RdbCompatibilityTests
{
    /// <summary>A hash in Valkey 9's RDB encoding, where each field has its expiry time, or -1 for none.</summary>
    private static readonly byte[] ValkeyHash = [2, .. Texts("f", "v"), .. Int64(4_000_000_000_000), .. Texts("g", "w"), .. Int64(-1)];

    [Fact]
    public void A_file_of_Valkey_9_is_read_with_its_fields_that_expire() =>
        Assert.Equal("hash 2: f=v until 4000000000000, g=w", Read("VALKEY080", Key(22, "h", ValkeyHash)).Collections["h"]);

    [Fact]
    public void Module_key_metadata_of_Redis_8_6_is_skipped()
    {
        byte[] notes = [243, 2, .. "abcd"u8, 2, 5, 0, .. "efgh"u8, 5, .. Text("note"), 0];
        Assert.Equal(["module key metadata", "string k=v expire -1 idle -1 frequency -1"], Read("REDIS0013", [.. notes, .. Key(0, "k", Text("v"))]).Records);
    }

    [Theory]
    [InlineData("REDIS0099", 99, "value type 99 (unknown) cannot be loaded; the file has Redis's format version 99")]
    [InlineData("VALKEY081", 24, "value type 24 cannot be loaded; the file has Valkey's format version 81")]
    [InlineData("REDIS0014", 29, "value type 29 (unknown) cannot be loaded; the file has Redis's format version 14")]
    [InlineData("VALKEY080", 243, "slots were being moved to the server that wrote the file")]
    public void An_unknown_type_is_named_with_the_version_that_has_it(string header, byte type, string expected) =>
        Assert.Contains(expected, Assert.Throws<RdbFormatException>(() => Read(header, Key(type, "k", [1]))).Message);

    [Fact]
    public void A_payload_of_Valkey_9_is_restored()
    {
        using var store = new KeyValueStore(1, hashSeed: 0x5EED);
        byte[] content = [22, .. ValkeyHash, 80, 0];
        var payload = new byte[content.Length + 8];
        content.CopyTo(payload, 0);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(content.Length), Crc64.Append(0, content));
        Assert.True(DumpPayload.IsIntact(payload));
        Assert.True(DumpPayload.TryLoad(payload, store[0], "h"u8));
    }

    private static RecordingRdbSink Read(string header, byte[] records) =>
        RdbSamples.Read([.. Encoding.ASCII.GetBytes(header), .. records, 255, 0, 0, 0, 0, 0, 0, 0, 0]);
}
