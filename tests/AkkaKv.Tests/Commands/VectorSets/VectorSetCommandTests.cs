using System.Text;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands.VectorSets;

/// <summary>The commands on vector sets. Replies and errors are those of Redis 8.8, unless a test says otherwise.</summary>
[Collection(AllocationTestCollection.Name)]
public sealed class VectorSetCommandTests : IDisposable
{
    private const string InvalidVector = "ERR invalid vector specification";

    private readonly TestNode _node = new();

    public VectorSetCommandTests()
    {
        _node.Line("""VADD k VALUES 2 2 0 east NOQUANT SETATTR {"n":1}""");
        _node.Line("""VADD k VALUES 2 0 3 north NOQUANT SETATTR {"n":2}""");
        _node.Line("VADD k VALUES 2 -1 0 west NOQUANT");
        _node.Line("VADD reduced REDUCE 2 VALUES 3 1 2 3 a");
        _node.Line("SET plain x");
        _ = _node.Propagated;
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("VCARD k", "(integer) 3")]
    [InlineData("VCARD none", "(integer) 0")]
    [InlineData("VDIM reduced", "(integer) 2")]
    [InlineData("VISMEMBER k west", "(integer) 1")]
    [InlineData("VISMEMBER k south", "(integer) 0")]
    [InlineData("VGETATTR k west", "(nil)")]
    [InlineData("VEMB k north", """["0", "3"]""")]
    [InlineData("VEMB k south", "(nil)")]
    [InlineData("VLINKS none a", "(nil)")]
    [InlineData("VRANGE k - +", """["east", "north", "west"]""")]
    [InlineData("VRANGE k (east [west 1", """["north"]""")]
    [InlineData("VRANGE k [east (west -1", """["east", "north"]""")]
    [InlineData("VRANGE k - + 0", "[]")]
    [InlineData("VRANDMEMBER plain 0", "[]")]
    [InlineData("VRANDMEMBER reduced -2", """["a", "a"]""")]
    [InlineData("VSIM none nonsense x", "[]")]
    [InlineData("VSIM k ELE east WITHSCORES", """["east", "1", "north", "0.5", "west", "0"]""")]
    [InlineData("VSIM k VALUES 2 -5 1 COUNT 2 EF 1", """["west", "north"]""")]
    [InlineData("VSIM k ELE east COUNT 9223372036854775807 EPSILON 0.5 TRUTH NOTHREAD", """["east", "north"]""")]
    [InlineData("VSIM k ELE west FILTER 1 FILTER-EF 9223372036854775807", """["north", "east"]""")]
    [InlineData("VSIM k ELE west FILTER .n==1 COUNT 1 TRUTH", """["east"]""")]
    [InlineData("VSIM reduced VALUES 3 1 1 1", """["a"]""")]
    [InlineData("VSIM reduced VALUES 2 1 1", """["a"]""")]
    [InlineData("VREM reduced south", "(integer) 0")]
    [InlineData("VSETATTR k south {}", "(integer) 0")]
    public void A_command_that_changes_nothing_replies_and_is_not_propagated(string request, string reply)
    {
        Assert.Equal(reply, _node.Line(request));
        Assert.Equal("(integer) 3", _node.Line("DBSIZE"));
        Assert.Empty(_node.Propagated);
    }

