using System.Buffers.Binary;

namespace AkkaKv.Protocol.Records;

/// <summary>Reads the entries of an outbox, which its memory, its records and its batches hold in one layout. file-formats.md has it.</summary>
public ref struct FeedEntryReader(ReadOnlySpan<byte> entries)
{
    /// <summary>The size of an entry's token, flag and length, which precede its words.</summary>
    public const int HeadBytes = LengthAt + sizeof(int);

    private const int FlagAt = sizeof(long);
    private const int LengthAt = FlagAt + 1;

    private readonly ReadOnlySpan<byte> _entries = entries;

    /// <summary>The size of the entries that have been read.</summary>
    public int Position { get; private set; }

    /// <summary>Whether all entries have been read. If <see cref="MoveNext"/> fails before that, they are damaged.</summary>
    public readonly bool IsAtEnd => Position == _entries.Length;

    /// <summary>A random positive number. A counter would repeat after a shard has lost writes.</summary>
    public long Token { get; private set; }

    /// <summary>Whether the entry stands for the changes that a full outbox has dropped.</summary>
    public bool IsGap { get; private set; }

    /// <summary>The names and values of the fields, as bulk strings.</summary>
    public ReadOnlySpan<byte> Words { get; private set; }

    /// <summary>Writes an entry, which takes <see cref="HeadBytes"/> more than its words.</summary>
    public static void Write(Span<byte> target, long token, bool isGap, ReadOnlySpan<byte> words)
    {
        BinaryPrimitives.WriteInt64LittleEndian(target, token);
        target[FlagAt] = isGap ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteInt32LittleEndian(target[LengthAt..], words.Length);
        words.CopyTo(target[HeadBytes..]);
    }

    /// <summary>Reads the next entry. Returns false at the end or at damaged bytes, and then keeps the last entry.</summary>
    public bool MoveNext()
    {
        var rest = _entries[Position..];
        if (rest.Length < HeadBytes)
        {
            return false;
        }

        var (token, length) = (BinaryPrimitives.ReadInt64LittleEndian(rest), BinaryPrimitives.ReadInt32LittleEndian(rest[LengthAt..]));
        if (token <= 0 || rest[FlagAt] > 1 || (uint)length > rest.Length - HeadBytes)
        {
            return false;
        }

        (Token, IsGap) = (token, rest[FlagAt] == 1);
        Words = rest.Slice(HeadBytes, length);
        Position += HeadBytes + length;
        return true;
    }
}
