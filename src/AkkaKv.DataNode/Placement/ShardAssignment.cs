using AkkaKv.Cluster;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.Placement;

/// <summary>Carries out a data node's assignment to a shard, or its release from one.</summary>
/// <param name="settings">The data node's settings.</param>
/// <param name="departure">Shows whether the node is stopping; a stopping node accepts no assignment from the sentinels.</param>
/// <param name="keyspace">
/// The keyspace actor's mailbox. Only the keyspace can confirm that leaving the shard loses no data, because a slot import may be in progress.
/// </param>
/// <param name="claims">The shards of the machine's copies.</param>
/// <param name="turns">Schedules timers that run inside the owning actor.</param>
/// <param name="changed">Called when the node's shard assignment has changed, to restart the data node with the new one.</param>
internal sealed class ShardAssignment(
    NodeSettings settings, LeavePermissionRequester departure, IMailbox keyspace, ShardClaims claims, IActorWorkScheduler turns,
    Action<ShardAssignmentChange> changed)
{
    /// <summary>The delay before a data node restarts with a manually chosen shard assignment, so that the operator first gets the command's reply.</summary>
    private static readonly TimeSpan ReplyTime = TimeSpan.FromMilliseconds(200);

    private ShardAssignmentNotice? _assignment;
    private bool _isByOperator;

    /// <summary>Handles a sentinel's notice that gives a spare node a shard, or releases a node from its shard.</summary>
    public void OnNotice(ShardAssignmentNotice told)
    {
        if (!departure.IsWaiting && _assignment is null && (told.ShardName.Length > 0) == settings.IsSpare
            && (!settings.IsSpare || claims.TryClaim(settings.Gateway.Copy, told.ShardName)))
        {
            Take(told, isWanted: false);
        }
    }

    /// <summary>Handles an operator's command that assigns the node to a shard or releases it.</summary>
    public void OnManualAssignment(ManualShardAssignment chosen) =>
        turns.StartTimer(nameof(ShardAssignment), ReplyTime, () => Take(chosen.Assignment, isWanted: true));

    /// <summary>Handles the keyspace's answer to <see cref="ReleaseShardAssignment"/>.</summary>
    public void OnReleased(ReleaseAssignmentResult answer)
    {
        if (answer.IsDone && departure.IsWaiting)
        {
            departure.End(NodeStopDecision.GoAndRelease);
        }
        else if (answer.IsDone && _assignment is { } told)
        {
            Change(told, answer.HasRedundantFiles);
        }
        else
        {
            _assignment = null;
        }
    }

    private void Take(ShardAssignmentNotice told, bool isWanted)
    {
        if (_assignment is not null)
        {
            return;
        }

        (_assignment, _isByOperator) = (told, isWanted);
        if (settings.IsSpare)
        {
            Change(told, hasRedundantFiles: false);
        }
        else
        {
            keyspace.Post(new ReleaseShardAssignment(isWanted, told is { ShardName: "", Nodes: [var master, ..] } ? master : null) { Holders = told.Nodes });
        }
    }

    private void Change(ShardAssignmentNotice told, bool hasRedundantFiles) =>
        changed(new ShardAssignmentChange(told.ShardName.Length == 0 ? null : new DeclaredShard(told.ShardName, [.. told.Nodes.Select(node => node.Address)]))
        {
            // A node that votes in failovers stays in the cluster, because its sentinel is still needed.
            LeavesCluster = _isByOperator && told.ShardName.Length == 0 && settings.Membership is { IsVoter: false },
            HasRedundantFiles = hasRedundantFiles,
        });
}
