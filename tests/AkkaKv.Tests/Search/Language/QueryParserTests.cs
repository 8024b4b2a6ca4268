using AkkaKv.Search;
using AkkaKv.Search.Queries;
using static AkkaKv.Tests.Search.Language.QueryTreePrinter;

namespace AkkaKv.Tests.Search.Language;

public sealed class QueryParserTests
{
    [Theory]
    [InlineData("x y | z w", "or(and(x y) and(z w))", "or(and(x y) and(z w))")]
    [InlineData("x y | \"z\" w", "and(or(and(x y) z) w)", "or(and(x y) and(z w))")]
    [InlineData("@tag:{x} @tag:{y} | @n:[1 2]", "and(tag{x} or(tag{y} n[1 2]))", "or(and(tag{x} tag{y}) n[1 2])")]
    [InlineData("-x y", "not(and(x y))", "and(not(x) y)")]
    [InlineData("-x -y", "and(not(x) not(y))", "and(not(x) not(y))")]
    [InlineData("~x -y ~z", "and(maybe(and(x not(y))) maybe(z))", "and(maybe(x) not(y) maybe(z))")]
    [InlineData("@t:x y", "and(t:x t:y)", "and(t:x y)")]
    [InlineData("@t:x|y", "or(t:x t:y)", "or(t:x y)")]
    [InlineData("@t:x yy* z", "and(t:x Prefix=yy z)", "and(t:x t:Prefix=yy z)")]
    [InlineData("@t:x @u:y", "and(t:x u:y)", "and(t:x u:y)")]
    public void The_dialects_differ_in_precedence(string query, string inFirst, string inSecond)
    {
        Assert.Equal(inFirst, Print(Parse(query, "DIALECT 1").Filter));
        Assert.All([2, 3, 4], dialect => Assert.Equal(inSecond, Print(Parse(query, $"DIALECT {dialect}").Filter)));
    }

    [Theory]
    [InlineData("*", "all")]
    [InlineData("", "nothing")]
    [InlineData("The", "nothing")]
    [InlineData("-the x (is | y)", "and(x y)", "DIALECT 2")]
    [InlineData("the x", "and(the x)", "NOSTOPWORDS")]
    [InlineData(@"Foo.BAR ÉTÉ e\-mail snake_case", "and(foo bar été e-mail snake_case)")]
    [InlineData("\"Foo the bar\"", "and/0>(foo bar)")]
    [InlineData("x y", "and/2>(x y)", "SLOP 2 INORDER")]
    [InlineData("x @t:y", "and(u:x nothing)", "INFIELDS 1 u")]
    [InlineData("(x y)=>{$slop: 1; $inorder: true; $weight: 0.5;} z", "and(and/1>(x y)^0.5 z)")]
    [InlineData("@t|u:x", "x")]
    [InlineData("(Ab*) (*cd) (*ef*) (g*)", "and(Prefix=ab Suffix=cd Infix=ef Prefix=g)")]
    [InlineData("%x% %%%Y%%%", "and(Fuzzy1=x Fuzzy3=y)")]
    [InlineData("-information", "not(information)")]
    [InlineData(@"@tag:{ New  York | a\-B | the | 1.5 | pre* }", "tag{new york,a-b,the,1.5,Prefix=pre}")]
    [InlineData(@"@exact:{Ab} @a\.b:{x}", "and(exact{Ab} a.b{x})")]
    [InlineData("@n:[(1.5, +inf] @n:[-inf (-2e3]", "and(n(1.5 Infinity] n[-Infinity -2000))")]
    [InlineData("@hidden:[1 2]", "nothing")]
    [InlineData("@g:[-1.5 2 3 KM]", "circle(-1.5 2 3000)")]
    public void Common_syntax_parses_the_same_in_both_dialects(string query, string tree, string options = "VERBATIM")
    {
        Assert.Equal(tree, Print(Parse(query, $"DIALECT 1 {options}").Filter));
        Assert.Equal(tree, Print(Parse(query, $"DIALECT 2 {options}").Filter));
    }

