using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.TopK;
using AkkaKv.Tests.Commands.Harness;
using Xunit.Abstractions;
using static AkkaKv.Tests.Commands.Sketches.SketchTestHelpers;

namespace AkkaKv.Tests.Commands.Sketches;

public sealed class TopKTests(ITestOutputHelper output) : IDisposable
{
    private static readonly uint FingerprintOfA = MurmurHash.Of32("a"u8, 1919);

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Items_of_equal_count_are_expelled_in_the_order_of_Redis()
    {
        _node.Run("TOPK.RESERVE t 3 50 4 0.9");
        Assert.Equal("nil nil nil A C D nil nil E nil B C nil nil nil D nil", _node.Flat("TOPK.ADD t A B C D E A A B C G D B D A E E 1"));
        Assert.Equal("1 1 0 0 1 0 0", _node.Flat("TOPK.QUERY t A B C D E F G"));
        Assert.Equal("4 3 2 3 3 0 1", _node.Flat("TOPK.COUNT t A B C D E F G"));
        Assert.Equal("A 4 B 3 E 3", _node.Flat("TOPK.LIST t WITHCOUNT"));
    }

    [Fact]
    public void Items_of_equal_count_are_listed_in_the_order_of_Redis()
    {
        _node.Run("TOPK.RESERVE t 5 20 4 0.9", "TOPK.ADD t infinity B nan D -infinity infinity infinity B nan G D B D infinity -infinity -infinity");
        Assert.Equal("infinity B D -infinity nan", _node.Flat("TOPK.LIST t"));
    }

    [Fact]
    public void Increments_count_as_in_Redis()
    {
        _node.Run("TOPK.RESERVE t 3 10 3 1");
        Assert.Equal("nil nil nil", _node.Flat("TOPK.INCRBY t bar 3 baz 6 42 2"));
        Assert.Equal("nil bar", _node.Flat("TOPK.INCRBY t 42 8 xyzzy 4"));
        Assert.Equal("3 6 10 4 0", _node.Flat("TOPK.COUNT t bar baz 42 xyzzy 4"));
    }

    [Fact]
    public void In_RESP3_a_query_answers_booleans_and_the_information_is_a_map()
    {
        _node.Run("TOPK.RESERVE t 3", "TOPK.ADD t a", "HELLO 3");
        Assert.Equal("[(true), (false)]", _node.Line("TOPK.QUERY t a b"));
        Assert.Equal("{k, (integer) 3, width, (integer) 8, depth, (integer) 7, decay, (double) 0.9}", _node.Line("TOPK.INFO t"));
    }

    [Fact]
    public void The_items_before_a_bad_increment_count_on_master_and_replica()
    {
        using var replica = new TestNode();
        TestClient link = replica.ConnectAsMaster();
        _node.Run("TOPK.RESERVE t 3");
        Assert.StartsWith("[(nil), (error) TopK: increment must be", _node.Line("TOPK.INCRBY t a 2 b 100001 c 1"), StringComparison.Ordinal);
        Assert.Equal("a 2", _node.Flat("TOPK.LIST t WITHCOUNT"));

        Array.ForEach(_node.Propagated, command => link.DoMany(command.Split(' ')));
        Assert.Equal(_node.Saved("t"), replica.Saved("t"));
        Assert.Equal(0, link.Session.Reply.ErrorCount);
    }

