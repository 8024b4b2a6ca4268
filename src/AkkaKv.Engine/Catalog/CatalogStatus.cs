using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Catalog;

/// <summary>Whether this node uses the cluster's catalog, and whether it still waits for it.</summary>
internal sealed class CatalogStatus(IServerControl server, IReplicationControl replication, ShardScope scope)
{
    /// <summary>The node's side of the catalog; null without a cluster port.</summary>
    public ICatalogHost? Host { get; set; }

    /// <summary>Whether the cluster has the feature level of the catalog.</summary>
    public bool IsOn { get; set; }

    /// <summary>Whether the sentinels have yet to confirm that this node has every acknowledged change.</summary>
    public bool IsUnchecked { get; set; }

    /// <summary>Whether the cluster has a catalog, of which this node may have missed a change.</summary>
    public bool MayLackChanges => IsOn && IsUnchecked;

    /// <inheritdoc cref="ICatalogHost.HoldsClients"/>
    public bool HoldsClients => IsUnchecked && Host!.HoldsClients();

    /// <summary>Whether routers send changes to this node. It never waits for the users, because it may be the only such node.</summary>
    public bool IsMasterWithSlots => !replication.IsReplica && server.Loading is null
        && scope.Cluster is { View.Map: { } map } cluster && map.RangesOf(cluster.ShardName).Count > 0;

    /// <inheritdoc cref="Cluster.ClusterState.AwaitsUsers"/>
    public bool AwaitsUsers => scope.Cluster is { AwaitsUsers: true } && !IsMasterWithSlots;

    /// <summary>
    /// Whether a node that awaits the users must refuse a command. It serves what sets up a cluster, and reads as long as it has nothing but its own files.
    /// A replica answers a router with READONLY instead, which makes it ask the master.
    /// </summary>
    public bool NeedsUsers(ClientSession session, CommandRow row, CommandFlags flags) =>
        AwaitsUsers && !(session.IsRouted && replication.IsReplica && !row.Has(CommandFlags.SubscribedContext))
        && ((flags & (CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.PubSub | CommandFlags.RunsScript)) != 0
            || ((flags & CommandFlags.ReadOnly) != 0 && (scope.Cluster!.IsKnown || replication is { IsReplica: true, IsMasterLinkUp: true }))
            || (row.FullName is "acl|setuser" or "acl|deluser" or "config|set" or "ft.config|set" or "monitor"
                && (session.IsRouted || !ProtectedFeatureAccess.Local.Allows(session))));
}
