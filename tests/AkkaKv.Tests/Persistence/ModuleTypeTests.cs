using System.Buffers;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Persistence;

/// <summary>A type that Redis has as a module is saved and loaded in the form that modules have in RDB files.</summary>
public sealed class ModuleTypeTests : IDisposable
{
    // The 64-bit module type id, in hexadecimal, that encodes the name "ReJSON-RL" and version 3.
    private const string Id = "8145E25238DF912C03";

    // The sample module value's fields in hexadecimal: the number 300, the float 1.5, the double -2, the string "abc".
    private const string Fields = "02412C" + "030000C03F" + "0400000000000000C0" + "0503616263";

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);

    public void Dispose() => _store.Dispose();

    [Fact]
    public void A_value_is_its_name_and_version_then_its_fields()
    {
        var buffer = new ArrayBufferWriter<byte>();
        var output = new RdbOutput(buffer, checksum: false, compress: false);
        new SampleModuleType().Save(_store[0].SetString("key"u8, "abc"u8, Database.NoExpiry), new RdbValueWriter(output));
        output.Flush();
        Assert.Equal(Id + Fields + "00", Convert.ToHexString(buffer.WrittenSpan));
    }

    [Fact]
    public void A_value_that_arrives_a_byte_at_a_time_is_loaded_with_its_expiry()
    {
        Load(Id + Fields + "00");
        var entry = _store[0].Find("key"u8);
        Assert.Equal("abc"u8, entry.StringValue);
        Assert.Equal(5000, entry.ExpireAtMs);
    }

    [Theory]
    [InlineData("8145E25238DF912C04" + Fields + "00", "in version 4")]
    [InlineData("8145E25238DF913003" + Fields + "00", "\"ReJSON-RM\", which cannot be loaded")]
    [InlineData(Id + "02412C00", "a field of the kind Float is missing")]
    [InlineData(Id + "050000", "a field of the kind Unsigned is missing")]
    [InlineData(Id + Fields + "020100", "too many fields")]
    [InlineData(Id + "06", "unknown kind 6")]
    public void A_value_that_the_type_does_not_know_is_refused(string value, string problem) =>
        Assert.Contains(problem, Assert.Throws<RdbRefusedException>(() => Load(value)).Message, StringComparison.Ordinal);

    private void Load(string hex)
    {
        var bytes = Convert.FromHexString(hex);
        var reader = new RdbValueReader(new SampleModuleValueLoader(_store[0]), RdbLimits.Default);
        var facts = RdbKeyMetadata.Plain with { ExpireAtMs = 5000 };
        for (int start = 0, end = 1; end <= bytes.Length; end++)
        {
            var cursor = new RdbCursor(bytes.AsSpan(start..end));
            if (start == 0 ? reader.TryBegin(RdbValueType.Module, "key"u8, facts, ref cursor) : reader.TryContinue(ref cursor))
            {
                start += cursor.Position;
            }
        }

        Assert.False(reader.IsInside);
    }

    private sealed class SampleModuleValueLoader(Database database) : ValueLoader(database), IModuleValueSink
    {
        public ModuleTypeOperations? FindModule(string name) => name == "ReJSON-RL" ? new SampleModuleType() : null;
    }

    /// <summary>A sample module type that keeps its values as strings, and saves a field of every kind.</summary>
    private sealed class SampleModuleType() : ModuleTypeOperations("ReJSON-RL", version: 3)
    {
        public override DataType Type => DataType.String;

        public override ReadOnlySpan<byte> Name => throw new NotSupportedException();

        public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
        {
            Assert.Equal((3, 300UL, 1.5f, -2.0), (fields.Version, fields.TakeNumber(), fields.TakeFloat(), fields.TakeDouble()));
            database.SetString(key, fields.TakeString(), Database.NoExpiry);
        }

        public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => throw new NotSupportedException();

        public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => throw new NotSupportedException();

        public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) => throw new NotSupportedException();

        internal override bool IsExpanded(KeyValueEntry entry) => throw new NotSupportedException();

        internal override void Expand(Database database, KeyValueEntry entry) => throw new NotSupportedException();

        internal override void Digest(KeyValueEntry entry, ref ValueDigest digest) => throw new NotSupportedException();

        protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields) =>
            throw new NotSupportedException();

        protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
        {
            fields.Number(300);
            fields.Float(1.5f);
            fields.Double(-2);
            fields.String(entry.StringValue);
        }
    }
}
