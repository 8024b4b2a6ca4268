namespace AkkaKv.Tests.Search.Aggregation;

/// <summary>Tests the clauses, reducers and replies of FT.AGGREGATE.</summary>
public sealed class AggregateTests : IDisposable
{
    private readonly AggregationFixture _shop = new(
        "SCHEMA kind TAG price NUMERIC name TEXT SORTABLE stock AS left NUMERIC v VECTOR FLAT 6 TYPE FLOAT64 DIM 1 DISTANCE_METRIC L2");

    public AggregateTests()
    {
        _shop.Write($"HSET p:10 kind tool price 8 name Saw stock 1 colors red,blue v {AggregationFixture.Vector(4)}");
        _shop.Write($"HSET p:1 kind fruit price 1.50 name Pear stock 5 colors green v {AggregationFixture.Vector(1)}");
        _shop.Write($"HSET p:2 kind tool price 10 name axe colors red v {AggregationFixture.Vector(2)}");
        _shop.Write($"HSET p:3 kind tool price 3 name Nail stock 5 colors blue v {AggregationFixture.Vector(3)}");
        _shop.Write("HSET p:4 price 2.0 name Gift");
    }

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("@kind:{none} LOAD 1 price", "0: ")]
    [InlineData("@kind:{tool}", "1: ; ; ")]
    [InlineData("@kind:{tool} LOAD 5 @__key stock AS s @left", "1: __key=p:2; __key=p:3 s=5 left=5; __key=p:10 s=1 left=1")]
    [InlineData("* LOAD 1 price LIMIT 0 2 WITHCOUNT", "5: price=1.5; price=10")]
    [InlineData("* LIMIT 0 0", "5: ")]
    [InlineData("* FILTER @price>2 LIMIT 0 0", "3: ")]
    [InlineData("@name:gift LOAD *", "1: price=2.0 name=Gift")]
    [InlineData("@name:gift LOAD * APPLY upper(@name) AS name SORTBY 1 @price", "1: price=2.0 name=GIFT")]
    [InlineData("@name:pear LOAD * GROUPBY 1 @colors", "1: colors=green")]
    [InlineData("@name:pear APPLY @price*2 APPLY @price+1 AS price", "1: price=2.5 @price*2=3")]
    [InlineData("* SORTBY 2 @price DESC MAX 2 LOAD 1 colors", "5: price=10 colors=red; price=8 colors=red,blue")]
    [InlineData("* LIMIT 1 2 SORTBY 1 @price", "5: price=2; price=3")]
    [InlineData("* SORTBY 1 @name MAX 2", "5: name=axe; name=gift")]
    [InlineData("* LOAD 1 name SORTBY 1 @name MAX 2", "5: name=Gift; name=Nail")]
    [InlineData("* LOAD 1 __key SORTBY 2 @left DESC", "5: __key=p:1 left=5; __key=p:3 left=5; __key=p:10 left=1; __key=p:2; __key=p:4")]
    [InlineData("* SORTBY 4 @left ASC @price DESC", "5: left=1 price=8; left=5 price=3; left=5 price=1.5; price=10; price=2")]
    [InlineData("* SORTBY 2 @price DESC FILTER @price<$most PARAMS 2 most 8", "3: price=3; price=2; price=1.5")]
    [InlineData("* GROUPBY 1 @kind REDUCE COUNT 0 AS n", "3: kind=nil n=1; kind=tool n=3; kind=fruit n=1")]
    [InlineData("* GROUPBY 1 @kind REDUCE SUM 1 price FILTER exists(@kind) LIMIT 0 1", "2: kind=tool __generated_aliassumprice=21")]
    [InlineData("* GROUPBY 1 @kind REDUCE COUNT 0 AS n GROUPBY 1 @n REDUCE TOLIST 1 @kind AS kinds SORTBY 1 @n", "2: n=1 kinds=[fruit]; n=3 kinds=[tool]")]
    [InlineData("@kind:{tool} LOAD 1 colors APPLY split(@colors) AS c GROUPBY 1 @c REDUCE SUM 1 @price AS s", "2: c=red s=18; c=blue s=11")]
    [InlineData("@name:axe APPLY split('a,b') AS x APPLY split('1,2') AS y GROUPBY 2 @x @y", "4: x=a y=1; x=a y=2; x=b y=1; x=b y=2")]
    [InlineData("* SORTBY 2 @price DESC MAX 4 GROUPBY 0 REDUCE FIRST_VALUE 1 @price AS first REDUCE COUNT 0 AS n", "1: first=10 n=4")]
    [InlineData("@name:axe APPLY split('prefix2,prefix10,p,prefix1') AS x GROUPBY 0 REDUCE TOLIST 1 @x AS l", "1: l=[p prefix1 prefix10 prefix2]")]
    [InlineData("* LOAD 1 __key APPLY case(@price>2,@price,@__key) AS x GROUPBY 0 REDUCE TOLIST 1 @x AS l", "1: l=[3 8 10 p:1 p:4]")]
    [InlineData("@name:pear ADDSCORES SCORER DOCSCORE VERBATIM TIMEOUT 5 FORMAT STRING", "1: __score=1")]
    public void A_pipeline_gives_its_rows(string request, string expected) => Assert.Equal(expected, _shop.Ask(request));

    [Theory]
    [InlineData("COUNT 0", "5")]
    [InlineData("COUNT_DISTINCT 1 @left", "2")]
    [InlineData("COUNT_DISTINCTISH 1 @kind", "2")]
    [InlineData("SUM 1 @price", "24.5")]
    [InlineData("SUM 1 @kind", "nan")]
    [InlineData("AVG 1 @left", "3.66666666667")]
    [InlineData("MIN 1 @price", "1.5")]
    [InlineData("max 1 price", "10")]
    [InlineData("STDDEV 1 @left", "2.30940107676")]
    [InlineData("QUANTILE 2 @price 0", "1.5")]
    [InlineData("QUANTILE 2 @price 0.4", "2")]
    [InlineData("QUANTILE 2 @price 0.5", "3")]
    [InlineData("QUANTILE 2 @left 0.5", "5")]
    [InlineData("QUANTILE 3 @price 1 500", "10")]
    [InlineData("TOLIST 1 @left", "[1 5]")]
    [InlineData("TOLIST 1 @name", "[axe gift nail pear saw]")]
    [InlineData("FIRST_VALUE 1 @price", "1.5")]
    [InlineData("FIRST_VALUE 3 @price BY @left", "8")]
    [InlineData("FIRST_VALUE 4 @price BY @left DESC", "1.5")]
    [InlineData("RANDOM_SAMPLE 2 @price 0", "[]")]
    public void A_reducer_gives_its_result(string reducer, string expected) =>
        Assert.Equal($"1: r={expected}", _shop.Ask($"* GROUPBY 0 REDUCE {reducer} AS r"));

    [Fact]
    public void A_sample_has_values_of_different_rows()
    {
        string[] Sample(int size) => [.. _shop.Answer($"* GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @left {size}")[1][1].Items.Select(item => item.Text)];

        Assert.Equal(["1", "5", "5"], Sample(10).Order());
        Assert.Equal(Sample(10)[..2], Sample(2));
    }

    [Fact]
    public void Nearest_neighbours_are_chosen_before_the_pipeline_filters_them() => Assert.Equal(
        "1: d=1 price=8; d=4 price=3", _shop.Ask($"`*=>[KNN 3 @v $q AS d]` FILTER @price<9 PARAMS 2 q {AggregationFixture.Vector(5)}"));

    [Fact]
    public void The_routes_of_RedisVL_are_grouped_by_their_distances() => Assert.Equal("1: kind=tool distance=1", _shop.Ask(
        "`@v:[VECTOR_RANGE 1 $q]=>{$YIELD_DISTANCE_AS: vector_distance}` SCORER TFIDF GROUPBY 1 @kind REDUCE AVG 1 vector_distance AS distance "
        + "SORTBY 2 @distance DESC MAX 2 FILTER `(@kind == 'tool' && @distance < 2) || (@kind == 'fruit' && @distance < 0)` DIALECT 2 "
        + $"PARAMS 2 q {AggregationFixture.Vector(1)}"));

    [Fact]
    public void In_RESP3_the_reply_is_a_map() => Assert.Equal(
        """{attributes, [], format, STRING, results, [{extra_attributes, {"price", "1.5"}, values, []}], total_results, (integer) 5, warning, []}""",
        _shop.Answer("* LOAD 1 price LIMIT 0 1", respVersion: 3).ToString());

    [Theory]
    [InlineData("* LOAD 7 $.a.b $.on AS on $.list $.none $.absent", "1: $.a.b=2.5 on=1 $.list=[1,2] $.none=nil")]
    [InlineData("* LOAD * APPLY @name AS copy", """1: $={"name":"Ada","a":{"b":2.5},"on":true,"list":[1,2],"none":null} name=Ada copy=Ada""")]
    [InlineData("* GROUPBY 1 @name REDUCE SUM 1 @b AS b", "1: name=Ada b=2.5")]
    [InlineData("* DIALECT 3", "DIALECT 3 is not supported on FT.AGGREGATE of JSON documents")]
    public void JSON_documents_are_read_by_paths(string request, string expected)
    {
        using var index = new AggregationFixture("ON JSON SCHEMA $.name AS name TEXT SORTABLE $.a.b AS b NUMERIC SORTABLE");
        index.Write("""JSON.SET k $ {"name":"Ada","a":{"b":2.5},"on":true,"list":[1,2],"none":null}""");

        Assert.Equal(expected, index.Ask(request));
    }

    [Theory]
    [InlineData("* APPLY @colors AS c", "Property `colors` not loaded nor in pipeline")]
    [InlineData("* APPLY @left+1 AS c", "Could not find the value for a parameter name, consider using EXISTS if applicable for left")]
    [InlineData("* GROUPBY 1 @kind SORTBY 1 @price", "Property `price` not loaded nor in schema")]
    [InlineData("* GROUPBY 1 @colors", "No such property `colors`")]
    [InlineData("* GROUPBY 1 kind", "Bad arguments for GROUPBY: Unknown property `kind`. Did you mean `@kind`?")]
    [InlineData("* GROUPBY 1 @kind REDUCE COUNT 0 AS kind", "Property `kind` specified more than once")]
    [InlineData("* GROUPBY 0 LOAD 1 name", "LOAD cannot be applied after projectors or reducers")]
    [InlineData("* GROUPBY 0 REDUCE MEDIAN 1 @price", "No such reducer: MEDIAN")]
    [InlineData("* GROUPBY 0 REDUCE HLL 1 @price", "The reducer HLL is not supported")]
    [InlineData("* GROUPBY 0 REDUCE SUM 0", "Missing arguments for SUM")]
    [InlineData("* GROUPBY 0 REDUCE FIRST_VALUE 4 @name BY @price UP", "Unknown argument `UP` at position 3 for FIRST_VALUE")]
    [InlineData("* GROUPBY 0 REDUCE QUANTILE 2 @price 2", "Percentage must be between 0.0 and 1.0")]
    [InlineData("* GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @price 1001", "Sample size too large")]
    [InlineData("* SORTBY 1 price", "MISSING ASC or DESC after sort field (price)")]
    [InlineData("* SORTBY 1 @price SORTBY 1 @name", "Multiple SORTBY steps are not allowed. Sort multiple fields in a single step")]
    [InlineData("* LOAD 2 name", "Bad arguments for LOAD: Expected an argument, but none provided")]
    [InlineData("* LOAD 2 name AS", "LOAD path AS name - must be accompanied with NAME")]
    [InlineData("* LIMIT 0 -1", "LIMIT needs two numeric arguments")]
    [InlineData("* WITHCURSOR COUNT 0", "Bad arguments for COUNT: Value is outside acceptable bounds")]
    [InlineData("* WITHSCHEMA", "WITHSCHEMA is not supported on FT.AGGREGATE")]
    [InlineData("* FORMAT EXPAND", "FORMAT EXPAND is not supported")]
    [InlineData("* LOAD 1 name price", "Unknown argument `price` at position 4 for <main>")]
    public void A_wrong_request_is_refused_with_the_reason(string request, string error) => Assert.Equal(error, _shop.Ask(request));
}
