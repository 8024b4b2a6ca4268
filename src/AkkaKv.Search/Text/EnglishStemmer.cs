namespace AkkaKv.Search.Text;

/// <summary>The Snowball English stemmer ("Porter2"), as of Snowball 2. The steps and the regions R1 and R2 are named as in its description.</summary>
internal ref struct EnglishStemmer
{
    private static readonly (string Word, string Stem)[] IrregularWords =
    [
        ("skis", "ski"), ("skies", "sky"), ("dying", "die"), ("lying", "lie"), ("tying", "tie"), ("idly", "idl"), ("gently", "gentl"),
        ("ugly", "ugli"), ("early", "earli"), ("only", "onli"), ("singly", "singl"), ("sky", "sky"), ("news", "news"), ("howe", "howe"),
        ("atlas", "atlas"), ("cosmos", "cosmos"), ("bias", "bias"), ("andes", "andes"),
    ];

    private static readonly string[] FinalAfterStep1A = ["inning", "outing", "canning", "herring", "earring", "proceed", "exceed", "succeed"];

    // In each of the stemmer's rule tables, a suffix is listed before any shorter suffix that it ends with, because only the longest matching suffix applies.
    private static readonly (string Suffix, string Replacement)[] Step1BRules =
        [("eedly", "ee"), ("ingly", ""), ("edly", ""), ("eed", "ee"), ("ing", ""), ("ed", "")];

    private static readonly (string Suffix, string Replacement)[] Step2Rules =
    [
        ("ational", "ate"), ("fulness", "ful"), ("iveness", "ive"), ("ization", "ize"), ("ousness", "ous"), ("biliti", "ble"),
        ("lessli", "less"), ("tional", "tion"), ("alism", "al"), ("aliti", "al"), ("ation", "ate"), ("entli", "ent"), ("fulli", "ful"),
        ("iviti", "ive"), ("ousli", "ous"), ("abli", "able"), ("alli", "al"), ("anci", "ance"), ("ator", "ate"), ("enci", "ence"),
        ("izer", "ize"), ("bli", "ble"), ("ogi", "og"), ("li", ""),
    ];

    private static readonly (string Suffix, string Replacement)[] Step3Rules =
    [
        ("ational", "ate"), ("tional", "tion"), ("alize", "al"), ("ative", ""), ("icate", "ic"), ("iciti", "ic"), ("ical", "ic"),
        ("ness", ""), ("ful", ""),
    ];

    private static readonly (string Suffix, string Replacement)[] Step4Rules =
    [
        .. "ement able ance ence ible ment ant ate ent ion ism iti ive ize ous al er ic".Split(' ').Select(suffix => (suffix, "")),
    ];

    private readonly Span<byte> _word;
    private int _length;
    private int _r1;
    private int _r2;

    private EnglishStemmer(Span<byte> word)
    {
        _word = word;
        _length = word.Length;
    }

    /// <summary>Writes the stem of a lower-case word and returns its length, which is at most that of the word.</summary>
    public static int Stem(ReadOnlySpan<byte> word, Span<byte> destination)
    {
        word.CopyTo(destination);
        var stemmer = new EnglishStemmer(destination[..word.Length]);
        stemmer.Run();
        return stemmer._length;
    }

    private void Run()
    {
        foreach ((string word, string stem) in IrregularWords)
        {
            if (Is(word))
            {
                Replace(word.Length, stem);
                return;
            }
        }

        if (Previous(Previous(_length)) <= 0)
        {
            return;
        }

        MarkRegions();
        Step1A();
        if (!IsAny(FinalAfterStep1A))
        {
            Step1B();
            Step1C();
            Step2();
            Step3();
            Step4();
            Step5();
        }

        _word[.._length].Replace((byte)'Y', (byte)'y');
    }

    // Computes the stemmer's regions R1 and R2. Also changes each y that acts as a consonant to Y for the duration of the stemming steps.
    private void MarkRegions()
    {
        if (_word[0] == '\'')
        {
            _word[1..].CopyTo(_word);
            _length--;
        }

        for (int i = 0; i < _length; i++)
        {
            if (_word[i] == 'y' && (i == 0 || IsVowel(i - 1)))
            {
                _word[i] = (byte)'Y';
            }
        }

        ReadOnlySpan<byte> word = _word[.._length];
        _r1 = word.StartsWith("gener"u8) || word.StartsWith("arsen"u8) ? 5 : word.StartsWith("commun"u8) ? 6 : RegionAfter(0);
        _r2 = RegionAfter(_r1);
    }

    private void Step1A()
    {
        _length -= EndsWith("'s'") ? 3 : EndsWith("'s") ? 2 : EndsWith("'") ? 1 : 0;
        if (EndsWith("sses"))
        {
            _length -= 2;
        }
        else if (EndsWith("ied") || EndsWith("ies"))
        {
            Replace(3, Previous(_length - 3) > 0 ? "i" : "ie");
        }
        else if (EndsWith("s") && !EndsWith("us") && !EndsWith("ss") && HasVowelBefore(Previous(_length - 1)))
        {
            _length--;
        }
    }

    private void Step1B()
    {
        if (!TryFind(Step1BRules, out int start, out string replacement) || (replacement == "" ? !HasVowelBefore(start) : start < _r1))
        {
            return;
        }

        Replace(_length - start, replacement);
        if (replacement != "")
        {
            return;
        }

        if (_length >= 2 && _word[_length - 1] == _word[_length - 2] && IsOneOf(_length - 1, "bdfgmnprt"u8))
        {
            _length--;
        }
        else if (EndsWith("at") || EndsWith("bl") || EndsWith("iz") || (_length == _r1 && HasShortSyllableBefore(_length)))
        {
            Replace(0, "e");
        }
    }

    private void Step1C()
    {
        int before = Previous(_length - 1);
        if (IsOneOf(_length - 1, "yY"u8) && before > 0 && !IsVowel(before))
        {
            Replace(1, "i");
        }
    }

    private void Step2()
    {
        if (TryFind(Step2Rules, out int start, out string replacement) && start >= _r1
            && replacement switch { "og" => IsOneOf(start - 1, "l"u8), "" => IsOneOf(start - 1, "cdeghkmnrt"u8), _ => true })
        {
            Replace(_length - start, replacement);
        }
    }

    private void Step3()
    {
        if (TryFind(Step3Rules, out int start, out string replacement) && start >= (EndsWith("ative") ? _r2 : _r1))
        {
            Replace(_length - start, replacement);
        }
    }

    private void Step4()
    {
        if (TryFind(Step4Rules, out int start, out _) && start >= _r2 && (!EndsWith("ion") || IsOneOf(start - 1, "st"u8)))
        {
            _length = start;
        }
    }

    private void Step5()
    {
        int last = _length - 1;
        if (EndsWith("e") ? last >= _r2 || (last >= _r1 && !HasShortSyllableBefore(last)) : EndsWith("ll") && last >= _r2)
        {
            _length--;
        }
    }

    // Finds the start of the stemmer's next region (R1 or R2): the position after the first consonant that follows a vowel, searching from <paramref
    // name="start"/>.
    private readonly int RegionAfter(int start)
    {
        int end = start + 1;
        while (end < _length && (!IsVowel(end - 1) || IsVowel(end)))
        {
            end++;
        }

        do
        {
            end++;
        }
        while (end < _length && IsContinuation(end));

        return Math.Min(end, _length);
    }

    private readonly bool HasShortSyllableBefore(int end)
    {
        int last = Previous(end);
        return IsVowel(last - 1) && !IsVowel(last) && (last == 1 || (!IsVowel(last - 2) && !IsOneOf(last, "wxY"u8)));
    }

    private readonly bool TryFind((string Suffix, string Replacement)[] rules, out int start, out string replacement)
    {
        foreach ((string suffix, string other) in rules)
        {
            if (EndsWith(suffix))
            {
                (start, replacement) = (_length - suffix.Length, other);
                return true;
            }
        }

        (start, replacement) = (0, "");
        return false;
    }

    private void Replace(int suffixLength, string replacement)
    {
        _length -= suffixLength;
        foreach (char letter in replacement)
        {
            _word[_length++] = (byte)letter;
        }
    }

    private readonly bool EndsWith(string suffix)
    {
        int matched = 0;
        while (matched < suffix.Length && matched < _length && _word[_length - 1 - matched] == suffix[^(matched + 1)])
        {
            matched++;
        }

        return matched == suffix.Length;
    }

    private readonly bool IsAny(string[] words)
    {
        foreach (string word in words)
        {
            if (Is(word))
            {
                return true;
            }
        }

        return false;
    }

    // Returns the byte offset of the UTF-8 character that precedes a position in the word; negative if there is none.
    private readonly int Previous(int position)
    {
        do
        {
            position--;
        }
        while (position > 0 && IsContinuation(position));

        return position;
    }

    private readonly bool Is(string word) => _length == word.Length && EndsWith(word);

    private readonly bool HasVowelBefore(int end) => end > 0 && _word[..end].ContainsAny("aeiouy"u8);

    private readonly bool IsVowel(int position) => position >= 0 && (char)_word[position] is 'a' or 'e' or 'i' or 'o' or 'u' or 'y';

    private readonly bool IsOneOf(int position, ReadOnlySpan<byte> letters) => position >= 0 && letters.Contains(_word[position]);

    private readonly bool IsContinuation(int position) => (_word[position] & 0xC0) == 0x80;
}