    [Theory]
    [InlineData("((*))", "all")]
    [InlineData("@n>5 @n <= -$five @n==5 @n!=5 @n:[5]", "and(n(5 Infinity] n[-Infinity -5] n[5 5] not(n[5 5]) n[5 5])")]
    [InlineData("@n:[$open ($five]", "n(5 5)")]
    [InlineData("""@tag:{"a-b@c | \"d\"" | 'e f' | $odd | w'X?\*'}""", """tag{a-b@c | "d",e f,a-b|c},Wildcard=x?\*}""")]
    [InlineData("($word) ($word*) (w'$word')", "and(hello Prefix=hello Wildcard=hello)")]
    [InlineData("@exact:{\"\"} @u:''", "and(exact{} u:)")]
    [InlineData("-ismissing(@tag) ismissing", "and(not(missing(tag)) ismissing)")]
    [InlineData("it's", "s")]
    [InlineData("@v:[VECTOR_RANGE 0.2 $vec]=>{$YIELD_DISTANCE_AS: d; $epsilon: 0.5} x", "and(near(v,0.2,d,0.5) x)")]
    public void Dialect_2_parses_its_additional_syntax(string query, string tree) => Assert.Equal(tree, Print(Parse(query).Filter));

    [Theory]
    [InlineData("@nope:x")]
    [InlineData("@nope:{x}")]
    [InlineData("@tag:[1 2]")]
    public void In_dialect_1_a_wrong_field_matches_nothing(string query) => Assert.IsType<MatchNothingQueryNode>(Parse(query, "DIALECT 1").Filter);

    [Fact]
    public void Only_plain_words_are_stemmed()
    {
        Assert.Equal("run"u8.ToArray(), Assert.IsType<WordQueryNode>(Parse("Running").Filter).Stem);
        Assert.Null(Assert.IsType<WordQueryNode>(Parse("\"running\"").Filter).Stem);
        Assert.Null(Assert.IsType<WordQueryNode>(Parse("running", "VERBATIM").Filter).Stem);
    }

    [Theory]
    [InlineData("*=>[KNN 3 @v $vec]", "all", "v 3 __v_score  False")]
    [InlineData("(the)=>[knn $five @flat $vec as Score]", "all", "flat 5 Score  False")]
    [InlineData("(@tag:{x})=>[KNN 3 @v $vec EF_RUNTIME $five AS $word]", "tag{x}", "v 3 Hello 5 False")]
    [InlineData("@t:x=>[KNN 3 @v $vec]=>{$yield_distance_as: d; $HYBRID_POLICY: ADHOC_BF}", "t:x", "v 3 d  True")]
    public void A_KNN_clause_follows_its_filter(string text, string filter, string nearest)
    {
        Query query = Parse(text);
        KnnClause clause = query.Nearest!;
        Assert.Equal(filter, Print(query.Filter));
        Assert.Equal(nearest, $"{clause.Field.Name} {clause.Count} {clause.DistanceName} {clause.EfRuntime} {clause.IsExact}");
        Assert.Equal("12345678"u8.ToArray(), clause.Vector);
    }

