using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// Saves a copy of this node's data before a full resynchronisation overwrites them, unless the master is proven to have all of that data. Used only inside the
/// keyspace actor.
/// </summary>
/// <param name="quorum">This node's membership in the write quorum of its shard.</param>
/// <param name="history">The node's replication history.</param>
/// <param name="keepAside">
/// Saves a backup copy of the node's data; its argument is the reason for the backup. Calls back with an error message, or null on success.
/// </param>
internal sealed class BackupBeforeResyncPolicy(ShardQuorum quorum, ReplicationHistory history, Action<string, Action<string?>> keepAside)
{
    private (ReplicationId Id, long Offset)? _backedUpPosition;
    private bool _isRunning;

    /// <summary>
    /// Begins a backup copy of this node's data if a full resynchronisation could lose writes. Returns whether the resynchronisation must wait.
    /// </summary>
    /// <param name="masterId">The replication id of the master's snapshot.</param>
    /// <param name="masterEpoch">The master's epoch.</param>
    /// <param name="done">Called when a copy that this call begins has ended, with an error text or null.</param>
    public bool BackUpIfNeeded(ReplicationId masterId, long masterEpoch, Action<string?> done)
    {
        if (_isRunning)
        {
            return true;
        }

        var position = (history.Id, history.Offset);
        if (!quorum.IsOn || position == _backedUpPosition || !quorum.HasKeys
            || !FullSyncOverwriteRules.MayLoseWrites(quorum.MemberState, masterEpoch, masterId == history.Id))
        {
            return false;
        }

        var reason = $"the master of epoch {masterEpoch} replaces them, and may lack writes that this node has (epoch {quorum.MemberState.Epoch}, "
            + $"offset {history.Offset})";
        _isRunning = true;
        keepAside(reason, problem =>
        {
            (_isRunning, _backedUpPosition) = (false, problem is null ? position : null);
            done(problem);
        });
        return true;
    }
}
