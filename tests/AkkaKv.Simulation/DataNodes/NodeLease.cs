using AkkaKv.Sentinel;

namespace AkkaKv.Simulation.DataNodes;

/// <summary>Hosts a node's <see cref="WriteLease"/>: one for each time that it is a master.</summary>
internal sealed class NodeLease(World world, DataNode node)
{
    private WriteLease? _lease;
    private int _term;

    /// <summary>Whether a master may write now, by its own clock.</summary>
    public bool IsHeld => world.Sabotage == Sabotage.MasterForgetsItsLease || (_lease is { } lease && node.MonotonicNow < lease.HeldUntil);

    /// <summary>The master needs a lease of at least this epoch.</summary>
    public void AskForEpoch(long epoch)
    {
        if (_lease?.Epoch < epoch)
            RoleChanged(epoch);
    }

    /// <summary>The node starts, or its role has changed.</summary>
    public void RoleChanged(long epochMin = 0)
    {
        if (!world.Options.Fencing)
            return;
        if (_lease is { } former)
            world.TellSentinels(node, former.Return());
        _lease = null;
        _term++;
        if (!node.IsMaster)
            return;
        _lease = new WriteLease("mymaster", node.RunId, _term, node.Address, node.MonotonicNow, node.Quorum is { } quorum ? Math.Max(epochMin, quorum.Standing.Epoch + 1) : 0) { IsDirect = true };
        Ask(_lease);
    }

    /// <summary>A sentinel has answered.</summary>
    public void OnGrant(LeaseGrant grant)
    {
        _lease?.OnGrant(grant, node.MonotonicNow);
        if (!IsHeld)
            return;
        world.Checks.Writers.MayWrite(world, node);
        world.Checks.Handovers.MayWrite(node);
        if (_lease is { } lease)
            node.Quorum?.LeaseChanged(lease);
    }

    private void Ask(WriteLease lease)
    {
        // A timer of an earlier term.
        if (lease != _lease)
            return;
        if (lease.Ask(node.MonotonicNow) is { } request)
            world.TellSentinels(node, request);
        node.After(Math.Max(1, lease.NextDeadline - node.MonotonicNow), () => Ask(lease));
    }
}
