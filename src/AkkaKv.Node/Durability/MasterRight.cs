using AkkaKv.Commands;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;

namespace AkkaKv.Node.Durability;

/// <summary>
/// By what right this node serves clients as a master: its lease from the sentinels, and in a shard with a quorum the certainty that it has everything. Tells the engine what follows from it. Used on the
/// keyspace's turn.
/// </summary>
/// <param name="fence">The lease; null: the node needs none.</param>
/// <param name="quorum">The node's part in the quorum of its shard.</param>
/// <param name="engine">The engine that serves the clients.</param>
/// <param name="dropReplicas">See <see cref="ShardQuorum.Look"/>.</param>
internal sealed class MasterRight(Fence? fence, ShardQuorum quorum, Func<CommandEngine> engine, Action dropReplicas)
{
    private WriteRight _right;
    private bool _hasChanged;

    /// <summary>Whether writes are executed.</summary>
    public bool IsGranted => _right == WriteRight.Granted;

    /// <summary>Whether writes are refused.</summary>
    public bool IsRefused => _right == WriteRight.Refused;

    /// <summary>The node has become a master, or a replica: what was granted before is void.</summary>
    public void RoleChanged(bool isMaster)
    {
        quorum.RoleChanged(isMaster);
        fence?.Change(engine().Server.Facts.RunId, isMaster, quorum.NextEpoch);
    }

    /// <summary>This node writes no more: whoever comes after it need not wait for the end of its lease.</summary>
    public void GiveBack() => fence?.Change(engine().Server.Facts.RunId, isMaster: false, epoch: 0);

    /// <summary>A turn begins: looks at the clock. A process that stood still learns here that its lease is over.</summary>
    /// <param name="isReplica">What the node is.</param>
    /// <param name="isReady">Whether it has its data, and is known to be the master.</param>
    public void Look(bool isReplica, bool isReady)
    {
        if (fence is null)
            return;
        var right = isReplica ? WriteRight.Granted : quorum.Look(fence.Look(), isReady, dropReplicas);
        if (quorum.IsOn)
            ShowQuorum(fence, right, isReplica);
        if (right == _right)
            return;
        _right = right;
        _hasChanged = true;
        engine().Pause.AwaitsLease = right == WriteRight.Awaited;
    }

    /// <summary>Whether the right has changed since this was asked last.</summary>
    public bool TakeChange()
    {
        var hasChanged = _hasChanged;
        _hasChanged = false;
        return hasChanged;
    }

    /// <summary>With a quorum clients read by the lease as well, and a majority must be there for them to write.</summary>
    private void ShowQuorum(Fence lease, WriteRight right, bool isReplica)
    {
        var access = engine().Shard;
        access.ReadsWait = right == WriteRight.Awaited;
        access.Refusal = right != WriteRight.Refused ? null : lease.Holds() ? quorum.Refusal : ShardAccess.NoLease;
        access.WriteRefusal = !isReplica && quorum.LacksMajority ? ShardAccess.NoMajority : null;
    }
}
