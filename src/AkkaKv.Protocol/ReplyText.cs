using System.Buffers;
using System.Buffers.Text;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>Builds the text of a reply, such as that of INFO, as bytes in a pooled buffer. The creator disposes it.</summary>
/// <remarks>Such commands run too seldom for .NET to optimise them, and until then its string formatting is slow.</remarks>
public sealed class ReplyText : IDisposable
{
    private const int InitialBytes = 8 * 1024;
    private const int NumberBytesMax = 20;

    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(InitialBytes);
    private int _length;

    /// <summary>The text so far; valid until the next change.</summary>
    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _length);

    /// <summary>Appends bytes as they are.</summary>
    public ReplyText Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Reserve(bytes.Length));
        _length += bytes.Length;
        return this;
    }

    /// <summary>Appends text in UTF-8.</summary>
    public ReplyText Append(string text)
    {
        _length += Encoding.UTF8.GetBytes(text, Reserve(checked(3 * text.Length)));
        return this;
    }

    /// <summary>Appends a number's decimal digits.</summary>
    public ReplyText Append(long number)
    {
        Utf8Formatter.TryFormat(number, Reserve(NumberBytesMax), out int length);
        _length += length;
        return this;
    }

    /// <summary>Decodes the text as UTF-8.</summary>
    public override string ToString() => Encoding.UTF8.GetString(Written);

    /// <inheritdoc/>
    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_bytes);
        (_bytes, _length) = ([], 0);
    }

    private Span<byte> Reserve(int count)
    {
        if (count > _bytes.Length - _length)
        {
            Grow(checked(_length + count));
        }

        return _bytes.AsSpan(_length);
    }

    private void Grow(int needed)
    {
        byte[] larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, (int)Math.Min(2L * _bytes.Length, Array.MaxLength)));
        Written.CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = larger;
    }
}
