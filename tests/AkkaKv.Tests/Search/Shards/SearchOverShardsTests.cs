using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Search.Shards;

public sealed class SearchOverShardsTests : ShardedSearchTestBase
{
    private static readonly string[] Words = ["red", "green", "blue", "running", "runs", "stone"];

    private static readonly string[][] Queries =
    [
        ["FT.SEARCH", "idx", "*", "LIMIT", "0", "0"],
        ["FT.SEARCH", "idx", "@n:[3 15]", "SORTBY", "n", "DESC", "LIMIT", "7", "12"],
        ["FT.SEARCH", "idx", "@tag:{red}", "NOCONTENT", "LIMIT", "5", "5"],
        ["FT.SEARCH", "idx", "run|stone", "WITHSCORES", "RETURN", "1", "text", "LIMIT", "0", "25"],
        ["FT.SEARCH", "idx", "-@tag:{red}=>[KNN 6 @v $q AS d]", "PARAMS", "2", "q", "\0\0\u0010B", "SORTBY", "d", "RETURN", "1", "d", "DIALECT", "2"],
        ["FT.SEARCH", "idx", "(unclosed"],
        ["FT.SEARCH", "other", "*"],
        ["FT.AGGREGATE", "idx", "*", "GROUPBY", "1", "@tag", "REDUCE", "SUM", "1", "@n", "AS", "sum", "REDUCE", "COUNT_DISTINCT", "1", "@n", "AS", "kinds",
            "SORTBY", "2", "@tag", "ASC"],
        ["FT.AGGREGATE", "idx", "green", "ADDSCORES", "LOAD", "1", "@__key", "SORTBY", "4", "@__score", "DESC", "@__key", "ASC", "MAX", "8"],
    ];

    [Theory]
    [InlineData("2", true)]
    [InlineData("3", true)]
    [InlineData("3", false)]
    public void Three_shards_answer_as_one_server_with_the_same_documents(string protocol, bool isTrusted)
    {
        World = new RouterSimulation(shards: 3, isTrusted);
        using var single = new TestNode();
        var random = new Random(7);
        string Word() => Words[random.Next(Words.Length)];
        List<string[]> setup =
        [
            ["HELLO", protocol],
            "FT.CREATE idx SCHEMA n NUMERIC SORTABLE tag TAG SORTABLE text TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2".Split(' '),
            .. Enumerable.Range(0, 90).Select(i => new[]
            {
                "HSET",
                $"doc{i}",
                "n",
                $"{random.Next(20)}",
                "tag",
                Word(),
                "text",
                $"{Word()} {Word()} {Word()}",
                "v",
                $"\0\0{(char)random.Next(99)}B",
            }),
        ];
        setup.ForEach(request => Assert.False(Call(Client, request).IsError || single.Do(request).IsError));

        Assert.All(Queries, query => Assert.Equal(single.Do(query).ToString(), Call(Client, query).ToString()));
    }

    [Fact]
    public void A_search_in_a_pipeline_sees_the_earlier_writes_and_none_of_the_later_ones()
    {
        Fill();
        World[2].IsFrozen = true;
        Client.Send($"DEL a|{Search}|DEL b|{Search}");
        World[2].IsFrozen = false;

        Assert.Equal("1|[3 b c hello]|1|[2 c hello]", Client.Read());
    }

    [Fact]
    public void A_router_without_shards_forwards_the_query_as_it_is()
    {
        World = new RouterSimulation(shards: 1);
        Fill();

        Assert.Equal(AllFound, Client.Ask(Search));
        Assert.Equal(Search, World.Master.Requests[^1]);
    }

    [Fact]
    public void Dropping_an_index_with_its_documents_deletes_those_of_all_shards()
    {
        Fill();

        Assert.Equal("OK|0", Client.Ask("FT.DROPINDEX idx DD|DBSIZE"));
    }

    [Fact]
    public void Any_client_can_read_a_cursor()
    {
        // Replace a master, so that this client's search results are merged by a different shard than those of a new client.
        Fill();
        World.Master.Kill();
        World.Pass(100);
        World.Replace(prepare: master => Replay(master, Create));
        var cursor = Call(Client, "FT.AGGREGATE idx * LOAD 1 @n SORTBY 2 @n ASC WITHCURSOR COUNT 1".Split(' '))[1].Integer;

        Assert.Equal("[n 3]", CompactReplyFormatter.Of(Call(World.Connect(), "FT.CURSOR", "READ", "idx", $"{cursor}")[0][1]));
        Assert.DoesNotContain(World.Master.Requests, request => request.StartsWith("FT.CURSOR", StringComparison.Ordinal));
    }

