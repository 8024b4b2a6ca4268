using System.Runtime.CompilerServices;
using AkkaKv.Modules.Json;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Indexes;

/// <summary>Splits a document's text and tag fields into index terms, and produces a sorted list of where each term occurs.</summary>
internal sealed unsafe class TermCollector(IndexDefinition definition, TextFieldLookup textFields, TermIndex terms)
{
    /// <summary>
    /// The gap in word positions between two values of one text field, so that no phrase matches across them. Redis calls it MULTI_TEXT_SLOP.
    /// </summary>
    public const int ValueGap = 100;

    // The minimum length of a word that is stemmed (Redis's MINSTEMLEN).
    public const int StemmedLengthMin = 4;

    // The minimum length of a word whose sound is indexed (Redis's MIN_PHONETIC_TERM_LEN).
    public const int SoundedLengthMin = 3;

    private readonly StopWords _stopWords = StopWords.Of(definition);
    private readonly ScratchBuffer _occurrences = new();
    private readonly byte[] _name = new byte[IndexTermEncoding.LengthMax];
    private readonly byte[] _token = new byte[TagSplitter.TagLengthMax];
    private readonly byte[] _stem = new byte[Tokenizer.WordLengthMax];
    private readonly byte[] _sound = new byte[DoubleMetaphone.CodeLengthMax];
    private int _position;

    /// <summary>The document's term occurrences. They include every term added to the index, even if memory ran out.</summary>
    public Span<ulong> Occurrences => new(_occurrences.Start, _occurrences.Length / sizeof(ulong));

    public void Reset() => _occurrences.Reset();

    /// <param name="texts">The document's texts and tags; see <see cref="IndexedFieldValueBuffer.Texts"/>.</param>
    /// <param name="language">The language in which words are stemmed.</param>
    /// <param name="hash">The hash of the document's texts and tags.</param>
    /// <param name="withSameWords">The document's forward index if none of its TEXT fields has changed; otherwise <c>default</c>.</param>
    public DocumentTermStatistics Collect(ReadOnlySpan<byte> texts, SearchLanguage language, ulong hash, DocumentForwardIndex withSameWords)
    {
        _position = 0;
        long length = 0;
        int lastTextField = -1;
        while (!texts.IsEmpty)
        {
            if (!IndexedFieldValueBuffer.TakeText(ref texts, out int number, out ReadOnlySpan<byte> text))
            {
                Add(TermKind.Missing, number, default);
            }
            else if (definition.Fields[number] is TagField tagField)
            {
                foreach (ReadOnlySpan<byte> tag in new TagSplitter(text, tagField, _token))
                {
                    Add(TermKind.Tag, number, tag);
                }
            }
            else if (!withSameWords.Exists)
            {
                _position += number == lastTextField ? ValueGap - 1 : 0;
                lastTextField = number;
                length += AddWords((TextField)definition.Fields[number], text, language);
            }
        }

        Occurrences.Sort();
        if (withSameWords.Exists)
        {
            MergeWords(withSameWords.Occurrences);
            return withSameWords.Summary with { Hash = hash };
        }

        return new DocumentTermStatistics(hash, int.CreateSaturating(length), FrequencyMax());
    }

    /// <summary>Merges the words among sorted occurrences into the collected ones, from the end.</summary>
    private void MergeWords(ReadOnlySpan<ulong> sorted)
    {
        int others = Occurrences.Length;
        int words = 0;
        foreach (ulong occurrence in sorted)
        {
            words += TermOccurrence.IsInText(occurrence) ? 1 : 0;
        }

        _occurrences.Take(words * sizeof(ulong));
        Span<ulong> merged = Occurrences;
        for (int next = sorted.Length - 1; words > 0; next--)
        {
            if (!TermOccurrence.IsInText(sorted[next]))
            {
                continue;
            }

            for (; others > 0 && merged[others - 1] > sorted[next]; others--)
            {
                merged[others + words - 1] = merged[others - 1];
            }

            merged[others + --words] = sorted[next];
        }
    }

    /// <summary>Collects the words of a text, and returns their contribution to the document's length.</summary>
    private long AddWords(TextField field, ReadOnlySpan<byte> text, SearchLanguage language)
    {
        int bit = textFields.BitOf[field.Number];
        int start = _position;
        if (text.IsEmpty && field.IndexesEmpty)
        {
            Add(TermKind.Word, 0, default, ++_position, bit);
        }

        foreach (ReadOnlySpan<byte> word in new Tokenizer(text, _token))
        {
            if (_stopWords.Contains(word))
            {
                continue;
            }

            Add(TermKind.Word, 0, word, ++_position, bit);
            if (field.IsPhonetic && word.Length >= SoundedLengthMin && DoubleMetaphone.Encode(word, _sound) is { IsEmpty: false } sound)
            {
                Add(TermKind.Sound, 0, sound, _position, bit);
            }

            if (field.NoStem || word.Length < StemmedLengthMin)
            {
                continue;
            }

            ReadOnlySpan<byte> stem = Stemming.Stem(language, word, _stem);
            if (!stem.SequenceEqual(word))
            {
                Add(TermKind.Stem, 0, stem, _position, bit);
            }
        }

        return (long)(_position - start) * textFields.CountPerWord(bit);
    }

    private void Add(TermKind kind, int field, ReadOnlySpan<byte> text, int position = 0, int textField = 0)
    {
        // Reserve space for the occurrence before adding the term to the index. Otherwise running out of memory could leave a new term that no document refers
        // to.
        byte* room = _occurrences.Reserve(sizeof(ulong));
        Unsafe.WriteUnaligned(room, TermOccurrence.Of(terms.Intern(IndexTermEncoding.Write(kind, field, text, _name)), position, textField));
        _occurrences.Length += sizeof(ulong);
    }

    private int FrequencyMax()
    {
        int max = 0;
        for (ReadOnlySpan<ulong> rest = Occurrences; !rest.IsEmpty;)
        {
            ReadOnlySpan<ulong> ofTerm = TermOccurrence.OfFirstTerm(rest);
            max = Math.Max(max, TermOccurrence.IsInText(ofTerm[0]) ? textFields.FrequencyOf(ofTerm) : 0);
            rest = rest[ofTerm.Length..];
        }

        return max;
    }
}
