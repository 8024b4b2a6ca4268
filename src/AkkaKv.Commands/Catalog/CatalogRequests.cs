using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Catalog;

/// <summary>
/// Holds back the requests that depend on the cluster's catalog. A request that changes it waits until the other nodes have the change, and then runs here as
/// on a single server. Requests for data wait while the node may have missed a change.
/// </summary>
/// <remarks>
/// <para>The catalog (<c>ClusterCatalog</c>) is a second value that the sentinels agree on, by the same <c>RegisterConsensus</c> as the slot map. Its messages
/// and files are defined in <c>catalog.proto</c>. A change travels and is stored as its difference from the previous version.</para>
/// <list type="number">
/// <item>The router sends the request to one master. This class holds it back, and <c>CatalogChangePlanner</c> works out which entries it would write.</item>
/// <item><c>CatalogChangeQueue</c> checks that a majority of the sentinels answers, and asks one of them for the version after the master's own.</item>
/// <item><c>SentinelCatalog</c> proposes the version. The sentinels send a chosen one to the data nodes that it hears (<c>CatalogFollowers</c>).</item>
/// <item>Each node stores it and applies it (<c>LocalCatalog</c>), unless <c>CatalogPrecedence</c> finds a later value in the node's own files. Functions and
/// search indexes are written by the masters and reach the replicas in the stream (<c>CatalogLibraries</c>, <c>CatalogIndexes</c>).</item>
/// <item>When the nodes have reported the version, the sentinel acknowledges it. The request then runs at its master as on a single server, which gives the
/// reply.</item>
/// </list>
/// <para>A script, and a transaction that also writes keys, take the opposite order: see <see cref="PendingCatalogWrites"/>.</para>
/// <para>After a start or a promotion, <c>DataNodeCatalog</c> holds clients until a <c>CatalogCheck</c> shows that the node has missed nothing. With shards, a
/// node without a copy refuses them (<c>ClusterState.AwaitsUsers</c>). A cluster without shards may have no catalog. Its changes travel as commands
/// in the replication stream (<c>ShardWideUsersAndConfig</c>), and <c>CatalogImport</c> moves them into a later catalog. The settings of one shard
/// always travel in its stream (<c>ShardSettings</c>).</para>
/// </remarks>
public sealed class CatalogRequests : CatalogGate
{
    private const CommandFlags DataFlags = CommandFlags.Write | CommandFlags.ReadOnly | CommandFlags.RunsScript;

    private readonly CommandEngine _engine;
    private readonly List<BlockedOnCatalog> _held = [];

    internal CatalogRequests(CommandEngine engine, CatalogStatus status, CatalogValues values)
        : base(status, values)
    {
        (_engine, Libraries, Indexes, Collector) = (engine, new(engine), new(engine), new(engine));
        engine.PendingWrites.Closed += Libraries.OnPendingClosed;
        engine.PendingWrites.Closed += Indexes.OnPendingClosed;
    }

    /// <summary>The catalog's function libraries.</summary>
    public CatalogLibraries Libraries { get; }

    /// <summary>The catalog's search indexes and aliases.</summary>
    public CatalogIndexes Indexes { get; }

    internal PendingWriteCollector Collector { get; }

    private bool IsStale => Libraries.AreStale || Indexes.AreStale || _engine.Placement.IsStale;

    /// <summary>Records an entry whose key <see cref="CatalogKey.IsOnlyInCatalog"/>. <see cref="CatchUp"/> writes those that masters write.</summary>
    public void Set(CatalogWrite entry)
    {
        switch (entry.Key.Kind)
        {
            case CatalogKind.Library:
                Libraries.Set(entry);
                break;
            case CatalogKind.Index:
                Indexes.Set(entry);
                break;
            case CatalogKind.StandbyRole:
                _engine.Settings.Role = StandbyRole.Parse(entry.Value) ?? StandbyRole.None;
                if (_engine.Settings.Role.IsReadOnly)
                {
                    _engine.Closing.RefuseBlockedWriters(StandbyWriteRule.IsStandby);
                }

                break;
            default:
                _engine.Placement.Agreed = PlacementChange.Read(entry.Value);
                Refresh();
                break;
        }
    }

    /// <summary>Notices libraries and indexes that may differ from the catalog's. Call it several times a second, and at a promotion.</summary>
    public void Review(bool isPromoted = false)
    {
        Libraries.Review(isPromoted);
        Indexes.Review(isPromoted);
    }

    /// <summary>Whether this node may write to the replication stream without a client's request.</summary>
    public bool MayWrite(long nowMs) =>
        _engine.Authority.MaySendToReplicas && _engine.Authority.ExpiresKeys(nowMs) && _engine.Shard is { Refusal: null, WriteRefusal: null };

    /// <summary>Changes the libraries, indexes and placement rules that differ from the catalog's, if the node may write.</summary>
    public void CatchUp(long nowMs)
    {
        if (!IsStale || !MayWrite(nowMs))
        {
            return;
        }

        if (Libraries.AreStale)
        {
            Libraries.CatchUp();
        }

        Indexes.CatchUp(nowMs);
        _engine.Placement.CatchUp(nowMs);
        _engine.Effects.Flush();
    }

