using System.Text;
using AkkaKv.Commands;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Tests.Search.Vocabulary;

/// <summary>Languages, highlights, synonyms, spelling and the old commands on documents, at one node and over shards.</summary>
public sealed class TextFeatureTests : IDisposable
{
    private readonly NodeAndShards _both = new();

    public void Dispose() => _both.Dispose();

    [Theory]
    [InlineData("german", "Häusern", "haus")]
    [InlineData("french", "chevaux", "cheval")]
    [InlineData("spanish", "canciones", "canción")]
    [InlineData("italian", "gatti", "gatto")]
    [InlineData("russian", "книгами", "книга")]
    [InlineData("finnish", "taloissa", "talo")]
    [InlineData("finnish", "esitteisiin", "esitteissä")]
    [InlineData("german", "Ergebnissen", "ergebnis")]
    [InlineData("russian", "самолётами", "самолета")]
    [InlineData("hungarian", "emberről", "ember")]
    [InlineData("hungarian", "betűből", "betű")]
    [InlineData("romanian", "lucrați", "lucra")]
    [InlineData("romanian", "oraşului", "oraș")]
    [InlineData("turkish", "kitaplar", "kitap")]
    [InlineData("arabic", "الكتاب", "كتاب")]
    [InlineData("greek", "Ανθρώπων", "άνθρωπος")]
    [InlineData("malay", "berjalan", "jalan")]
    [InlineData("indonesian", "membaca", "baca")]
    public void A_word_finds_its_other_forms_in_the_language_of_the_index(string language, string text, string word)
    {
        _both.Ask($"FT.CREATE own LANGUAGE {language} SCHEMA t TEXT", "FT.CREATE english SCHEMA t TEXT", $"HSET a t {text}");
        Assert.Equal(($"[1 a [t <b>{text}</b>]]", "[0]"), (_both.Ask($"FT.SEARCH own {word} HIGHLIGHT"), _both.Ask($"FT.SEARCH english {word}")));
    }

    [Theory]
    [InlineData("ΟΔΟΣ", "[1 upper]")]
    [InlineData("οδοσ", "[1 upper]")]
    [InlineData("οδος", "[1 lower]")]
    public void A_capital_sigma_never_becomes_the_final_form_as_in_RediSearch(string word, string found)
    {
        _both.Ask("FT.CREATE i SCHEMA t TEXT g TAG", "HSET upper t ΟΔΟΣ g ΟΔΟΣ", "HSET lower t οδος g οδος");
        Assert.Equal((found, found), (_both.Ask($"FT.SEARCH i {word} NOCONTENT"), _both.Ask($"FT.SEARCH i @g:{{{word}}} NOCONTENT")));
    }

    [Theory]
    [InlineData("HASH LANGUAGE_FIELD l SCHEMA t TEXT", "HSET a t chevaux", "HSET a l French")]
    [InlineData("JSON LANGUAGE_FIELD $.l SCHEMA $.t AS t TEXT", """JSON.SET a $ {"t":"chevaux"}""", "JSON.SET a $.l \"french\"")]
    public void A_document_is_stemmed_again_when_only_its_language_changes(string index, string write, string change)
    {
        const string Search = "FT.SEARCH i cheval LANGUAGE french NOCONTENT";
        Assert.Equal(("[0]", "[1 a]"), (_both.Ask($"FT.CREATE i ON {index}", write, Search), _both.Ask(change, Search)));
    }

    [Fact]
    public void Tagalog_has_no_stems() => Assert.Equal(
        "[1 b]", _both.Ask("FT.CREATE i LANGUAGE tagalog SCHEMA t TEXT", "HSET a t prutas", "HSET b t pruta", "FT.SEARCH i pruta NOCONTENT"));

