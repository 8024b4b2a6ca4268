using AkkaKv.Sentinel.Fencing;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Fencing;

public sealed class SlotMapFenceTests
{
    private static readonly SlotMap First = SlotMap.Even(["a", "b", "c"]);
    private static readonly SlotMap Moving = First.Begin(new SlotMove("m", "a", "b", [new SlotRange(0, 9)]))!;

    [Fact]
    public void A_pending_change_fences_only_the_shards_of_its_move()
    {
        Assert.Equal([2, 2, 1], Versions(Moving, First));
        Assert.Equal([3, 3, 2], Versions(Moving.Complete("m"), Moving));
        Assert.Equal([3, 3, 2], Versions(Moving.Cancel("m"), Moving));
    }

    [Fact]
    public void A_sentinel_that_does_not_know_the_previous_map_fences_all_shards()
    {
        Assert.Equal([2, 2, 2], Versions(Moving, null));
        Assert.Equal([3, 3, 3], Versions(Moving.Cancel("m"), First));
    }

    private static IEnumerable<long> Versions(SlotMap? accepted, SlotMap? published) => First.Shards.Select(new SlotMapFence(accepted, published).VersionFor);
}
