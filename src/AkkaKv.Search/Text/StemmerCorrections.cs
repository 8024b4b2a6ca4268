namespace AkkaKv.Search.Text;

/// <summary>Returns the stem of the word at the start of a buffer, which it may change.</summary>
internal delegate Span<char> WordStemmer(char[] word, int length);

/// <summary>Steps before and after the library's stemmers, where those would miss ordinary forms of a word.</summary>
internal static class StemmerCorrections
{
    private const string FinnishVowels = "aeiouyäö";

    /// <summary>The Greek stemmer expects letters without accents, and no final form of sigma.</summary>
    public static int NormalizeGreek(char[] word, int length)
    {
        ReplaceLetters(word.AsSpan(0, length), "άέήίϊΐόύϋΰώς", "αεηιιιουυυωσ");
        return length;
    }

    /// <summary>Both spellings of a word get the same stem, which has the proper letters.</summary>
    public static WordStemmer WithSubstitutes(string proper, string substitutes, WordStemmer stemmer) => (word, length) =>
    {
        ReplaceLetters(word.AsSpan(0, length), proper, substitutes);
        Span<char> stem = stemmer(word, length);
        ReplaceLetters(stem, substitutes, proper);
        return stem;
    };

    /// <summary>Most texts leave the dots of ё out.</summary>
    public static WordStemmer Russian(WordStemmer stemmer) => (word, length) =>
    {
        word.AsSpan(0, length).Replace('ё', 'е');
        return stemmer(word, length);
    };

    /// <summary>Nouns in -nis double their s before an ending, as in Ergebnisse.</summary>
    public static WordStemmer German(WordStemmer stemmer) => (word, length) =>
    {
        bool hasEnding = word.AsSpan(0, length).IndexOf("nisse") >= 0;
        Span<char> stem = stemmer(word, length);
        return hasEnding && stem.EndsWith("niss") ? stem[..^1] : stem;
    };

    /// <summary>The library never finds the case endings that depend on the vowels before them. They are exchanged for one that it always removes.</summary>
    public static WordStemmer Finnish(WordStemmer stemmer) => (word, length) =>
    {
        const string Substitute = "ssa";
        int endingLength = FinnishRegion(word.AsSpan(0, length)) switch
        {
            [.., var vowel, 'i', 'd', 'e', 'n'] when IsVowel(vowel) => 3,
            [.., var vowel, 'i', 't', 't', 'e', 'n'] when IsVowel(vowel) => 4,
            [.., var vowel, 'i', 's', 'i', 'i', 'n'] when IsVowel(vowel) => 4,
            [.., var first, var second, 's', 'e', 'e', 'n'] when first == second && IsVowel(first) => 4,
            _ => 0,
        };
        if (endingLength > 0)
        {
            Substitute.CopyTo(word.AsSpan(length - endingLength));
            length += Substitute.Length - endingLength;
        }

        return stemmer(word, length);

        // Snowball does not count y in these conditions.
        static bool IsVowel(char letter) => letter != 'y' && FinnishVowels.Contains(letter);
    };

    /// <summary>Snowball's region R1, in which endings are sought: what follows the first consonant after a vowel.</summary>
    private static ReadOnlySpan<char> FinnishRegion(ReadOnlySpan<char> word) =>
        word.IndexOfAny(FinnishVowels) is >= 0 and int vowel && word[vowel..].IndexOfAnyExcept(FinnishVowels) is >= 0 and int distance
            ? word[(vowel + distance + 1)..]
            : [];

    private static void ReplaceLetters(Span<char> word, string from, string to)
    {
        foreach (ref char letter in word)
        {
            letter = from.IndexOf(letter) is >= 0 and int index ? to[index] : letter;
        }
    }
}
