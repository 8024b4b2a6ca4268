using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Indexes;

/// <summary>Looks up a schema's TEXT fields by bit number, which is how the index and queries identify a TEXT field in their field masks.</summary>
internal sealed class TextFieldLookup
{
    // Caps the weight with which one word is counted, so that sums of frequencies cannot overflow.
    private const int CountPerWordMax = 1 << 20;

    private readonly TextField[] _fields;
    private readonly int[] _countsPerWord;

    public TextFieldLookup(IndexDefinition definition)
    {
        _fields = [.. definition.Fields.OfType<TextField>()];

        // As in Redis, a word is counted as many times as its field's weight, rounded down to a whole number, and at least once.
        _countsPerWord = [.. _fields.Select(field => (int)Math.Clamp(field.Weight, 1, CountPerWordMax))];
        BitOf = new int[definition.Fields.Count];
        for (int bit = 0; bit < _fields.Length; bit++)
        {
            BitOf[_fields[bit].Number] = bit;
            Stemmed |= _fields[bit].NoStem ? 0 : UInt128.One << bit;
        }
    }

    /// <summary>Maps a TEXT field's number in the schema to its bit number in field masks.</summary>
    public int[] BitOf { get; }

    /// <summary>The bit mask of the text fields that are stemmed (those without NOSTEM).</summary>
    public UInt128 Stemmed { get; }

    public int NumberOf(int bit) => _fields[bit].Number;

    public int CountPerWord(int bit) => _countsPerWord[bit];

    /// <summary>Returns the weighted term frequency of the given word occurrences: each occurrence counts with the weight of its text field.</summary>
    public int FrequencyOf(ReadOnlySpan<ulong> occurrences)
    {
        long frequency = 0;
        foreach (ulong occurrence in occurrences)
        {
            frequency += _countsPerWord[TermOccurrence.TextFieldOf(occurrence)];
        }

        return int.CreateSaturating(frequency);
    }
}
