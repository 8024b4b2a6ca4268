using System.Text;
using AkkaKv.Engine.Cluster;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;

namespace AkkaKv.Tests.Commands.VectorSets;

/// <summary>
/// Tests VSIM searches that are split into several time slices. The vectors have so many dimensions that searching a few hundred of them takes more than one
/// slice.
/// </summary>
public sealed class IncrementalVectorSearchTests : IDisposable
{
    private const int Dimensions = 8192;
    private const int Elements = 300;

    private readonly TestNode _node = new();
    private readonly TestClient _searcher;
    private readonly Random _random = new(3);

    public IncrementalVectorSearchTests()
    {
        _node.Store[0].CreateVectorSet("k"u8, new VectorSetParameters(Dimensions, Quantization.None, M: 4));
        for (int number = 0; number < Elements; number++)
        {
            Add($"e{number}", $"{{\"n\":{number}}}");
        }

        _searcher = _node.Connect();
        _node.Server.NanosecondsPerLook = 200_000;
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("VSIM k ELE e1 TRUTH", 2)]
    [InlineData("VSIM k ELE e1 COUNT 1000 WITHSCORES WITHATTRIBS", 3)]
    [InlineData("VSIM k ELE e1 COUNT 200 EF 250 EPSILON 0.1 WITHSCORES", 2)]
    [InlineData("VSIM k ELE e1 FILTER .n%20==0 WITHATTRIBS", 3)]
    [InlineData("VSIM k ELE e1 FILTER .n%20==0 FILTER-EF 130", 2)]
    public void A_long_search_lets_other_commands_run_and_gives_the_same_reply_as_in_a_transaction(string request, int protocol)
    {
        _searcher.Line($"HELLO {protocol}");
        _searcher.Line("MULTI");
        _searcher.Line(request);
        string expected = _searcher.Line("EXEC")[1..^1];
        Assert.Contains("\"e", expected, StringComparison.Ordinal);

        Assert.Empty(_searcher.DoMany(request.Split(' ')));
        Assert.Equal(expected, Finish(() => Assert.Equal("[\"e2\"]", _node.Line("VSIM k ELE e2 FILTER .n==2 EF 1 COUNT 1"))).ToString());
    }

    [Fact]
    public void An_exact_search_misses_no_element_that_stays_and_repeats_none_while_others_come_and_go()
    {
        Assert.Empty(_searcher.DoMany("VSIM", "k", "ELE", "e1", "TRUTH", "COUNT", "1000"));
        HashSet<string> removed = [];
        RespValue reply = Finish(() =>
        {
            for (int time = 0; time < 3; time++)
            {
                string name = $"e{_random.Next(Elements)}";
                removed.Add(name);
                _node.Line($"VREM k {name}");
            }
        });

        string[] names = reply.ToString().Split('"').Where(part => part.StartsWith('e')).ToArray();
        Assert.Distinct(names);
        Assert.Equal(Elements, names.Union(removed).Count());
        Assert.InRange(removed.Count, 10, Elements / 2);
    }

    [Theory]
    [InlineData("DEL k", "[]")]
    [InlineData("FLUSHALL", "[]")]
    [InlineData("SWAPDB 0 1", "[]")]
    [InlineData("SET k x", "(error) WRONGTYPE Operation against a key holding the wrong kind of value")]
    [InlineData("RENAME other k", "[\"e1\"]")]
    public void A_search_whose_set_is_gone_is_executed_again(string change, string expected)
    {
        _node.Line($"VADD other VALUES {Dimensions} {string.Join(' ', Enumerable.Repeat(1, Dimensions))} e1 NOQUANT M 4");
        Assert.Empty(_searcher.DoMany("VSIM", "k", "ELE", "e1", "TRUTH"));
        _node.Line(change);
        Assert.Equal(expected, Finish(() => { }).ToString());
        Assert.Equal(1, _searcher.UnblockedCount);
    }

    [Fact]
    public void A_search_whose_set_has_moved_to_another_shard_is_redirected()
    {
        _node.Line("RENAME k hello");
        _node.Engine.Cluster = new ClusterState("a", new ShardNode("10.0.0.1", 7097));
        _node.Learn(SlotMoveFixture.First, SlotMoveFixture.Begun);
        Assert.Empty(_searcher.DoMany("VSIM", "hello", "ELE", "e1", "TRUTH"));
        _node.Learn(SlotMoveFixture.Completed);
        _node.Store[0].Remove("hello"u8);
        Assert.Equal("(error) MOVED 866 10.0.0.1:7098", Finish(() => { }).ToString());
    }

    [Fact]
    public void A_client_that_caches_replies_is_answered_at_once()
    {
        _searcher.Line("HELLO 3");
        _searcher.Line("CLIENT TRACKING on");
        Assert.Equal("[\"e1\"]", _searcher.Line("VSIM k ELE e1 TRUTH COUNT 1"));
    }

    private void Add(string name, string attributes)
    {
        var vector = new float[Dimensions];
        for (int index = 0; index < 4; index++)
        {
            vector[index] = _random.NextSingle() - 0.5f;
        }

        _node.Store[0].EditVectorSet(_node.Store[0].Find("k"u8)).Add(Encoding.ASCII.GetBytes(name), vector, ef: 8, Encoding.ASCII.GetBytes(attributes));
    }

    private RespValue Finish(Action betweenSteps)
    {
        for (int step = 0; step < 1000 && _searcher.Session.Blocked is not null; step++)
        {
            betweenSteps();
            _node.Advance(1);
        }

        return Assert.Single(_searcher.Received());
    }
}
