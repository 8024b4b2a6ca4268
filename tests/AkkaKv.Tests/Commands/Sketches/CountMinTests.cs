using System.Buffers.Binary;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Sketches;
using AkkaKv.Tests.Commands.Harness;
using Xunit.Abstractions;
using static AkkaKv.Tests.Commands.Sketches.SketchTestHelpers;

namespace AkkaKv.Tests.Commands.Sketches;

public sealed class CountMinTests(ITestOutputHelper output) : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void The_hash_has_the_verification_value_of_SMHasher()
    {
        byte[] key = [.. Enumerable.Range(0, 256).Select(number => (byte)number)];
        byte[] hashes = new byte[256 * 4];
        for (int length = 0; length < 256; length++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(hashes.AsSpan(4 * length), MurmurHash.Of32(key.AsSpan(0, length), (uint)(256 - length)));
        }

        Assert.Equal(0x27864C1Eu, MurmurHash.Of32(hashes, 0));
    }

    [Theory]
    [InlineData("0.001 0.01", 2000, 7)]
    [InlineData("0.01 0.5", 200, 1)]
    [InlineData("0.3 0.002", 7, 9)]
    public void An_error_and_a_probability_become_dimensions_and_those_are_propagated(string wish, int width, int depth)
    {
        _node.Run($"CMS.INITBYPROB c {wish}");
        Assert.Equal($"width {width} depth {depth} count 0", _node.Flat("CMS.INFO c"));
        Assert.Equal([$"CMS.INITBYDIM c {width} {depth}"], _node.Propagated);
    }

    [Fact]
    public void Items_collide_and_counters_saturate_as_in_Redis()
    {
        const string Increments = "CMS.INCRBY c a 2147483647 b 10 c 7 d 5";
        _node.Run("CMS.INITBYDIM c 5 2");
        Assert.Equal("2147483647 10 17 5", _node.Flat(Increments));
        Assert.Equal("4294967294 27 34 10", _node.Flat(Increments));
        Assert.Equal("[(error) CMS: INCRBY overflow, (integer) 44, (integer) 51, (integer) 15]", _node.Line(Increments));
        Assert.Equal("4294967295 51 51 15", _node.Flat("CMS.QUERY c a b c d"));
        Assert.Equal(Increments, _node.Propagated[^1]);
    }

    [Fact]
    public void A_saturated_counter_is_no_error_on_a_replica()
    {
        _node.Run("CMS.INITBYDIM c 5 2");
        TestClient master = _node.ConnectAsMaster();
        master.DoMany("CMS.INCRBY", "c", "a", "9223372036854775807");
        Assert.Equal(0, master.Session.Reply.ErrorCount);
        Assert.Equal("4294967295", _node.Flat("CMS.QUERY c a"));
    }

    [Fact]
    public void A_merge_replaces_the_destination_by_the_weighted_sum()
    {
        _node.Run("CMS.INITBYDIM a 1000 5", "CMS.INITBYDIM b 1000 5", "CMS.INITBYDIM c 1000 5", "EXPIRE c 100");
        _node.Run("CMS.INCRBY a foo 5 bar 3 baz 9", "CMS.INCRBY b foo 2 bar 3 baz 1", "CMS.MERGE c 2 a b");
        Assert.Equal("7 6 10", _node.Flat("CMS.QUERY c foo bar baz"));
        _node.Run("CMS.MERGE c 2 a b weights 2 3");
        Assert.Equal("16 15 21", _node.Flat("CMS.QUERY c foo bar baz"));
        _node.Run("CMS.MERGE c 2 b c WEIGHTS -3 1");
        Assert.Equal("10 6 18", _node.Flat("CMS.QUERY c foo bar baz"));
        Assert.Equal("width 1000 depth 5 count 34", _node.Flat("CMS.INFO c"));
        Assert.Equal("(integer) 100", _node.Line("TTL c"));
    }

    [Theory]
    [InlineData("CMS.INITBYDIM s 1 1", "CMS: key already exists")]
    [InlineData("CMS.INITBYDIM n 0 1", "CMS: invalid width")]
    [InlineData("CMS.INITBYDIM n 1 x", "CMS: invalid depth")]
    [InlineData("CMS.INITBYDIM n 8589934592 8589934592", "CMS: invalid init arguments")]
    [InlineData("CMS.INITBYDIM n 131072001 1", "CMS: Insufficient memory to create the key")]
    [InlineData("CMS.INITBYDIM n 1 65537", "CMS: Insufficient memory to create the key")]
    [InlineData("CMS.INITBYPROB n 1 0.1", "CMS: invalid overestimation value")]
    [InlineData("CMS.INITBYPROB n 0.1 0", "CMS: invalid prob value")]
    [InlineData("CMS.INITBYPROB n 0.9 0.9999999999999999", "CMS: invalid init arguments")]
    [InlineData("CMS.INITBYPROB n 0.9 1e-300", "CMS: invalid init arguments")]
    [InlineData("CMS.INITBYPROB n 1e-19 0.9", "CMS: invalid init arguments")]
    [InlineData("CMS.INCRBY n x 1", "CMS: key does not exist")]
    [InlineData("CMS.INCRBY a x 1 y", "ERR wrong number of arguments for 'cms.incrby' command")]
    [InlineData("CMS.INCRBY a x 1 y z", "CMS: Cannot parse number")]
    [InlineData("CMS.INCRBY a x 1 y -1", "CMS: Number cannot be negative")]
    [InlineData("CMS.QUERY s x", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    [InlineData("CMS.MERGE n 1 a", "CMS: key does not exist")]
    [InlineData("CMS.MERGE a 1 n", "CMS: key does not exist")]
    [InlineData("CMS.MERGE a x b", "CMS: invalid numkeys")]
    [InlineData("CMS.MERGE a 0 b", "CMS: Number of keys must be positive")]
    [InlineData("CMS.MERGE a 2 b", "CMS: wrong number of keys")]
    [InlineData("CMS.MERGE a 1 b WEIGHTS 1 2", "CMS: wrong number of keys/weights")]
    [InlineData("CMS.MERGE a 1 b WEIGHTS x", "CMS: invalid weight value")]
    [InlineData("CMS.MERGE a 1 small", "CMS: width/depth is not equal")]
    [InlineData("CMS.MERGE a 2 a b WEIGHTS 3 -1", "CMS: MERGE overflow")]
    [InlineData("CMS.MERGE a 1 b WEIGHTS 4294967296", "CMS: MERGE overflow")]
    [InlineData("CMS.MERGE a 2 b b WEIGHTS 9223372036854775807 9223372036854775807", "CMS: MERGE overflow")]
    public void A_bad_request_changes_nothing(string request, string error)
    {
        _node.Run("SET s x", "CMS.INITBYDIM a 1000 2", "CMS.INITBYDIM b 1000 2", "CMS.INITBYDIM small 10 2", "CMS.INCRBY a x 5", "CMS.INCRBY b y 1");
        _node.AssertRefused(request, error);
    }

    [Fact]
    public void The_saved_form_is_that_of_Redis()
    {
        byte[] saved = ModuleValue("CMSk-TYPE", 1, 2, 7, UInt32s(7, 7));
        _node.Run("CMS.INITBYDIM made 1 2", "CMS.INCRBY made x 7");
        Assert.Equal(saved, _node.Saved("made"));
        Assert.True(_node.TryLoad("loaded", saved));
        Assert.Equal("7", _node.Flat("CMS.QUERY loaded x"));
    }

    [Theory]
    [InlineData(2, 2, 12)]
    [InlineData(2, 2, 20)]
    [InlineData(0, 2, 0)]
    [InlineData(-1, -1, 4)]
    [InlineData(1L << 62, 1, 0)]
    public void Dimensions_that_do_not_match_the_counters_are_refused(long width, long depth, int bytes) =>
        Assert.False(_node.TryLoad("c", ModuleValue("CMSk-TYPE", width, depth, 0, new byte[bytes])));

    [Fact]
    public void Estimates_are_never_too_low_and_exceed_the_error_bound_with_at_most_the_requested_probability()
    {
        const int Kinds = 10_000;
        int[] stream = Zipf(Kinds, length: 100_000, seed: 1);
        int[] counts = new int[Kinds];
        Array.ForEach(stream, item => counts[item]++);
        _node.Run("CMS.INITBYPROB c 0.001 0.01", "CMS.INCRBY c " + string.Join(' ', counts.Select((count, item) => $"{item} {count}")));

        double[] errors =
            [.. _node.Numbers("CMS.QUERY c " + Words(Enumerable.Range(0, Kinds))).Select((estimate, item) => (estimate - counts[item]) / stream.Length)];
        output.WriteLine($"mean error {errors.Average()}, largest {errors.Max()}");
        Assert.InRange(errors.Min(), 0, 0.001);
        Assert.InRange(errors.Count(error => error > 0.001), 0, 0.01 * Kinds);
    }
}
