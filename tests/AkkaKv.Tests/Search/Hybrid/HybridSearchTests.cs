using AkkaKv.Protocol;

namespace AkkaKv.Tests.Search.Hybrid;

/// <summary>FT.HYBRID and the vectors of bytes. The letters A to Z are vectors of one component.</summary>
public sealed class HybridSearchTests : IDisposable
{
    private const string Create = "FT.CREATE i SCHEMA t TEXT g TAG v VECTOR FLAT 6 TYPE UINT8 DIM 1 DISTANCE_METRIC L2";
    private readonly NodeAndShards _both = new();

    public void Dispose() => _both.Dispose();

    [Theory]
    [InlineData("COMBINE RRF 2 CONSTANT 0", "3", "[__key a __score 1.33333333333] [__key b __score 1] [__key c __score 1]")]
    [InlineData("KNN 2 K 1 COMBINE RRF 4 CONSTANT 1 WINDOW 1", "2", "[__key a __score 0.5] [__key c __score 0.5]")]
    [InlineData("YIELD_SCORE_AS near COMBINE LINEAR 6 ALPHA 0 BETA 2 YIELD_SCORE_AS s LIMIT 1 1", "3", "[__key b near 0.5 s 1]")]
    [InlineData("RANGE 2 RADIUS 1 FILTER @g:{x} COMBINE LINEAR 4 ALPHA 0 BETA 1 LOAD 2 @g @__score", "2", "[g x __score 0.5] [g x __score 0]")]
    [InlineData("LOAD 1 @g GROUPBY 1 @g REDUCE COUNT 0 AS n SORTBY 2 @n DESC", "2", "[g x n 2] [g y n 1]")]
    [InlineData("LOAD 3 @__key AS id SORTBY 2 @__score ASC LIMIT 0 1 NOSORT", "3", "[id c]")]
    public void The_two_lists_are_fused(string options, string total, string rows)
    {
        _both.Ask(Create, "HSET a t 'tea tea' g x v C", "HSET b t 'tea pot' g x v B", "HSET c t cup g y v A");
        Assert.Equal($"[total_results {total} results [{rows}] warnings []]", _both.Ask($"FT.HYBRID i SEARCH tea VSIM @v $q {options} PARAMS 2 q A"));
    }

    [Theory]
    [InlineData("@g:{x}", "0")]
    [InlineData("'tea @g:{x}'", "2")]
    [InlineData("'tea ~(@g:{x}|cup)'", "2")]
    public void A_tag_adds_nothing_to_the_score(string query, string score)
    {
        _both.Ask(Create, "HSET a t 'tea tea' g x v C");
        string reply = _both.Ask($"FT.HYBRID i SEARCH {query} SCORER DISMAX VSIM @v A COMBINE LINEAR 4 ALPHA 1 BETA 0");
        Assert.Equal($"[total_results 1 results [[__key a __score {score}]] warnings []]", reply);
    }

