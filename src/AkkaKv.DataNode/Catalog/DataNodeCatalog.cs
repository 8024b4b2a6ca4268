using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Commands;
using AkkaKv.Commands.Catalog;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Saving;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Catalog;

/// <summary>
/// Connects a data node's engine with the cluster's catalog. After its start and after a promotion, the node serves only when a <see cref="CatalogCheck"/> has
/// shown that it has missed no change, or when the sentinels have not answered in time.
/// </summary>
/// <remarks>
/// If a starting node learns that it has missed a user's revocation, it disconnects that user, and takes back and logs what the user has changed in its users
/// and settings. Changes that the user has saved stay in the node's files until these are saved again.
/// </remarks>
internal sealed class DataNodeCatalog : ICatalogHost
{
    /// <summary>How long clients wait for a check. A node that reaches no sentinels then serves with what it has.</summary>
    private const long HoldMaxMs = 2_000;

    /// <summary>How much longer requests wait for a catalog that the sentinels are about to create or to recover.</summary>
    private const long FormingMs = 5_000;

    private const long AskAgainAfterMs = 250;
    private const long RetryEveryMs = 1_000;

    private readonly DataNodeContext _context;
    private readonly CommandEngine _engine;
    private readonly WriteFence? _fence;
    private readonly LocalCatalog _local;
    private readonly CatalogChangeQueue _changes;
    private readonly CatalogImport _import;
    private readonly UnagreedIndexes _indexes;
    private readonly PendingWriteProposal _pending;
    private readonly PlacementProposal _placement;
    private readonly Func<CatalogCheck> _getCheck;
    private readonly CatalogResendPacer _recalls = new();
    private CatalogCheck _check = new(0);
    private CatalogReport? _reported;
    private string _clusterId;
    private long _reportedAt;
    private long _retryAt;
    private long _holdsUntil;
    private bool _hasHeldForLease;
    private bool? _isLevelDue;

    /// <summary>
    /// Whether the check must be repeated when the node gets its slots. Sentinels that have lost their disks know of no catalog until the other shards have
    /// reported, and they name no slots before that.
    /// </summary>
    private bool _checksWithSlots;

    /// <summary>Whether the actor that passes reports on to the sentinels has started.</summary>
    private bool _hasJoined;

    /// <summary>Applies the stored catalog. The engine must have the values of the node's own files, and no clients yet.</summary>
    public DataNodeCatalog(DataNodeContext context, CommandEngine engine, DiskQueue queue, WriteFence? fence, ShardQuorum quorum)
    {
        (_context, _engine, _fence) = (context, engine, fence);
        var record = ReadClusterRecord(context);
        _clusterId = record.ClusterId;
        _local = new LocalCatalog(context, engine, queue, _clusterId, Advance);
        _changes = new CatalogChangeQueue(_local, context.Machine.Random, Send, BeginCheck);
        _import = new CatalogImport(context, engine, _local);
        _indexes = new UnagreedIndexes(context, engine);
        _pending = new PendingWriteProposal(context, engine, _local, _changes, () => _clusterId, Advance);
        _placement = new PlacementProposal(context, engine, quorum);
        _getCheck = () => _check;
        engine.Catalog.Host = this;
        engine.Catalog.IsOn = record.FeatureLevel >= FeatureLevels.Catalog || _local.Current is not null;
        _local.Apply();
        _checksWithSlots = _local.Current is null && engine.Cluster is { AwaitsUsers: true };
        Recheck();
    }

    /// <inheritdoc/>
    public bool IsIsolated => !_engine.Replication.IsReplica && _fence?.Holds() == false;

    /// <inheritdoc/>
    /// <remarks>
    /// Shards have no other way to agree on a change. A router can learn the master from a sentinel that this node has met only on its client port so far.
    /// </remarks>
    public bool TakesChanges => Requests.IsOn || _engine.Cluster is not null || (_isLevelDue ?? (_clusterId == ClusterIds.Pending
        && _engine.Sessions.All.Any(session => SentinelIdentity.ClusterIdOf(session.Name) == ClusterIds.Pending)));

    /// <inheritdoc/>
    public IPendingWriteHost PendingWrites => _pending;

    private long Version => _local.Current?.Version ?? 0;

    private CatalogRequests Requests => _engine.Catalog;

    private long Now => _context.MonotonicMs;

    /// <summary>Handles a sentinel's message.</summary>
    public void Handle(CatalogEnvelope message)
    {
        if (message.Chosen is { } chosen)
        {
            Receive(chosen);
        }
        else if (message.CheckReply is { } reply)
        {
            _check.Record(reply);
        }
        else if (message.HasAcknowledged)
        {
            _changes.OnAcknowledged(message.Acknowledged, Now);
        }
        else if (message.Recall && _local.Current is { } catalog && _recalls.MaySend(Now))
        {
            var recalled = CatalogEncoding.Encode(catalog);
            _recalls.OnSent(recalled, recalled.Version, Now);
            Send(new CatalogEnvelope { Recalled = recalled });
        }

        Advance();
    }