    [Theory]
    [InlineData("foo (bar", "Syntax error at offset 5 near bar")]
    [InlineData("@tag:{foo-bar}", "Syntax error at offset 9 near foo")]
    [InlineData("swim;pass", "Syntax error at offset 4 near swim")]
    [InlineData("@t:(@n:[1 2])", "Syntax error at offset 4 near n")]
    [InlineData("*=>[KNN 3 @v $vec]", "Syntax error at offset 3 near ", 1)]
    [InlineData("x $word", "Syntax error at offset 2 near word", 1)]
    [InlineData("x @nope:y", "Unknown field at offset 2 near nope")]
    [InlineData("@n:{x}", "Expected a TAG field at offset 0 near n")]
    [InlineData("ismissing(@n)", "'ismissing' requires defining the field with 'INDEXMISSING' at offset 10 near n")]
    [InlineData("@tag:{''}", "Use `INDEXEMPTY` in field creation in order to index and query for empty strings")]
    [InlineData("@t:''", "Use `INDEXEMPTY` in field creation in order to index and query for empty strings")]
    [InlineData("$nope", "No such parameter `nope`")]
    [InlineData("@n:[$word 1]", "Invalid numeric value (Hello) for parameter `word`")]
    [InlineData("@g:[1 91 1 m]", "Invalid GeoFilter lat/lon")]
    [InlineData("@g:[1 1 1 yd]", "Invalid GeoFilter unit")]
    [InlineData("@g:[WITHIN $word]", "Expected a GEOSHAPE field at offset 0 near g")]
    [InlineData("x=>{$weight: -1}", "Invalid value (-1) for `weight`")]
    [InlineData("x=>{$epsilon: 1}", "Invalid attribute epsilon")]
    [InlineData("x=>{$phonetic: true}", "field does not support phonetics")]
    [InlineData("*=>[KNN 3 @v $short]", "Error parsing vector similarity query: query vector blob size (3) does not match index's expected size (8).")]
    [InlineData("*=>[KNN -1 @v $vec]", "Syntax error at offset 8 near -1")]
    [InlineData("*=>[KNN 3 @v $vec AS n]", "Property `n` already exists in schema")]
    [InlineData("*=>[KNN 3 @flat $vec EF_RUNTIME 5]", "Error parsing vector similarity parameters: Invalid option (EF_RUNTIME)")]
    [InlineData("*=>[KNN 3 @v $vec EF_RUNTIME 5]=>{$ef_runtime: 6}", "Error parsing vector similarity parameters: Parameter was specified twice")]
    [InlineData("@v:[VECTOR_RANGE 1 $vec]=>{$yield_distance_as: d}=>[KNN 3 @v $vec AS d]", "Property `d` specified more than once")]
    [InlineData("@v:[VECTOR_RANGE -1 $vec]", "Error parsing vector similarity query: negative radius (-1) given in a range query")]
    public void A_wrong_query_is_refused(string query, string error, int dialect = 2) =>
        Assert.Equal(error, Assert.Throws<SearchException>(() => Parse(query, $"DIALECT {dialect}")).Message);

    [Theory]
    [InlineData("DIALECT 5", "DIALECT requires a non negative integer >=1 and <= 4")]
    [InlineData("PARAMS 2 x y", "Multiple PARAMS are not allowed. Parameters can be defined only once")]
    [InlineData("INFIELDS 2 t", "Bad arguments for INFIELDS: Expected an argument, but none provided")]
    [InlineData("LANGUAGE Chinese", "LANGUAGE chinese is not supported")]
    [InlineData("SCORER HAMMING", "SCORER HAMMING is not supported")]
    [InlineData("TIMEOUT -1", "TIMEOUT requires a non negative integer")]
    public void A_wrong_option_is_refused(string options, string error) =>
        Assert.Equal(error, Assert.Throws<SearchException>(() => Parse("x", options)).Message);

    [Theory]
    [InlineData("(", 100_000, "Query is nested more than 256 levels deep at offset 257")]
    [InlineData("-~", 100_000, "Query is nested more than 256 levels deep at offset 257")]
    [InlineData("x ", 100_000, "Query has more than 16384 parts")]
    [InlineData(".", 100_000, "Query has more than 16384 separators at offset 16384")]
    [InlineData("x", 524_289, "Query is longer than 524288 bytes")]
    [InlineData("@tag:{$long} ", 300, "Query is longer than 524288 bytes")]
    [InlineData("$long ", 33, "Query has more than 65536 bytes of words")]
    [InlineData("@v:[VECTOR_RANGE 1 $vec] ", 65, "Query has more than 64 vector ranges")]
    [InlineData("w'$long'", 1, "Wildcard is longer than 256 bytes")]
    public void A_query_beyond_a_limit_is_refused(string piece, int times, string error) =>
        Assert.StartsWith(error, Assert.Throws<SearchException>(() => Parse(string.Concat(Enumerable.Repeat(piece, times)))).Message);

    [Fact]
    public void Long_lists_are_flat_and_do_not_count_as_depth()
    {
        IEnumerable<string> words = Enumerable.Range(0, 5000).Select(i => $"w{i}*");
        Assert.Equal(5000, Assert.IsType<OrQueryNode>(Parse(string.Join('|', words)).Filter).Children.Count);
        Assert.Equal(5000, Assert.IsType<AndQueryNode>(Parse(string.Join(' ', words)).Filter).Children.Count);
        Assert.Equal("x", Print(Parse($"{new string('(', 256)}x{new string(')', 256)}").Filter));
    }
}
