using System.Text;

namespace AkkaKv.Modules.Suggestions;

/// <summary>Compares texts with one word by their Levenshtein distance, a character at a time, and gives up as soon as no continuation can fit.</summary>
/// <remarks>Redis also accepts a text that fits without its last character, unless that character rules out every continuation. So does this.</remarks>
internal ref struct EditDistanceWalk
{
    /// <summary>The most characters of the word, as in Redis.</summary>
    public const int CharactersMax = 100;

    /// <summary>The length of the buffer that the constructor needs.</summary>
    public const int BufferLength = (2 * CharactersMax) + 1;

    private readonly Span<int> _word;

    // The distance of the text so far from each beginning of the word.
    private readonly Span<int> _row;
    private readonly int _editsMax;

    public EditDistanceWalk(scoped ReadOnlySpan<byte> word, int editsMax, Span<int> buffer)
    {
        var count = 0;
        for (var position = 0; position < word.Length; count++)
        {
            buffer[count] = TakeCharacter(word, ref position);
        }

        _word = buffer[..count];
        _row = buffer.Slice(count, count + 1);
        _editsMax = editsMax;
    }

    /// <summary>The fewest edits between the word and a beginning of the last text that fitted.</summary>
    public int Edits { get; private set; }

    /// <summary>After a text that did not fit, how many of its first bytes rule out every text that begins with them; 0 if none do.</summary>
    public int HopelessLength { get; private set; }

    public static int CountCharacters(ReadOnlySpan<byte> text)
    {
        var count = 0;
        for (var position = 0; position < text.Length; count++)
        {
            TakeCharacter(text, ref position);
        }

        return count;
    }

    /// <summary>Whether a text is near the word or, if <paramref name="mayContinue"/>, begins with something that is.</summary>
    public bool Fits(scoped ReadOnlySpan<byte> text, bool mayContinue)
    {
        for (var index = 0; index < _row.Length; index++)
        {
            _row[index] = index;
        }

        (Edits, HopelessLength) = (_word.Length, 0);
        var fitted = false;
        for (var position = 0; position < text.Length;)
        {
            fitted = _row[^1] <= _editsMax;
            if (Advance(TakeCharacter(text, ref position)) > _editsMax)
            {
                HopelessLength = position;
                return mayContinue && fitted;
            }

            Edits = Math.Min(Edits, _row[^1]);
        }

        return fitted || _row[^1] <= _editsMax;
    }

    /// <summary>A byte that is not valid UTF-8 is a character of its own.</summary>
    private static int TakeCharacter(scoped ReadOnlySpan<byte> text, ref int position)
    {
        if (text[position] >= 0x80 && Rune.DecodeFromUtf8(text[position..], out var rune, out var length) == System.Buffers.OperationStatus.Done)
        {
            position += length;
            return -rune.Value;
        }

        return text[position++];
    }

    /// <summary>Adds a character to the text, and returns the lowest distance that a continuation can have.</summary>
    private readonly int Advance(int character)
    {
        var diagonal = _row[0]++;
        var lowest = _row[0];
        for (var index = 1; index < _row.Length; index++)
        {
            var replaced = diagonal + (_word[index - 1] == character ? 0 : 1);
            diagonal = _row[index];
            _row[index] = Math.Min(replaced, Math.Min(diagonal, _row[index - 1]) + 1);
            lowest = Math.Min(lowest, _row[index]);
        }

        return lowest;
    }
}
