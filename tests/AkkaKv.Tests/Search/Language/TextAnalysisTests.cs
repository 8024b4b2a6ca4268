using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Search.Language;

[Collection(AllocationTestCollection.Name)]
public sealed class TextAnalysisTests
{
    [Theory]
    [InlineData("Hello, WORLD!\tsnake_case--x", "hello|world|snake_case|x")]
    [InlineData(@"e\-mail a\ b c\\.d e\", @"e-mail|a b|c\|d|e")]
    [InlineData("ÉTÉ ΣΟΦΌΣ İz 中文", "été|σοφόσ|i̇z|中文")]
    [InlineData("line\nbreak \r\n .", "line|break")]
    public void A_text_is_split_into_lower_case_words(string text, string words) =>
        Assert.Equal(words, string.Join('|', Words(Encoding.UTF8.GetBytes(text)).Select(Encoding.UTF8.GetString)));

    [Fact]
    public void A_long_word_is_cut_between_characters() =>
        Assert.Equal([new string('a', 1023), "b"], Words(Encoding.UTF8.GetBytes(new string('A', 1023) + "éx\\ y b")).Select(Encoding.UTF8.GetString));

    [Fact]
    public void Any_bytes_give_the_words_of_a_plain_split()
    {
        byte[] alphabet = [.. "aB_1 ,.-"u8, 0x80, 0xE4, 0xF0, 0xFF];
        var random = new Random(1);
        for (int i = 0; i < 2000; i++)
        {
            byte[] text = random.GetItems(alphabet, random.Next(20));
            string[] expected = Encoding.Latin1.GetString(text).Replace('B', 'b').Split([' ', ',', '.', '-'], StringSplitOptions.RemoveEmptyEntries);
            Assert.Equal(expected, Words(text).Select(Encoding.Latin1.GetString));
        }
    }

    [Theory]
    [InlineData("SCHEMA f TAG", " New York ,,É\t,", "new york|é")]
    [InlineData("SCHEMA f TAG INDEXEMPTY", "a, ,b,", "a||b|")]
    [InlineData("SCHEMA f TAG SEPARATOR ; CASESENSITIVE", "A,b; C", "A,b|C")]
    [InlineData("ON JSON SCHEMA $.f TAG", " A,b ", " a,b ")]
    public void A_value_is_split_into_tags(string schema, string value, string expected)
    {
        List<string> tags = [];
        foreach (ReadOnlySpan<byte> tag in new TagSplitter(
            Encoding.UTF8.GetBytes(value), (TagField)TestSearchRequestBuilder.Define(schema).Fields[0], new byte[TagSplitter.TagLengthMax]))
        {
            tags.Add(Encoding.UTF8.GetString(tag));
        }

        Assert.Equal(expected, string.Join('|', tags));
    }

    [Theory]
    [InlineData("", "a the their with")]
    [InlineData("STOPWORDS 0 ", "")]
    [InlineData("STOPWORDS 3 ÜBER Cat cat ", "cat über")]
    public void Stop_words_are_the_default_ones_or_those_of_the_index(string option, string expected)
    {
        StopWords stopWords = StopWords.Of(TestSearchRequestBuilder.Define($"{option}SCHEMA f TEXT"));
        Assert.Equal(expected, string.Join(' ', "a cat the them their with über".Split(' ').Where(word => stopWords.Contains(Encoding.UTF8.GetBytes(word)))));
    }

    [Theory]
    [InlineData("caresses ties cries gas gaps kiwis dog's", "caress tie cri gas gap kiwi dog")]
    [InlineData("agreed feed hopping hoping luxuriated sing fizzed", "agre feed hop hope luxuri sing fizz")]
    [InlineData("cry by say yearly saying", "cri by say year say")]
    [InlineData("relational hopefulness analogies generously communication", "relat hope analog generous communic")]
    [InlineData("adoption opinion replacement controlling rate cease", "adopt opinion replac control rate ceas")]
    [InlineData("skies dying news innings succeed cafés", "sky die news inning succeed café")]
    public void English_words_lose_their_endings(string words, string stems) => Assert.Equal(stems, string.Join(' ', words.Split(' ').Select(word =>
    {
        byte[] stem = new byte[Encoding.UTF8.GetByteCount(word)];
        return Encoding.UTF8.GetString(stem, 0, EnglishStemmer.Stem(Encoding.UTF8.GetBytes(word), stem));
    })));

    [Fact]
    public void The_stem_of_any_bytes_fits_in_their_buffer()
    {
        byte[][] pieces = [.. "' s y e ed ing ies at bl li l ion t".Split(' ').Select(Encoding.UTF8.GetBytes), [0x80], [0xC3]];
        var random = new Random(2);
        for (int i = 0; i < 20_000; i++)
        {
            byte[] word = [.. random.GetItems(pieces, random.Next(5)).SelectMany(piece => piece)];
            Assert.InRange(EnglishStemmer.Stem(word, new byte[word.Length]), 0, word.Length);
        }
    }

    [Fact]
    public void A_wildcard_matches_what_its_regular_expression_matches()
    {
        string[] pieces = ["a", "é", "*", "?", @"\*"];
        var random = new Random(3);
        for (int i = 0; i < 300; i++)
        {
            string[] parts = random.GetItems(pieces, random.Next(6));
            var expression = new Regex($"^{string.Concat(parts.Select(part => part switch { "*" => ".*", "?" => ".", _ => part }))}$");
            var pattern = new TermPattern(TermPatternKind.Wildcard, Encoding.UTF8.GetBytes(string.Concat(parts)));
            for (int j = 0; j < 20; j++)
            {
                string term = random.GetString("aé*", random.Next(6));
                Assert.Equal(expression.IsMatch(term), TermMatcher.Matches(pattern, Encoding.UTF8.GetBytes(term)));
            }
        }
    }

    [Fact]
    public void A_fuzzy_word_matches_the_words_within_its_Levenshtein_distance()
    {
        var random = new Random(4);
        for (int i = 0; i < 5000; i++)
        {
            (string word, string term, int edits) = (random.GetString("abéè", random.Next(1, 7)), random.GetString("abéè", random.Next(1, 7)), 1 + (i % 3));
            var pattern = new TermPattern(TermPatternKind.Fuzzy, Encoding.UTF8.GetBytes(word), edits);
            Assert.Equal(Distance(word, term) <= edits, TermMatcher.Matches(pattern, Encoding.UTF8.GetBytes(term)));
        }
    }

    [Fact]
    public void Indexing_a_text_allocates_nothing()
    {
        IndexDefinition index = TestSearchRequestBuilder.Define("STOPWORDS 1 the SCHEMA f TEXT");
        (byte[] buffer, byte[] stem) = (new byte[Tokenizer.WordLengthMax], new byte[Tokenizer.WordLengthMax]);
        int stemBytes = 0;
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            stemBytes = 0;
            foreach (ReadOnlySpan<byte> word in new Tokenizer("The RUNNING cafÉs"u8, buffer))
            {
                stemBytes += StopWords.Of(index).Contains(word) ? 0 : EnglishStemmer.Stem(word, stem);
            }
        }));
        Assert.Equal(8, stemBytes);
    }

    private static List<byte[]> Words(byte[] text)
    {
        List<byte[]> words = [];
        foreach (ReadOnlySpan<byte> word in new Tokenizer(text, new byte[Tokenizer.WordLengthMax]))
        {
            words.Add(word.ToArray());
        }

        return words;
    }

    private static int Distance(string left, string right)
    {
        int[,] table = new int[left.Length + 1, right.Length + 1];
        for (int i = 0; i <= left.Length; i++)
        {
            for (int j = 0; j <= right.Length; j++)
            {
                table[i, j] = i == 0 || j == 0
                    ? i + j
                    : Math.Min(table[i - 1, j - 1] + (left[i - 1] == right[j - 1] ? 0 : 1), 1 + Math.Min(table[i - 1, j], table[i, j - 1]));
            }
        }

        return table[left.Length, right.Length];
    }
}
