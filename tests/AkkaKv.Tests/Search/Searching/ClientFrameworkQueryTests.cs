using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Search.Searching.StepwiseQueryFixture;

namespace AkkaKv.Tests.Search.Searching;

/// <summary>
/// Tests search index definitions and queries as client frameworks send them. In the test commands, a tilde stands for a space inside an argument, and BLOB for
/// a vector.
/// </summary>
public sealed class ClientFrameworkQueryTests : IDisposable
{
    private const string Cosine = "6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void LangGraph_finds_the_latest_checkpoint_of_a_thread()
    {
        Run("FT.CREATE checkpoints ON JSON PREFIX 1 checkpoint: SCORE 1.0 SCHEMA $.thread_id AS thread_id TAG SEPARATOR , "
            + "$.checkpoint_ns AS checkpoint_ns TAG SEPARATOR , $.checkpoint_id AS checkpoint_id TAG SEPARATOR , $.step AS step NUMERIC");
        foreach ((string thread, int step) in new[] { ("t-1", 1), ("t-1", 2), ("t-1", 3), ("t-2", 4) })
        {
            Run($$$"""JSON.SET checkpoint:{{{step}}} $ {"thread_id":"{{{thread}}}","checkpoint_ns":"__empty__","checkpoint_id":"1f0-{{{step}}}","step":{{{step}}},"checkpoint":{"v":{{{step}}}}}""");
        }

        Assert.Equal(
            "[3, checkpoint:3, [checkpoint_id, 1f0-3, thread_id, t-1, $.checkpoint, {v:3}]]",
            Ask(@"FT.SEARCH checkpoints (@thread_id:{t\-1}~@checkpoint_ns:{__empty__}) RETURN 3 thread_id checkpoint_id $.checkpoint "
                + "SORTBY checkpoint_id DESC DIALECT 2 LIMIT 0 1"));
        Assert.Equal(
            "[2, checkpoint:1, [step, 1], checkpoint:2, [step, 2]]",
            Ask(@"FT.SEARCH checkpoints (@thread_id:{t\-1}~@step:[-inf~(3]) RETURN 1 step DIALECT 2 LIMIT 0 10000"));
    }

    [Fact]
    public void LangGraph_searches_its_store_by_namespace_and_by_vector()
    {
        Run($"FT.CREATE store ON JSON PREFIX 1 store: SCORE 1.0 SCHEMA $.prefix AS prefix TEXT WEIGHT 1 $.key AS key TAG SEPARATOR , "
            + $"$.embedding AS embedding VECTOR FLAT {Cosine}");
        Run("""JSON.SET store:1 $ {"prefix":"users.ann","key":"a","embedding":[0,1]}""");
        Run("""JSON.SET store:2 $ {"prefix":"users.bob","key":"b","embedding":[1,0]}""");
        Run("""JSON.SET store:3 $ {"prefix":"teams\\.red","key":"c","embedding":[1,0]}""");

        Assert.Equal("[1, store:3]", Ask(@"FT.SEARCH store @prefix:teams\.red NOCONTENT DIALECT 2"));
        Assert.Equal("[1, store:2]", Ask("FT.SEARCH store (@prefix:(\"users~bob\")~@key:{a|b}) NOCONTENT DIALECT 2"));
        Assert.Equal(
            "[2, store:2, [vector_distance, 0, key, b], store:1, [vector_distance, 1, key, a]]",
            Ask("FT.SEARCH store @prefix:user*=>[KNN~5~@embedding~$vector~AS~vector_distance] RETURN 2 key vector_distance SORTBY vector_distance ASC DIALECT "
                + "2 LIMIT 0 5 PARAMS 2 vector BLOB"));
    }

