using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class SlotBalanceTests
{
    private const long Gigabyte = 1L << 30;

    private static readonly HashSet<string> NoNewcomers = [];

    [Fact]
    public void A_cluster_with_little_to_do_is_left_alone()
    {
        SlotMap map = SlotMap.Even(["a", "b"]);
        Assert.Null(RebalancePlanner.Plan(map, [new("a", 1000, 5), new("b", 90_000_000, 5_000)], NoNewcomers));
    }

    [Fact]
    public void Slots_that_an_operator_has_moved_stay_where_they_are()
    {
        SlotMap emptied = SlotMap.Even(["a", "b", "c"]).With([new SlotRange(0, 5460)], "b");
        Assert.Null(RebalancePlanner.Plan(emptied, [new("a", 0, 0), new("b", 0, 0), new("c", 0, 0)], NoNewcomers));
        Assert.Equal("c", RebalancePlanner.Plan(emptied, [new("a", 0, 0), new("b", Gigabyte, 0), new("c", 0, 0)], NoNewcomers)!.To);
    }

    [Fact]
    public void A_new_shard_gets_its_share()
    {
        RebalanceMove share = RebalancePlanner.Plan(
            SlotMap.Even(["a", "b"]), [new("a", 0, 0), new("b", 0, 0), new("new", 0, 0)], new HashSet<string> { "new" })!;
        Assert.Equal("new", share.To);
        Assert.Equal(1 / 3.0, share.Fraction, 3);
    }

    [Fact]
    public void A_shard_that_leaves_gives_everything_to_all_others()
    {
        SlotMap map = SlotMap.Even(["a", "b", "c"]);
        int moves = 0;
        while (RebalancePlanner.Plan(map, [new("a", 0, 0) { Leaves = true }, new("b", 0, 0), new("c", 0, 0)], NoNewcomers) is { } share)
        {
            Assert.Equal("a", share.From);
            Assert.InRange(++moves, 1, 3);
            List<int> owned = [.. Enumerable.Range(0, KeySlot.Count).Where(slot => map.OwnerOf(slot) == "a")];
            int count = (int)Math.Ceiling(owned.Count * share.Fraction);
            map = map.Begin(new SlotMove($"{moves}", "a", share.To, [.. owned.TakeLast(count).Select(slot => new SlotRange(slot, slot))]))!
                .Complete($"{moves}")!;
        }

        Assert.Empty(map.RangesOf("a"));
        Assert.InRange(map.RangesOf("b").Sum(range => range.Count), 7500, 9000);
    }

    [Fact]
    public void A_leaving_shard_does_not_keep_a_small_remainder()
    {
        SlotMap map = SlotMap.Even(["a", "b", "c"]).With([new SlotRange(10923, 13650)], "b");
        Assert.Equal(1, RebalancePlanner.Plan(map, [new("a", 0, 0) { Leaves = true }, new("b", 0, 0), new("c", 0, 0)], NoNewcomers)!.Fraction);
    }

    [Fact]
    public void No_move_is_planned_while_another_is_in_progress()
    {
        SlotMap map = SlotMap.Even(["a", "b"]).Begin(new SlotMove("m", "a", "c", [new SlotRange(0, 0)]))!;
        Assert.Null(RebalancePlanner.Plan(map, [new("a", 0, 0), new("b", 0, 0), new("c", 0, 0)], NoNewcomers));
    }

    /// <summary>Whatever the number of shards and the sizes of their slots, rebalancing evens out the load in a few slot moves and then stops.</summary>
    [Theory]
    [InlineData(3, 1)]
    [InlineData(8, 4)]
    [InlineData(100, 25)]
    [Trait("Suite", "Slow")]
    public void The_load_becomes_even_and_stays_so(int shards, int newcomers)
    {
        var random = new Random(shards);
        string[] names = [.. Enumerable.Range(0, shards + newcomers).Select(i => $"s{i}")];
        SlotMap map = SlotMap.Even(names[..shards]);
        long[] bytesOfSlot = [.. Enumerable.Range(0, KeySlot.Count).Select(slot => random.Next(1, 4) * Gigabyte / 1000 * (slot % 97 == 0 ? 20 : 1))];
        int moves = 0;
        HashSet<string> waiting = [.. names[shards..]];
        while (RebalancePlanner.Plan(map, [.. names.Select(name => Load(name))], waiting) is { } share)
        {
            Assert.InRange(++moves, 1, 4 * names.Length);
            List<int> owned = [.. Enumerable.Range(0, KeySlot.Count).Where(slot => map.OwnerOf(slot) == share.From)];
            double bytes = owned.Sum(slot => bytesOfSlot[slot]);
            double moved = 0;
            var slots = new List<SlotRange>();
            for (int i = owned.Count - 1; i > 0 && moved < share.Fraction; i--)
            {
                moved += (0.5 / owned.Count) + (0.5 * bytesOfSlot[owned[i]] / bytes);
                slots.Insert(0, new SlotRange(owned[i], owned[i]));
            }

            map = map.Begin(new SlotMove($"{moves}", share.From, share.To, slots))!.Complete($"{moves}")!;
            waiting.RemoveWhere(name => RebalancePlanner.HasItsShare(map, name, names.Length));
        }

        Assert.True(moves >= newcomers);
        double[] sums = [.. names.Select(name => (double)Load(name).Bytes)];
        Assert.InRange(sums.Max() / sums.Average(), 1, 1.5);

        ShardLoad Load(string name) => new(name, Enumerable.Range(0, KeySlot.Count).Where(slot => map.OwnerOf(slot) == name).Sum(slot => bytesOfSlot[slot]), 0);
    }
}
