using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Text;

/// <summary>Reduces words to their stems, in any language.</summary>
internal static class Stemming
{
    /// <summary>Returns the stem of a word in lower case. It is the word itself or lies in <paramref name="buffer"/>, which is at least as long.</summary>
    public static ReadOnlySpan<byte> Stem(SearchLanguage language, ReadOnlySpan<byte> word, Span<byte> buffer) =>
        language == SearchLanguage.English ? buffer[..EnglishStemmer.Stem(word, buffer)] : LibraryStemmers.Stem(language, word, buffer);
}
