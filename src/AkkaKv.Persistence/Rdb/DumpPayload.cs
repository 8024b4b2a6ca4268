using System.Buffers;
using System.Buffers.Binary;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// The serialized value that DUMP returns and RESTORE accepts: value type, value, format version (16 bits, little-endian), checksum of all that (64 bits).
/// </summary>
public static class DumpPayload
{
    private const int FooterSize = sizeof(ushort) + sizeof(ulong);

    /// <summary>The first RDB version number that Valkey 9 uses. The version is the only sign of which server wrote a DUMP payload.</summary>
    private const int ValkeyVersion = 80;

    /// <summary>The last RDB version that both Redis and Valkey read.</summary>
    private const byte LastCommonVersion = 11;

    /// <summary>Creates the DUMP payload of a key's value.</summary>
    /// <param name="entry">The store entry whose value is dumped.</param>
    /// <param name="compress">Whether long strings are compressed.</param>
    /// <param name="limits">
    /// The encoding limits that set the size from which a list element is stored in its own quicklist node; null for Redis's default.
    /// </param>
    public static ReadOnlyMemory<byte> Create(KeyValueEntry entry, bool compress, EncodingLimits? limits = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var output = new RdbOutput(buffer, checksum: true, compress);
        var type = RdbValueWriter.TypeOf(entry);
        output.Byte(type);
        WriterOf(output, limits).Write(entry);
        Finish(output, buffer, VersionOf(type));
        return buffer.WrittenMemory;
    }

    /// <summary>Whether the value is a stream for which Redis 8.8 and Valkey 9.1 need <see cref="CreateCompact"/>.</summary>
    public static bool HasTwoForms(KeyValueEntry entry)
    {
        if (entry.Type != DataType.Stream)
        {
            return false;
        }

        for (var nodes = new StreamView(entry.Block, hasher: null).Nodes; nodes.MoveNext();)
        {
            if (BackLengths.HasBoundary(nodes.Pack))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Creates a DUMP payload for Redis 8.8 and Valkey 9.1. Its version makes Redis 7.0 refuse it, instead of misreading it.</summary>
    public static ReadOnlyMemory<byte> CreateCompact(KeyValueEntry entry)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var output = new RdbOutput(buffer, checksum: true, compress: true);
        var type = RdbValueWriter.TypeOf(entry);
        output.Byte(type);
        new RdbValueWriter(output) { HasCompactBackLengths = true }.Write(entry);
        Finish(output, buffer, Math.Max(VersionOf(type), LastCommonVersion));
        return buffer.WrittenMemory;
    }

    /// <summary>Creates the DUMP payload of a hash with expiring fields, in the format that only Valkey 9 and AkkaKv read.</summary>
    public static ReadOnlyMemory<byte> CreateHashForValkey(KeyValueEntry entry)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var output = new RdbOutput(buffer, checksum: true, compress: true);
        output.Byte(ExpiringHashWriter.ValkeyType);
        ExpiringHashWriter.WriteForValkey(entry, new RdbValueWriter(output));
        Finish(output, buffer, ValkeyVersion);
        return buffer.WrittenMemory;
    }

