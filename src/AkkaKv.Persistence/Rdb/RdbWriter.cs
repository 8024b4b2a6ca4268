using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Writes an RDB file of version 10 (Redis 7.0) into a buffer. Call <see cref="Header"/> first, then <see cref="Aux(ReadOnlySpan{byte}, ReadOnlySpan{byte})"/>
/// as needed. For each database call <see cref="SelectDatabase"/> and <see cref="ResizeDatabase"/>, and write its keys. Finish with <see cref="End"/>. After
/// <see cref="Flush"/>, all output so far is in the buffer, and the caller may consume it.
/// </summary>
/// <param name="output">The buffer that receives the RDB bytes.</param>
/// <param name="checksum">If false, the checksum is written as zero, which every reader takes as "not computed" (<c>rdbchecksum</c>).</param>
/// <param name="compress">Whether strings of more than 20 bytes are compressed where that makes them shorter (<c>rdbcompression</c>).</param>
public sealed class RdbWriter(IBufferWriter<byte> output, bool checksum = true, bool compress = false)
{
    /// <summary>The format version in the header, "REDIS0010": what Redis 7.0 writes and everything since reads.</summary>
    public const int FormatVersion = 10;

    /// <summary>Redis 8.8's format version, for files and payloads with arrays or <see cref="PostRedis70ValueFeature.StreamState"/>.</summary>
    public const int NewestFormatVersion = 14;

    private readonly IBufferWriter<byte> _owner = output;
    private readonly RdbOutput _output = new(output, checksum, compress);
    private long _trailer;

    /// <summary>The number of bytes written so far.</summary>
    public long Written => _output.Written + _trailer;

    /// <summary>The low-level RDB output to which values are written.</summary>
    internal RdbOutput Output => _output;

    /// <summary>The normal RDB header (format version 10), which <see cref="Header"/> writes unless the file is for Valkey.</summary>
    internal static ReadOnlySpan<byte> UsualHeader => "REDIS0010"u8;

    /// <summary>The RDB header that declares <see cref="NewestFormatVersion"/>.</summary>
    internal static ReadOnlySpan<byte> NewestHeader => "REDIS0014"u8;

    /// <summary>Writes the RDB's magic string and format version: Redis's, or Valkey 9's.</summary>
    public void Header(bool isForValkey = false) => _output.Bytes(isForValkey ? "VALKEY080"u8 : UsualHeader);

    /// <summary>Writes an auxiliary field of the RDB: a name and a value. Readers skip names that they do not know.</summary>
    public void Aux(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        _output.Byte(RdbOpcode.Aux);
        _output.String(name);
        _output.String(value);
    }

    /// <summary>Writes an auxiliary field of the RDB whose value is a number.</summary>
    public void Aux(ReadOnlySpan<byte> name, long value)
    {
        Span<byte> text = stackalloc byte[20];
        Utf8Formatter.TryFormat(value, text, out var length);
        Aux(name, text[..length]);
    }

    /// <summary>Writes the source text of a function library.</summary>
    public void FunctionLibrary(ReadOnlySpan<byte> source)
    {
        _output.Byte(RdbOpcode.Function2);
        _output.String(source);
    }

    /// <summary>Writes the record that selects the database of the keys that follow.</summary>
    public void SelectDatabase(int index)
    {
        _output.Byte(RdbOpcode.SelectDatabase);
        _output.Number((ulong)index);
    }

    /// <summary>How many keys, and keys with an expiry, the selected database has: lets the reader size its tables.</summary>
    public void ResizeDatabase(long keyCount, long expiringCount)
    {
        _output.Byte(RdbOpcode.ResizeDatabase);
        _output.Number((ulong)keyCount);
        _output.Number((ulong)expiringCount);
    }

    /// <summary>Writes a key with a string value.</summary>
    /// <param name="key">The name of the key to write.</param>
    /// <param name="value">The string value; encoded as an integer if that reads back as the same bytes.</param>
    /// <param name="expireAtMs">The key's expiry in Unix milliseconds; negative for none.</param>
    public void String(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs)
    {
        Key(RdbValueType.String, key, new RdbKeyMetadata(expireAtMs, RdbKeyMetadata.None, RdbKeyMetadata.None));
        _output.String(value);
    }

    /// <summary>Flushes the RDB bytes written so far to the output buffer.</summary>
    public void Flush() => _output.Flush();

    /// <summary>Writes the RDB's end marker and checksum. Nothing may be written afterwards.</summary>
    public void End()
    {
        _output.Byte(RdbOpcode.EndOfFile);
        var sum = _output.Checksum;
        var span = _owner.GetSpan(sizeof(ulong));
        BinaryPrimitives.WriteUInt64LittleEndian(span, sum);
        _owner.Advance(sizeof(ulong));
        _trailer = sizeof(ulong);
    }

    /// <summary>Writes a key's metadata, its type and its name. The value must follow.</summary>
    internal void Key(byte type, ReadOnlySpan<byte> key, in RdbKeyMetadata facts)
    {
        if (facts.ExpireAtMs >= 0)
        {
            _output.Byte(RdbOpcode.ExpireTimeMs);
            _output.Int64(facts.ExpireAtMs);
        }

        if (facts.IdleSeconds >= 0)
        {
            _output.Byte(RdbOpcode.Idle);
            _output.Number((ulong)facts.IdleSeconds);
        }

        if (facts.Frequency >= 0)
        {
            _output.Byte(RdbOpcode.Frequency);
            _output.Byte((byte)facts.Frequency);
        }

        _output.Byte(type);
        _output.String(key);
    }
}
