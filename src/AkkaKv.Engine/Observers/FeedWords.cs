using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace AkkaKv.Engine.Observers;

/// <summary>A reusable list of byte strings in one buffer, each behind its length. An outbox keeps the fields of an entry in this encoding.</summary>
internal sealed class FeedWords
{
    private const int InitialBytes = 1024;
    private const int InitialWords = 32;
    private const int KeptBytesMax = 256 * 1024;

    private int[] _starts = new int[InitialWords];
    private byte[] _bytes = [];
    private int _length;

    public int Count { get; private set; }

    public ReadOnlySpan<byte> Encoded => _bytes.AsSpan(0, _length);

    public ReadOnlySpan<byte> this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            int start = _starts[index] + sizeof(int);
            return _bytes.AsSpan(start, (index + 1 < Count ? _starts[index + 1] : _length) - start);
        }
    }

    /// <summary>Adds a word, and returns its index.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Add(ReadOnlySpan<byte> word)
    {
        word.CopyTo(Extend(word.Length));
        return Count - 1;
    }

    /// <summary>Adds one word that consists of two parts.</summary>
    public void AddJoined(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        Span<byte> word = Extend(first.Length + second.Length);
        first.CopyTo(word);
        second.CopyTo(word[first.Length..]);
    }

    /// <summary>Keeps only the first words.</summary>
    public void Truncate(int count)
    {
        if (count < Count)
        {
            (_length, Count) = (_starts[count], count);
        }
    }

    public void Clear()
    {
        (_length, Count) = (0, 0);
        if (_bytes.Length > KeptBytesMax)
        {
            (_bytes, _starts) = ([], new int[InitialWords]);
        }
    }

    /// <summary>Replaces the words by encoded ones. Returns false if those are malformed.</summary>
    public bool TryLoad(ReadOnlySpan<byte> encoded)
    {
        Clear();
        while (BinaryPrimitives.TryReadInt32LittleEndian(encoded, out int length) && (uint)length <= encoded.Length - sizeof(int))
        {
            Add(encoded.Slice(sizeof(int), length));
            encoded = encoded[(sizeof(int) + length)..];
        }

        return encoded.IsEmpty;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Extend(int length)
    {
        long end = (long)_length + sizeof(int) + length;
        if (end > _bytes.Length)
        {
            // Beyond the largest array this throws OutOfMemoryException, which a command survives.
            Array.Resize(ref _bytes, (int)Math.Min(Math.Max(end + (end / 2), InitialBytes), int.MaxValue));
        }

        if (Count == _starts.Length)
        {
            Array.Resize(ref _starts, 2 * Count);
        }

        Span<byte> added = _bytes.AsSpan(_length, sizeof(int) + length);
        BinaryPrimitives.WriteInt32LittleEndian(added, length);
        _starts[Count++] = _length;
        _length = (int)end;
        return added[sizeof(int)..];
    }
}
