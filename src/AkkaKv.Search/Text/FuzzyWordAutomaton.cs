using System.Runtime.CompilerServices;
using System.Text.Unicode;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Text;

/// <summary>
/// The Levenshtein automaton of a fuzzy word, in Wu and Manber's bit-parallel form. It selects the same terms as <see cref="TermMatcher"/>, but reads each
/// character once, and tells which beginning of a term rules out all terms that share it.
/// </summary>
/// <remarks>There is one row of states for each number of edits. Bit n of a row is set if the text so far is so near the word's first n characters.</remarks>
internal sealed class FuzzyWordAutomaton
{
    private const int CharactersMax = 63;

    // For each different character, the bits of the states that it leads to. The first mask is for the characters that the word lacks.
    private readonly ulong[] _masks;
    private readonly byte[] _maskOfAscii = new byte[128];
    private readonly List<(int Start, int Length)> _wideCharacters = [];
    private readonly byte[] _word;
    private readonly int _editsMax;
    private readonly int _asciiMaskCount = 1;
    private readonly ulong _lastState;

    private FuzzyWordAutomaton(byte[] word, int editsMax, int characterCount)
    {
        (_word, _editsMax, _lastState) = (word, editsMax, 1UL << characterCount);
        for (int at = 0; at < word.Length; at += TermMatcher.CharacterLength(word.AsSpan(at)))
        {
            if (word[at] >= 0x80)
            {
                _wideCharacters.Add((at, TermMatcher.CharacterLength(word.AsSpan(at))));
            }
            else if (_maskOfAscii[word[at]] == 0)
            {
                _maskOfAscii[word[at]] = (byte)_asciiMaskCount++;
            }
        }

        _masks = new ulong[_asciiMaskCount + _wideCharacters.Count];
        for (int at = 0, state = 1; at < word.Length; state++)
        {
            int length = TermMatcher.CharacterLength(word.AsSpan(at));
            _masks[length == 1 ? _maskOfAscii[word[at]] : FindWide(word.AsSpan(at, length))] |= 1UL << state;
            at += length;
        }
    }

    /// <summary>Returns null if the pattern is not fuzzy, is too long for the rows, or is not valid UTF-8.</summary>
    public static FuzzyWordAutomaton? Of(TermPattern pattern)
    {
        if (pattern is not { Kind: TermPatternKind.Fuzzy, EditsMax: >= 1 and <= QueryLimits.EditsMax } || !Utf8.IsValid(pattern.Text))
        {
            return null;
        }

        int characterCount = pattern.Text.Count(part => (part & 0xC0) != 0x80);
        return characterCount is >= 1 and <= CharactersMax ? new FuzzyWordAutomaton(pattern.Text, pattern.EditsMax, characterCount) : null;
    }

    /// <summary>Whether the fuzzy word selects a word or a stem.</summary>
    /// <param name="text">The word or stem.</param>
    /// <param name="isStem">Whether one edit is spent on the sign of a stem, as in <see cref="TermMatcher.MatchesStem"/>.</param>
    /// <param name="hopelessLength">How many of the first bytes rule out every text that begins with them; 0 if none do.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool Matches(ReadOnlySpan<byte> text, bool isStem, out int hopelessLength)
    {
        // The last row is for the most edits. The rows before the one for no edit stay empty.
        int edits = isStem ? _editsMax - 1 : _editsMax;
        ulong states = (_lastState << 1) - 1;
        ulong last = ((isStem ? 4UL : 2UL) << edits) - 1;
        ulong third = edits >= 1 ? last >> 1 : 0;
        ulong second = edits >= 2 ? last >> 2 : 0;
        ulong first = edits >= 3 ? last >> 3 : 0;
        for (int at = 0; at < text.Length;)
        {
            int start = at++;
            while (at < text.Length && (text[at] & 0xC0) == 0x80)
            {
                at++;
            }

            bool isAscii = at - start == 1 && text[start] < 0x80;
            ulong mask = _masks[isAscii ? _maskOfAscii[text[start]] : FindWide(text[start..at])];
            ulong nextFirst = (first << 1) & mask;
            ulong nextSecond = Advance(second, mask, first, nextFirst);
            ulong nextThird = Advance(third, mask, second, nextSecond);
            last = Advance(last, mask, third, nextThird) & states;
            (first, second, third) = (nextFirst, nextSecond & states, nextThird & states);
            if (last == 0)
            {
                // An incomplete character is no proof, because another text may complete it.
                hopelessLength = isAscii || Utf8.IsValid(text[start..at]) ? at : 0;
                return false;
            }
        }

        hopelessLength = 0;
        return (last & _lastState) != 0 && (isStem || !text.IsEmpty);
    }

    /// <summary>A state is reached by an equal character, or from the row with one edit less by an insertion, a replacement or a deletion.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Advance(ulong row, ulong mask, ulong rowBefore, ulong nextRowBefore) =>
        ((row << 1) & mask) | rowBefore | (rowBefore << 1) | (nextRowBefore << 1);

    private int FindWide(ReadOnlySpan<byte> character)
    {
        for (int i = 0; i < _wideCharacters.Count; i++)
        {
            if (character.SequenceEqual(_word.AsSpan(_wideCharacters[i].Start, _wideCharacters[i].Length)))
            {
                return _asciiMaskCount + i;
            }
        }

        return 0;
    }
}
