using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace AkkaKv.Keyspace.Values;

/// <summary>A view of one element of a value: bytes, or an integer that represents its decimal form. Valid until the next change to its database.</summary>
public readonly ref struct CollectionElement
{
    /// <summary>Bytes of scratch space that are enough for <see cref="AsBytes"/>.</summary>
    public const int ScratchSize = 24;

    private readonly ReadOnlySpan<byte> _text;
    private readonly long _integer;
    private readonly bool _isInteger;

    /// <summary>Creates an element that holds these bytes as text, even if they spell an integer.</summary>
    public CollectionElement(ReadOnlySpan<byte> text)
    {
        _text = text;
    }

    /// <summary>Creates a collection element that holds an integer.</summary>
    public CollectionElement(long integer)
    {
        _integer = integer;
        _isInteger = true;
    }

    /// <summary>Whether the element is stored in <see cref="Integer"/> rather than in <see cref="Text"/>.</summary>
    public bool IsInteger => _isInteger;

    /// <summary>The element's value, if it is stored as an integer.</summary>
    public long Integer
    {
        get
        {
            Debug.Assert(_isInteger);
            return _integer;
        }
    }

    /// <summary>The element's bytes, if it is stored as text.</summary>
    public ReadOnlySpan<byte> Text
    {
        get
        {
            Debug.Assert(!_isInteger);
            return _text;
        }
    }

    /// <summary>The element's length in bytes; for an integer, the length of its decimal form.</summary>
    public int Length => _isInteger ? CanonicalInteger.LengthOf(_integer) : _text.Length;

    /// <summary>
    /// Creates an element in the form that compact encodings store: an integer if the bytes are the canonical decimal form of a 64-bit integer, and text
    /// otherwise.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static CollectionElement Canonical(ReadOnlySpan<byte> bytes) =>
        CanonicalInteger.TryParse(bytes, out var integer) ? new CollectionElement(integer) : new CollectionElement(bytes);

    /// <summary>Returns the element's bytes. An integer is formatted into <paramref name="scratch"/>, which has <see cref="ScratchSize"/> bytes.</summary>
    public ReadOnlySpan<byte> AsBytes(Span<byte> scratch) =>
        _isInteger ? scratch[..CanonicalInteger.Write(_integer, scratch)] : _text;

    /// <summary>Whether the element equals the given bytes.</summary>
    public bool Equals(ReadOnlySpan<byte> bytes) =>
        _isInteger ? CanonicalInteger.TryParse(bytes, out var integer) && integer == _integer : _text.SequenceEqual(bytes);

    /// <summary>Whether two elements have the same bytes.</summary>
    public bool Equals(CollectionElement other)
    {
        if (_isInteger && other._isInteger)
        {
            return _integer == other._integer;
        }

        return other._isInteger ? other.Equals(_text) : Equals(other._text);
    }

    /// <summary>Copies the element's bytes to a large enough buffer and returns their number.</summary>
    public int CopyTo(Span<byte> target)
    {
        if (_isInteger)
        {
            return CanonicalInteger.Write(_integer, target);
        }

        _text.CopyTo(target);
        return _text.Length;
    }

    /// <summary>Gets the element as an integer, if it is stored as one or its bytes are an integer's canonical decimal form.</summary>
    public bool TryGetInteger(out long integer)
    {
        if (!_isInteger)
        {
            return CanonicalInteger.TryParse(_text, out integer);
        }

        integer = _integer;
        return true;
    }
}
