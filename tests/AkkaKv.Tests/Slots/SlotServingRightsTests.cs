using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class SlotServingRightsTests
{
    private readonly SlotServingPolicy _rights = new("b", leaseMaxMs: 400);
    private readonly SlotMap _first = SlotMap.Even(["a", "b"]);

    [Fact]
    public void The_slots_of_the_first_map_are_served_at_once()
    {
        Assert.False(_rights.Owns(9000));
        _rights.Learn(_first, now: 0);
        Assert.True(_rights.Owns(9000));
        Assert.False(_rights.Owns(5));
        Assert.False(_rights.IsAwaited(9000, now: 0));
    }

    [Fact]
    public void A_slot_taken_from_another_shard_is_served_only_after_the_maximum_lease_time()
    {
        _rights.Learn(_first, now: 0);
        _rights.Learn(_first.With([new SlotRange(5, 5)], "b"), now: 1_000);
        Assert.True(_rights.Owns(5));
        Assert.True(_rights.IsAwaited(5, now: 1_399));
        Assert.False(_rights.IsAwaited(9000, now: 1_001));
        Assert.True(_rights.MayAwaitAny);
        Assert.False(_rights.IsAwaited(5, now: 1_400));
        Assert.False(_rights.MayAwaitAny);
    }

    [Fact]
    public void Another_map_change_does_not_shorten_the_wait()
    {
        _rights.Learn(_first, now: 0);
        SlotMap second = _first.With([new SlotRange(5, 5)], "b");
        _rights.Learn(second, now: 1_000);
        _rights.Learn(second.With([new SlotRange(6, 6)], "b"), now: 1_100);
        Assert.True(_rights.IsAwaited(5, now: 1_390));
        Assert.True(_rights.IsAwaited(6, now: 1_499));
    }

    [Fact]
    public void A_restarted_master_waits_for_all_slots_except_those_that_never_had_another_owner()
    {
        _rights.Learn(_first.With([new SlotRange(5, 5)], "b"), now: 1_000);
        Assert.False(_rights.IsAwaited(9000, now: 1_000));
        Assert.True(_rights.IsAwaited(5, now: 1_399));
        Assert.False(_rights.IsAwaited(5, now: 1_400));
    }

    /// <summary>In this test a hash slot moves to another shard and back, and the master never receives the slot map version in between.</summary>
    [Fact]
    public void A_slot_that_has_moved_away_and_back_is_also_served_only_after_the_lease_time()
    {
        _rights.Learn(_first, now: 0);
        SlotMap gone = _first.With([new SlotRange(9000, 9000)], "a");
        _rights.Learn(gone.With([new SlotRange(9000, 9000)], "b"), now: 1_000);
        Assert.True(_rights.IsAwaited(9000, now: 1_399));
        Assert.False(_rights.IsAwaited(9001, now: 1_000));
    }

    [Fact]
    public void An_older_map_changes_nothing()
    {
        SlotMap second = _first.With([new SlotRange(9000, 9000)], "a");
        _rights.Learn(second, now: 0);
        _rights.Learn(_first, now: 1);
        Assert.False(_rights.Owns(9000));
    }
}