    /// <summary>Handles the node's cluster id and feature level, which also arrive whenever the node has joined or rejoined the cluster.</summary>
    public void OnClusterRecord(ClusterRecordUpdate update)
    {
        if (_local.Current is { } catalog && ClusterIds.Conflict(catalog.ClusterId, update.ClusterId))
        {
            _local.Discard();
        }

        Requests.IsOn |= update.FeatureLevel >= FeatureLevels.Catalog;
        if (Requests.IsUnchecked && (!_hasJoined || _clusterId != update.ClusterId))
        {
            _holdsUntil = Now + HoldMaxMs;
        }

        (_clusterId, _isLevelDue, _reported, _hasJoined) = (update.ClusterId, update.IsLevelDue, null, true);
        _engine.CrossShard.IsLevelDue = _isLevelDue == true;
        Advance();
    }

    /// <summary>Called when the node has loaded its data files.</summary>
    public void OnLoaded() => _local.IsLoaded = true;

    /// <summary>Called when the node has become a master. As a replica it may have been out of the sentinels' reach.</summary>
    public void OnPromoted()
    {
        if (Requests.IsOn)
        {
            Recheck();
            Requests.Review(isPromoted: true);
            _pending.CompareWithCatalog();
        }
    }

    /// <summary>Called before the node's settings or users are written to its own files.</summary>
    public void OnSaving(bool areUsers) => _local.OnSaving(areUsers);

    /// <summary>Called several times a second.</summary>
    public void Cron()
    {
        if (Now >= _retryAt && _changes.HeldVersion is null)
        {
            _retryAt = Now + RetryEveryMs;
            _local.Apply(retries: true);
            _local.StoreAgain();
        }

        if ((_changes.AwaitsCheck || (Requests.IsUnchecked && HoldsClients())) && Now - _reportedAt >= AskAgainAfterMs)
        {
            _reported = null;
        }

        Advance();
    }

    /// <inheritdoc/>
    public bool HoldsClients()
    {
        CheckWithSlots();

        // A lease shows that a majority of the sentinels is within reach again.
        if (!_hasHeldForLease && Requests.IsOn && !_engine.Replication.IsReplica && _fence?.Holds() == true)
        {
            (_hasHeldForLease, _holdsUntil) = (true, Now + HoldMaxMs);
        }

        return Now < _holdsUntil + (_local.Current is null && _check.HasFoundCatalog ? FormingMs : 0);
    }

    /// <inheritdoc/>
    public void Submit(BlockedOnCatalog request)
    {
        TakeImports();
        _changes.Add(new ClientChange(this, request), Requests.IsOn ? Now : Now + FormingMs);
        _context.Later(0, Advance);
    }

    /// <inheritdoc/>
    public void Ended(BlockedOnCatalog request)
    {
        _changes.OnEnded();
        _local.Apply();
        _context.Later(0, Advance);
    }

    /// <inheritdoc/>
    public void ChangedLocally(CatalogKey key) => _local.ChangedLocally(key);

    /// <inheritdoc/>
    public void Undo(CatalogKey key, string author) => _local.Undo(key, author);

    /// <inheritdoc/>
    public string? FindAgreed(CatalogKey key) => _local.Find(key)?.Value;

    /// <inheritdoc/>
    public CatalogWrite? FindShared(CatalogKey key) => _local.FindShared(key);

    /// <inheritdoc/>
    public void Reapply(CatalogKey key)
    {
        _local.Reapply(key);
        ApplyUnlessHeld();
    }

    /// <inheritdoc/>
    public IEnumerable<CatalogWrite> OverrideUsers(IReadOnlyDictionary<CatalogKey, string> loaded) => _local.OverrideUsers(loaded);

    private static ClusterRecord ReadClusterRecord(DataNodeContext context)
    {
        try
        {
            return new ClusterRecordFile(context.Machine.Disk, context.Settings.StateDirectory).Read(context.Settings.Membership);
        }
        catch (NodeStartException)
        {
            // The node's actor meets the same error, and stops the start.
            return ClusterRecord.Blank;
        }
    }

    private void Receive(EncodedCatalog encoded)
    {
        if (ClusterIds.Conflict(encoded.ClusterId, _clusterId) || encoded.Version < Version
            || CatalogEncoding.Decode(encoded, _local.Current) is not { } catalog || catalog.Id == _local.Current?.Id)
        {
            return;
        }

        Requests.IsOn = true;
        _import.Take();
        _changes.OnCatalog(catalog, Now);
        _local.Receive(catalog, _import);
    }

