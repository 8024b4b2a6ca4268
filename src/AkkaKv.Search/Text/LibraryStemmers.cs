using System.Buffers;
using System.Text.Unicode;
using AkkaKv.Search.Schema;
using Snowball = Lucene.Net.Tartarus.Snowball;

namespace AkkaKv.Search.Text;

/// <summary>The stemmers of Lucene.NET. They have state, so each thread has its own.</summary>
/// <remarks>
/// Most come from an earlier Snowball than Redis's. Those for Arabic, Greek, Hindi and Indonesian are Lucene's own. As in Redis, Malay uses the Indonesian one.
/// </remarks>
internal sealed class LibraryStemmers
{
    // No real word is longer, and some stemmers take time in proportion to the square of the length.
    private const int WordLengthMax = 128;

    [ThreadStatic]
    private static LibraryStemmers? _ofThread;

    private readonly WordStemmer?[] _stemmers = new WordStemmer?[Enum.GetValues<SearchLanguage>().Length];

    // A stem can be a little longer than its word.
    private readonly char[] _characters = new char[2 * WordLengthMax];

    /// <inheritdoc cref="Stemming.Stem"/>
    public static ReadOnlySpan<byte> Stem(SearchLanguage language, ReadOnlySpan<byte> word, Span<byte> buffer)
    {
        LibraryStemmers all = _ofThread ??= new LibraryStemmers();
        if (word.Length > WordLengthMax || Utf8.ToUtf16(word, all._characters, out _, out int length, replaceInvalidSequences: false) != OperationStatus.Done)
        {
            return word;
        }

        ReadOnlySpan<char> stem = (all._stemmers[(int)language] ??= Create(language))(all._characters, length);
        return Utf8.FromUtf16(stem, buffer, out _, out length, replaceInvalidSequences: false) == OperationStatus.Done && length > 0 ? buffer[..length] : word;
    }

    private static WordStemmer Create(SearchLanguage language) => language switch
    {
        SearchLanguage.Arabic => InPlace(new Lucene.Net.Analysis.Ar.ArabicNormalizer().Normalize, new Lucene.Net.Analysis.Ar.ArabicStemmer().Stem),
        SearchLanguage.Hindi => InPlace(new Lucene.Net.Analysis.Hi.HindiNormalizer().Normalize, new Lucene.Net.Analysis.Hi.HindiStemmer().Stem),
        SearchLanguage.Greek => InPlace(StemmerCorrections.NormalizeGreek, new Lucene.Net.Analysis.El.GreekStemmer().Stem),

        // These two know only the substitutes that older character sets had for some letters.
        SearchLanguage.Hungarian => StemmerCorrections.WithSubstitutes("őű", "õû", Of(new Snowball.Ext.HungarianStemmer())),
        SearchLanguage.Romanian => StemmerCorrections.WithSubstitutes("șț", "şţ", Of(new Snowball.Ext.RomanianStemmer())),

        // As in Redis, Malay has the stemmer of Indonesian, and Tagalog has none.
        SearchLanguage.Indonesian or SearchLanguage.Malay => Of(new Lucene.Net.Analysis.Id.IndonesianStemmer()),
        SearchLanguage.Tagalog => (word, length) => word.AsSpan(0, length),
        SearchLanguage.Armenian => Of(new Snowball.Ext.ArmenianStemmer()),
        SearchLanguage.Basque => Of(new Snowball.Ext.BasqueStemmer()),
        SearchLanguage.Catalan => Of(new Snowball.Ext.CatalanStemmer()),
        SearchLanguage.Danish => Of(new Snowball.Ext.DanishStemmer()),
        SearchLanguage.Dutch => Of(new Snowball.Ext.DutchStemmer()),
        SearchLanguage.Finnish => StemmerCorrections.Finnish(Of(new Snowball.Ext.FinnishStemmer())),
        SearchLanguage.French => Of(new Snowball.Ext.FrenchStemmer()),
        SearchLanguage.German => StemmerCorrections.German(Of(new Snowball.Ext.GermanStemmer())),
        SearchLanguage.Irish => Of(new Snowball.Ext.IrishStemmer()),
        SearchLanguage.Italian => Of(new Snowball.Ext.ItalianStemmer()),
        SearchLanguage.Norwegian => Of(new Snowball.Ext.NorwegianStemmer()),
        SearchLanguage.Portuguese => Of(new Snowball.Ext.PortugueseStemmer()),
        SearchLanguage.Russian => StemmerCorrections.Russian(Of(new Snowball.Ext.RussianStemmer())),
        SearchLanguage.Spanish => Of(new Snowball.Ext.SpanishStemmer()),
        SearchLanguage.Swedish => Of(new Snowball.Ext.SwedishStemmer()),
        SearchLanguage.Turkish => Of(new Snowball.Ext.TurkishStemmer()),
        _ => throw new ArgumentOutOfRangeException(nameof(language)),
    };

    private static WordStemmer InPlace(Func<char[], int, int> normalize, Func<char[], int, int> stem) =>
        (word, length) => word.AsSpan(0, stem(word, normalize(word, length)));

    private static WordStemmer Of(Lucene.Net.Analysis.Id.IndonesianStemmer stemmer) =>
        (word, length) => word.AsSpan(0, stemmer.Stem(word, length, stemDerivational: true));

    private static WordStemmer Of(Snowball.SnowballProgram stemmer) => (word, length) =>
    {
        stemmer.SetCurrent(word, length);
        stemmer.Stem();
        return stemmer.CurrentBuffer.AsSpan(0, stemmer.CurrentBufferLength);
    };
}
