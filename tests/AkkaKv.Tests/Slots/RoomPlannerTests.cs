using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class RoomPlannerTests
{
    private const long Gigabyte = 1L << 30;

    private static readonly SlotMap Two = SlotMap.Even(["a", "b"]);
    private static readonly HashSet<string> NoNewcomers = [];

    [Fact]
    public void A_filling_shard_gives_away_until_both_are_equally_full()
    {
        RebalanceMove move = RebalancePlanner.Plan(Two, [Load("a", 90, of: 100), Load("b", 0, of: 50)], NoNewcomers, makesRoom: true)!;
        Assert.Equal(("a", "b"), (move.From, move.To));
        Assert.Equal(1 / 3.0, move.Fraction, 3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Shards_of_unequal_size_that_are_equally_full_stay_as_they_are(bool makesRoom) =>
        Assert.Null(RebalancePlanner.Plan(Two, [Load("a", 80, of: 100), Load("b", 16, of: 20)], NoNewcomers, makesRoom));

    [Fact]
    public void A_small_new_shard_gets_less_than_an_even_share()
    {
        RebalanceMove move = RebalancePlanner.Plan(SlotMap.Even(["a"]), [Load("a", 50, of: 100), Load("new", 0, of: 10)], new HashSet<string> { "new" })!;
        Assert.Equal(6, move.Fraction * 50, 3);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_full_cache_evicts_for_balance_only_if_room_does_not_come_first(bool makesRoom, bool moves)
    {
        ShardLoad[] loads = [Load("a", 10, of: 10) with { CommandsPerSecond = 90_000, Evicts = true }, Load("b", 10, of: 10) with { Evicts = true }];
        Assert.Equal(moves, RebalancePlanner.Plan(Two, loads, NoNewcomers, makesRoom) is not null);
    }

    [Fact]
    public void A_leaving_shard_gives_its_keys_to_the_shard_with_room()
    {
        ShardLoad[] loads = [Load("a", 40, of: 100) with { Leaves = true }, Load("b", 40, of: 100), Load("c", 9, of: 10)];
        Assert.Equal(new RebalanceMove("a", "b", 1), RebalancePlanner.Plan(SlotMap.Even(["a", "b", "c"]), loads, NoNewcomers));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_cache_is_drained_into_a_full_shard(bool evicts)
    {
        ShardLoad[] loads = [Load("a", 40, of: 100) with { Leaves = true }, Load("b", 95, of: 100) with { Evicts = evicts }];
        Assert.Equal(evicts, RebalancePlanner.Plan(Two, loads, NoNewcomers) is not null);
    }

    [Fact]
    public void Random_clusters_settle_without_overfilling_a_shard()
    {
        var random = new Random(1);
        for (int cluster = 0; cluster < 500; cluster++)
        {
            List<ShardLoad> loads = [.. Enumerable.Range(0, random.Next(2, 17)).Select(number => Draw($"shard{number}", random))];
            SlotMap map = SlotMap.Even([.. loads.Select(load => load.ShardName)]);
            for (int moves = 0; RebalancePlanner.Plan(map, loads, NoNewcomers, makesRoom: true) is { } move; moves++)
            {
                Assert.True(moves < 10 * loads.Count, $"Cluster {cluster} does not settle.");
                loads = Apply(move, loads);
                Assert.All(loads, load => Assert.InRange(load.Fill, 0, 1));
            }

            double fullest = loads.Max(load => load.Fill);
            Assert.True(fullest < ShardThresholds.Filling || loads.Min(load => load.Fill) > fullest - ShardThresholds.FillGap, $"Cluster {cluster} is uneven.");
        }
    }

    private static ShardLoad Load(string name, double gigabytes, long of) => new(name, (long)(gigabytes * Gigabyte), 0) { MaxMemory = of * Gigabyte };

    private static ShardLoad Draw(string name, Random random)
    {
        long limit = 1L << random.Next(0, 7);
        return Load(name, random.NextDouble() * limit, limit) with { CommandsPerSecond = random.Next(50_000) };
    }

    /// <summary>Commands are spread evenly over a shard's bytes.</summary>
    private static List<ShardLoad> Apply(RebalanceMove move, List<ShardLoad> loads)
    {
        ShardLoad source = loads.Single(load => load.ShardName == move.From);
        (long bytes, long commands) = ((long)(move.Fraction * source.Bytes), (long)(move.Fraction * source.CommandsPerSecond));
        return loads.ConvertAll(load =>
        {
            int sign = load.ShardName == move.To ? 1 : load.ShardName == move.From ? -1 : 0;
            return load with { Bytes = load.Bytes + (sign * bytes), CommandsPerSecond = load.CommandsPerSecond + (sign * commands) };
        });
    }
}
