using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Execution;

namespace AkkaKv.Tests.Search.Aggregation;

/// <summary>Tests aggregation cursors: the WITHCURSOR option and the FT.CURSOR command.</summary>
public sealed class CursorTableTests : IDisposable
{
    private readonly AggregationFixture _index = new("SCHEMA n NUMERIC");

    public CursorTableTests() => Fill(7);

    private CursorTable Cursors => _index.Cursors;

    public void Dispose() => _index.Dispose();

    [Fact]
    public void A_cursor_gives_each_row_once_as_it_was_and_then_closes()
    {
        RespValue first = _index.Answer("* LOAD 1 n WITHCURSOR COUNT 1");
        long id = first[1].Integer;
        _index.Write("DEL d:3");

        RespValue[] batches = [first, Read($"{id}"), Read($"{id} COUNT 2"), Read($"{id}"), Read($"{id} count 9")];

        Assert.Equal(["1: n=0", "1: n=1", "1: n=2; n=3", "1: n=4; n=5", "1: n=6"], batches.Select(batch => AggregationFixture.Show(batch[0])));
        Assert.Equal([id, id, id, id, 0], batches.Select(batch => batch[1].Integer));
        Assert.Equal($"Cursor not found, id: {id}", ErrorOf(() => Read($"{id}")));
        Assert.Equal((0, 0), (Cursors.Count, Cursors.BytesHeld));
    }

    [Fact]
    public void A_result_that_fits_the_first_batch_opens_no_cursor()
    {
        RespValue reply = _index.Answer("* WITHCURSOR COUNT 7", respVersion: 3);

        Assert.Equal((RespKind.Map, 0, 0), (reply[0].Kind, reply[1].Integer, Cursors.Count));
    }

    [Theory]
    [InlineData("other", "ada")]
    [InlineData("i", "bob")]
    public void A_cursor_is_found_only_with_its_index_and_by_its_user(string index, string user)
    {
        long id = Open();

        Assert.StartsWith("Cursor not found", ErrorOf(() => Read($"{id}", index, user)));
        Assert.Equal("Cursor does not exist", ErrorOf(() => Cursors.Delete(AggregationFixture.ArgumentsOf($"FT.CURSOR DEL i {id}"), index, user)));
        Cursors.Delete(AggregationFixture.ArgumentsOf($"FT.CURSOR DEL i {id}"), "i", "ada");
        Assert.Equal(0, Cursors.Count);
    }

    [Theory]
    [InlineData("x", "Bad cursor ID")]
    [InlineData("1 COUNT x", "Bad value for COUNT: `x`")]
    [InlineData("1 SIZE 2", "Unknown argument `SIZE`")]
    public void A_wrong_read_is_refused(string words, string error) => Assert.Equal(error, ErrorOf(() => Read(words)));

    [Fact]
    public void A_cursor_expires_when_it_is_not_read()
    {
        long id = Open("MAXIDLE 100");
        Cursors.ExpireIdle(1000);
        Read($"{id}");
        Cursors.ExpireIdle(1100);
        Cursors.ExpireIdle(1199);
        Assert.Equal(1, Cursors.Count);

        Cursors.ExpireIdle(1200);
        Assert.Equal((0, 0), (Cursors.Count, Cursors.BytesHeld));
    }

    [Fact]
    public void Dropping_an_index_closes_its_cursors()
    {
        Open();
        Open();
        Cursors.DropOfIndex("other");
        Assert.Equal(2, Cursors.Count);

        Cursors.DropOfIndex("i");
        Assert.Equal((0, 0), (Cursors.Count, Cursors.BytesHeld));
    }

    [Fact]
    public void Ids_fit_32_bits_name_a_slot_of_the_shard_and_depend_on_the_seed()
    {
        ulong[] seeds = [0, 5, 131_069, ulong.MaxValue - 9999];
        long[] ids = [.. seeds.SelectMany(seed =>
        {
            _index.Cursors = new CursorTable(seed);
            return new[] { OpenAtShard(), OpenAtShard() };
        })];

        Assert.Equal(ids, ids.Distinct());
        Assert.All(ids, id => Assert.True(id is > 0 and <= int.MaxValue && id % 16384 == 16383));

        long OpenAtShard() => AggregationFixture.Run(reply => _index.Parse("* WITHCURSOR COUNT 1").Merge(
            [_index.PartOf("*")], _index.ScopeOf(reply, slot => slot == 16383)))[1].Integer;
    }

    [Fact]
    public void The_number_and_the_bytes_of_cursors_are_limited()
    {
        AggregateRequest request = _index.Parse("* LIMIT 0 2 WITHCURSOR COUNT 1");
        while (Cursors.Count < QuerySettings.CursorsMax)
        {
            _ = request.Answer(_index.Index, _index.ScopeOf()).Count();
        }

        Assert.StartsWith("Too many cursors", ErrorOf(() => Open()));

        _index.Cursors = new CursorTable(1) { BytesLimit = 800 };
        Open();
        Assert.StartsWith("Too many cursors", ErrorOf(() => Open()));
    }

    [Fact]
    public void An_aborted_read_closes_the_cursor_so_that_no_rows_are_skipped()
    {
        Fill(1000);
        RequestArguments read = AggregationFixture.ArgumentsOf($"FT.CURSOR READ i {Open()} COUNT 900");

        using (IEnumerator<WorkYieldPoint> steps = Cursors.Read(read, "i", "ada", _index.ScopeOf().Reply).GetEnumerator())
        {
            Assert.True(steps.MoveNext());
            Cursors.ExpireIdle(0);
            Cursors.ExpireIdle(1_000_000);
            Assert.Equal(1, Cursors.Count);
        }

        Assert.Equal(0, Cursors.Count);
    }

    private static string ErrorOf(Action action) => Assert.Throws<SearchException>(action).Message;

    private void Fill(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _index.Write($"HSET d:{i} n {i}");
        }
    }

    private long Open(string options = "") => _index.Answer($"* LOAD 1 n WITHCURSOR COUNT 1 {options}")[1].Integer;

    private RespValue Read(string words, string index = "i", string user = "ada") =>
        AggregationFixture.Run(reply => Cursors.Read(AggregationFixture.ArgumentsOf($"FT.CURSOR READ {index} {words}"), index, user, reply));
}
