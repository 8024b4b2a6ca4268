using System.Buffers.Binary;

namespace AkkaKv.Engine.Observers;

/// <summary>A reusable list of byte strings in one buffer, each behind its length. An outbox keeps the fields of an entry in this encoding.</summary>
internal sealed class FeedWords
{
    private const int InitialBytes = 1024;
    private const int KeptBytesMax = 256 * 1024;

    private readonly List<int> _starts = [];
    private byte[] _bytes = [];
    private int _length;

    public int Count => _starts.Count;

    public ReadOnlySpan<byte> Encoded => _bytes.AsSpan(0, _length);

    public ReadOnlySpan<byte> this[int index]
    {
        get
        {
            ReadOnlySpan<byte> rest = _bytes.AsSpan(_starts[index]);
            return rest.Slice(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(rest));
        }
    }

    /// <summary>Adds a word, and returns its index.</summary>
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
            _length = _starts[count];
            _starts.RemoveRange(count, Count - count);
        }
    }

    public void Clear()
    {
        _starts.Clear();
        _length = 0;
        if (_bytes.Length > KeptBytesMax)
        {
            (_bytes, _starts.Capacity) = ([], 0);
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

    private Span<byte> Extend(int length)
    {
        long end = (long)_length + sizeof(int) + length;
        if (end > _bytes.Length)
        {
            // Beyond the largest array this throws OutOfMemoryException, which a command survives.
            Array.Resize(ref _bytes, (int)Math.Min(Math.Max(end + (end / 2), InitialBytes), int.MaxValue));
        }

        Span<byte> added = _bytes.AsSpan(_length, sizeof(int) + length);
        BinaryPrimitives.WriteInt32LittleEndian(added, length);
        _starts.Add(_length);
        _length = (int)end;
        return added[sizeof(int)..];
    }
}
