using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.DataNode.Catalog;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Peers;
using AkkaKv.Platform;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.DataNode;

/// <summary>
/// The only owner of a node's data. It handles one message at a time, so nothing in the keyspace needs a lock. After each message it hands the writes to the
/// replicas and the append-only file, and sends the replies that need not wait for them.
/// </summary>
internal sealed class DataNodeCore : IKeyspaceWorkRunner, IDisposable
{
    private readonly DataNodeContext _context;
    private readonly DataNodeCompositionRoot _parts;
    private readonly WriteFence? _fence;
    private readonly CommandEngine _engine;
    private readonly KeyspaceWorkContext _turn;
    private readonly ReplicationController _replication;
    private readonly NodeAof _aof;
    private readonly Func<object, bool> _runTurn;
    private bool _isAborted;

    /// <summary>Creates a node with an empty keyspace.</summary>
    public DataNodeCore(DataNodeContext context, DataNodeSharedServices setup)
    {
        context = context with { Machine = context.Machine with { Disk = new KeyspaceDisk(context.Machine.Disk, context.Machine.Clock) } };
        (_context, _fence) = (context, setup.Fence);
        _parts = new DataNodeCompositionRoot(context, setup);
        (_engine, _turn, _replication, _aof) = (_parts.Engine, _parts.Turn, _parts.Replication, _parts.Aof);
        _runTurn = RunTurn;
        var keyspace = context.Shell.Keyspace;
        if (_fence is not null)
        {
            _fence.PermissionChanged += () => keyspace.Post(RecheckWriteLease.Instance);
        }
    }

    /// <summary>Begins to load the node's files. Clients are answered LOADING until that is done.</summary>
    public void Start()
    {
        // Load the library of the stream's records now: flushes and periodic work need it, also when no file descriptor is free.
        _ = StreamRecords.Parse([]);
        _replication.Start();
        _parts.Settings.Start();
        _parts.Catalog = _context.Settings.Cluster.Enabled ? new DataNodeCatalog(_context, _engine, _parts.DiskQueue, _fence, _replication.Quorum) : null;

        // In a cluster, keep expired keys for now, because it is not yet known which keys belong to slots being imported from another shard.
        _parts.Startup.Begin(dropExpired: !_replication.IsReplica && _engine.Cluster is null && !_engine.Settings.FollowsSource);
        _parts.Role.ShowLoading();
        _parts.Settings.StartCron();
    }

    /// <summary>Calls back when loading ends: with null on success, otherwise with the error.</summary>
    public void AwaitData(Action<Exception?> loaded) => _parts.Startup.Await(loaded);

    /// <summary>Handles one message with exclusive access to the keyspace. Returns false if the message's type is unknown.</summary>
    /// <remarks>
    /// A bug must not restart the actor, which would lose all data. The exception is logged, the client that triggered it is disconnected, and the node
    /// continues. But after a broken <see cref="Invariant"/> it handles nothing more, and stops.
    /// </remarks>
    public bool Receive(object message)
    {
        var reserved = _context.Reserved;
        var isKnown = message == reserved || RunTurn(message);
        if (message == reserved || reserved.HasWork)
        {
            reserved.Run(_turn, _runTurn, isOwnMessage: message == reserved);
        }

        return isKnown;
    }

    void IKeyspaceWorkRunner.RunTurn(ClientConnection first, RequestBatchGroup group) => RunTurn(first, group);

    private bool RunTurn(object message) => RunTurn(message, group: null);