    [Fact]
    public void Every_stemmer_takes_any_word()
    {
        string[] alphabets =
        [
            "aeinrstuyäé'", "aeıiuüklmnrsdğ", "аеиоякнлмстья", "التونيةهم", "कािीेोंनत", "աեիներում", "αάεηιΐοόυωςσμντκ", "abdeikmnpsu", "ab😀",
        ];
        var (random, buffer) = (new Random(1), new byte[Tokenizer.WordLengthMax]);
        foreach (SearchLanguage language in Enum.GetValues<SearchLanguage>())
        {
            for (int round = 0; round < 4_000; round++)
            {
                byte[] word = Encoding.UTF8.GetBytes(random.GetString(alphabets[round % alphabets.Length], random.Next(1, round % 50 == 0 ? 200 : 12)));
                byte[] stem = Stemming.Stem(language, word, buffer).ToArray();
                Assert.True(stem.Length > 0 || language == SearchLanguage.English);
                Assert.Equal(stem, Stemming.Stem(language, word, buffer).ToArray());
            }
        }
    }

    [Fact]
    public void Random_queries_give_one_answer_and_highlights_change_nothing_but_the_tags()
    {
        var random = new Random(1);
        string[] words = ["tea", "teas", "Team", "pot", "pots", "cup", "the", "running", "runs", "x\\-y", "é", "and", "water", "wall", "w1", "w2", "w3"];
        _both.Ask("FT.CREATE i PAYLOAD_FIELD p SCHEMA t TEXT g TAG n NUMERIC");
        for (int key = 0; key < 30; key++)
        {
            string text = string.Concat(random.GetItems(words, random.Next(40)).Select(word => word + random.GetString("  ,.", random.Next(1, 3))));
            _both.Ask($"HSET k{key} t '{text}' g {string.Join(',', random.GetItems(words, 2))} n {key % 7} p {key}");
        }

        for (int round = 0; round < 60; round++)
        {
            string query = string.Join('|', random.GetItems(["tea", "run", "po*", "%cap%", "wall w1", "x\\-y", "-cup"], random.Next(1, 3)));
            string search = $"FT.SEARCH i '{query}' WITHPAYLOADS DIALECT 2 {(round % 2 == 0 ? "SORTBY n" : "WITHSCORES EXPLAINSCORE")}";
            Assert.Equal(_both.Ask(search), _both.Ask($"{search} HIGHLIGHT TAGS « »").Replace("«", "").Replace("»", ""));
            Assert.StartsWith("[", _both.Ask($"{search} SUMMARIZE FRAGS {random.Next(3)} LEN {random.Next(9)} HIGHLIGHT"));
            Assert.StartsWith("[", _both.Ask($"FT.SPELLCHECK i '{random.GetString("teapwls", 3)} tea' DISTANCE {random.Next(1, 3)}"));
            Assert.StartsWith("[", _both.Ask($"DEL k{round}", "FT.TAGVALS i g"));
        }

        Assert.Equal("[]", _both.Ask("FT.TAGVALS i g"));
    }

    [Theory]
    [InlineData("RETURN 3 t AS text HIGHLIGHT FIELDS 1 t", "[text green <b>tea</b>]")]
    [InlineData("RETURN 1 $.t HIGHLIGHT", "[$.t green <b>tea</b>]")]
    [InlineData("SUMMARIZE HIGHLIGHT", """[$ {"t":"green tea"}]""")]
    public void A_JSON_document_is_highlighted_in_the_strings_that_are_returned(string options, string fields) => Assert.Equal(
        $"[1 a {fields}]", _both.Ask("FT.CREATE i ON JSON SCHEMA $.t AS t TEXT", """JSON.SET a $ '{"t":"green tea"}'""", $"FT.SEARCH i tea {options}"));

    [Fact]
    public void Synonyms_change_without_a_new_build_and_outlast_an_alteration()
    {
        _both.Ask("FT.CREATE i SCHEMA t TEXT", "HSET a t 'red automobile'", "HSET b t cart");
        object built = _both.Node.Engine.Indexes.Find("i")!.Index;
        _both.Ask("FT.SYNUPDATE i g1 Car automobile", "FT.SYNUPDATE i g2 car cart");
        Assert.Same(built, _both.Node.Engine.Indexes.Find("i")!.Index);
        Assert.Equal("[2 a b]", _both.Ask("FT.ALTER i SKIPINITIALSCAN SCHEMA ADD n NUMERIC", "FT.SEARCH i car NOCONTENT SORTBY n"));
        Assert.Equal("[1 b [t <b>cart</b>]]", _both.Ask("FT.SEARCH i 'car -red' HIGHLIGHT"));
        Assert.Equal("[1 b]", _both.Ask("FT.SEARCH i cart NOCONTENT"));
    }

