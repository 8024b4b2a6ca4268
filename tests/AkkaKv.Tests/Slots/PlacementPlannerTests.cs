using System.Text;
using AkkaKv.Engine.Placement;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class PlacementPlannerTests
{
    private static readonly byte[][] Keys =
        [.. from prefix in (string[])["a:", "a:b:", "c:", "d"] from number in Enumerable.Range(0, 500) select Encoding.ASCII.GetBytes($"{prefix}{number}")];

    [Theory]
    [InlineData("", "a:", 1, 1)]
    [InlineData("", "a:", 2, 2)]
    [InlineData("a:", "", 2, 2)]
    [InlineData("a:", "", 5, 2)]
    [InlineData("a:", "a: a:b:{5}", 3, 2)]
    [InlineData("a:b:", "a: a:b:", 3, 2)]
    [InlineData("a:{5} a:b:{16000}", "a:b:{16000}", 4, 2)]
    [InlineData("a:{5} c:{16000}", "a:{5} c:{5} d{5}", 4, 2)]
    public void Each_step_keeps_the_owners_and_the_last_reaches_the_goal(string origin, string goal, int shards, int steps) =>
        Assert.Equal(steps, Follow(KeyPlacement.Parse(origin), KeyPlacement.Parse(goal), EvenMap(shards), map => map));

    [Theory]
    [InlineData("", "a:")]
    [InlineData("a:", "")]
    public void A_change_ends_although_other_slots_move_in_its_middle(string origin, string goal)
    {
        var disturbances = new Queue<SlotRange>([new SlotRange(3_000, 12_000), new SlotRange(14_000, 15_000)]);
        int steps = Follow(
            KeyPlacement.Parse(origin), KeyPlacement.Parse(goal), EvenMap(3), map => disturbances.TryDequeue(out var slots) ? map.With([slots], "s0") : map);
        Assert.InRange(steps, 2, 5);
    }

    [Fact]
    public void Diverting_takes_the_whole_group_of_a_changed_rule_and_no_other_key()
    {
        var (before, after) = (KeyPlacement.Parse("a:own{9} b:{7} gone{5} other{8}"), KeyPlacement.Parse("a:{7} a:own{9} b:{7} other{8}"));

        var diverted = PlacementPlanner.Divert(before, after, _ => 1);

        Assert.Equal((1, 1, 1), (diverted.SlotOf("a:x"u8), diverted.SlotOf("b:x"u8), diverted.SlotOf("gone"u8)));
        Assert.Equal((9, 8, KeySlot.Of("x"u8)), (diverted.SlotOf("a:own"u8), diverted.SlotOf("other"u8), diverted.SlotOf("a:{x}"u8)));
    }

    [Fact]
    public void A_shard_does_not_give_its_last_slot_away() =>
        Assert.Null(PlacementPlanner.FindNext(KeyPlacement.Parse("a:{7}"), KeyPlacement.None, EvenMap(1).With([new SlotRange(7, 7)], "small")));

    [Fact]
    public void The_rules_change_when_all_shards_have_confirmed_the_same_slot_map()
    {
        SlotMap map = EvenMap(2), later = map.With([new SlotRange(0, 0)], "s1");
        PlacementState state = PlacementChange.Fence(PlacementChange.Begin(new PlacementState(), KeyPlacement.Parse("a:"), isLearned: false));

        state = PlacementChange.Confirm(PlacementChange.Confirm(state, "s0", map), "s1", later);

        Assert.Empty(state.Rules);
        Assert.False(PlacementChange.Awaits(state.Change, "s0", map));
        Assert.True(PlacementChange.Awaits(state.Change, "s0", later));
        Assert.Single(PlacementChange.Confirm(state, "s0", later).Rules);
    }

    [Theory]
    [InlineData(60, 40, true)]
    [InlineData(60, 41, false)]
    public void A_learned_group_must_fit_the_smallest_shard_with_its_keys_from_all(long first, long second, bool fits)
    {
        PlacementState state = PlacementChange.Begin(new PlacementState(), KeyPlacement.Parse("a:{7}"), isLearned: true);
        state = PlacementChange.Report(PlacementChange.Report(state, "s0", EvenMap(2), first, bytesMax: 100), "s1", EvenMap(2), second, bytesMax: 500);
        Assert.Equal(fits ? RuleChangeStage.Moving : null, state.Change?.Stage);
    }

    private static SlotMap EvenMap(int shards) => SlotMap.Even([.. Enumerable.Range(0, shards).Select(number => $"s{number}")]);

    /// <summary>Takes the steps and makes their moves. Returns the number of steps.</summary>
    private static int Follow(KeyPlacement rules, KeyPlacement goal, SlotMap map, Func<SlotMap, SlotMap> disturb)
    {
        int steps = 0;
        for (; !rules.Equals(goal) && steps < 10; steps++)
        {
            var next = KeyPlacement.Parse(PlacementPlanner.FindNext(rules, goal, map)!.ToString());
            Assert.All(Keys, key => Assert.Equal(map.OwnerOf(rules.SlotOf(key)), map.OwnerOf(next.SlotOf(key))));
            Assert.DoesNotContain(PlacementPlanner.ListChangingKeys(rules, next), key => map.IndexOfOwner(key.From) != map.IndexOfOwner(key.To));
            (rules, map) = (next, disturb(map));
            foreach ((int carrier, string to) in PlacementPlanner.FindMoves(rules, goal, map))
            {
                map = map.With([new SlotRange(carrier, carrier)], to);
            }
        }

        return steps;
    }
}
