using System.Buffers.Text;
using System.Runtime.CompilerServices;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Observers;

/// <summary>A reusable list of byte strings in one buffer. They are bulk strings of RESP, so that an entry's fields are replicated with one copy.</summary>
internal sealed class FeedWords
{
    private const int InitialBytes = 1024;
    private const int InitialWords = 32;
    private const int KeptBytesMax = 256 * 1024;

    private (int Start, int Length)[] _words = new (int, int)[InitialWords];
    private byte[] _bytes = [];
    private int _length;

    public int Count { get; private set; }

    public ReadOnlySpan<byte> Encoded => _bytes.AsSpan(0, _length);

    private static ReadOnlySpan<byte> LineEnd => "\r\n"u8;

    public ReadOnlySpan<byte> this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _bytes.AsSpan(_words[index].Start, _words[index].Length);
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

    /// <summary>Adds the words of another list from <paramref name="first"/> up to <paramref name="end"/>, which is not included.</summary>
    public void AddRange(FeedWords source, int first, int end)
    {
        int from = source.OffsetOf(first);
        ReadOnlySpan<byte> encoded = source._bytes.AsSpan(from..source.OffsetOf(end));
        Reserve(encoded.Length, end - first);
        encoded.CopyTo(_bytes.AsSpan(_length));
        foreach ((int start, int length) in source._words.AsSpan(first..end))
        {
            _words[Count++] = (start - from + _length, length);
        }

        _length += encoded.Length;
    }

    /// <summary>Keeps only the first words.</summary>
    public void Truncate(int count)
    {
        if (count < Count)
        {
            (_length, Count) = (OffsetOf(count), count);
        }
    }

    public void Clear()
    {
        (_length, Count) = (0, 0);
        if (_bytes.Length > KeptBytesMax)
        {
            (_bytes, _words) = ([], new (int, int)[InitialWords]);
        }
    }

    /// <summary>Replaces the words by encoded ones. Returns false if those are malformed.</summary>
    public bool TryLoad(ReadOnlySpan<byte> encoded)
    {
        Clear();
        while (encoded is [(byte)'$', .. var rest] && Utf8Parser.TryParse(rest, out uint length, out int digits)
            && digits + (long)length + (2 * LineEnd.Length) <= rest.Length)
        {
            // The word is framed anew, so whatever stands for the line ends goes no further.
            Add(rest.Slice(digits + LineEnd.Length, (int)length));
            encoded = rest[(digits + (int)length + (2 * LineEnd.Length))..];
        }

        return encoded.IsEmpty;
    }

    /// <summary>Where the framing of a word begins.</summary>
    private int OffsetOf(int index) => index == 0 ? 0 : _words[index - 1].Start + _words[index - 1].Length + LineEnd.Length;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Extend(int length)
    {
        Reserve((long)RequestWriter.LengthBytesMax + length + LineEnd.Length, words: 1);
        Span<byte> free = _bytes.AsSpan(_length);
        int head = RequestWriter.WriteLength(free, length);
        LineEnd.CopyTo(free[(head + length)..]);
        _words[Count++] = (_length + head, length);
        _length += head + length + LineEnd.Length;
        return free.Slice(head, length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Reserve(long bytes, int words)
    {
        if (_length + bytes > _bytes.Length || Count + words > _words.Length)
        {
            Grow(_length + bytes, Count + words);
        }
    }

    private void Grow(long bytes, int words)
    {
        if (bytes > _bytes.Length)
        {
            // Beyond the largest array this throws OutOfMemoryException, which a command survives.
            Array.Resize(ref _bytes, (int)Math.Min(Math.Max(bytes + (bytes / 2), InitialBytes), int.MaxValue));
        }

        if (words > _words.Length)
        {
            Array.Resize(ref _words, 2 * words);
        }
    }
}
