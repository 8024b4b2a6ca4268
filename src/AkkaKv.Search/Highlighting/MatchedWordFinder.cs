using System.Runtime.CompilerServices;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Highlighting;

/// <summary>A word of a text that the query has matched.</summary>
/// <param name="Start">The offset of its first byte.</param>
/// <param name="End">The offset behind its last byte.</param>
/// <param name="Position">Its number among the words of the text, without stop words.</param>
/// <param name="Term">The term by which it matches. Equal terms are the same array.</param>
/// <param name="Rarity">The term's inverse document frequency.</param>
internal readonly record struct MatchedWord(int Start, int End, int Position, byte[] Term, double Rarity);

/// <summary>Finds the matched words in a text by splitting it again, so that the index needs no offsets of bytes.</summary>
internal sealed class MatchedWordFinder(IndexDefinition definition, SearchLanguage language, SharedQueryMemoryBudget memory)
{
    private readonly StopWords _stopWords = StopWords.Of(definition);
    private readonly byte[] _word = new byte[Tokenizer.WordLengthMax];
    private readonly byte[] _stem = new byte[Tokenizer.WordLengthMax];
    private readonly byte[] _sound = new byte[DoubleMetaphone.CodeLengthMax];
    private readonly byte[] _name = new byte[IndexTermEncoding.HeadLength + Tokenizer.WordLengthMax];

    /// <param name="text">The value of the field.</param>
    /// <param name="field">The field.</param>
    /// <param name="terms">See <see cref="Matching.QueryMatcher.MatchedTermsOf"/>.</param>
    public List<MatchedWord> Find(ReadOnlySpan<byte> text, TextField field, Dictionary<byte[], double> terms)
    {
        List<MatchedWord> found = [];
        var lookup = terms.GetAlternateLookup<ReadOnlySpan<byte>>();
        bool hasStems = !field.NoStem && terms.Keys.Any(name => IndexTermEncoding.KindOf(name) == TermKind.Stem);
        bool hasSounds = field.IsPhonetic && terms.Keys.Any(name => IndexTermEncoding.KindOf(name) == TermKind.Sound);
        var words = new Tokenizer(terms.Count == 0 ? default : text, _word);
        for (int position = 0; words.MoveNext();)
        {
            ReadOnlySpan<byte> word = words.Current;
            if (_stopWords.Contains(word))
            {
                continue;
            }

            position++;
            if (lookup.TryGetValue(IndexTermEncoding.Write(TermKind.Word, 0, word, _name), out byte[]? term, out double rarity)
                || (hasStems && word.Length >= TermCollector.StemmedLengthMin
                    && lookup.TryGetValue(IndexTermEncoding.Write(TermKind.Stem, 0, Stemming.Stem(language, word, _stem), _name), out term, out rarity))
                || (hasSounds && word.Length >= TermCollector.SoundedLengthMin
                    && lookup.TryGetValue(IndexTermEncoding.Write(TermKind.Sound, 0, DoubleMetaphone.Encode(word, _sound), _name), out term, out rarity)))
            {
                memory.RequireRoom((found.Count + 1L) * Unsafe.SizeOf<MatchedWord>());
                found.Add(new MatchedWord(words.Place.Start, words.Place.End, position, term, rarity));
            }
        }

        return found;
    }
}