    [Theory]
    [InlineData("", "[2 [__key a __score 2] [__key b __score 1]]", "[3 [__key c __score 1] [__key b __score 0.5]]", "[0 [__key a __score 0.2]]")]
    [InlineData("YIELD_SCORE_AS s LOAD 1 @g", "[2 [g x] [g x]]", "[3 [s 1 g y] [s 0.5 g x]]", "[0 [s 0.2 g x]]")]
    public void Each_list_gets_a_cursor(string options, string byText, string byVector, string rest)
    {
        _both.Ask(Create, "HSET a t 'tea tea' g x v C", "HSET b t 'tea pot' g x v B", "HSET c t cup g y v A");
        foreach (Func<string[], RespValue> ask in (Func<string[], RespValue>[])[_both.AtNode, _both.AtRouter])
        {
            RespValue ids = ask(NodeAndShards.Words($"FT.HYBRID i SEARCH tea SCORER DISMAX VSIM @v A {options} WITHCURSOR COUNT 2"));
            Assert.Equal(("SEARCH", "VSIM"), (ids[0].Text, ids[2].Text));
            Assert.Equal($"[{byText} 0]", Read(ids[1]));
            Assert.Equal($"[{byVector} {ids[3].Text}]", Read(ids[3]));
            Assert.Equal($"[{rest} 0]", Read(ids[3]));

            string Read(RespValue id) => NodeAndShards.Show(ask(["FT.CURSOR", "READ", "i", id.Text]));
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Random_queries_give_the_same_answer_over_shards(int protocol)
    {
        using var both = new NodeAndShards(protocol);
        var random = new Random(protocol);
        both.Ask(Create);
        for (int key = 0; key < 60; key++)
        {
            string text = string.Join(' ', random.GetItems(["tea", "pot", "cup"], random.Next(1, 6)));
            both.Ask($"HSET k{key} t '{text}' g {key % 3} v {(char)random.Next(65, 91)}");
        }

        for (int round = 0; round < 100; round++)
        {
            string line = $"FT.HYBRID i SEARCH {Pick("tea", "pot|cup", "*", "none")} {Pick("", "SCORER TFIDF", "YIELD_SCORE_AS text")} VSIM @v M "
                + $"{Pick("", "KNN 2 K 3", "KNN 2 K 40", "RANGE 2 RADIUS 20")} {Pick("YIELD_SCORE_AS near", "FILTER 1 @g:{1}")} "
                + $"{Pick("", "COMBINE RRF 2 WINDOW 5", "COMBINE LINEAR 0")} {Pick("", "LOAD * LIMIT 2 30", "GROUPBY 1 @g REDUCE MAX 1 @__score AS best")}";
            Assert.StartsWith("[total_results ", both.Ask(line));
        }

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }

    [Theory]
    [InlineData("SEARCH tea SCORER BM25 LIMIT 0 1", "Unknown argument `LIMIT` in SEARCH")]
    [InlineData("SEARCH tea VSIM @t A", "Expected a VECTOR field `t`")]
    [InlineData("SEARCH tea VSIM @v $none", "No such parameter `none`")]
    [InlineData("SEARCH tea VSIM @v AB", "Error parsing vector similarity query: query vector blob size (2)")]
    [InlineData("SEARCH tea VSIM @v A RANGE 0", "Missing required argument RADIUS")]
    [InlineData("SEARCH tea VSIM @v A COMBINE RRF 2 ALPHA 1", "Unknown argument `ALPHA` in RRF")]
    [InlineData("SEARCH tea VSIM @v A COMBINE RRF 2 WINDOW 100001", "Bad arguments for WINDOW")]
    [InlineData("SEARCH tea VSIM @v A ADDSCORES", "ADDSCORES is not supported on FT.HYBRID")]
    [InlineData("SEARCH '*=>[KNN 1 @v $q]' VSIM @v $q PARAMS 2 q A", "Vector expressions are not allowed")]
    public void Bad_input_is_refused(string request, string error) => Assert.StartsWith(error, _both.Ask(Create, $"FT.HYBRID i {request}"));

    [Theory]
    [InlineData("FLAT", "INT8", "[-1,2]", "AA", "8325")]
    [InlineData("HNSW", "UINT8", "[255,2]", "AA", "40069")]
    [InlineData("SVS-VAMANA", "BFLOAT16", "[2.0001,3]", "@@@@", "1")]
    public void Narrow_components_keep_their_values(string algorithm, string type, string vector, string query, string distance)
    {
        _both.Ask($"FT.CREATE i ON JSON SCHEMA $.v AS v VECTOR {algorithm} 6 TYPE {type} DIM 2 DISTANCE_METRIC L2", $$"""JSON.SET a $ {"v":{{vector}}}""");
        _both.Ask("""JSON.SET b $ {"v":[1,"2"]}""", type == "BFLOAT16" ? "PING" : """JSON.SET c $ {"v":[1,256]}""");
        Assert.Equal($"[1 a [d {distance}]]", _both.Ask($"FT.SEARCH i '*=>[KNN 5 @v $q AS d]' PARAMS 2 q {query} RETURN 1 d DIALECT 2"));
    }
}
