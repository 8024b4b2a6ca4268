using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>Where the dispatcher hands requests to the cluster's catalog. The subclass knows which commands change which entries.</summary>
public abstract class CatalogGate
{
    private readonly CatalogStatus _catalogStatus;

    internal CatalogGate(CatalogStatus catalogStatus, CatalogValues catalogValues)
    {
        _catalogStatus = catalogStatus;
        Values = catalogValues;
    }

    /// <summary>This server's users and settings, in the catalog's form.</summary>
    public CatalogValues Values { get; }

    /// <summary>Whether the sentinels have yet to confirm that this node has every acknowledged change.</summary>
    public bool IsUnchecked
    {
        get => _catalogStatus.IsUnchecked;
        set
        {
            _catalogStatus.IsUnchecked = value;
            Refresh();
        }
    }

    /// <inheritdoc cref="CatalogStatus.Host"/>
    public ICatalogHost? Host { get => _catalogStatus.Host; set => _catalogStatus.Host = value; }

    /// <inheritdoc cref="CatalogStatus.IsOn"/>
    public bool IsOn { get => _catalogStatus.IsOn; set => _catalogStatus.IsOn = value; }

    /// <inheritdoc cref="CatalogStatus.IsMasterWithSlots"/>
    public bool IsMasterWithSlots => _catalogStatus.IsMasterWithSlots;

    /// <inheritdoc cref="CatalogStatus.AwaitsUsers"/>
    internal bool AwaitsUsers => _catalogStatus.AwaitsUsers;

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

    /// <summary>Whether the request that is being dispatched has <see cref="BlockedOnCatalog.RunsFirst"/>.</summary>
    internal bool IsRunningFirst { get; private protected set; }

    /// <summary>Whether a refused login may be one that the catalog allows.</summary>
    internal bool MayLackUsers => AwaitsUsers || (IsUnchecked && Host!.HoldsClients());

    /// <summary>The error for clients while the node waits for the cluster's settings. Clients treat it like LOADING at any start.</summary>
    internal static ReadOnlySpan<byte> LacksUsers => "LOADING This node does not have the users and settings of its cluster yet"u8;

    /// <summary>Recomputes <see cref="NeedsAttention"/>.</summary>
    internal abstract void Refresh();

    /// <summary>Holds a request until the catalog is checked, or ends one whose change of the catalog is decided. Returns null for any other.</summary>
    internal abstract ExecutionResult? Dispatch(ClientSession session, CommandRow row, in RequestArguments request, long nowMs);

    /// <summary>Submits the change that a request makes. Returns its wait, or null if it makes none.</summary>
    internal abstract BlockedOnCatalog? Submit(ClientSession session, CommandRow row, in RequestArguments request);
}
