using AkkaKv.Node.Cluster;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Node.Placement;

/// <summary>A user assigns this node to another shard, or to none.</summary>
/// <param name="Place">The assignment.</param>
internal sealed record PlaceChosen(PlaceTold Place);

/// <summary>A sentinel's assignment that has passed the check of its cluster id.</summary>
/// <param name="Place">The assignment.</param>
internal sealed record PlaceChecked(PlaceTold Place);

/// <summary>The node was told to stop. Answered with a <see cref="LeaveVerdict"/> when it may; never with <see cref="LeaveVerdict.Stay"/>.</summary>
/// <param name="SinceMs">When it was told, by <see cref="IClock.MonotonicMs"/>.</param>
internal sealed record AskToLeave(long SinceMs);
