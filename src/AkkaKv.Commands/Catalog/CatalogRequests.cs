using AkkaKv.Commands.Sessions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Catalog;

/// <summary>
/// Holds back the requests that depend on the cluster's catalog. A request that changes it waits until the other nodes have the change, and then runs here as
/// on a single server. Requests for data wait while the node may have missed a change.
/// </summary>
public sealed class CatalogRequests
{
    private const CommandFlags DataFlags = CommandFlags.Write | CommandFlags.ReadOnly | CommandFlags.RunsScript;

    private readonly CommandEngine _engine;
    private readonly List<BlockedOnCatalog> _held = [];

    internal CatalogRequests(CommandEngine engine) => (_engine, Values, Libraries) = (engine, new(engine), new(engine));

    /// <summary>The node's side of the catalog; null without a cluster port.</summary>
    public ICatalogHost? Host { get; set; }

    /// <summary>This server's users and settings, in the catalog's form.</summary>
    public CatalogValues Values { get; }

    /// <summary>The catalog's function libraries.</summary>
    public CatalogLibraries Libraries { get; }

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

    /// <summary>
    /// Whether the dispatcher must call <see cref="Holds"/>, or has a <see cref="Resumed"/> request. All other requests pay for this test alone.
    /// </summary>
    internal bool NeedsAttention { get; private set; }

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
    internal bool MayLackUsers => IsUnchecked && Host!.HoldsClients();

    /// <summary>What a waiting request would change if it ran now. Empty if it would fail.</summary>
    public IReadOnlyList<CatalogWrite> Plan(BlockedOnCatalog wait)
    {
        Libraries.CatchUp(_engine.Server.UnixTimeMicroseconds / 1000);
        return CatalogChangePlanner.Plan(_engine, wait.Session, wait.Session.LastCommand!, wait.Request.View);
    }

    /// <summary>Runs a waiting request soon, or answers it with an error.</summary>
    public void Resume(BlockedOnCatalog wait, bool isAgreed, string? error = null)
    {
        (wait.IsAgreed, wait.Error) = (isAgreed, error);
        _engine.Waiting.Resume(wait);
    }

    /// <summary>Runs the requests that have waited for the check of the catalog.</summary>
    public void ReleaseHeld()
    {
        _held.ForEach(_engine.Waiting.Resume);
        _held.Clear();
    }

    internal void Refresh() => NeedsAttention = IsUnchecked || Resumed is not null || Libraries.AreStale;

    /// <summary>Returns the wait of a request that must not run before the catalog is checked; otherwise null.</summary>
    internal BlockedOnCatalog? Holds(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        // A sentinel's PINGs would wait behind its hello, and a router learns at once that this node is no master.
        if (IsUnchecked && session is { Kind: SessionKind.Normal, Import: null } && !(session.IsRouted && _engine.Replication.IsReplica)
            && (row.Has(DataFlags) || row.ChangesCatalog || row.Name == "monitor" || (row.Has(CommandFlags.PubSub) && !session.IsSentinel))
            && Host!.HoldsClients())
        {
            _held.Add(Wait(session, request));
            return _held[^1];
        }

        Libraries.CatchUp(nowMs);
        return null;
    }

    /// <summary>Submits the change that a request makes. Returns its wait, or null if it makes none.</summary>
    internal BlockedOnCatalog? Submit(ClientSession session, CommandRow row, in RequestArguments request)
    {
        if (!IsOn || session is not { Kind: SessionKind.Normal, Import: null } || CatalogChangePlanner.Plan(_engine, session, row, request).Count == 0)
        {
            return null;
        }

        BlockedOnCatalog wait = Wait(session, request);
        Host!.Submit(wait);
        return wait;
    }

    private static BlockedOnCatalog Wait(ClientSession session, in RequestArguments request) =>
        new(session, new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue };
}
