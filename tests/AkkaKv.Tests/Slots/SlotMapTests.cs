using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class SlotMapTests
{
    /// <summary>The slots are divided among shards as redis-cli 7.0.15 --cluster create divides them.</summary>
    [Fact]
    public void The_first_map_gives_every_shard_its_part()
    {
        SlotMap map = SlotMap.Even(["a", "b", "c"]);
        Assert.Equal("version 1: a 0-5460; b 5461-10922; c 10923-16383", map.ToString());
        Assert.Equal("b", map.OwnerOf(5461));
        Assert.Equal(KeySlot.Count, map.AssignedCount);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void After_any_changes_a_map_has_the_expected_state_for_each_slot(int seed)
    {
        var random = new Random(seed);
        string[] names = ["a", "b", "c", "d"];
        SlotMap map = SlotMap.Even(names[..2]);
        (string Owner, long Since, bool IsHandedOver)[] expected = [.. Enumerable.Range(0, KeySlot.Count).Select(slot => (slot < 8192 ? "a" : "b", 1L, false))];
        for (int change = 0; change < 100; change++)
        {
            // Pick the slot ranges from only a few boundaries, so that they often touch and overlap.
            SlotRange[] slots = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.Next(32) * 512)
                .Select(first => new SlotRange(first, Math.Min(first + (random.Next(4) * 512) + random.Next(510, 513), KeySlot.Count - 1)))];
            string to = names[random.Next(names.Length)];
            SlotMap? moved = map.Begin(new SlotMove("m", map.OwnerOf(slots[0].First)!, to, slots))?.Complete("m");
            map = moved ?? map.With(slots, to);
            foreach (int slot in slots.SelectMany(range => Enumerable.Range(range.First, range.Count)).Where(slot => expected[slot].Owner != to))
            {
                expected[slot] = (to, map.Version, moved is not null);
            }

            Assert.True(expected.SequenceEqual(Enumerable.Range(0, KeySlot.Count)
                .Select(slot => (map.OwnerOf(slot)!, map.SinceOf(slot), map.IsHandedOver(slot)))), $"{map}");
            Assert.Equal(1 + expected.Zip(expected.Skip(1)).Count(pair => pair.First != pair.Second), map.Shards.Sum(name => map.SpansOf(name).Count));
            Assert.Equal(map, SlotMap.Of(map.Version, [.. map.Shards.Select(name => (name, map.SpansOf(name)))]));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    [InlineData(SlotMap.ShardsMax)]
    public void However_many_shards_there_are_every_slot_has_one_and_no_shard_has_much_more_than_another(int count)
    {
        SlotMap map = SlotMap.Even([.. Enumerable.Range(0, count).Select(i => $"s{i}")]);
        int[] sizes = [.. map.Shards.Select(shard => map.RangesOf(shard).Sum(range => range.Count))];
        Assert.Equal(KeySlot.Count, sizes.Sum());
        Assert.InRange(sizes.Max() - sizes.Min(), 0, 1);
    }

    [Fact]
    public void A_change_makes_the_next_map_and_leaves_this_one_as_it_is()
    {
        SlotMap map = SlotMap.Even(["a", "b"]);
        SlotMap next = map.With([new SlotRange(100, 199), new SlotRange(8192, 8192)], "new");
        Assert.Equal("version 2: a 0-99 200-8191; b 8193-16383; new 100-199 8192", next.ToString());
        Assert.Equal("a", map.OwnerOf(150));
        Assert.Equal(next, SlotMap.Of(2, [.. next.Shards.Select(shard => (shard, next.SpansOf(shard)))]));
    }

    [Fact]
    public void An_invalid_slot_map_is_refused()
    {
        Assert.Throws<FormatException>(() => SlotMap.Of(1, []));
        Assert.Throws<FormatException>(() => SlotMap.Of(0, [("a", [new SlotSpan(new SlotRange(0, 1), 1)])]));
        Assert.Throws<FormatException>(() => SlotMap.Of(1, [("a", [new SlotSpan(new SlotRange(0, 10), 1)]), ("b", [new SlotSpan(new SlotRange(10, 20), 1)])]));
        Assert.Throws<FormatException>(() => SlotMap.Of(1, [("a", [new SlotSpan(new SlotRange(0, 16384), 1)])]));
        Assert.Throws<FormatException>(() => SlotMap.Of(1, [("a", [new SlotSpan(new SlotRange(5, 4), 1)])]));
        Assert.Throws<FormatException>(() => SlotMap.Of(1, [("a", []), ("a", [])]));
    }

    [Fact]
    public void A_view_adopts_newer_maps()
    {
        var first = new ShardNode("h", 1);
        var second = new ShardNode("h", 2);
        ClusterView view = ClusterView.Unknown.With(SlotMap.Even(["a"])).With(new Shard("a", 3, first, [second]));
        Assert.True(view.IsComplete);
        Assert.Same(view, view.With(new Shard("a", 2, second, [])));
        Assert.Same(view, view.With(new Shard("a", 3, first, [second])));
        ClusterView next = view.With(new Shard("a", 4, second, [first with { IsDown = true }]));
        Assert.Equal(second, next.Find("a")!.Master);
        Assert.NotEqual(view.Digest, next.Digest);
        Assert.False(next.With(next.Map!.With([new SlotRange(0, 0)], "b")).IsComplete);
    }
}
