using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// The keys whose changes clients are not told of: those of other shards, those that a slot move writes, and the copies of a transaction across shards.
/// </summary>
internal sealed class HiddenKeys(ShardScope scope, ForeignSlotKeys foreignKeys)
{
    /// <summary>On a replica, the master's connection if its next write belongs to a slot move.</summary>
    public ClientSession? MarkedBy { get; set; }

    public bool Contains(ReadOnlySpan<byte> key) => MarkedBy is not null || foreignKeys.Hides(key) || (scope.Cluster is not null && KeyCopies.IsCopy(key));
}
