using System.Text;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Search.Searching.StepwiseQueryFixture;

namespace AkkaKv.Tests.Search.Searching;

public sealed class SearchCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public SearchCommandTests()
    {
        Ask("FT.CREATE h PREFIX 1 h: SCHEMA title TEXT SORTABLE body TEXT tag TAG price NUMERIC place GEO");
        Ask("HSET h:1 title Banana body running~dogs~bark tag b price 10.50 place 13.4,52.5");
        Ask("HSET h:2 title apple body dogs~run tag C price 9 place 2.35,48.85");
        Ask("HSET h:3 body the~cat");
        Ask("FT.CREATE j ON JSON PREFIX 1 j: SCHEMA $.n AS n NUMERIC $.tags[*] AS tags TAG");
        Ask("""JSON.SET j:1 $ {"n":1.0,"tags":["a","b"],"on":true,"no":null,"big":9007199254740993,"o":{"x":"y"}}""");
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("* LIMIT 0 0", "[3]")]
    [InlineData("* NOCONTENT SORTBY price", "[3, h:2, h:1, h:3]")]
    [InlineData("* NOCONTENT SORTBY price DESC WITHCOUNT", "[3, h:1, h:2, h:3]")]
    [InlineData("* RETURN 0 SORTBY price LIMIT 1 1", "[3, h:1]")]
    [InlineData("* NOCONTENT LIMIT 3 10", "[3]")]
    [InlineData("* NOCONTENT SORTBY title WITHSORTKEYS", "[3, h:2, $apple, h:1, $banana, h:3, (nil)]")]
    [InlineData("* NOCONTENT SORTBY tag WITHSORTKEYS", "[3, h:2, $C, h:1, $b, h:3, (nil)]")]
    [InlineData("@tag:{b} RETURN 2 title price SORTBY price WITHSORTKEYS", "[1, h:1, #10.5, [price, 10.5, title, Banana]]")]
    [InlineData("@tag:{b} SORTBY price WITHSORTKEYS", "[1, h:1, $10.50, [price, 10.50, title, Banana, body, running dogs bark, tag, b, place, 13.4,52.5]]")]
    [InlineData("cat RETURN 6 body AS text title body body", "[1, h:3, [text, the cat, body, the cat]]")]
    [InlineData("run NOCONTENT SORTBY price", "[2, h:2, h:1]")]
    [InlineData("run NOCONTENT VERBATIM", "[1, h:2]")]
    [InlineData("the~cat NOCONTENT NOSTOPWORDS", "[0]")]
    [InlineData("apple|cat NOCONTENT INFIELDS 1 title", "[1, h:2]")]
    [InlineData("dogs~run NOCONTENT SLOP 0 INORDER LANGUAGE english TIMEOUT 100", "[1, h:2]")]
    [InlineData("* NOCONTENT FILTER price (9 +inf", "[1, h:1]")]
    [InlineData("* NOCONTENT FILTER price 0 10 FILTER price 9 20", "[1, h:2]")]
    [InlineData("* NOCONTENT FILTER missing 0 10 DIALECT 1", "[0]")]
    [InlineData("* NOCONTENT GEOFILTER place 13.5 52.5 20 km", "[1, h:1]")]
    [InlineData("dogs NOCONTENT INKEYS 3 h:2 h:3 h:9", "[1, h:2]")]
    [InlineData("* NOCONTENT INKEYS 0", "[0]")]
    [InlineData("cat NOCONTENT WITHSCORES SCORER DOCSCORE", "[1, h:3, 1]")]
    public void Options_select_order_and_shape_the_rows_of_hashes(string request, string reply) => Assert.Equal(reply, Ask("FT.SEARCH h " + request));

    [Theory]
    [InlineData("RETURN 7 n tags $.on $.no $.big $.o $.absent", "[n, 1, tags, a, $.on, 1, $.no, (nil), $.big, 9007199254740993, $.o, {x:y}]")]
    [InlineData("RETURN 5 $.o.x AS x o $[ DIALECT 4", "[x, y]")]
    [InlineData("RETURN 3 n tags $.o DIALECT 3", "[n, [1.0], tags, [a,b], $.o, [{x:y}]]")]
    [InlineData("SORTBY n", "[n, 1, $, {n:1.0,tags:[a,b],on:true,no:null,big:9007199254740993,o:{x:y}}]")]
    [InlineData("DIALECT 3", "[$, [{n:1.0,tags:[a,b],on:true,no:null,big:9007199254740993,o:{x:y}}]]")]
    public void A_JSON_path_gives_its_first_match_or_in_dialect_3_all(string options, string fields) =>
        Assert.Equal($"[1, j:1, {fields}]", Ask("FT.SEARCH j * " + options));

    [Fact]
    public void In_RESP3_the_reply_and_each_row_are_maps()
    {
        Ask("HELLO 3");

        Assert.Equal(
            "{attributes, [], format, STRING, results, [{id, h:2, score, (double) 1, sortkey, #9, extra_attributes, {tag, C}, values, []}], total_results, 3, "
                + "warning, []}",
            Ask("FT.SEARCH h * SORTBY price WITHSCORES SCORER DOCSCORE WITHSORTKEYS RETURN 1 tag LIMIT 0 1"));
        Assert.Equal("{attributes, [], format, STRING, results, [{id, h:3, values, []}], total_results, 1, warning, []}", Ask("FT.SEARCH h cat NOCONTENT"));
    }

    [Fact]
    public void Without_SORTBY_the_most_relevant_document_comes_first()
    {
        Ask("HSET h:4 body cat~cat~cat");

        Assert.Equal("[2, h:4, h:3]", Ask("FT.SEARCH h cat NOCONTENT"));
    }

    [Fact]
    public void An_expired_field_is_not_returned()
    {
        Ask("HSET h:3 secret 1");
        Ask("HPEXPIRE h:3 10 FIELDS 1 secret");
        Assert.Equal("[1, h:3, [secret, 1]]", Ask("FT.SEARCH h cat RETURN 1 secret"));

        _node.NowMs += 11;

        Assert.Equal("[1, h:3, []]", Ask("FT.SEARCH h cat RETURN 1 secret"));
        Assert.Equal("[1, h:3, [body, the cat]]", Ask("FT.SEARCH h cat"));
    }

    [Fact]
    public void A_document_that_exceeds_the_limit_of_bytes_is_an_error()
    {
        _node.Do("HSET", "h:3", "large", new string('x', 1 << 20));
        var request = new StringBuilder("FT.SEARCH h cat RETURN 195");
        for (int i = 0; i < 65; i++)
        {
            request.Append($" large AS f{i}");
        }

        Assert.StartsWith("(error) A document in the result has more than 67108864 bytes", Ask(request.ToString()));
    }

    [Theory]
    [InlineData("NOCONTENT Foo", "Unknown argument `Foo` at position 2 for <main>")]
    [InlineData("LIMIT 1", "LIMIT requires two arguments")]
    [InlineData("LIMIT 0 -1", "LIMIT needs two numeric arguments")]
    [InlineData("LIMIT 1 0", "The `offset` of the LIMIT must be 0 when `num` is 0")]
    [InlineData("LIMIT 0 1000001", "LIMIT exceeds maximum of 1000000")]
    [InlineData("LIMIT 1000001 1", "OFFSET exceeds maximum of 1000000")]
    [InlineData("SORTBY", "Bad SORTBY arguments")]
    [InlineData("SORTBY nothing", "Property `nothing` not loaded nor in schema")]
    [InlineData("SORTBY price SORTBY tag", "Multiple SORTBY steps are not allowed")]
    [InlineData("SORTBY price MAX 3", "SORTBY MAX is not supported by FT.SEARCH")]
    [InlineData("RETURN", "Bad arguments for RETURN: Expected an argument, but none provided")]
    [InlineData("RETURN 2 tag", "Bad arguments for RETURN: Expected an argument, but none provided")]
    [InlineData("RETURN x", "Bad arguments for RETURN: Could not convert argument to expected type")]
    [InlineData("INKEYS -1", "Bad arguments for INKEYS: Value is outside acceptable bounds")]
    [InlineData("RETURN 2 tag AS NOCONTENT", "RETURN path AS name - must be accompanied with NAME")]
    [InlineData("RETURN 3 tag AS as", "Alias for RETURN cannot be `AS`")]
    [InlineData("FILTER price 1", "FILTER requires 3 arguments")]
    [InlineData("FILTER price 1 x", "Bad upper range: x")]
    [InlineData("FILTER tag 1 2 DIALECT 2", "Field is not a numeric field, field: tag")]
    [InlineData("GEOFILTER place 1 2 3", "GEOFILTER requires 5 arguments")]
    [InlineData("GEOFILTER place 1 2 3 yd", "Invalid GeoFilter unit")]
    [InlineData("GEOFILTER place 1 200 3 m", "Invalid GeoFilter lat/lon")]
    [InlineData("FORMAT EXPAND", "FORMAT EXPAND is not supported")]
    [InlineData("expander x", "EXPANDER X is not supported")]
    [InlineData("EXPLAINSCORE", "EXPLAINSCORE must be accompanied with WITHSCORES")]
    public void An_invalid_or_unsupported_option_is_named_in_the_error(string options, string error) =>
        Assert.Equal("(error) " + error, Ask("FT.SEARCH h * " + options));

    /// <summary>Runs a command and returns its reply as text, with the quotes and the "(integer) " prefixes removed.</summary>
    private string Ask(string line) => _node.Ask(Split(line)).Replace("\"", "").Replace("(integer) ", "");
}
