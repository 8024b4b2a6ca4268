using System.Buffers.Binary;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The kinds of a module's fields in RDB files (rdb.h). Redis saves signed numbers as unsigned ones, too.</summary>
internal enum ModuleFieldKind : ulong
{
    End = 0,
    Signed = 1,
    Unsigned = 2,
    Float = 3,
    Double = 4,
    String = 5,
}

/// <summary>Saves the fields of a module type's value.</summary>
internal readonly struct ModuleFieldWriter(IRdbValueOutput output)
{
    public void Number(ulong value)
    {
        output.Number((ulong)ModuleFieldKind.Unsigned);
        output.Number(value);
    }

    public void Float(float value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(float)];
        BinaryPrimitives.WriteSingleLittleEndian(bytes, value);
        output.Number((ulong)ModuleFieldKind.Float);
        output.Bytes(bytes);
    }

    public void Double(double value)
    {
        output.Number((ulong)ModuleFieldKind.Double);
        output.Double(value);
    }

    public void String(ReadOnlySpan<byte> value)
    {
        output.Number((ulong)ModuleFieldKind.String);
        output.String(value);
    }
}

/// <summary>
/// The fields of one module-type value as read from an RDB file. They must be consumed in order; asking for a kind of field that does not come next throws
/// <see cref="InvalidDataException"/>.
/// </summary>
/// <remarks>
/// A vector set has millions of saved fields, so fields are packed into byte chunks. Each is stored as its kind, then its numeric bits or string length as a
/// varint, then the string's bytes if it is a string.
/// </remarks>
/// <param name="version">The module type's encoding version, from the RDB file.</param>
internal sealed class RdbModuleFieldBuffer(int version)
{
    private const int HeadBytesMax = 11;
    private const int FirstChunkBytes = 128;
    private const int ChunkBytesMax = 1024 * 1024;
    private const int MoreBit = 0x80;

    // The full chunks of encoded fields; each is dropped as soon as its last field is read. The chunk that is still being filled is not in this queue.
    private readonly Queue<ReadOnlyMemory<byte>> _fullChunks = new();
    private byte[] _lastChunk = [];
    private int _lastLength;
    private ReadOnlyMemory<byte> _unread;

    /// <summary>The module type's encoding version, from the RDB file.</summary>
    public int Version => version;

    /// <summary>Whether all saved fields of the module value have been read.</summary>
    public bool IsEmpty => _unread.IsEmpty && _fullChunks.Count == 0 && _lastLength == 0;

    /// <summary>Appends one field of a module value as read from an RDB file: an integer, the bits of a floating-point number, or a string.</summary>
    public void Add(ModuleFieldKind kind, ulong bits, ReadOnlySpan<byte> text)
    {
        if (_lastChunk.Length - _lastLength < HeadBytesMax + text.Length)
        {
            var size = Math.Max(HeadBytesMax + text.Length, (int)Math.Clamp(2L * _lastLength, FirstChunkBytes, ChunkBytesMax));
            EndChunk();
            _lastChunk = GC.AllocateUninitializedArray<byte>(size);
        }

        _lastChunk[_lastLength++] = (byte)(kind == ModuleFieldKind.Signed ? ModuleFieldKind.Unsigned : kind);
        var number = kind == ModuleFieldKind.String ? (ulong)text.Length : bits;
        for (; number >= MoreBit; number >>= 7)
        {
            _lastChunk[_lastLength++] = (byte)(number | MoreBit);
        }

        _lastChunk[_lastLength++] = (byte)number;
        text.CopyTo(_lastChunk.AsSpan(_lastLength));
        _lastLength += text.Length;
    }

    public ulong TakeNumber() => Take(ModuleFieldKind.Unsigned);

    public float TakeFloat() => BitConverter.UInt32BitsToSingle((uint)Take(ModuleFieldKind.Float));

    public double TakeDouble() => BitConverter.UInt64BitsToDouble(Take(ModuleFieldKind.Double));

    /// <summary>Reads the next string field. The result stays valid while further fields are read.</summary>
    public ReadOnlySpan<byte> TakeString()
    {
        var length = (int)Take(ModuleFieldKind.String);
        var text = _unread.Span[..length];
        _unread = _unread[length..];
        return text;
    }

    private ulong Take(ModuleFieldKind kind)
    {
        if (_unread.IsEmpty)
        {
            EndChunk();
            _fullChunks.TryDequeue(out _unread);
        }

        var bytes = _unread.Span;
        if (bytes.IsEmpty || bytes[0] != (byte)kind)
        {
            throw new InvalidDataException($"a field of the kind {kind} is missing");
        }

        var (number, length) = (0UL, 1);
        do
        {
            number |= (ulong)(bytes[length] & ~MoreBit) << (7 * (length - 1));
        }
        while (bytes[length++] >= MoreBit);
        _unread = _unread[length..];
        return number;
    }

    private void EndChunk()
    {
        if (_lastLength > 0)
        {
            _fullChunks.Enqueue(_lastChunk.AsMemory(0, _lastLength));
        }

        (_lastChunk, _lastLength) = ([], 0);
    }
}