    private bool RunTurn(object message, RequestBatchGroup? group)
    {
        if (_isAborted)
        {
            return true;
        }

        // Such a node must neither pass its data on, nor confirm a new master's writes, which it would not store. It only finishes its stop.
        if (_parts.Stop.HasDiscardedWrites)
        {
            return message is not (PrepareStop or CanHandOverQuery) || Perform(message);
        }

        if (message is RequestBatchGroup round)
        {
            round.Execute(_turn, this);
            return true;
        }

        var isKnown = true;
        try
        {
            _aof.BeginTurn();
            _turn.Begin();
            _replication.BeginTurn();
            _parts.Streams.NowMs = _turn.NowMs;
            isKnown = Perform(message);
            while (!_parts.Stop.HasDiscardedWrites && group?.TakeForSameTurn((ClientConnection)message, _turn) is { } next)
            {
                message = next;
                Perform(message);
            }

            _engine.Recorder.EndTurn();
            _engine.Housekeeping.EndTurn(_turn.NowMs);
        }
        catch (Exception e)
        {
            ReportDefect(e, message);
        }

        if (_isAborted || _parts.Stop.HasDiscardedWrites)
        {
            return true;
        }

        try
        {
            // After an exception, a router's transaction may still be open.
            _engine.Recorder.EndTurn();
            if (message is AofProgress or GroupCommit)
            {
                // This node's own file may complete a majority.
                _replication.SetDurable(_aof.Durable);
            }

            _replication.EndTurn(_turn.NowMs);
            if (_replication.Quorum.IsOn)
            {
                _aof.Commits.ReleaseReady();
            }

            _aof.EndTurn(_replication.Offset);
            _replication.SetDurable(_aof.Durable);
            _replication.SetFsynced(_aof.IsEnabled ? _aof.FsyncedReplicationOffset : null);
            if (_replication.Quorum.NeedsFsync)
            {
                _aof.FsyncSoon();
            }

            _parts.MemoryLimit.EndTurn();
            _parts.Backpressure.EndTurn();
            _turn.End();
        }
        catch (Exception e)
        {
            ReportDefect(e, message);
        }

        return isKnown;
    }

    /// <summary>Closes the node's files and frees its data.</summary>
    public void Dispose() => _parts.Dispose();

    private bool Perform(object message)
    {
        switch (message)
        {
            case ClientConnection { IsReplica: false } when _parts.Stop is { IsStopped: true, ServesReads: false }:
                // Ignore requests from clients once the node has stopped, because their writes would not reach the disk. Replica connections are still served,
                // so that they can confirm offsets.
                break;
            case IKeyspaceWorkItem work:
                work.Execute(_turn);
                break;
            case KeyspaceCron:
                Cron();
                break;
            case ContinueBackgroundWork:
                _engine.Housekeeping.ContinueWork(_turn.NowMs);
                break;
            case RecheckWriteLease:
                // There is nothing to do for a lease recheck message: it only wakes the actor, which checks the write lease before every message.
                break;
            case MasterNamedBySentinel heard:
                _parts.Role.OnMasterNamed(heard);
                break;
            case QuorumNodesUpdate told:
                _parts.Role.OnQuorumNodes(told);
                break;
            case ClusterRecordUpdate update:
                OnClusterRecord(update);
                break;
            case CatalogMessage catalog when !_parts.Stop.IsStopped:
                _parts.Catalog?.Handle(catalog.Body);
                break;
            case CatalogMessage:
                // A node that has saved its data for the last time must not change its functions.
                break;
            case ClusterView view:
                OnShards(view);
                break;
            case MessagePublished published:
                _parts.Publishing.Receive(published);
                break;
            case RebalanceRequest asked:
                _parts.Mover?.Rebalance(asked.Share, asked.Version);
                break;
            case RoomOffer offer:
                if (offer.ShardName == _context.ShardName)
                {
                    _parts.Backpressure.OnRoomOffer();
                }

                break;
            case ReleaseShardAssignment request:
                _context.Shell.Sender.Post(new ReleaseAssignmentResult(TryReleaseAssignment(request), AreFilesRedundant(request)));
                break;
            case CanHandOverQuery:
                _context.Shell.Sender.Post(!_parts.Stop.IsStopped && _replication.HasSuccessor);
                break;
            case PrepareStop request:
                _parts.Stop.Prepare(request, _context.Shell.Sender);
                break;
            default:
                return false;
        }

        return true;
    }

