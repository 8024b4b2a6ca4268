using AkkaKv.Commands.Search;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// Applies commands to a target cluster exactly once and in order for each key, however the cluster is sharded, and even during its failovers and slot moves.
/// </summary>
/// <remarks>
/// The methods must not be called concurrently. If the target cluster permanently refuses a command, the exception is thrown by a later call.
/// </remarks>
internal interface IReplayTarget : IKeyWriteTarget
{
    /// <summary>Whether the target keeps its users in a catalog, so that they outlast a restart without being saved.</summary>
    bool HasCatalog => false;

    /// <summary>Executes commands that may be repeated, such as FUNCTION LOAD REPLACE or ACL SETUSER, in one transaction on every shard.</summary>
    Task BroadcastAsync(IReadOnlyList<OwnedRequestArguments> commands, CancellationToken stop);

    /// <summary>Sets the search index definitions on every shard of the target cluster.</summary>
    Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop);

    /// <summary>
    /// Waits until the target cluster has acknowledged all commands sent. Returns the hash slots whose data it may have lost since the last call, for example
    /// in a failover without a quorum. The caller must clear those slots and write them again.
    /// </summary>
    Task<SlotSet> CommitAsync(CancellationToken stop);
}
