using AkkaKv.Commands.Search;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// Applies commands to a target cluster exactly once and in order for each key, however the cluster is sharded, and even during its failovers and slot moves.
/// </summary>
/// <remarks>
/// The methods must not be called concurrently. If the target cluster permanently refuses a command, the exception is thrown by a later call.
/// </remarks>
internal interface IReplayTarget
{
    /// <summary>Whether the caller should await <see cref="MakeRoomAsync"/> before it writes more.</summary>
    bool IsFull { get; }

    /// <summary>Buffers a copy of a write command, whose keys may belong to any slots.</summary>
    void Write(int database, in RequestArguments command);

    /// <summary>Buffers a string key without an expiry. Such strings are sent together, which is faster.</summary>
    void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>
    /// Sends the buffered commands to the target cluster, and waits until more can be buffered. The commands written between two calls become visible
    /// atomically on each shard, unless one of them spans shards.
    /// </summary>
    ValueTask MakeRoomAsync(CancellationToken stop);

    /// <summary>
    /// Deletes the keys of the given hash slots from the target cluster, in one database or in all. The deletion is applied after all earlier writes.
    /// </summary>
    Task ClearAsync(SlotSet slots, int? database, CancellationToken stop);

    /// <summary>Executes a command that may be repeated, such as FUNCTION LOAD REPLACE or ACL SETUSER, on every shard.</summary>
    Task BroadcastAsync(OwnedRequestArguments command, CancellationToken stop);

    /// <summary>Sets the search index definitions on every shard of the target cluster.</summary>
    Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop);

    /// <summary>
    /// Waits until the target cluster has acknowledged all commands sent. Returns the hash slots whose data it may have lost since the last call, for example
    /// in a failover without a quorum. The caller must clear those slots and write them again.
    /// </summary>
    Task<SlotSet> CommitAsync(CancellationToken stop);
}