    /// <summary>Creates the DUMP payload of a hash without its fields' expiry times, so that any server version can read it.</summary>
    public static ReadOnlyMemory<byte> CreateHashWithoutExpiries(KeyValueEntry entry)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var output = new RdbOutput(buffer, checksum: true, compress: true);
        output.Byte(RdbValueType.Hash);
        ExpiringHashWriter.WriteWithoutExpiries(entry, new RdbValueWriter(output));
        Finish(output, buffer, RdbWriter.FormatVersion);
        return buffer.WrittenMemory;
    }

    /// <summary>Whether Redis 7.0 would refuse an intact DUMP payload because of its format version.</summary>
    public static bool IsNewerThanRedis70(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadUInt16LittleEndian(payload[^FooterSize..]) > RdbWriter.FormatVersion;

    /// <summary>The RDB format version to write in a DUMP payload that holds the given value type.</summary>
    internal static byte VersionOf(byte type) =>
        (byte)(ReceiverFormatCapabilities.FeatureOf(type) is PostRedis70ValueFeature.StreamState or PostRedis70ValueFeature.Array
            ? RdbWriter.NewestFormatVersion
            : RdbWriter.FormatVersion);

    /// <summary>Writes a DUMP payload's footer: format version and checksum.</summary>
    /// <param name="output">The RDB output to which the type and the value were written.</param>
    /// <param name="buffer">The buffer that <paramref name="output"/> writes into.</param>
    /// <param name="version">The RDB format version to put in the footer.</param>
    internal static void Finish(RdbOutput output, IBufferWriter<byte> buffer, byte version)
    {
        output.Bytes([version, 0]);
        var checksum = output.Checksum;
        BinaryPrimitives.WriteUInt64LittleEndian(buffer.GetSpan(sizeof(ulong)), checksum);
        buffer.Advance(sizeof(ulong));
    }

    /// <summary>The number of bytes that a key's value takes in an RDB file, without its type byte.</summary>
    /// <inheritdoc cref="Create"/>
    public static long SizeOf(KeyValueEntry entry, bool compress, EncodingLimits? limits = null)
    {
        var output = new RdbOutput(new ArrayBufferWriter<byte>(), checksum: false, compress);
        WriterOf(output, limits).Write(entry);
        return output.Written;
    }

    /// <summary>Whether a DUMP payload has a supported format version and a correct checksum.</summary>
    /// <param name="payload">The DUMP payload to check.</param>
    /// <param name="verifyChecksum">Whether the payload's checksum is verified.</param>
    public static bool IsIntact(ReadOnlySpan<byte> payload, bool verifyChecksum = true)
    {
        if (payload.Length < FooterSize)
        {
            return false;
        }

        var footer = payload[^FooterSize..];
        return BinaryPrimitives.ReadUInt16LittleEndian(footer) is <= NewerRdbFormats.ExpiringSetsVersion or ValkeyVersion or NewerRdbFormats.PathHashesVersion
            && (!verifyChecksum || BinaryPrimitives.ReadUInt64LittleEndian(footer[sizeof(ushort)..]) == Crc64.Append(0, payload[..^sizeof(ulong)]));
    }

    /// <summary>
    /// Creates a key from a DUMP payload whose version and checksum were already verified. The key must not exist. Returns false, and adds nothing, if the
    /// value is corrupt, empty or of an unsupported type.
    /// </summary>
    public static bool TryLoad(ReadOnlySpan<byte> payload, Database database, ReadOnlySpan<byte> key) => TryLoad(payload, database, key, out _);

    /// <summary>As the other overload, and names the <see cref="RdbMissingFeatureException.Feature"/> if that is why the value was refused.</summary>
    public static bool TryLoad(ReadOnlySpan<byte> payload, Database database, ReadOnlySpan<byte> key, out string? missingFeature)
    {
        missingFeature = null;
        var version = BinaryPrimitives.ReadUInt16LittleEndian(payload[^FooterSize..]);
        var cursor = new RdbCursor(payload[..^FooterSize]);
        var reader = new RdbValueReader(new ValueLoader(database), RdbLimits.Default) { IsValkey = version >= ValkeyVersion, Version = version };
        try
        {
            if (cursor.TryByte(out var type) && reader.TryBegin(type, key, RdbKeyMetadata.Plain, ref cursor) && TryReadRemainder(reader, ref cursor)
                && cursor.Position == payload.Length - FooterSize && database.Find(key).Exists)
            {
                return true;
            }
        }
        catch (RdbRefusedException refusal)
        {
            missingFeature = (refusal as RdbMissingFeatureException)?.Feature;
        }

        database.Remove(key);
        return false;
    }

    private static RdbValueWriter WriterOf(RdbOutput output, EncodingLimits? limits) =>
        new(output, limits?.ListPlainLength ?? EncodingLimits.ListPlainLengthDefault);

    private static bool TryReadRemainder(RdbValueReader reader, ref RdbCursor cursor)
    {
        while (reader.IsInside)
        {
            if (!reader.TryContinue(ref cursor))
            {
                return false;
            }
        }

        return true;
    }
}
