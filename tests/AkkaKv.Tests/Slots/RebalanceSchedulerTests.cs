using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>
/// Simulates an hour of rebalancing under loads that are uneven across slots: a sentinel asks masters to shed load, and they choose the slots.
/// </summary>
public sealed class RebalanceSchedulerTests
{
    private const long Megabyte = 1L << 20;
    private const long HourMs = 3_600_000;

    private readonly long[] _bytes = new long[KeySlot.Count];
    private readonly long[] _commands = new long[KeySlot.Count];
    private readonly Dictionary<string, long> _indivisibleUntil = [];
    private readonly List<long> _movedAt = [];
    private SlotMap _map = SlotMap.Even(["a", "b", "c"]);

    [Theory]
    [InlineData(0)]
    [InlineData(2_000)]
    [InlineData(16_383)]
    public void A_hot_key_is_not_moved_between_shards(int slot)
    {
        Array.Fill(_commands, 1);
        _commands[slot] = 100_000;
        string? owner = _map.OwnerOf(slot);
        Run("a", "b", "c");
        Assert.Equal(owner, _map.OwnerOf(slot));
        Assert.InRange(_movedAt.Count, 0, 3);
    }

    [Fact]
    public void The_other_shards_are_balanced_even_if_one_shard_cannot_shed_load()
    {
        _commands[100] = 200_000;
        Array.Fill(_commands, 10, 5461, 5462);
        Run("a", "b", "c");
        Assert.InRange(Load("c", 0).CommandsPerSecond, 24_000, 30_000);
    }

    [Fact]
    public void A_few_large_values_are_spread()
    {
        foreach (int slot in (int[])[10, 20, 30, 40, 50, 60])
        {
            _bytes[slot] = 500 * Megabyte;
        }

        Run("a", "b", "c");
        Assert.All(_map.Shards, name => Assert.Equal(1000 * Megabyte, Load(name, 0).Bytes));
        Assert.Equal(2, _movedAt.Count);
    }

    /// <summary>The load per slot follows Zipf's law, as most real loads do, and a fourth shard has just joined the cluster.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Suite", "Slow")]
    public void Skewed_loads_become_even_by_few_moves_and_then_nothing_moves(int seed)
    {
        var random = new Random(seed);
        for (int rank = 1; rank <= 50_000; rank++)
        {
            _commands[random.Next(KeySlot.Count)] += 100_000 / rank;
            _bytes[random.Next(KeySlot.Count)] += 1000 * Megabyte / rank;
        }

        Run("a", "b", "c", "d");
        Assert.InRange(_movedAt.Count, 1, 8);
        Assert.InRange(_movedAt[^1], 0, HourMs / 6);
        Assert.All(_map.Shards.Select(name => Load(name, 0)), load =>
            Assert.InRange((((double)load.Bytes / _bytes.Sum()) + ((double)load.CommandsPerSecond / _commands.Sum())) / 2, 0.25 * 0.75, 0.25 * 1.25));
    }

    [Fact]
    public void A_hundred_even_shards_are_compared_a_few_times_in_a_round_and_one_that_leaves_is_answered_at_once()
    {
        var (sharing, view, plans) = HundredShards();
        foreach (Shard shard in view.Shards)
        {
            Assert.Null(sharing.OnLoadReport(new ShardLoad(shard.Name, 0, 0), view, 5_000));
        }

        Assert.InRange(plans.Count, 8, 9);
        Assert.Equal("s7", sharing.OnLoadReport(new ShardLoad("s7", 0, 0) { Leaves = true }, view, 5_000)?.From);
    }

    [Fact]
    public void One_of_a_hundred_shards_sheds_load_after_being_overloaded_for_a_minute()
    {
        var (sharing, view, _) = HundredShards();
        RebalanceMove? share = null;
        for (long now = 5_000; now <= 70_000; now += 5_000)
        {
            foreach (Shard shard in view.Shards)
            {
                share ??= sharing.OnLoadReport(new ShardLoad(shard.Name, 0, shard.Name == "s7" ? 100_000 : 1_000), view, now);
            }
        }

        Assert.Equal("s7", share?.From);
    }

    /// <summary>
    /// Creates a rebalance scheduler with a hundred shards that have each reported their load once. The returned list records the time whenever the scheduler
    /// later compares the shards' loads.
    /// </summary>
    private static (RebalanceScheduler Sharing, ClusterView View, List<long> Plans) HundredShards()
    {
        string[] names = [.. Enumerable.Range(0, 100).Select(index => $"s{index}")];
        var view = new ClusterView(SlotMap.Even(names), [.. names.Select((name, index) => new Shard(name, 0, new ShardNode("10.0.0.1", 7001 + index), []))]);
        List<long> plans = [];
        var sharing = new RebalanceScheduler(IsEmptied, _ => true, (_, _) => true);
        foreach (string name in names)
        {
            sharing.OnLoadReport(new ShardLoad(name, 0, 0), view, 0);
        }

        plans.Clear();
        return (sharing, view, plans);

        bool IsEmptied(string name, long now)
        {
            if (name == names[0])
            {
                plans.Add(now);
            }

            return false;
        }
    }

    private void Run(params string[] names)
    {
        var sharing = new RebalanceScheduler((_, _) => false, _ => true, (_, _) => true);
        ClusterView shards = ClusterView.Unknown.With(names.Select((name, index) => new Shard(name, 0, new ShardNode("10.0.0.1", 7001 + index), [])));
        for (long now = 0; now < HourMs; now += 10_000)
        {
            foreach (string name in names)
            {
                sharing.OnLoadReport(Load(name, now), shards, now);
            }

            if (sharing.OnLoadReport(Load(names[0], now), shards.With(_map), now) is { } share)
            {
                Give(share, now);
            }
        }
    }

    private void Give(RebalanceMove share, long now)
    {
        List<int> owned = SlotsOf(share.From);
        IReadOnlyList<SlotRange> slots = SlotsToMovePicker.About(owned, share.Weights!.OfSlots(owned, _bytes, _commands), share.Fraction);
        if (slots.Count == 0)
        {
            _indivisibleUntil[share.From] = now + 300_000;
            return;
        }

        _map = _map.Begin(new SlotMove($"{now}", share.From, share.To, slots))!.Complete($"{now}")!;
        _movedAt.Add(now);
    }

    private List<int> SlotsOf(string name) => [.. _map.RangesOf(name).SelectMany(range => Enumerable.Range(range.First, range.Count))];

    private ShardLoad Load(string name, long now)
    {
        List<int> owned = SlotsOf(name);
        return new ShardLoad(name, owned.Sum(slot => _bytes[slot]), owned.Sum(slot => _commands[slot]))
        {
            IsIndivisible = now < _indivisibleUntil.GetValueOrDefault(name),
        };
    }
}