    [Theory]
    [InlineData("VADD new VALUES 2 1 1", "ERR wrong number of arguments for 'VADD' command")]
    [InlineData("VADD new VALUES 3 1 1", InvalidVector)]
    [InlineData("VADD new VALUES 9223372036854775807 1 a", InvalidVector)]
    [InlineData("VADD new VALUES 1 nan a", InvalidVector)]
    [InlineData("VADD new FP32 abc a", InvalidVector)]
    [InlineData("VADD new REDUCE 1 VALUES", InvalidVector)]
    [InlineData("VADD new REDUCE 2 VALUES 1 1 a", InvalidVector)]
    [InlineData("VADD new VALUES 1 1 a M 3", "ERR invalid M")]
    [InlineData("VADD new VALUES 1 1 a M 4097", "ERR invalid M")]
    [InlineData("VADD new VALUES 1 1 a EF 1000001", "ERR invalid EF")]
    [InlineData("VADD new VALUES 1 1 a EF", "ERR invalid option after element")]
    [InlineData("VADD plain VALUES 1 1 a", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    [InlineData("VADD k VALUES 2 1 1 a", "ERR asked quantization mismatch with existing vector set")]
    [InlineData("VADD k VALUES 2 1 1 a NOQUANT M 8", "ERR asked M value mismatch with existing vector set")]
    [InlineData("VADD k REDUCE 1 VALUES 2 1 1 a NOQUANT", "ERR cannot add projection to existing set without projection")]
    [InlineData("VADD reduced VALUES 3 1 2 3 b", "ERR Vector dimension mismatch - got 3 but set has 2")]
    [InlineData("VADD reduced REDUCE 2 VALUES 2 1 2 b", "ERR Input dimension mismatch for projection - got 2 but projection expects 3")]
    [InlineData("VSIM reduced VALUES 1 1", "ERR Input dimension mismatch for projection - got 1 but projection expects 3")]
    [InlineData("VSIM k VALUES 1 1", "ERR Vector dimension mismatch - got 1 but set has 2")]
    [InlineData("VSIM k ELE south", "ERR element not found in set")]
    [InlineData("VSIM k ELE east COUNT 0", "ERR invalid COUNT")]
    [InlineData("VSIM k ELE east EPSILON 0", "ERR invalid EPSILON")]
    [InlineData("VSIM k ELE east FILTER-EF 0", "ERR invalid FILTER-EF")]
    [InlineData("VSIM k ELE east FILTER 1+@2", "ERR syntax error in FILTER expression near: @2")]
    [InlineData("VSIM k ELE east COUNT", "ERR syntax error in VSIM command")]
    [InlineData("VDIM none", "ERR key does not exist")]
    [InlineData("VEMB k east x", "ERR invalid option")]
    [InlineData("VLINKS k east x", "ERR wrong number of arguments for 'VLINKS' command")]
    [InlineData("VRANDMEMBER k x", "ERR COUNT value is not an integer")]
    [InlineData("VRANGE k [ +", "ERR invalid start range format")]
    [InlineData("VRANGE k - a", "ERR invalid end range format")]
    [InlineData("VRANGE k + -", "ERR '-' can only be used as first argument, '+' only as second")]

    // AkkaKv refuses the following requests, although Redis accepts them.
    [InlineData("VADD new VALUES 1 inf a", InvalidVector)]
    [InlineData("VADD new VALUES 1 1e39 a", InvalidVector)]
    [InlineData("VADD new FP32 \0\0\u00c0\u007f a", InvalidVector)]
    [InlineData("VADD new VALUES 2 3e38 3e38 a", InvalidVector)]
    [InlineData("VADD new REDUCE 1 VALUES 4 3e38 3e38 3e38 3e38 a", InvalidVector)]
    [InlineData("VSIM k VALUES 2 inf 1", InvalidVector)]
    [InlineData("VRANDMEMBER k -9223372036854775808", "ERR value is out of range, value must between -16777216 and 9223372036854775807")]
    public void A_refused_command_changes_nothing(string request, string error)
    {
        Assert.Equal($"(error) {error}", _node.Line(request));
        Assert.Equal(("(integer) 3", "(integer) 3"), (_node.Line("DBSIZE"), _node.Line("VCARD k")));
        Assert.Empty(_node.Propagated);
    }

    [Fact]
    public void Replacing_a_vector_keeps_the_attributes_and_is_propagated()
    {
        Assert.Equal("(integer) 0", _node.Line("VADD k VALUES 2 0 -4 east NOQUANT CAS"));

        Assert.Equal("""["0", "-4"]""", _node.Line("VEMB k east"));
        Assert.Equal("""{"n":1}""", _node.Do("VGETATTR", "k", "east").Text);
        Assert.Equal(["VADD k VALUES 2 0 -4 east NOQUANT CAS"], _node.Propagated);
    }

    [Fact]
    public void Empty_attributes_are_removed()
    {
        _node.Do("VSETATTR", "k", "east", "");
        _node.Line("VADD k VALUES 2 0 1 north NOQUANT SETATTR ");

        Assert.Equal("""["east", (nil), "north", (nil), "west", (nil)]""", _node.Line("VSIM k ELE east WITHATTRIBS"));
        Assert.Contains("attributes-count, (integer) 0", _node.Line("VINFO k"));
        Assert.Equal(2, _node.Propagated.Length);
    }

    [Fact]
    public void Removing_the_last_element_deletes_the_key()
    {
        Assert.Equal("(integer) 1", _node.Line("VREM reduced a"));
        Assert.Equal("(integer) 0", _node.Line("EXISTS reduced"));
        Assert.Equal(["VREM reduced a"], _node.Propagated);
    }

    [Fact]
    public void Random_members_are_distinct_and_any_of_them_can_be_drawn()
    {
        string[][] draws = [.. Enumerable.Range(0, 50).Select(_ => _node.Do("VRANDMEMBER", "k", "2").Items.Select(name => name.Text).ToArray())];

        Assert.All(draws, names => Assert.Equal(2, names.Distinct().Count()));
        Assert.Equal(["east", "north", "west"], draws.SelectMany(names => names).Distinct().Order());
    }

    [Fact]
    public void Links_are_listed_down_to_the_lowest_level()
    {
        var lowest = _node.Do("VLINKS", "k", "east", "WITHSCORES").Items[^1].Items.Select(item => item.Text).Chunk(2);
        Assert.Contains(["north", "0.5"], lowest);
    }

    [Fact]
    public void Dimensions_and_projections_are_limited_before_memory_is_taken()
    {
        Assert.Equal("(integer) 1", _node.Ask("VADD", "widest", "FP32", Zeros(65_536), "a"));
        Assert.Equal($"(error) {InvalidVector}", _node.Ask("VADD", "new", "FP32", Zeros(65_537), "a"));
        Assert.StartsWith("(error) ERR the projection", _node.Ask("VADD", "new", "REDUCE", "65536", "FP32", Zeros(65_536), "a"));
        _node.Line($"CONFIG SET maxmemory {_node.Engine.MemoryLimit.CountedBytes + 100_000}");
        Assert.StartsWith("(error) OOM", _node.Ask("VADD", "new", "FP32", Zeros(65_536), "a", "NOQUANT"));
        Assert.Equal("(integer) 0", _node.Line("EXISTS new"));

        static string Zeros(int dimensions) => new('\0', dimensions * sizeof(float));
    }

    [Fact]
    public void An_infinite_vector_from_a_master_is_stored_as_zeros()
    {
        var master = _node.Connect();
        master.Session.Kind = SessionKind.Master;

        _node.Engine.Execute(master.Session, Request("VADD k VALUES 2 inf 1 far NOQUANT").View, _node.NowMs);

        Assert.Equal("""["0", "0"]""", _node.Line("VEMB k far"));
    }

    [Fact]
    public void The_commands_allocate_nothing()
    {
        string[] lines =
        [
            "VADD k VALUES 2 1 1.5 a NOQUANT SETATTR {}", "VADD reduced REDUCE 2 VALUES 3 3 2 1 a", "VSIM k ELE a WITHSCORES WITHATTRIBS FILTER .n>1",
            "VSIM reduced VALUES 3 1 1 1 TRUTH",
            "VSETATTR k a []", "VGETATTR k a", "VEMB k a", "VEMB k a RAW", "VLINKS k a WITHSCORES", "VINFO k", "VRANGE k - +", "VRANDMEMBER k 2",
            "VISMEMBER k a", "VREM k a",
        ];
        OwnedRequestArguments[] requests = [.. lines.Select(Request)];
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            foreach (OwnedRequestArguments request in requests)
            {
                _node.Engine.Execute(_node.Client.Session, request.View, _node.NowMs);
                _node.Client.Session.Output.Consume(_node.Client.Session.Output.Length);
                _node.Replication.DropPropagated();
            }
        }));
        Assert.Equal(0, _node.Client.Session.Reply.ErrorCount);
    }

    [Fact]
    public void A_filter_that_would_stall_the_node_is_aborted()
    {
        for (int element = 0; element < 20; element++)
        {
            _node.Line($"VADD slow VALUES 2 1 {element} e{element} SETATTR {{}}");
        }

        string filter = $"'{new string('a', 20_000)}b' in '{new string('c', 44_000)}'";
        Assert.Equal("(error) ERR FILTER expression takes too many steps", _node.Ask("VSIM", "slow", "ELE", "e0", "FILTER", filter, "TRUTH"));
        Assert.Equal("[\"e0\"]", _node.Line("VSIM slow ELE e0 FILTER 1 COUNT 1"));
    }

    [Fact]
    public void A_user_who_may_not_write_cannot_change_a_set()
    {
        _node.Line("ACL SETUSER u ~* +@all -@write");
        Assert.Equal("OK", _node.Line("ACL DRYRUN u VSIM k ELE a"));
        Assert.All(
            (string[])["VADD k VALUES 1 1 a", "VREM k a", "VSETATTR k a {}"],
            request => Assert.Contains("no permissions to run", _node.Line($"ACL DRYRUN u {request}")));
    }

    private static OwnedRequestArguments Request(string line) => new([.. line.Split(' ').Select(Encoding.ASCII.GetBytes)]);
}