    [Fact]
    public void RedisVL_finds_cached_answers_within_a_distance_and_counts_them()
    {
        FillCache();

        Assert.Equal(
            "[1, cache:1, [vector_distance, 0, response, Paris, inserted_at, 1727220545.76]]",
            Ask("FT.SEARCH cache @prompt_vector:[VECTOR_RANGE~$distance_threshold~$vector]=>{$YIELD_DISTANCE_AS:~vector_distance} RETURN 3 response "
                + "inserted_at vector_distance "
                + "SORTBY vector_distance ASC DIALECT 2 LIMIT 0 1 PARAMS 4 vector BLOB distance_threshold 0.1"));
        Assert.Equal(
            "[1, cache:2, [vector_distance, 1]]",
            Ask("FT.SEARCH cache (-@user:{ann})=>[KNN~1~@prompt_vector~$vector~AS~vector_distance] RETURN 1 vector_distance SORTBY vector_distance ASC DIALECT "
                + "2 LIMIT 0 1 PARAMS 2 vector BLOB"));
        Assert.Equal("[2]", Ask("FT.SEARCH cache * NOCONTENT DIALECT 2 LIMIT 0 0"));
    }

    [Fact]
    public void RedisVL_ranks_texts_by_BM25()
    {
        FillCache();

        RespValue reply = Run("FT.SEARCH cache @prompt:(capital~|~france) SCORER BM25STD WITHSCORES RETURN 1 response DIALECT 2 LIMIT 0 10");

        Assert.Equal(("cache:1", "cache:2"), (reply[1].Text, reply[4].Text));
        Assert.InRange(double.Parse(reply[5].Text), 0.01, double.Parse(reply[2].Text) - 0.1);
    }

    [Fact]
    public void Semantic_Kernel_filters_by_quoted_tags_and_reads_scores_and_distances()
    {
        Run("FT.CREATE hotels ON JSON PREFIX 1 hotels: SCHEMA $.Tags.* AS Tags TAG $.Name AS Name TAG $.Rating AS Rating NUMERIC "
            + "$.Embedding AS Embedding VECTOR HNSW 6 TYPE FLOAT64 DIM 1 DISTANCE_METRIC L2");
        Run("""JSON.MSET hotels:1 $ {"Tags":["pool","a-b"],"Name":"Old~Inn","Rating":3,"Embedding":[3]} hotels:2 $ {"Tags":["spa"],"Name":"New","Rating":5,"Embedding":[2]}""");
        string zero = new('\0', sizeof(double));

        RespValue reply = Run("FT.SEARCH hotels ((@Tags:{\"a-b\"}~|~@Rating:[(4~inf])~(-@Name:{\"Old~Hut\"}))=>[KNN~3~@Embedding~$embedding~AS~vector_score] "
            + $"WITHSCORES RETURN 2 Name vector_score SORTBY vector_score LIMIT 0 3 PARAMS 2 embedding {zero} DIALECT 2");

        Assert.Equal(
            ["(integer) 2", "\"hotels:2\"", "[\"vector_score\", \"4\", \"Name\", \"New\"]", "\"hotels:1\"", "[\"vector_score\", \"9\", \"Name\", \"Old Inn\"]"],
            reply.Items.Where((_, i) => i % 3 != 2).Select(item => item.ToString()));
    }

    [Fact]
    public void Spring_AI_searches_documents_by_metadata_and_by_radius()
    {
        Run($"FT.CREATE spring ON JSON PREFIX 1 embedding: SCHEMA $.content AS content TEXT WEIGHT 1.0 $.embedding AS embedding VECTOR HNSW {Cosine} $.country "
            + $"AS country TAG $.year AS year NUMERIC");
        Run("""JSON.SET embedding:1 $ {"content":"one","embedding":[0,2],"country":"NL","year":2020}""");
        Run("""JSON.SET embedding:2 $ {"content":"two","embedding":[2,0],"country":"BG","year":2023}""");

        Assert.Equal(
            "[1, embedding:1, [vector_score, 1, content, one, embedding, [0,2], year, 2020]]",
            Ask("FT.SEARCH spring (@country:{NL~|~UK}~@year:[2020~inf])=>[KNN~4~@embedding~$BLOB~AS~vector_score] SORTBY vector_score ASC LIMIT 0 4 "
                + "RETURN 4 content embedding year vector_score PARAMS 2 BLOB BLOB DIALECT 2"));
        Assert.Equal(
            "[1, embedding:2, [vector_score, 0]]",
            Ask("FT.SEARCH spring @embedding:[VECTOR_RANGE~$radius~$BLOB]=>{$YIELD_DISTANCE_AS:~vector_score} RETURN 1 vector_score PARAMS 4 radius 0.5 BLOB "
                + "BLOB DIALECT 2"));
    }