    [Fact]
    public void A_dictionary_is_independent_of_the_index_with_its_name_and_ends_with_a_flush()
    {
        Assert.Equal("2", _both.Ask("FT.CREATE i SCHEMA t TEXT", "FT.DICTADD i b a b"));
        Assert.Equal("[a b]", _both.Ask("FT.DROPINDEX i", "FT.DICTDUMP i"));
        Assert.Equal("[]", _both.Ask("FLUSHALL", "FT.DICTDUMP i"));
    }

    [Fact]
    public void The_old_commands_on_documents_reach_replicas_as_those_of_hashes()
    {
        _both.Ask("FT.CREATE i SCORE_FIELD s SCHEMA t TEXT", "FT.ADD i a 1 FIELDS t one u 1", "FT.ADD i b 1 FIELDS t one u 1");
        _both.Node.Replication.DropPropagated();
        _both.Ask("FT.ADD i a 0.5 REPLACE FIELDS t two", "FT.ADD i b 1 REPLACE PARTIAL FIELDS t two");
        Assert.Equal("[[t two] nil [t two u 1]]", _both.Ask("FT.MGET i a c b"));
        Assert.Equal("[2 b a]", _both.Ask("FT.SEARCH i two NOCONTENT"));
        Assert.Equal("1", _both.Ask("FT.DEL i a"));
        Assert.Equal(["MULTI", "UNLINK a", "HMSET a s 0.5 t two", "EXEC", "HMSET b s 1 t two", "UNLINK a"], _both.Node.Propagated);
    }

    [Theory]
    [InlineData("FT.ADD i a 1 FIELDS t x", "Document already exists")]
    [InlineData("FT.ADD i b 1 REPLACE NOCREATE FIELDS t x", "Document does not exist")]
    [InlineData("FT.ADD i b 0.5 FIELDS t x", "ERR A document's own SCORE needs an index with SCORE_FIELD")]
    [InlineData("FT.ADD i b 1 FIELDS t x y", "Fields must be specified in FIELD VALUE pairs")]
    [InlineData("FT.ADD i b 1 IF x FIELDS t x", "IF is not supported")]
    [InlineData("FT.GET none a", "Unknown index name")]
    [InlineData("FT.SYNUPDATE none g a", "Unknown index name")]
    [InlineData("FT.SPELLCHECK i x TERMS INCLUDE none", "Dict does not exist: none")]
    [InlineData("FT.SPELLCHECK i x DISTANCE 5", "bad distance given, distance must be a natural number between 1 to 4")]
    [InlineData("FT.TAGVALS i t more", "ERR wrong number of arguments for 'ft.tagvals' command")]
    [InlineData("FT.SEARCH i x HIGHLIGHT TAGS <", "Bad arguments for HIGHLIGHT: Expected an argument, but none provided")]
    [InlineData("FT.PROFILE i AGGREGATE QUERY * WITHCURSOR", "FT.PROFILE does not support cursor")]
    [InlineData("FT.CONFIG SET NONE 1", "Invalid option")]
    [InlineData("FT.CONFIG SET EXTLOAD x", "Not modifiable at runtime")]
    public void Bad_input_is_refused(string line, string error) => Assert.Equal(error, _both.Ask("FT.CREATE i SCHEMA t TEXT", "HSET a t x", line));

    [Fact]
    public void A_profile_has_the_results_of_its_query_and_a_time_for_each_shard()
    {
        string results = _both.Ask("FT.CREATE i SCHEMA t TEXT", "HSET a t x", "HSET b t x", "FT.SEARCH i x");
        string[] profile = ["FT.PROFILE", "i", "SEARCH", "LIMITED", "QUERY", "x"];
        Assert.Equal(
            [(results, 1), (results, 3)],
            new[] { _both.Node.Do(profile), _both.AtRouter(profile) }.Select(reply => (NodeAndShards.Show(reply[0]), reply[1][1].Items.Count)));
    }
}