    private void Cron()
    {
        if (_parts.Stop.IsStopped)
        {
            // The node is stopping, so skip housekeeping: no more keys may expire, and the data stays exactly as it was saved.
            _replication.Cron();
        }
        else
        {
            _engine.Housekeeping.Cron(_turn.NowMs);
            _turn.Lagging.Cron(_turn);
            _engine.Unconfirmed?.Trim();
            _replication.Cron();
            _parts.Catalog?.Cron();
            _parts.Mover?.Cron();
            _parts.Peers?.Review();
            _parts.Bootstrap?.Cron(_turn.NowMs);
            _aof.Cron(_turn.NowMs);
            _parts.Backpressure.Cron();
            _parts.Persistence.Cron();
        }

        _parts.MemoryLimit.Cron();
        _parts.Role.Cron();
        _parts.Status.Report();
    }

    private void OnClusterRecord(ClusterRecordUpdate update)
    {
        (_replication.ClusterId, _replication.Quorum.FeatureLevel) = (update.ClusterId, update.FeatureLevel);
        _parts.Catalog?.OnClusterRecord(update);
        if (_engine.Cluster is { } cluster)
        {
            cluster.DurableMapVersion = update.DurableMapVersion;
        }
    }

    private void OnShards(ClusterView view)
    {
        var isNewMap = view.Map is { } map && map.Version > (_engine.Cluster?.View.Map?.Version ?? 0);
        if (isNewMap && _fence is not null)
        {
            // Give the new slot map version to the write lease check first, so that it is already known when the requests waiting for that version resume.
            _fence.SlotMapKnown = view.Map!.Version;
            _context.Shell.Keyspace.Post(RecheckWriteLease.Instance);
        }

        _engine.Slots.Learn(view, _turn.NowMs);
        _parts.Mover?.ShardsChanged(isNewMap);
        _parts.Peers?.Review();
    }

    private bool TryReleaseAssignment(ReleaseShardAssignment request)
    {
        // A replica can safely leave its shard if it is not a quorum member, or if it is empty and has never had a master: it then holds no data that exists
        // nowhere else.
        var isSurplus = _replication.Quorum.Report is { Members.Count: > 0 } report && !report.Members.Contains(report.Name);
        var isBlank = _replication.Quorum is { Report.Epoch: 0, HasKeys: false };

        // In a shard without a quorum, a replica may hold the only copy of the data. It may therefore leave the shard only while it is connected to the master
        // that the request to leave names.
        var isDismissed = !_replication.Quorum.IsOn && _replication.IsMasterLinkUp && _replication.GetFacts().Master is { } master
            && request.Master == new ShardNode(master.Host, master.Port);
        return _engine.Slots.TryGiveUpAssignment(request.IsByOperator || isSurplus || isBlank || isDismissed);
    }

    /// <summary>A replica with a working link has a prefix of its master's stream. Any other may have writes that the shard has lost.</summary>
    private bool AreFilesRedundant(ReleaseShardAssignment request) =>
        _context.Settings is { Cluster.HasRoster: true, AutoShards: { } shards } && request.Holders.Count >= shards.NodesPerShard
        && _replication is { IsMasterLinkUp: true, Upstream: { } master, Quorum.Report: { } report }
        && request.Holders[0] == new ShardNode(master.Host, master.Port) && !report.Members.Contains(report.Name)
        && report.Members.ToHashSet(StringComparer.Ordinal).SetEquals(request.Holders.Select(holder => holder.ToString()));

    /// <inheritdoc/>
    public void ReportDefect(Exception defect, object message)
    {
        if (defect is BrokenInvariantException broken)
        {
            _isAborted = true;
            _context.Shell.AbortNode(broken);
        }
        else if (message is ClientConnection client)
        {
            _context.Log.Error(defect, "An internal error occurred while handling a request. Its client is disconnected. Please report this as a bug");
            client.Close();
        }
        else
        {
            _context.Log.Error(
                defect, "An internal error occurred while handling {0}. The node keeps its data and continues. Please report this as a bug",
                message.GetType().Name);
        }
    }

    private sealed class RecheckWriteLease
    {
        public static readonly RecheckWriteLease Instance = new();
    }
}
