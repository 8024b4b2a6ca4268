using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using static AkkaKv.Tests.Search.Searching.StepwiseQueryFixture;

namespace AkkaKv.Tests.Search.Searching;

public sealed class SearchDuringWritesTests
{
    private const string Schema = "SCHEMA n NUMERIC state TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";

    // A field value so large that a query yields after loading a document that contains it.
    private static readonly string Large = new('x', 100_000);

    [Theory]
    [InlineData(3)]
    [InlineData(60)]
    public void A_page_stays_full_when_its_documents_are_deleted_before_they_are_loaded(int deleted)
    {
        using StepwiseQueryFixture index = Queue(100);
        IQueryRequest request = index.Parse(Split("@state:{open} SORTBY n RETURN 2 n large LIMIT 0 5"));

        RespValue reply = AnswerWithChangeAfterFirstRow(index, request, () => Delete(index, 1, deleted));

        Assert.Equal(["k0", .. Enumerable.Range(deleted + 1, 4).Select(n => $"k{n}")], KeysOf(reply));
        Assert.Equal(100 - deleted, reply[0].Integer);
    }

    [Fact]
    public void KNN_finds_another_neighbour_for_one_that_is_deleted_before_it_is_loaded()
    {
        using StepwiseQueryFixture index = Queue(10);
        IQueryRequest request = index.Parse("*=>[KNN 3 @v $q]", "PARAMS", "2", "q", Vector(0));

        RespValue reply = AnswerWithChangeAfterFirstRow(index, request, () => Delete(index, 1, 1));

        Assert.Equal(["k0", "k2", "k3"], KeysOf(reply));
    }

    [Fact]
    public void A_document_that_changes_before_it_is_loaded_is_matched_and_sorted_again()
    {
        using StepwiseQueryFixture index = Queue(4);
        IQueryRequest request = index.Parse(Split("@state:{open} SORTBY n RETURN 2 n large"));

        RespValue reply = AnswerWithChangeAfterFirstRow(index, request, () =>
        {
            index.Write("HSET", "k1", "state", "done");
            index.Write("HSET", "k2", "n", "7");
        });

        Assert.Equal(["k0", "k3", "k2"], KeysOf(reply));
        Assert.Equal((3, "7"), (reply[0].Integer, reply[6][1].Text));
    }

    [Fact]
    public void A_document_that_falls_behind_the_page_before_it_is_loaded_makes_room_for_the_next()
    {
        using StepwiseQueryFixture index = Queue(6);
        IQueryRequest request = index.Parse(Split("@state:{open} SORTBY n RETURN 2 n large LIMIT 0 3"));

        RespValue reply = AnswerWithChangeAfterFirstRow(index, request, () => index.Write("HSET", "k1", "n", "99"));

        Assert.Equal(["k0", "k2", "k3"], KeysOf(reply));
        Assert.Equal(6, reply[0].Integer);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Under_writes_between_all_steps_each_unchanged_match_is_returned_once_and_in_order(int seed)
    {
        const int Count = 1500;
        var random = new Random(seed);
        using var index = new StepwiseQueryFixture(Schema);
        for (int n = 0; n < Count; n++)
        {
            index.Write("HSET", $"k{n}", "n", $"{n}", "state", n % 5 == 0 ? "done" : "open");
        }

        HashSet<string> changed = [];
        RespValue reply = index.Answer(index.Parse(Split("@state:{open} SORTBY n LIMIT 0 5000")), step =>
        {
            for (int i = 0; i < 3 && step < 100; i++)
            {
                string key = $"k{random.Next(Count + 100)}";
                changed.Add(key);
                index.Write(random.Next(3) == 0 ? ["DEL", key] : ["HSET", key, "n", $"{random.Next(Count)}", "state", random.Next(2) == 0 ? "done" : "open"]);
            }
        });

        string[] keys = KeysOf(reply);
        RespValue[] contents = [.. reply.Items.Skip(2).Where((_, i) => i % 2 == 0)];
        Assert.InRange(changed.Count, 30, 300);
        Assert.Equal(Enumerable.Range(0, Count).Where(n => n % 5 != 0).Select(n => $"k{n}").Except(changed), keys.Where(key => !changed.Contains(key)));
        Assert.Equal(keys.Length, keys.Distinct().Count());
        Assert.Equal(keys.Length, reply[0].Integer);
        Assert.All(contents, fields => Assert.Equal("open", fields[3].Text));
        Assert.Equal(contents.Select(fields => int.Parse(fields[1].Text)).Order(), contents.Select(fields => int.Parse(fields[1].Text)));
    }

    [Fact]
    public void Each_large_document_is_loaded_and_written_in_a_step_of_its_own()
    {
        using StepwiseQueryFixture index = Queue(20);

        Assert.InRange(Finish(index.Parse(Split("* LIMIT 0 20")).Answer(index.Index, index.NewScope())), 40, 70);
        Assert.InRange(Finish(index.Parse(Split("* LIMIT 0 0")).Answer(index.Index, index.NewScope())), 0, 5);
    }

    [Theory]
    [InlineData("$..x")]
    [InlineData("$.a")]
    public void The_JSON_paths_of_a_request_may_traverse_a_document_a_few_times_but_not_a_hundred(string path)
    {
        using var index = new StepwiseQueryFixture("ON JSON SCHEMA $.n AS n NUMERIC");
        index.Write("JSON.SET", "k", "$", $$"""{"n":1,"a":[{{string.Join(',', Enumerable.Repeat("{\"x\":1234}", 5000))}}]}""");
        RespValue Return(int paths) =>
            index.Answer(index.Parse(["*", "RETURN", $"{3 * paths}", .. Enumerable.Range(0, paths).SelectMany(n => new[] { path, "AS", $"p{n}" })]));

        Assert.Equal("p4", Return(5)[2][8].Text);
        Assert.StartsWith("The JSON paths take too many steps", Assert.Throws<SearchException>(() => Return(100)).Message, StringComparison.Ordinal);
    }

    private static StepwiseQueryFixture Queue(int count)
    {
        var index = new StepwiseQueryFixture(Schema);
        for (int n = 0; n < count; n++)
        {
            index.Write("HSET", $"k{n}", "n", $"{n}", "state", "open", "v", Vector(n), "large", Large);
        }

        return index;
    }

    private static void Delete(StepwiseQueryFixture index, int first, int count)
    {
        foreach (int n in Enumerable.Range(first, count))
        {
            index.Write("DEL", $"k{n}");
        }
    }

    /// <summary>
    /// Runs a query incrementally, and applies a change right after it has loaded its first result row. That moment is detected by the memory allocated for the
    /// large document.
    /// </summary>
    private static RespValue AnswerWithChangeAfterFirstRow(StepwiseQueryFixture index, IQueryRequest request, Action change)
    {
        index.Answer(request);
        long before = GC.GetAllocatedBytesForCurrentThread();
        bool isChanged = false;
        RespValue reply = index.Answer(request, _ =>
        {
            if (!isChanged && GC.GetAllocatedBytesForCurrentThread() - before > 2 * Large.Length)
            {
                isChanged = true;
                change();
            }
        });
        Assert.True(isChanged);
        return reply;
    }

    private static string[] KeysOf(RespValue reply) => [.. reply.Items.Where((_, i) => i % 2 == 1).Select(key => key.Text)];
}
