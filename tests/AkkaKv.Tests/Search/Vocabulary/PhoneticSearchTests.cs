using AkkaKv.Search.Queries;

namespace AkkaKv.Tests.Search.Vocabulary;

/// <summary>PHONETIC fields and EXPANDER, at one node and over shards.</summary>
public sealed class PhoneticSearchTests : IDisposable
{
    private readonly NodeAndShards _both = new();

    public PhoneticSearchTests() => _both.Ask(
        "FT.CREATE i SCHEMA kind TAG name TEXT PHONETIC dm:en SORTABLE note TEXT",
        "HSET a name 'Jon Smith' note walking",
        "HSET b name 'John Smyth' note 2015",
        "HSET c name 'Al 2015' note Jon");

    public void Dispose() => _both.Dispose();

    [Theory]
    [InlineData("john", "[2 b a]")]
    [InlineData("@name:joan", "[2 a b]")]
    [InlineData("@note:john", "[0]")]
    [InlineData("jon", "[3 a b c]")]
    [InlineData("-smeeth", "[1 c]")]
    [InlineData("'joan smeeth' SLOP 0 INORDER", "[2 a b]")]
    [InlineData("'smeeth joan' SLOP 0 INORDER", "[0]")]
    [InlineData("'\"john smith\"'", "[0]")]
    [InlineData("john VERBATIM", "[1 b]")]
    [InlineData("ale", "[0]")]
    [InlineData("1999", "[0]")]
    [InlineData("*0", "[0]")]
    [InlineData("john=>{$phonetic:true}", "[2 b a]")]
    [InlineData("john=>{$phonetic:false}", "[1 b]")]
    [InlineData("'(john ~x -(smith|y))=>{$phonetic:false}' DIALECT 2", "[1 b]")]
    [InlineData("'(john=>{$phonetic:false}) smith'", "[1 b]")]
    [InlineData("@note:jon=>{$phonetic:false}", "[1 c]")]
    [InlineData("@note:jon=>{$phonetic:true}", "field does not support phonetics")]
    public void A_word_finds_those_that_sound_alike_in_phonetic_fields(string query, string reply) =>
        Assert.Equal(reply, _both.Ask($"FT.SEARCH i {query} NOCONTENT"));

    [Theory]
    [InlineData("DEFAULT", "joan|walks|alan", "[3]")]
    [InlineData("PHONETIC", "joan", "[2]")]
    [InlineData("PHONETIC", "walks|alan", "[0]")]
    [InlineData("SBSTEM", "walks", "[1]")]
    [InlineData("SBSTEM", "joan|alan", "[0]")]
    [InlineData("synonym", "alan", "[1]")]
    [InlineData("SYNONYM", "joan|walks", "[0]")]
    public void An_expander_chooses_what_words_find(string expander, string query, string reply) =>
        Assert.Equal(reply, _both.Ask("FT.SYNUPDATE i short alan al", $"FT.SEARCH i {query} EXPANDER {expander} LIMIT 0 0"));

    [Fact]
    public void Sounds_follow_changes_of_documents_and_of_the_schema()
    {
        Assert.Equal("[1 b]", _both.Ask("HSET a name Mary", "HSET b kind other", "FT.SEARCH i joan NOCONTENT"));
        Assert.Equal("[1 c]", _both.Ask("HSET c city Filadelfia", "FT.ALTER i SCHEMA ADD city TEXT PHONETIC dm:es", "FT.SEARCH i philadelphia NOCONTENT"));
        _both.Ask("DEL a", "DEL b", "DEL c");
        Assert.Contains(" num_terms 0 ", NodeAndShards.Show(_both.AtNode("FT.INFO", "i")));
    }

    [Fact]
    public void Sounds_are_highlighted_and_explained_but_never_proposed()
    {
        Assert.Equal("[1 a [name Jon <b>Smith</b>]]", _both.Ask("FT.SEARCH i smeeth INKEYS 1 a RETURN 1 name HIGHLIGHT"));
        Assert.Equal("UNION {\n  cash\n  <KX(expanded)\n  +cash(expanded)\n}\n", _both.Ask("FT.EXPLAIN i cash"));
        Assert.Equal("[[TERM sm0 []]]", _both.Ask("FT.SPELLCHECK i sm0"));
    }

    [Fact]
    public void Repeated_attributes_on_a_large_clause_count_towards_the_limit_of_parts()
    {
        string query = $"({string.Join('|', Enumerable.Repeat("x", 200))})=>{{{string.Join(';', Enumerable.Repeat("$phonetic:false", 200))}}}";
        Assert.Contains($"{QueryLimits.PartsMax}", _both.Ask($"FT.SEARCH i {query}"));
    }
}
