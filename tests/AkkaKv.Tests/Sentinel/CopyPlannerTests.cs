using AkkaKv.Protocol;
using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Sentinel;

public sealed class CopyPlannerTests
{
    private const long Gigabyte = 1L << 30;
    private const int Copies = 3;

    [Theory]
    [InlineData("", 10, 10, 10, 10, 40 / 3.0)]
    [InlineData("", 10, 10, 10, 100, 15)]
    [InlineData("abca", 10, 10, 10, 10, 10)]
    [InlineData("abca", 5, 10, 10, 5, 10)]
    public void Capacity_respects_machines_and_zones(string zones, int first, int second, int third, int fourth, double expected)
    {
        int[] sizes = [first, second, third, fourth];
        List<CopyMachine> machines = [.. sizes.Select((size, at) => Machine(at, size, zones.Length > 0 ? $"{zones[at]}" : ""))];

        Assert.Equal(expected, new CopyLayout(machines, [], Copies).Capacity / Gigabyte, precision: 3);
    }

    [Fact]
    public void A_machine_cannot_leave_if_the_others_have_no_room_for_its_copy()
    {
        CopyMachine[] machines = [Machine(0, 10), Machine(1, 10), Machine(2, 10), Machine(3, 4)];

        Assert.NotNull(new CopyRepairPlanner(new CopyLayout(machines, [Shard(0, 5, machines[..3])], Copies)).FindHomeless(machines[0]));
        Assert.Null(new CopyRepairPlanner(new CopyLayout(machines, [Shard(0, 3, machines[..3])], Copies)).FindHomeless(machines[0]));
    }

    [Theory]
    [InlineData(7.5, true)]
    [InlineData(7.8, false)]
    public void A_machine_can_leave_if_the_others_together_have_room_for_its_copy(double gigabytes, bool fits)
    {
        CopyMachine[] machines = [.. Enumerable.Range(0, 6).Select(number => Machine(number, 10))];
        var layout = new CopyLayout(machines, [Shard(0, gigabytes - 0.6, machines[..3]), Shard(1, gigabytes, machines[3..])], Copies);

        Assert.Equal(fits, new CopyRepairPlanner(layout).FindHomeless(machines[5]) is null);
    }

    [Fact]
    public void A_copy_whose_overhead_fills_its_machine_does_not_move_to_an_equal_one()
    {
        CopyMachine[] machines = [Machine(0, 10), Machine(1, 10), Machine(2, 10), Machine(3, 10)];
        var load = new ShardLoad("shard", 2 * Gigabyte, 0) { MaxMemory = 10 * Gigabyte, OverheadBytes = 8 * Gigabyte };

        Assert.Null(new CopyPlanner(new CopyLayout(machines, [new PlacedShard(load, machines[..3])], Copies)).PlanMove());
    }

    [Theory]
    [InlineData(10)]
    [InlineData(2)]
    public void A_fourth_machine_relieves_all_three_others_with_one_split_and_three_moves(int gigabytes)
    {
        CopyMachine[] machines = [Machine(0, 10), Machine(1, 10), Machine(2, 10), Machine(3, gigabytes)];
        var layout = new CopyLayout(machines, [Shard(0, 9.1, machines[..3])], Copies);

        for (int steps = 0; steps < 4; steps++)
        {
            layout = Step(layout)!;
        }

        Assert.Equal(4, layout.Shards.Count);
        Assert.All(machines, machine => Assert.InRange(layout.Fills.FillOf(machine), 0.4, 0.86));
    }

    [Fact]
    public void Random_clusters_settle_without_overfilling_a_machine_or_crowding_a_zone()
    {
        var random = new Random(1);
        for (int cluster = 0; cluster < 300; cluster++)
        {
            CopyLayout layout = Draw(random);
            for (int steps = 0; Step(layout) is { } next; steps++)
            {
                Assert.True(steps < 30 * layout.Machines.Count, $"Cluster {cluster} does not settle.");
                Assert.All(next.Shards, shard => Assert.Equal(Copies, shard.Machines.Distinct().Count()));
                Assert.All(next.Machines, machine => Assert.InRange(next.Fills.FillOf(machine), 0, 1.05));
                Assert.All(layout.Shards, shard => Assert.InRange(CountCrowded(next, shard.Name), 0, CountCrowded(layout, shard.Name)));
                layout = next;
            }
        }
    }

    private static CopyMachine Machine(int number, int gigabytes, string zone = "") =>
        new(new HostPort($"m{number}", 6380), zone, gigabytes * Gigabyte, SocketThreads: 2);

    private static PlacedShard Shard(int number, double gigabytes, IReadOnlyList<CopyMachine> machines) =>
        new(new ShardLoad($"shard{number}", (long)(gigabytes * Gigabyte), 0), machines);

    private static int CountCrowded(CopyLayout layout, string name) => CopyLayout.CountCrowded(layout.Shards.Single(shard => shard.Name == name).Machines);

    private static CopyLayout Draw(Random random)
    {
        int zones = random.Next(1, 5);
        CopyMachine[] machines = [.. Enumerable.Range(0, random.Next(3, 13)).Select(number => Machine(number, 4 << random.Next(3), $"{random.Next(zones)}"))];
        var layout = new CopyLayout(machines, [], Copies);
        for (int shards = random.Next(1, 7); layout.Shards.Count < shards;)
        {
            CopyMachine[] chosen = [.. machines.OrderBy(_ => random.Next()).Take(Copies)];
            double free = chosen.Min(machine => machine.MaxMemory - layout.Fills.BytesOf(machine));
            layout = layout.With(Shard(layout.Shards.Count, Math.Sqrt(random.NextDouble()) * free / Gigabyte, chosen));
        }

        return layout;
    }

    /// <summary>The cluster after the next move of slots, of a copy or of a master, or after a split; null if none is planned.</summary>
    private static CopyLayout? Step(CopyLayout layout)
    {
        var planner = new CopyPlanner(layout);
        if (PlanRelief(layout) is { } relief)
        {
            return layout.After(relief);
        }

        if (planner.PlanMove() is { } move)
        {
            return layout.With(move.Result);
        }

        if (planner.PlanShardsForRoom() is [_, ..] planned)
        {
            return planned.Aggregate(layout, (split, founders) => split.With(Shard(split.Shards.Count, 0, founders)));
        }

        return planner.PlanHandover() is var (shard, successor)
            ? layout.With(shard with { Machines = [successor, .. shard.Machines.Except([successor])] })
            : null;
    }

    private static RebalanceMove? PlanRelief(CopyLayout layout) => new RoomPlanner(layout.Fills).PlanRelief([.. layout.Shards.Select(shard => shard.Load)]);
}
