using AkkaKv.Commands.Search;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// Applies commands to a cluster exactly once, in their order for each key, whatever its shards are and through its failovers and slot moves.
/// </summary>
/// <remarks>Calls must not overlap. If the cluster permanently refuses a command, a later call throws.</remarks>
internal interface IReplayTarget
{
    /// <summary>Whether the caller should await <see cref="MakeRoomAsync"/> before it writes more.</summary>
    bool IsFull { get; }

    /// <summary>Buffers a copy of a write command, whose keys may belong to any slots.</summary>
    void Write(int database, in Arguments command);

    /// <summary>Buffers a string key without an expiry. Such strings are sent together, which is faster.</summary>
    void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>
    /// Sends the buffered commands, and waits until there is room. The commands written between two calls become visible atomically on each shard, unless one
    /// of them spans shards.
    /// </summary>
    ValueTask MakeRoomAsync(CancellationToken stop);

    /// <summary>Removes the keys of some slots, in one database or all, after everything that was written before.</summary>
    Task ClearAsync(SlotSet slots, int? database, CancellationToken stop);

    /// <summary>Executes a command that may be repeated, such as FUNCTION LOAD REPLACE or ACL SETUSER, on every shard.</summary>
    Task BroadcastAsync(OwnedArguments command, CancellationToken stop);

    /// <summary>Gives every shard these search indexes.</summary>
    Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop);

    /// <summary>
    /// Waits until everything is acknowledged. Returns the slots whose data the cluster may have lost since the last call, as by a failover without a quorum.
    /// The caller clears and rewrites them.
    /// </summary>
    Task<SlotSet> CommitAsync(CancellationToken stop);
}
