using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// Decides whether this master may serve clients, and passes the result to the engine. The master needs a lease from the sentinels and, with a quorum, proof
/// that it has every acknowledged write; its members can then stand in for a lapsed lease. Used only inside the keyspace actor.
/// </summary>
/// <param name="fence">The master's write lease; null if the node needs none.</param>
/// <param name="quorum">This node's membership in the write quorum of its shard.</param>
/// <param name="engine">The engine that serves the clients.</param>
/// <param name="dropReplicas">Disconnects the replicas; see <see cref="ShardQuorum.GetWritePermission"/>.</param>
internal sealed class MasterServingPermission(WriteFence? fence, ShardQuorum quorum, Func<CommandEngine> engine, Action dropReplicas)
{
    private MasterWritePermission _permission;
    private bool _hasChanged;

    /// <summary>Whether the node may execute writes now.</summary>
    public bool IsGranted => _permission == MasterWritePermission.Granted;

    /// <summary>Whether the node refuses writes now.</summary>
    public bool IsRefused => _permission == MasterWritePermission.Refused;

    /// <summary>Called when the node has become a master or a replica. Any write lease that it held before is no longer valid.</summary>
    public void RoleChanged(bool isMaster)
    {
        quorum.RoleChanged(isMaster);
        fence?.BeginTerm(engine().Server.Facts.RunId, isMaster, quorum.NextEpoch);
    }

    /// <summary>Gives up this master's write lease, so that the next master need not wait for it to expire. This node stops accepting writes.</summary>
    public void ReturnLease() => fence?.BeginTerm(engine().Server.Facts.RunId, isMaster: false, epoch: 0);

    /// <summary>Checks the lease before each keyspace message. A process that was paused finds out here that its lease has expired.</summary>
    /// <param name="isReplica">Whether the node is a replica.</param>
    /// <param name="isReady">Whether the node has loaded its data and is known to be the master.</param>
    public void Refresh(bool isReplica, bool isReady)
    {
        if (fence is null)
        {
            return;
        }

        var right = isReplica ? MasterWritePermission.Granted : quorum.GetWritePermission(fence.GetWritePermission(), isReady, dropReplicas);
        engine().Settings.IsPairedAtSentinels = fence.IsPaired;
        if (quorum.IsOn)
        {
            ShowQuorum(fence, right, isReplica);
        }

        if (right == _permission)
        {
            return;
        }

        _permission = right;
        _hasChanged = true;
        engine().Pause.AwaitsLease = right == MasterWritePermission.Awaited;
    }

    /// <summary>Whether the master's permission to write has changed since the last call.</summary>
    public bool TakeChange()
    {
        var hasChanged = _hasChanged;
        _hasChanged = false;
        return hasChanged;
    }

    /// <summary>
    /// Tells the command engine whether it may serve requests in a shard with a quorum. In such a shard, reads also need the master's lease, and writes need a
    /// majority of the quorum members to be connected.
    /// </summary>
    private void ShowQuorum(WriteFence lease, MasterWritePermission right, bool isReplica)
    {
        var access = engine().Shard;
        access.ReadsWait = right == MasterWritePermission.Awaited;
        access.Refusal = right != MasterWritePermission.Refused ? null : lease.Holds() ? quorum.Refusal : QuorumAccessState.NoLease;
        access.WriteRefusal = !isReplica && quorum.LacksMajority ? QuorumAccessState.NoMajority : null;
    }
}
