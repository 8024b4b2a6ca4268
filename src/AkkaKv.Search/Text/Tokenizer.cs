using System.Buffers;
using AkkaKv.Modules;

namespace AkkaKv.Search.Text;

/// <summary>Splits a text into words, in lower case and without escapes. Stop words are left to the caller.</summary>
/// <remarks>
/// White space and ASCII punctuation other than the underscore separate words, unless a backslash precedes them. Other control characters are dropped.
/// Redis drops line breaks too, which joins the last word of a line to the first of the next, so that neither can be found.
/// </remarks>
/// <param name="text">The text to split into words, which need not be valid UTF-8.</param>
/// <param name="buffer">At least <see cref="WordLengthMax"/> bytes, which hold the current word.</param>
internal ref struct Tokenizer(ReadOnlySpan<byte> text, Span<byte> buffer)
{
    /// <summary>Longer words are cut to this many bytes, in documents and in queries alike.</summary>
    public const int WordLengthMax = 1024;

    /// <summary>The bytes between words.</summary>
    public static readonly SearchValues<byte> Separators = SearchValues.Create(" \t\r\n\f\v!\"#$%&'()*+,-./:;<=>?@[]^`{|}~"u8);

    private readonly ReadOnlySpan<byte> _text = text;
    private readonly Span<byte> _word = buffer[..WordLengthMax];
    private int _position;
    private int _length;
    private int _start;
    private int _end;

    /// <summary>The current word, which is never empty and is valid until the next call of <see cref="MoveNext"/>.</summary>
    public readonly ReadOnlySpan<byte> Current => _word[.._length];

    /// <summary>Where the current word stands in the text, with its escapes.</summary>
    public readonly (int Start, int End) Place => (_start, _end);

    /// <summary>Returns the tokenizer as its own enumerator, for <c>foreach</c>.</summary>
    public readonly Tokenizer GetEnumerator() => this;

    /// <summary>Reads the next word.</summary>
    public bool MoveNext()
    {
        _length = 0;
        _start = _position;
        bool isEscaped = false;
        bool isFull = false;
        while (_position < _text.Length)
        {
            byte next = _text[_position];
            if (!isEscaped && Separators.Contains(next))
            {
                _end = _position++;
                if (_length > 0)
                {
                    return true;
                }

                _start = _position;
                continue;
            }

            isEscaped = !isEscaped && next == '\\';
            if (isEscaped || isFull || next is < 0x20 or 0x7F)
            {
                _position++;
            }
            else if (next < 0x80 && _length < WordLengthMax)
            {
                _word[_length++] = char.IsAsciiLetterUpper((char)next) ? (byte)(next | 0x20) : next;
                _position++;
            }
            else
            {
                isFull = !CaseFolding.TryAppend(_text, ref _position, _word, ref _length);
            }
        }

        _end = _position;
        return _length > 0;
    }
}
