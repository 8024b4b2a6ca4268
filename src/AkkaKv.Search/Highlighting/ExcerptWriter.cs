using System.Buffers;
using System.Runtime.InteropServices;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Highlighting;

/// <summary>Writes a text with its matched words marked, or only the passages around them. The passages begin and end where those of Redis do.</summary>
internal sealed class ExcerptWriter
{
    // Matched words that are at most this many positions apart share a passage.
    private const int GapMax = 8;

    // A passage's length is given in words, but measured in bytes.
    private const int BytesPerWord = 6;

    private static readonly SearchValues<byte> Spaces = SearchValues.Create(" \t\r\n\f\v"u8);

    // Null while the length is measured.
    private byte[]? _output;
    private int _length;

    /// <summary>Returns the changed text, whose length is charged before it is allocated. At least one of the options must be given.</summary>
    public byte[] Write(ReadOnlySpan<byte> text, List<MatchedWord> words, HighlightOptions? tags, SummaryOptions? summary, Action<int> charge)
    {
        List<Range> passages = summary is null ? [] : ChoosePassages(CollectionsMarshal.AsSpan(words), summary.Passages);
        _output = null;
        WriteExcerpt(text, words, passages, tags, summary);
        charge(_length);
        _output = new byte[_length];
        WriteExcerpt(text, words, passages, tags, summary);
        return _output;
    }

    private void WriteExcerpt(ReadOnlySpan<byte> text, List<MatchedWord> words, List<Range> passages, HighlightOptions? tags, SummaryOptions? summary)
    {
        _length = 0;
        if (summary is not null && words.Count > 0)
        {
            WritePassages(text, CollectionsMarshal.AsSpan(words), passages, tags, summary);
        }
        else if (summary is not null && tags is null)
        {
            Append(BeginningOf(text, (((long)summary.Words * summary.Passages) + 1) * BytesPerWord), joinsSpaces: true);
        }
        else
        {
            WriteMarked(text, 0, CollectionsMarshal.AsSpan(words), tags, joinsSpaces: false);
        }
    }

    /// <summary>What stands for a text without a match: its start up to the last separator. A text without one is never cut inside a character.</summary>
    private static ReadOnlySpan<byte> BeginningOf(ReadOnlySpan<byte> text, long lengthMax)
    {
        int end = (int)Math.Min(lengthMax, text.Length);
        int separator = text[..end].LastIndexOfAny(Tokenizer.Separators);
        while (end > 0 && end < text.Length && (text[end] & 0xC0) == 0x80)
        {
            end--;
        }

        text = text[..(separator > 0 ? separator + 1 : end)];
        return text[..(text.LastIndexOfAnyExcept(Spaces) + 1)];
    }

    /// <summary>The passages with the rarest different words, in the order of the text, as ranges of <paramref name="words"/>.</summary>
    private static List<Range> ChoosePassages(ReadOnlySpan<MatchedWord> words, int count)
    {
        List<(Range Words, double Score)> passages = [];
        HashSet<byte[]> seen = [];
        for (int first = 0, end; first < words.Length; first = end)
        {
            double score = 0;
            seen.Clear();
            for (end = first; end < words.Length && (end == first || words[end].Position - words[end - 1].Position <= GapMax); end++)
            {
                score += seen.Add(words[end].Term) ? words[end].Rarity : 0;
            }

            passages.Add((first..end, score));
        }

        return [.. passages.OrderByDescending(passage => passage.Score).Take(count).Select(passage => passage.Words).OrderBy(range => range.Start.Value)];
    }

    /// <summary>How much of the bytes before a passage to leave out: the first word, which may be cut, and the separators after it.</summary>
    private static int CutWordBefore(ReadOnlySpan<byte> before) =>
        before.IndexOfAny(Tokenizer.Separators) is >= 0 and int gap && before[gap..].IndexOfAnyExcept(Tokenizer.Separators) is >= 0 and int word
            ? gap + word
            : before.Length;

    /// <summary>How many of the bytes after a passage to keep: all but the last word and the separators before it, and at least one.</summary>
    private static int KeptAfter(ReadOnlySpan<byte> after) =>
        Math.Max(after[..(after.LastIndexOfAny(Tokenizer.Separators) + 1)].LastIndexOfAnyExcept(Tokenizer.Separators) + 1, Math.Min(after.Length, 1));

    private void WritePassages(ReadOnlySpan<byte> text, ReadOnlySpan<MatchedWord> words, List<Range> passages, HighlightOptions? tags, SummaryOptions summary)
    {
        for (int i = 0; i < passages.Count; i++)
        {
            ReadOnlySpan<MatchedWord> own = words[passages[i]];
            (int start, int end) = (own[0].Start, own[^1].End);
            long missingWords = (long)summary.Words - (own[^1].Position - own[0].Position + 1 - own.Length);
            if (missingWords > 0)
            {
                long reach = missingWords / 2 * BytesPerWord;
                int earliest = (int)Math.Max(start - reach, i == 0 ? 0 : words[passages[i - 1]][^1].End);
                int latest = (int)Math.Min(end + reach + 1, i + 1 == passages.Count ? text.Length : words[passages[i + 1]][0].Start + 1);
                (start, end) = (earliest + CutWordBefore(text[earliest..start]), end + KeptAfter(text[end..latest]));
            }

            WriteMarked(text[..end], start, own, tags, joinsSpaces: true);
            Append(summary.Separator, joinsSpaces: false);
        }
    }

    private void WriteMarked(ReadOnlySpan<byte> text, int start, ReadOnlySpan<MatchedWord> words, HighlightOptions? tags, bool joinsSpaces)
    {
        foreach (MatchedWord word in tags is null ? default : words)
        {
            Append(text[start..word.Start], joinsSpaces);
            Append(tags!.Open, joinsSpaces: false);
            Append(text[word.Start..word.End], joinsSpaces: false);
            Append(tags.Close, joinsSpaces: false);
            start = word.End;
        }

        Append(text[start..], joinsSpaces);
    }

    private void Append(ReadOnlySpan<byte> bytes, bool joinsSpaces)
    {
        if ((long)_length + bytes.Length > DocumentReader.DocumentBytesMax)
        {
            throw new SearchException($"A highlighted field has more than {DocumentReader.DocumentBytesMax} bytes: use shorter TAGS, or SUMMARIZE");
        }

        while (joinsSpaces && bytes.IndexOfAny(Spaces) is >= 0 and int space)
        {
            Put(bytes[..space]);
            Put(" "u8);
            bytes = bytes[space..].IndexOfAnyExcept(Spaces) is >= 0 and int length ? bytes[(space + length)..] : default;
        }

        Put(bytes);
    }

    private void Put(ReadOnlySpan<byte> bytes)
    {
        if (_output is not null)
        {
            bytes.CopyTo(_output.AsSpan(_length));
        }

        _length += bytes.Length;
    }
}
