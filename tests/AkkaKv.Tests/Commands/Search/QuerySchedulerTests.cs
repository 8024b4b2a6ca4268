using AkkaKv.Commands;
using AkkaKv.Commands.Search;
using AkkaKv.Engine;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Search;

/// <summary>Long queries and index builds run in time slices. In these tests, each reading of the clock advances it by a fifth of a slice.</summary>
public sealed class QuerySchedulerTests : IDisposable
{
    private const int Documents = 2000;
    private const string Count = "FT.SEARCH i @t:{red} LIMIT 0 0";

    private readonly TestNode _node = new();
    private readonly TestClient _searcher;

    public QuerySchedulerTests()
    {
        for (int i = 0; i < Documents; i++)
        {
            _node.Line($"HSET d:{i} t red");
        }

        _searcher = _node.Connect();
        _node.Line("CONFIG SET search-timeout 0");
        _node.Server.NanosecondsPerLook = 100_000;
        _node.Line("FT.CREATE i SCHEMA t TAG");
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_query_waits_for_the_build_while_others_are_served()
    {
        Assert.False(_node.Engine.Indexes.Find("i")!.IsBuilt);
        Start(_searcher, Count);
        Assert.Equal("(integer) 1", _node.Line("DEL d:5"));
        Assert.Equal(Documents - 1, Finish(_searcher).Items[0].Integer);
        Assert.Equal(1, _searcher.UnblockedCount);
        Assert.Contains("cmdstat_ft.search:calls=1,", _node.Line("INFO commandstats"));
    }

    [Fact]
    public void An_index_is_built_without_any_query()
    {
        SearchIndexCatalogEntry entry = _node.Engine.Indexes.Find("i")!;
        Work(() => entry.BuildProgress > 0.5);
        Assert.False(entry.IsBuilt);
        Work(() => entry.IsBuilt);
        Assert.Equal(Documents, entry.Index.Statistics.Documents);
    }

    [Fact]
    public void A_query_that_runs_out_of_time_fails_and_says_how_far_the_build_is()
    {
        Start(_searcher, Count + " TIMEOUT 20");
        Assert.Matches(@"^\(error\) Timeout limit was reached: the index is still being built \(\d+ % done\)$", Finish(_searcher).ToString());
    }

    [Theory]
    [InlineData("FT.DROPINDEX i", "(error) The index was dropped before the query could be executed")]
    [InlineData("FLUSHALL", "(error) The index was dropped before the query could be executed")]
    [InlineData("FT.ALTER i SCHEMA ADD n NUMERIC", "2000")]
    [InlineData("SWAPDB 0 1", "0")]
    public void A_running_query_lets_go_of_an_index_that_is_freed(string request, string outcome)
    {
        Work(() => _node.Engine.Indexes.Find("i")!.IsBuilt);
        Start(_searcher, "FT.SEARCH i @t:{red} LIMIT 0 2000");
        _node.Line(request);
        RespValue reply = Finish(_searcher);
        Assert.Equal(outcome, reply.IsError ? reply.ToString() : $"{reply.Items[0].Integer}");
    }

    [Fact]
    public void Queries_beyond_the_concurrency_limit_are_all_answered_unless_their_client_disconnects()
    {
        TestClient[] clients = [.. Enumerable.Range(0, QueryScheduler.RunningMax + 3).Select(_ => _node.Connect())];
        Array.ForEach(clients, client => Start(client, Count));
        clients[0].Disconnect();
        clients[^1].Disconnect();
        Assert.All(clients[1..^1], client => Assert.Equal(Documents, Finish(client).Items[0].Integer));
        Assert.False(_node.Engine.Queries.RunSome(_node.NowMs));
    }

    [Fact]
    public void The_query_of_a_client_that_has_hung_up_ends_within_a_second()
    {
        Start(_searcher, Count);
        _node.Engine.Closing.HandleHalfClose(_searcher.Session);
        _node.Server.TimestampNanoseconds += 1_000_000_000;
        Assert.StartsWith("(error) Timeout limit was reached", Finish(_searcher).ToString());
    }

    [Theory]
    [InlineData("FT.SEARCH i * LIMIT 0 2000")]
    [InlineData("FT.AGGREGATE i * LOAD 1 text")]
    public void Queries_share_a_limit_that_follows_maxmemory_and_give_their_memory_back(string request)
    {
        for (int i = 0; i < 10; i++)
        {
            _node.Line($"HSET d:{i} text {new string('x', 1_000_000)}");
        }

        _node.Line("CONFIG SET maxmemory 64mb");
        TestClient other = _node.Connect();
        Start(_searcher, request);
        Start(other, request);
        Assert.StartsWith("(error) OOM Running queries", Assert.Single([Finish(_searcher), Finish(other)], reply => reply.IsError).ToString());
        Assert.Equal(0, _node.Engine.Queries.Memory.Bytes);
    }

    [Fact]
    public void In_a_transaction_a_query_runs_to_its_end()
    {
        _node.Line("MULTI");
        _node.Line(Count);
        Assert.Equal(Documents, _node.Do("EXEC").Items[0].Items[0].Integer);
    }

    private static void Start(TestClient client, string request)
    {
        Assert.Empty(client.DoMany(request.Split(' ')));
        Assert.Equal(ExecutionResult.Blocked, client.LastResult);
    }

    private RespValue Finish(TestClient client)
    {
        Work(() => client.Session.Blocked is null);
        return Assert.Single(client.Received());
    }

    private void Work(Func<bool> isDone)
    {
        for (int turns = 0; !isDone(); turns++)
        {
            Assert.True(turns < 1_000_000, "The work does not end.");
            _node.Engine.Housekeeping.ContinueWork(_node.NowMs);
        }
    }
}
