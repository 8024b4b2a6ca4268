using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Matching;

/// <summary>Finds the words or tags of an index that a pattern selects.</summary>
internal sealed class TermExpansion
{
    private const int BatchLength = 32;

    private static readonly byte[] StemPrefix = IndexTermEncoding.Of(TermKind.Stem, 0, default);

    private readonly TermPattern _pattern;
    private readonly FuzzyWordAutomaton? _automaton;

    // The prefix shared by all words or tags that the pattern can match.
    private readonly byte[] _prefix;

    public TermExpansion(TermKind kind, int field, TermPattern pattern)
    {
        _pattern = pattern;
        _automaton = FuzzyWordAutomaton.Of(pattern);
        int fixedLength = pattern.Kind switch
        {
            TermPatternKind.Prefix => pattern.Text.Length,
            TermPatternKind.Wildcard => pattern.Text.AsSpan().IndexOfAny("*?\\"u8) is >= 0 and int first ? first : pattern.Text.Length,
            _ => 0,
        };
        _prefix = IndexTermEncoding.Of(kind, field, pattern.Text.AsSpan(0, fixedLength));
    }

    public bool Selects(ReadOnlySpan<byte> name) => Selects(name, out _);

    /// <summary>The cost of matching a term against the pattern, in the work units that decide when a query yields.</summary>
    public int UnitsOf(ReadOnlySpan<byte> name) => _pattern.Kind switch
    {
        TermPatternKind.Fuzzy => 2 + (Math.Min(name.Length, _pattern.Text.Length) / 2),
        TermPatternKind.Wildcard => 2 + (name.Length * _pattern.Text.Length / 64),
        _ => 2 + (name.Length / 128),
    };

    /// <summary>Calls <paramref name="visit"/> with each term that might match the pattern and whether it does, until the callback returns false.</summary>
    public IEnumerable<WorkYieldPoint> Run(TermIndex terms, QueryYieldCounter meter, Func<int, bool, bool> visit)
    {
        for (byte[]? from = _prefix; from is not null;)
        {
            from = VisitSome(terms, from, meter, visit, out bool endsStep);
            if (endsStep)
            {
                yield return default;
            }
        }
    }

    /// <summary>
    /// Visits a batch of index terms. Returns the text of the term to continue from, or null at the end. A term id would not do, because ids may change while
    /// the query yields.
    /// </summary>
    private byte[]? VisitSome(TermIndex terms, byte[] from, QueryYieldCounter meter, Func<int, bool, bool> visit, out bool endsStep)
    {
        Span<int> batch = stackalloc int[BatchLength];
        int count = terms.ReadTerms(from, batch);
        endsStep = meter.EndsStep(BatchLength);
        for (int i = 0; i < count; i++)
        {
            ReadOnlySpan<byte> name = terms.NameOf(batch[i]);
            if (!name.StartsWith(from.AsSpan(0, _prefix.Length)))
            {
                return _pattern.Kind == TermPatternKind.Fuzzy && IndexTermEncoding.KindOf(from) == TermKind.Word ? StemPrefix : null;
            }

            if (endsStep || i == BatchLength - 1)
            {
                return name.ToArray();
            }

            if (!visit(batch[i], Selects(name, out int hopelessLength)))
            {
                return null;
            }

            endsStep = meter.EndsStep(UnitsOf(name));
            if (hopelessLength > 0)
            {
                ReadOnlySpan<byte> hopeless = name[..(IndexTermEncoding.HeadLength + hopelessLength)];
                if (terms.NameOf(batch[count - 1]).StartsWith(hopeless))
                {
                    return FirstNameAfterAll(hopeless);
                }

                while (terms.NameOf(batch[i + 1]).StartsWith(hopeless))
                {
                    i++;
                }
            }
        }

        return null;
    }

    /// <summary>The lowest name above all that have a prefix. The prefix ends with a valid character, so its last byte is not the highest.</summary>
    private static byte[] FirstNameAfterAll(ReadOnlySpan<byte> prefix)
    {
        byte[] name = prefix.ToArray();
        name[^1]++;
        return name;
    }

    private bool Selects(ReadOnlySpan<byte> name, out int hopelessLength)
    {
        hopelessLength = 0;
        bool isStem = !name.StartsWith(_prefix);
        if (isStem && !name.StartsWith(StemPrefix))
        {
            return false;
        }

        ReadOnlySpan<byte> text = name[IndexTermEncoding.HeadLength..];
        if (_automaton is not null)
        {
            return _automaton.Matches(text, isStem, out hopelessLength);
        }

        return isStem ? TermMatcher.MatchesStem(_pattern, text) : TermMatcher.Matches(_pattern, text);
    }
}
