using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Restoring;

/// <summary>Reads the commands and annotations of an append-only file one by one, and verifies each block's checksum when the block ends. It blocks.</summary>
internal sealed class AofItemReader(IDiskFile file, long start)
{
    private const int BufferBytes = 1024 * 1024;

    private byte[] _buffer = new byte[BufferBytes];
    private int _start;
    private int _end;
    private AofChecksum _expected;
    private AofChecksum _computed;

    /// <summary>The file offset of the next item.</summary>
    public long Offset { get; private set; } = start;

    /// <summary>The offset up to which all items are verified, and at which the current block begins.</summary>
    public long VerifiedOffset { get; private set; } = start;

    /// <summary>Whether some items that were read belong to a block that is not verified yet.</summary>
    public bool IsInsideBlock => _computed.Length < _expected.Length;

    /// <summary>The offset at which the current block ends.</summary>
    public long BlockEnd => Offset + _expected.Length - _computed.Length;

    /// <summary>Reads the next item, which is valid until the next call. It is <see cref="AofItemKind.Incomplete"/> at the end of the file.</summary>
    /// <exception cref="AofFormatException">The file is damaged.</exception>
    public AofItemKind Read(out ReadOnlySpan<byte> item)
    {
        AofItemKind kind;
        long length;
        while ((kind = AofCommandScanner.Scan(_buffer.AsSpan(_start.._end), out length)) == AofItemKind.Incomplete)
        {
            if (!TryFill(length))
            {
                item = default;
                return kind;
            }
        }

        item = _buffer.AsSpan(_start, (int)length);
        Verify(item);
        _start += item.Length;
        Offset += item.Length;
        VerifiedOffset = IsInsideBlock ? VerifiedOffset : Offset;
        return kind;
    }

    private bool TryFill(long neededBytes)
    {
        // A length in the file gets memory only if the file has so many bytes.
        if (neededBytes > file.Length - Offset)
        {
            return false;
        }

        var unread = _buffer.AsSpan(_start.._end);
        if (neededBytes > _buffer.Length)
        {
            _buffer = neededBytes <= Array.MaxLength
                ? new byte[Math.Clamp(2L * _buffer.Length, neededBytes, Array.MaxLength)]
                : throw new AofFormatException("a command is too long");
        }

        unread.CopyTo(_buffer);
        var read = file.Read(_buffer.AsSpan(unread.Length), Offset + unread.Length);
        (_start, _end) = (0, unread.Length + read);
        return read > 0;
    }

    private void Verify(ReadOnlySpan<byte> item)
    {
        if (IsInsideBlock)
        {
            _computed = _computed.With(item);
            if (!IsInsideBlock && _computed != _expected)
            {
                throw new AofFormatException("wrong checksum of the commands");
            }
        }
        else if (AofChecksum.Begins(item))
        {
            _computed = default;
            if (!AofChecksum.TryRead(item, Offset, out _expected))
            {
                throw new AofFormatException("a checksum line is damaged");
            }
        }
    }
}
