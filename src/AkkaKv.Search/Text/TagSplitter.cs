using AkkaKv.Modules;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Text;

/// <summary>Splits a value into the tags that are indexed: trimmed, and in lower case unless the field is case-sensitive.</summary>
/// <remarks>As in Redis, the value of a field without a separator is not trimmed. Empty tags count only with INDEXEMPTY. A tag may occur twice.</remarks>
/// <param name="value">The field value to split into tags.</param>
/// <param name="field">The TAG field that the value belongs to.</param>
/// <param name="buffer">At least <see cref="TagLengthMax"/> bytes, which hold the current tag.</param>
internal ref struct TagSplitter(ReadOnlySpan<byte> value, TagField field, Span<byte> buffer)
{
    /// <summary>Longer tags are cut to this many bytes, in documents and in queries alike. Redis has the same limit.</summary>
    public const int TagLengthMax = 4096;

    private readonly Span<byte> _buffer = buffer[..TagLengthMax];
    private ReadOnlySpan<byte> _rest = value;
    private bool _isAtEnd;

    /// <summary>The current tag, valid until the next call of <see cref="MoveNext"/>.</summary>
    public ReadOnlySpan<byte> Current { get; private set; }

    /// <summary>
    /// Returns a tag as it is indexed: cut to the maximum length, and in lower case unless the field is case-sensitive. The result is a slice of
    /// <paramref name="tag"/> or of <paramref name="buffer"/>.
    /// </summary>
    public static ReadOnlySpan<byte> Normalize(ReadOnlySpan<byte> tag, TagField field, Span<byte> buffer) => field.IsCaseSensitive
        ? tag[..Math.Min(tag.Length, TagLengthMax)]
        : buffer[..CaseFolding.ToLower(tag, buffer[..TagLengthMax])];

    /// <summary>Returns the splitter as its own enumerator, for <c>foreach</c>.</summary>
    public readonly TagSplitter GetEnumerator() => this;

    /// <summary>Reads the next tag.</summary>
    public bool MoveNext()
    {
        while (!_isAtEnd)
        {
            int end = field.Separator is { } separator ? _rest.IndexOf(separator) : -1;
            _isAtEnd = end < 0;
            ReadOnlySpan<byte> tag = _isAtEnd ? _rest : _rest[..end];
            _rest = _rest[(end + 1)..];
            if (field.Separator is not null)
            {
                tag = tag.Trim(" \t\n\v\f\r"u8);
            }

            if (!tag.IsEmpty || field.IndexesEmpty)
            {
                Current = Normalize(tag, field, _buffer);
                return true;
            }
        }

        return false;
    }
}