    [Fact]
    public void A_read_of_a_cursor_whose_reply_is_lost_is_not_repeated()
    {
        Fill();
        var cursor = Call(Client, "FT.AGGREGATE idx * LOAD 1 @n WITHCURSOR COUNT 1".Split(' '))[1].Integer;
        World.Master.HoldsReplies = true;
        Client.Send($"FT.CURSOR READ idx {cursor}");
        World.Master.DropConnections();
        World.Master.HoldsReplies = false;

        Assert.Equal("-UNKNOWNOUTCOME", Client.ReadAfter(200));
    }

    [Fact]
    public void The_statistics_of_an_index_cover_all_shards()
    {
        Fill();
        Client.Ask("HSET bar n wrong|HSET foo n wrong");
        var info = Call(Client, "FT.INFO", "idx").Items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Text);

        Assert.Equal(("idx", "4", "2", "1"), (info["index_name"], info["num_docs"], info["hash_indexing_failures"], info["percent_indexed"]));
    }

    [Theory]
    [InlineData("+ft.search ~*", true, AllFound)]
    [InlineData("+ft.search ~*", false, AllFound)]
    [InlineData("+@all -ft.search ~*", true, "-NOPERM")]
    [InlineData("+@all ~a*", true, "-NOPERM")]
    public void A_user_needs_the_rights_of_the_command_and_no_others(string rules, bool isTrusted, string reply)
    {
        World = new RouterSimulation(shards: 3, isTrusted);
        Fill();
        World.Configure($"ACL SETUSER some on >pw {rules}");

        Assert.Equal($"OK|{reply}", World.Connect().Ask($"AUTH some pw|{Search}"));
    }

    [Theory]
    [InlineData(Search)]
    [InlineData("FT.AGGREGATE idx *")]
    [InlineData("FT.CREATE other SCHEMA n NUMERIC")]
    [InlineData("FT.DROPINDEX idx")]
    public void Commands_for_all_shards_are_refused_at_one_master_in_a_script_and_in_a_transaction(string request)
    {
        Fill();

        Assert.Contains("send it to the router", World.Master.Node.Do(request.Split(' ')).Text);
        Assert.Contains("send it to the router", Call(Client, ["EVAL", "return redis.call(unpack(ARGV))", "0", .. request.Split(' ')]).Text);
        Assert.Equal("OK|-ERR|-EXECABORT", Client.Ask($"MULTI|{request}|EXEC"));
    }

    [Theory]
    [InlineData("MERGE 1 junk FT.SEARCH idx *")]
    [InlineData("SCORE 1 junk FT.SEARCH idx *")]
    [InlineData("MERGE 9 junk FT.SEARCH idx *")]
    [InlineData("MERGE -1 FT.SEARCH idx *")]
    [InlineData("OTHER 0 FT.SEARCH idx *")]
    [InlineData("BEGIN 0")]
    public void A_stage_with_forged_inputs_does_no_harm(string stage)
    {
        Fill();
        var forger = World.Master.Node.Connect();
        forger.Do("CLIENT", "ROUTED", "99");
        var fingerprint = forger.Do("FT.SEARCH", "idx", "@@shard", "BEGIN", "", "0", "FT.SEARCH", "idx", "*")[0].Text;
        var words = stage.Split(' ');

        var reply = forger.Do(["FT.SEARCH", "idx", "@@shard", words[0], fingerprint, .. words[1..]]);

        Assert.True(reply.IsError || (words[0] == "SCORE" && reply.Kind == RespKind.Array), reply.ToString());
        Assert.Equal(AllFound, Client.Ask(Search));
    }

    [Theory]
    [InlineData("proto-max-bulk-len", 2, "exceeds")]
    [InlineData("client-query-buffer-limit", 1, "together exceed")]
    public void Parts_that_exceed_the_request_limits_of_a_master_are_an_error(string limit, int keysOfEach, string error)
    {
        World.Configure($"CONFIG SET {limit} 1mb");
        Fill();
        foreach (var (shard, key) in "bca".Index().SelectMany(tag => Enumerable.Range(0, keysOfEach).Select(i => (tag.Index, $"{{{tag.Item}}}{i}"))))
        {
            World[shard].Node.Do("HSET", key, "text", new string('x', 600_000));
        }

        Assert.Contains(error, TextAfter(0, "FT.SEARCH idx *"));
        Assert.False(Client.IsClosed);
    }
}