    private void Recheck()
    {
        (Requests.IsUnchecked, _hasHeldForLease, _holdsUntil) = (true, false, Now + HoldMaxMs);
        BeginCheck();
    }

    private void CheckWithSlots()
    {
        if (_checksWithSlots && (Requests.IsMasterWithSlots || (!Requests.IsOn && _engine.Cluster!.IsKnown)))
        {
            _checksWithSlots = false;
            Recheck();
        }
    }

    private void BeginCheck()
    {
        _check = new CatalogCheck(_context.Machine.Random.NextUInt64() | 1);
        Report();
    }

    private void ApplyUnlessHeld()
    {
        if (_changes.HeldVersion is null)
        {
            _local.Apply();
        }
    }

    private void TakeImports()
    {
        if (Requests.IsOn && _import.Take() && _changes.IsEmpty)
        {
            _changes.Add(_import, Now);
        }

        if (_changes.IsEmpty && _local.Current is not null && _indexes.IsDue)
        {
            _changes.Add(_indexes, Now);
        }
    }

    private void Advance()
    {
        ApplyUnlessHeld();
        _pending.Review();
        Requests.Review();
        Requests.CatchUp(_context.Machine.Clock.UnixMs());
        TakeImports();
        if (_pending.IsWanted && !_changes.Has(_pending))
        {
            _changes.Add(_pending, Now);
        }

        if (_changes.IsEmpty && _local.Current is not null && _placement.IsDue)
        {
            _changes.Add(_placement, Now);
        }

        _changes.Advance(_getCheck, Now);
        if (!_changes.IsEmpty && !TakesChanges)
        {
            _changes.Abandon();
        }

        // A check is not enough: sentinels that have lost their disks know of no version until they have recovered the catalog.
        if (_engine.Cluster is { } cluster && _local.Current is not null)
        {
            (cluster.AwaitsUsers, _checksWithSlots) = (false, false);
        }

        CheckWithSlots();
        if (Requests.IsUnchecked && _changes.HeldVersion is null && _check.Confirms(Version) && !(_checksWithSlots && _engine.Cluster!.AwaitsUsers))
        {
            (Requests.IsUnchecked, _checksWithSlots) = (false, false);
            if (!Requests.IsOn)
            {
                // Sentinels that know the slots know of no catalog, so there are no users to wait for.
                _engine.Cluster?.AwaitsUsers = false;
            }
        }

        if (!Requests.IsUnchecked || !HoldsClients())
        {
            Requests.ReleaseHeld();
        }

        Report();
    }

    private void Report()
    {
        var report = new CatalogReport
        {
            ClusterId = _local.Current?.ClusterId ?? "",
            Id = _local.Current?.Id ?? 0,
            Version = Version,
            FeatureLevel = _local.Current?.FeatureLevel ?? 0,
            AppliedVersion = _changes.HeldVersion ?? Version,
            StoredVersion = _local.StoredVersion,
            RefusedVersion = _local.RefusedVersion,
            IsMaster = !_engine.Replication.IsReplica,
            CheckId = (Requests.IsUnchecked || _changes.AwaitsCheck) && !_check.Confirms(Version) ? _check.Id : 0,
        };
        if (_hasJoined && !report.Equals(_reported))
        {
            (_reported, _reportedAt) = (report, Now);
            Send(new CatalogEnvelope { Report = report });
        }
    }

    private void Send(CatalogEnvelope message) => _context.Shell.Announcer.Post(new CatalogMessage(message));

    private sealed class ClientChange(DataNodeCatalog node, BlockedOnCatalog wait) : ICatalogChangeSource
    {
        private readonly long _lastPendingNumber = node._engine.PendingWrites.LastNumber;

        public bool IsWanted => ReferenceEquals(wait.Session.Blocked, wait);

        public ICatalogChangeSource? Predecessor => node._pending.Precedes(_lastPendingNumber) ? node._pending : null;

        /// <remarks>The plan builds on the pending writes, so it must wait for the quorum as they do.</remarks>
        public MasterWritePermission Permission =>
            node._engine.Replication.IsReplica ? MasterWritePermission.Refused
            : node.IsIsolated ? MasterWritePermission.Awaited : node._pending.IsWanted ? node._pending.Permission : MasterWritePermission.Granted;

        public bool TryRunFirst() => node.Requests.TryRunFirst(wait);

        public List<(CatalogWrite Write, CatalogOrigin Origin)> Plan() => [.. node.Requests.Plan(wait).Select(write => (write, CatalogOrigin.Command))];

        public bool Finish(bool isAgreed, string? error)
        {
            node.Requests.Resume(wait, isAgreed, error);
            return isAgreed;
        }
    }
}
