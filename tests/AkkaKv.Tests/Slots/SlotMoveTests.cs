using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class SlotMoveTests
{
    private static readonly SlotMap First = SlotMap.Even(["a", "b"]);
    private static readonly SlotMove Move = new("m1", "a", "b", [new SlotRange(10, 19), new SlotRange(30, 30)]);

    [Fact]
    public void A_completed_move_transfers_the_slots_and_a_cancelled_one_does_not()
    {
        SlotMap moving = First.Begin(Move)!;
        Assert.Equal("version 2: a 0-8191; b 8192-16383; moving 10-19 30 from a to b", moving.ToString());
        Assert.Equal(Move, moving.MoveOf(15));
        Assert.Null(moving.MoveOf(20));

        SlotMap moved = moving.Complete("m1")!;
        Assert.Equal("version 3: a 0-9 20-29 31-8191; b 10-19 30 8192-16383", moved.ToString());
        Assert.True(moved.IsHandedOver(30));
        Assert.False(moved.IsHandedOver(31));

        SlotMap cancelled = moving.Cancel("m1")!;
        Assert.Equal("version 3: a 0-8191; b 8192-16383", cancelled.ToString());
        Assert.Null(cancelled.Complete("m1"));
    }

    [Fact]
    public void Slots_are_in_one_move_at_a_time_and_move_only_from_their_owner()
    {
        SlotMap moving = First.Begin(Move)!;
        Assert.Null(moving.Begin(Move with { Id = "m2" }));
        Assert.Null(moving.Begin(Move with { Slots = [new SlotRange(50, 51)] }));
        Assert.Null(First.Begin(Move with { From = "b", To = "a" }));
        Assert.Null(First.Begin(Move with { Slots = [] }));
        Assert.Null(First.Begin(Move with { To = "a" }));
        Assert.Null(First.Begin(Move with { Slots = [new SlotRange(5, 9), new SlotRange(9, 12)] }));
        Assert.NotNull(moving.Begin(Move with { Id = "m2", Slots = [new SlotRange(20, 29)] }));
    }

    [Fact]
    public void A_change_is_for_one_version_of_the_map()
    {
        var begin = new SlotMapChangeRequest(1, SlotChangeKind.Begin, Move);
        SlotMap moving = begin.ApplyTo(First)!;
        Assert.Null(begin.ApplyTo(moving));
        Assert.Null(new SlotMapChangeRequest(1, SlotChangeKind.Cancel, Move).ApplyTo(moving));
        Assert.Equal("b", new SlotMapChangeRequest(2, SlotChangeKind.Complete, Move).ApplyTo(moving)!.OwnerOf(10));
    }

    [Fact]
    public void A_map_can_be_rebuilt_from_its_parts()
    {
        SlotMap map = First.Begin(Move)!.Complete("m1")!.Begin(new SlotMove("m2", "b", "a", [new SlotRange(12, 14)]))!;
        Assert.Equal(map, SlotMap.Of(map.Version, [.. map.Shards.Select(shard => (shard, map.SpansOf(shard)))], map.Moves));
        Assert.All(map.SpansOf("b"), span => Assert.Equal(span, SlotSpan.Parse(span.ToString())));
        Assert.Throws<FormatException>(() => SlotMap.Of(2, [("a", [new SlotSpan(new SlotRange(0, 9), 1)]), ("b", [])], [Move]));
    }

    [Fact]
    public void The_successor_of_a_source_master_does_not_serve_the_moving_slots()
    {
        var rights = new SlotServingPolicy("a") { OwnMove = "m1" };
        rights.Learn(First.Begin(Move)!);
        Assert.False(rights.IsMovedByAnother(10));
        rights.OwnMove = null;
        Assert.True(rights.IsMovedByAnother(10));
        Assert.False(rights.IsMovedByAnother(9));
    }

    [Fact]
    public void Slots_that_were_handed_over_are_served_at_once_and_an_older_map_changes_nothing()
    {
        var rights = new SlotServingPolicy("b");
        rights.Learn(First.Begin(Move)!);
        rights.Learn(First.Begin(Move)!.Complete("m1")!);
        Assert.True(rights.Owns(10));

        rights.Learn(First);
        Assert.True(rights.Owns(10));
    }
}
