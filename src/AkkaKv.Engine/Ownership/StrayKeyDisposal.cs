using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Ownership;

/// <summary>Allows the removal of keys in other shards' slots. If they may be the only copies, it first keeps the data files aside.</summary>
internal sealed class StrayKeyDisposal(IServerControl server, ShardScope scope, ForeignSlotKeys foreignKeys, RepliesAwaitingDisk diskReplies)
{
    public const string KeepingFiles = "TRYAGAIN This node is keeping its files aside before it removes stray keys";

    public const string Recounting = "TRYAGAIN This node is counting its keys by new placement rules";

    private bool _isKeepingFiles;
    private int _roleChanges;

    /// <summary>Whether the data files are being kept aside.</summary>
    public bool IsKeepingFiles => _isKeepingFiles;

    /// <summary>Changes whenever stray keys may have become keys that this node needs.</summary>
    private (long? Map, int Role, long Rules) OwnershipVersion => (scope.Cluster?.View.Map?.Version, _roleChanges, scope.Placement.RulesSince);

    public void RoleChanged() => _roleChanges++;

    /// <summary>
    /// Schedules the removal of keys in other shards' slots. If some may be the only copy, a copy of the data files is kept first, and the running command's
    /// reply waits for that. Returns an error, or null.
    /// </summary>
    public string? DiscardKeys(IReadOnlyList<int> slots)
    {
        if (foreignKeys.IsRecounting)
        {
            return Recounting;
        }

        long unproven = slots.Where(foreignKeys.DeletionTracker.MayBeOnlyCopy).Sum(foreignKeys.CountOf);
        if (unproven == 0)
        {
            foreignKeys.Discard(slots);
            return null;
        }

        if (_isKeepingFiles)
        {
            return KeepingFiles;
        }

        _isKeepingFiles = true;
        (string keys, Action<string?> reply, var before) = (Plural.Of(unproven, "stray key"), diskReplies.Delay(), OwnershipVersion);
        server.KeepFilesAside(problem =>
        {
            _isKeepingFiles = false;
            string? error = problem is not null
                ? $"MISCONF This node has {keys} in these slots, and cannot keep its files aside before it removes them: {problem}"
                : before != OwnershipVersion ? "TRYAGAIN The slot map or this node's role has changed meanwhile. No key was removed"
                : null;
            if (error is null)
            {
                server.Log(3, $"Removing {keys} of slots that this shard does not own. "
                    + "If they are still needed, take them from the data files that were kept aside");
                foreignKeys.Discard(slots);
            }

            reply(error);
        });
        return null;
    }
}