    [Theory]
    [InlineData("TOPK.RESERVE s 1", "TopK: key already exists")]
    [InlineData("TOPK.RESERVE n 1 1", "ERR wrong number of arguments for 'topk.reserve' command")]
    [InlineData("TOPK.RESERVE n 0", "TopK: invalid k")]
    [InlineData("TOPK.RESERVE n 1 4294967296 1 1", "TopK: invalid width")]
    [InlineData("TOPK.RESERVE n 1 1 x 1", "TopK: invalid depth")]
    [InlineData("TOPK.RESERVE n 1 1 1 1.1", "TopK: invalid decay value. must be '<= 1' & '> 0'")]
    [InlineData("TOPK.RESERVE n 4294967295", "ERR Insufficient memory to create topk data structure")]
    [InlineData("TOPK.RESERVE n 1 4294967295 4294967295 1", "ERR Insufficient memory to create topk data structure")]
    [InlineData("TOPK.RESERVE n 1 10000000 5 1", "ERR Insufficient memory to create topk data structure")]
    [InlineData("TOPK.ADD n a", "TopK: key does not exist")]
    [InlineData("TOPK.INCRBY t a 1 b", "ERR wrong number of arguments for 'topk.incrby' command")]
    [InlineData("TOPK.COUNT s a", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    [InlineData("TOPK.LIST t WITHCOUNTS", "WITHCOUNT keyword expected")]
    public void A_bad_request_changes_nothing(string request, string error)
    {
        _node.Run("SET s x", "TOPK.RESERVE t 3");
        _node.AssertRefused(request, error);
    }

    [Fact]
    public void A_copy_that_began_from_the_saved_form_decays_like_the_original()
    {
        int[] stream = Zipf(kinds: 300, length: 4000, seed: 2);
        _node.Run("TOPK.RESERVE t 10 8 3 0.9", "TOPK.ADD t " + Words(stream[..2000]));
        using var replica = new TestNode();
        Assert.True(replica.TryLoad("t", _node.Saved("t")));

        foreach (string request in (string[])["TOPK.ADD t " + Words(stream[2000..]), "TOPK.INCRBY t x 500 y 100000 z 0"])
        {
            Assert.Equal(_node.Line(request), replica.Line(request));
            Assert.Equal(_node.Saved("t"), replica.Saved("t"));
        }
    }

    [Fact]
    public void A_repeatedly_added_item_eventually_takes_over_a_bucket_despite_a_low_decay_probability()
    {
        _node.Run("TOPK.RESERVE t 1 1 1 0.9", "TOPK.INCRBY t old 30");
        for (int time = 0; time < 1000; time++)
        {
            _node.Run("TOPK.ADD t new");
        }

        Assert.Equal("new", _node.Flat("TOPK.LIST t"));
    }

    [Theory]
    [InlineData(0.9, 20, 1)]
    [InlineData(0.9, 40, 300)]
    [InlineData(0.9, 12, 100)]
    [InlineData(0.99, 200, 500)]
    [InlineData(0.99, 100, 500)]
    [InlineData(1, 70, 100)]
    public void An_increment_decays_a_bucket_as_much_as_single_tries_do(double decay, uint start, uint tries)
    {
        const int Rounds = 2000;
        var random = new Random(3);
        (double expected, double actual) = (0, 0);
        for (uint round = 0; round < Rounds; round++)
        {
            // Reference model of a top-k bucket: a positive balance is the old item's counter, and a negative one is minus the count of the item that
            // replaced it.
            long balance = start;
            for (long left = tries; left > 0 && balance > 0; left--)
            {
                if (random.NextDouble() < Math.Pow(decay, balance) && --balance == 0)
                {
                    balance = -left;
                }
            }

            uint count = start;
            uint gained = new BucketDecay(decay, round, fingerprint: 7).Apply(ref count, tries);
            (expected, actual) = (expected + start - balance, actual + start - count + gained);
        }

        Assert.InRange(actual, (0.95 * expected) - 40, (1.05 * expected) + 40);
    }

    [Fact]
    public void The_largest_increments_are_not_processed_unit_by_unit()
    {
        // These increments would take two billion iterations if the top-k counter's decay were computed for one unit at a time.
        _node.Run("TOPK.RESERVE t 1 1 1000 0.9999999", "TOPK.INCRBY t " + string.Join(' ', Enumerable.Range(0, 21).Select(item => $"{item} 100000")));
        Assert.Single(_node.Do("TOPK.LIST", "t").Items);
    }

    [Fact]
    public void Expelled_items_leave_no_memory_behind()
    {
        _node.Run("TOPK.RESERVE t 2 1000 2 0.9");
        long empty = _node.Do("MEMORY", "USAGE", "t").Integer;
        for (int number = 1; number <= 300; number++)
        {
            _node.Run($"TOPK.INCRBY t {number:D500} {number * 10}");
        }

        Assert.Equal($"{300:D500} {299:D500}", _node.Flat("TOPK.LIST t"));
        Assert.InRange(_node.Do("MEMORY", "USAGE", "t").Integer - empty, 1000, 6000);
    }

    [Fact]
    public void Empty_items_and_zero_bytes_survive_saving()
    {
        _node.Run("TOPK.RESERVE t 3 100 3 0.9");
        _node.Do("TOPK.INCRBY", "t", "", "2", "a\0b", "1");
        Assert.True(_node.TryLoad("loaded", _node.Saved("t")));
        Assert.Equal("[\"\", \"a\0b\"]", _node.Line("TOPK.LIST loaded"));
        Assert.Equal("[(nil), \"a\0b\", \"\"]", _node.Line("TOPK.INCRBY loaded x 5 y 6 z 7"));
    }

    [Fact]
    public void The_pointers_and_lengths_in_a_heap_from_Redis_are_ignored()
    {
        byte[] heap = UInt32s(0, 0, 0, 0, 0, 0, FingerprintOfA, 200, 0xDEADBEE0, 0x7FFF, 5, 0);
        Assert.True(_node.TryLoad("t", ModuleValue("TopK-TYPE", 2, 1, 1, 0.9, UInt32s(FingerprintOfA, 5), heap, "\0"u8.ToArray(), "a\0"u8.ToArray())));
        Assert.Equal("nil", _node.Flat("TOPK.ADD t a"));
        Assert.Equal("a 6", _node.Flat("TOPK.LIST t WITHCOUNT"));

        heap = UInt32s(0, 0, 0, 0, 0, 1, FingerprintOfA, 1, 0, 0, 6, 0);
        Assert.Equal(ModuleValue("TopK-TYPE", 2, 1, 1, 0.9, UInt32s(FingerprintOfA, 6), heap, "\0"u8.ToArray(), "a\0"u8.ToArray()), _node.Saved("t"));
    }

    [Theory]
    [InlineData(0, 0.9, 8, 0, "a\0")]
    [InlineData(2, 0.9, 8, 48, "a\0")]
    [InlineData(1, double.NaN, 8, 24, "a\0")]
    [InlineData(1, 0.9, 16, 24, "a\0")]
    [InlineData(1, 0.9, 8, 16, "a\0")]
    [InlineData(1, 0.9, 8, 24, "ab")]
    [InlineData(1, 0.9, 8, 24, "")]
    public void A_damaged_list_is_refused(int k, double decay, int bucketBytes, int heapBytes, string item) =>
        Assert.False(_node.TryLoad(
            "t", ModuleValue("TopK-TYPE", k, 1, 1, decay, new byte[bucketBytes], new byte[heapBytes], item.Select(letter => (byte)letter).ToArray())));

    [Fact]
    public void The_most_frequent_items_of_a_Zipf_stream_are_found()
    {
        const int K = 50;
        int[] stream = Zipf(kinds: 10_000, length: 50_000, seed: 4);
        _node.Run($"TOPK.RESERVE t {K} 400 5 0.9", "TOPK.ADD t " + Words(stream));

        var frequent = stream.CountBy(item => item).OrderByDescending(pair => pair.Value).Take(K).Select(pair => (double)pair.Key);
        int found = _node.Numbers("TOPK.LIST t").Intersect(frequent).Count();
        output.WriteLine($"{found} of {K} found");
        Assert.InRange(found, K - 2, K);
    }
}
