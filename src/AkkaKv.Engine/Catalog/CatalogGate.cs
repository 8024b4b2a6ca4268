using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>Where the dispatcher hands requests to the cluster's catalog. The subclass knows which commands change which entries.</summary>
public abstract class CatalogGate(CommandEngine engine)
{
    /// <summary>The node's side of the catalog; null without a cluster port.</summary>
    public ICatalogHost? Host { get; set; }

    /// <summary>This server's users and settings, in the catalog's form.</summary>
    public CatalogValues Values { get; } = new(engine);

    /// <summary>Whether the cluster has the feature level of the catalog.</summary>
    public bool IsOn { get; set; }

    /// <summary>Whether the sentinels have yet to confirm that this node has every acknowledged change.</summary>
    public bool IsUnchecked
    {
        get;
        set
        {
            field = value;
            Refresh();
        }
    }

    /// <summary>Whether routers send changes to this node. It never waits for the users, because it may be the only such node.</summary>
    public bool IsMasterWithSlots => !engine.Replication.IsReplica && engine.Server.Loading is null
        && engine.Cluster is { View.Map: { } map } cluster && map.RangesOf(cluster.ShardName).Count > 0;

    /// <inheritdoc cref="Cluster.ClusterState.AwaitsUsers"/>
    internal bool AwaitsUsers => engine.Cluster is { AwaitsUsers: true } && !IsMasterWithSlots;

    /// <summary>Whether the dispatcher must call <see cref="Dispatch"/>. All other requests pay for this test alone.</summary>
    internal bool NeedsAttention { get; private protected set; }

    /// <summary>The request that is being resumed; otherwise null.</summary>
    internal BlockedOnCatalog? Resumed
    {
        get;
        set
        {
            field = value;
            Refresh();
        }
    }

    /// <summary>Whether a refused login may be one that the catalog allows.</summary>
    internal bool MayLackUsers => AwaitsUsers || (IsUnchecked && Host!.HoldsClients());

    /// <summary>The error for clients while the node waits for the cluster's settings. Clients treat it like LOADING at any start.</summary>
    internal static ReadOnlySpan<byte> LacksUsers => "LOADING This node does not have the users and settings of its cluster yet"u8;

    /// <summary>
    /// Whether a node that awaits the users must refuse a command. It serves what sets up a cluster, and reads as long as it has nothing but its own files.
    /// A replica answers a router with READONLY instead, which makes it ask the master.
    /// </summary>
    internal bool NeedsUsers(ClientSession session, CommandRow row, CommandFlags flags) =>
        AwaitsUsers && !(session.IsRouted && engine.Replication.IsReplica && !row.Has(CommandFlags.SubscribedContext))
        && ((flags & (CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.PubSub | CommandFlags.RunsScript)) != 0
            || ((flags & CommandFlags.ReadOnly) != 0 && (engine.Cluster!.IsKnown || engine.Replication is { IsReplica: true, IsMasterLinkUp: true }))
            || (row.FullName is "acl|setuser" or "acl|deluser" or "config|set" or "ft.config|set" or "monitor"
                && (session.IsRouted || !ProtectedFeatureAccess.Local.Allows(session))));

    /// <summary>Recomputes <see cref="NeedsAttention"/>.</summary>
    internal abstract void Refresh();

    /// <summary>Holds a request until the catalog is checked, or ends one whose change of the catalog is decided. Returns null for any other.</summary>
    internal abstract ExecutionResult? Dispatch(RequestDispatcher dispatcher, ClientSession session, CommandRow row, in RequestArguments request, long nowMs);

    /// <summary>Submits the change that a request makes. Returns its wait, or null if it makes none.</summary>
    internal abstract BlockedOnCatalog? Submit(ClientSession session, CommandRow row, in RequestArguments request);
}