    /// <summary>What a waiting request would change if it ran now. Empty if it would fail.</summary>
    public IReadOnlyList<CatalogWrite> Plan(BlockedOnCatalog wait)
    {
        CatchUp(_engine.Server.UnixTimeMicroseconds / 1000);
        List<CatalogWrite> planned = CatalogChangePlanner.Plan(_engine, wait.Session, wait.Session.LastCommand!, wait.Request.View);
        wait.PlannedKeys = [.. planned.Select(write => write.Key)];
        return planned;
    }

    /// <summary>Runs a waiting request soon, or answers it with an error.</summary>
    public void Resume(BlockedOnCatalog wait, bool isAgreed, string? error = null)
    {
        (wait.IsAgreed, wait.Error) = (isAgreed, error);
        _engine.Waiting.Resume(wait);
    }

    /// <summary>Runs a waiting request soon if it is a transaction whose change the sentinels get afterwards. Returns whether it is one.</summary>
    public bool TryRunFirst(BlockedOnCatalog wait)
    {
        wait.RunsFirst = Collector.RunsFirst(wait);
        if (wait.RunsFirst)
        {
            _engine.Waiting.Resume(wait);
        }

        return wait.RunsFirst;
    }

    /// <summary>Runs the requests that have waited for the check of the catalog.</summary>
    public void ReleaseHeld()
    {
        _held.ForEach(_engine.Waiting.Resume);
        _held.Clear();
    }

    internal override void Refresh()
    {
        NeedsAttention = IsUnchecked || Resumed is not null || IsStale;
        _engine.Settings.IsCatalogUnchecked = IsUnchecked;
    }

    /// <summary>Sends a write of <see cref="CatchUp"/> to the replicas and the append-only file.</summary>
    internal void Propagate(int database, byte[][] request)
    {
        _engine.Effects.CountChanges(1);
        _engine.Effects.PropagateRemoval(database, request.Length);
        Array.ForEach(request, argument => _engine.Effects.PropagateArgument(argument));
    }

    internal override ExecutionResult? Dispatch(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        if (Resumed is not { } decided)
        {
            return Holds(session, row, request, nowMs) is { } wait ? _engine.Waiting.Postpone(session, wait)
                : !NeedsMissingLibrary(session, row, request) ? null
                : _engine.Pause.IsActive(nowMs)
                    ? _engine.Waiting.Postpone(session, new BlockedByPause(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue })
                    : _engine.Dispatcher.Rejections.Reject(
                        session, row, "TRYAGAIN This master has not taken a change of a library yet; nothing was executed"u8);
        }

        (Resumed, IsRunningFirst) = (null, decided.RunsFirst);
        try
        {
            if (IsRunningFirst)
            {
                // Nothing has changed yet, so the transaction may be refused or wait like any other.
                return _engine.Dispatcher.Dispatch(session, request, nowMs);
            }

            var runner = new DecidedRequestRunner(_engine, _engine.Dispatcher);
            return decided.Error is { } error ? runner.Fail(session, row, error) : runner.ExecuteAgreed(decided, row, request, nowMs);
        }
        finally
        {
            IsRunningFirst = false;
            Collector.EndTransaction();
            if (decided.IsAgreed || decided.RunsFirst)
            {
                Host!.Ended(decided);
            }
        }
    }

    private bool UsesMissingLibrary(CommandRow row, in RequestArguments request) =>
        row.FullName is "fcall" or "fcall_ro" ? Libraries.Lags(request[1]) : row.FullName is "function|list" or "function|dump" && Libraries.Lags([]);

    /// <summary>A master that may read but not write cannot take a changed library, and must not serve the former one.</summary>
    private bool NeedsMissingLibrary(ClientSession session, CommandRow row, in RequestArguments request) =>
        Libraries.AreStale && session is { Kind: SessionKind.Normal, Import: null } && _engine.Shard.Refusal is null
        && (session.Transaction is { } transaction
            ? row == KnownCommands.Exec && transaction.Commands.Any(queued => UsesMissingLibrary(queued.Row, queued.Arguments.View))
            : UsesMissingLibrary(row, request));

    /// <summary>Returns the wait of a request that must not run before the catalog is checked; otherwise null.</summary>
    private BlockedOnCatalog? Holds(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        // A sentinel's PINGs would wait behind its hello, and a router learns at once that this node is no master.
        if (IsUnchecked && session is { Kind: SessionKind.Normal, Import: null } && !(session.IsRouted && _engine.Replication.IsReplica)
            && (row.Has(DataFlags) || row.ChangesCatalog || row.Name == "monitor" || (row.Has(CommandFlags.PubSub) && !session.IsSentinel))
            && Host!.HoldsClients())
        {
            _held.Add(Wait(session, request));
            return _held[^1];
        }

        CatchUp(nowMs);
        return null;
    }

    internal override BlockedOnCatalog? Submit(ClientSession session, CommandRow row, in RequestArguments request)
    {
        if (session is not { Kind: SessionKind.Normal, Import: null } || Host is not { TakesChanges: true }
            || CatalogChangePlanner.Plan(_engine, session, row, request) is not [_, ..] planned)
        {
            return null;
        }

        BlockedOnCatalog wait = Wait(session, request);
        if (!IsRunningFirst)
        {
            Host.Submit(wait);
            return wait;
        }

        if (Collector.BeginTransaction(planned) is not { } refusal)
        {
            return null;
        }

        Resume(wait, isAgreed: false, refusal);
        return wait;
    }

    private static BlockedOnCatalog Wait(ClientSession session, in RequestArguments request) =>
        new(session, new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue };
}