    [Fact]
    public void Dapr_queries_state_in_dialect_1_and_returns_paths()
    {
        Run("FT.CREATE org ON JSON SCHEMA $.data.state AS var0 TEXT SORTABLE $.data.id AS var1 NUMERIC SORTABLE");
        Run("""JSON.SET a $ {"data":{"state":"CA","id":3},"version":1}""");
        Run("""JSON.SET b $ {"data":{"state":"WA","id":2},"version":4}""");
        Run("""JSON.SET c $ {"data":{"state":"NY","id":1},"version":2}""");

        Assert.Equal(
            "[2, b, [$.data, {state:WA,id:2}, $.version, 4], a, [$.data, {state:CA,id:3}, $.version, 1]]",
            Ask("FT.SEARCH org ((@var0:(CA))|(@var1:[2~2])) SORTBY var1 LIMIT 0 2 RETURN 2 $.data $.version"));
        Assert.Equal("[2, c, a]", Ask("FT.SEARCH org -@var0:(WA) SORTBY var0 DESC NOCONTENT"));
    }

    [Fact]
    public void Redis_OM_searches_by_location_and_for_missing_and_empty_values()
    {
        Run("FT.CREATE person-idx ON Json PREFIX 1 Person: SCHEMA $.Name AS Name TAG SEPARATOR | INDEXEMPTY INDEXMISSING $.Age AS Age NUMERIC SORTABLE $.Home "
            + "AS Home GEO");
        Run("""JSON.SET Person:1 . {"Name":"Ann","Age":30,"Home":"13.4,52.5"}""");
        Run("""JSON.SET Person:2 . {"Name":"","Age":40,"Home":"2.35,48.85"}""");
        Run("""JSON.SET Person:3 . {"Age":50}""");

        Assert.Equal("[1, Person:1, [$, {Name:Ann,Age:30,Home:13.4,52.5}]]", Ask("FT.SEARCH person-idx * LIMIT 0 100 GEOFILTER Home 13.5 52.5 50 km"));
        Assert.Equal("[1, Person:3, [Age, 50]]", Ask("FT.SEARCH person-idx (ismissing(@Name)) DIALECT 2 LIMIT 0 100 RETURN 1 Age"));
        Assert.Equal("[1, Person:2]", Ask("FT.SEARCH person-idx (@Name:{\"\"}) DIALECT 2 NOCONTENT"));
        Assert.Equal("[2, Person:3, [Years, 50]]", Ask("FT.SEARCH person-idx (@Age:[(30~inf]) LIMIT 0 1 RETURN 3 $.Age AS Years SORTBY Age DESC"));
    }

    private void FillCache()
    {
        Run($"FT.CREATE cache ON HASH PREFIX 1 cache SCORE 1.0 SCHEMA prompt TEXT WEIGHT 1 response TEXT WEIGHT 1 inserted_at NUMERIC user TAG SEPARATOR , "
            + $"prompt_vector VECTOR FLAT {Cosine}");
        Run("HSET cache:1 prompt the~capital~of~France response Paris inserted_at 1727220545.756 user ann prompt_vector BLOB");
        Run($"HSET cache:2 prompt the~capital~of~Italy response Rome user bob prompt_vector {Vector(0, 1)}");
    }

    private RespValue Run(string line)
    {
        // Spring AI names its parameter BLOB, so the placeholder BLOB is replaced by the vector only if no second BLOB follows it.
        string[] words = Split(line);
        RespValue reply = _node.Do([.. words.Select((word, i) => word == "BLOB" && words.ElementAtOrDefault(i + 1) != "BLOB" ? Vector(1, 0) : word)]);
        Assert.False(reply.IsError, reply.Text);
        return reply;
    }

    /// <summary>The reply as text, without quotes and without the prefix of integers.</summary>
    private string Ask(string line) => Run(line).ToString().Replace("\"", "").Replace("(integer) ", "");
}
