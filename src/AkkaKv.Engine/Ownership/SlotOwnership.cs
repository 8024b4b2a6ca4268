using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Ownership;

/// <summary>Applies changes of slot ownership to a node's sessions and keys. The host reports them between commands.</summary>
public sealed class SlotOwnership
{
    private readonly KeyValueStore _store;
    private readonly IServerControl _server;
    private readonly IReplicationControl _replication;
    private readonly ShardScope _scope;
    private readonly ForeignSlotKeys _foreignKeys;
    private readonly PubSubHub _pubSub;
    private readonly WatchedKeys _watchedKeys;
    private readonly BlockedSessions _waiting;
    private readonly CommandEffects _effects;
    private readonly ExpiredKeyRemover _expiry;
    private readonly StrayKeyDisposal _strayKeys;
    private readonly RequestsAwaitingRedirection _redirections;
    private bool _isGivenUp;

    internal SlotOwnership(
        KeyValueStore store, IServerControl server, IReplicationControl replication, ShardScope scope, ForeignSlotKeys foreignKeys,
        SlotMoveNotifier moveNotices, PubSubHub pubSub, WatchedKeys watchedKeys, BlockedSessions waiting, CommandEffects effects, ExpiredKeyRemover expiry,
        SlotUsageStatistics slotUsage, StrayKeyDisposal strayKeys, SlotImportCoordinator imports, RequestsAwaitingRedirection redirections,
        SlotMemoryMeter slotMemory)
    {
        _store = store;
        _server = server;
        _replication = replication;
        _scope = scope;
        _foreignKeys = foreignKeys;
        _pubSub = pubSub;
        _watchedKeys = watchedKeys;
        _waiting = waiting;
        _effects = effects;
        _expiry = expiry;
        _strayKeys = strayKeys;
        _redirections = redirections;
        Memory = slotMemory;
        Imports = imports;
        Usage = slotUsage;
        Notices = moveNotices;
    }

    /// <inheritdoc cref="ShardLoad.HasMovedKeys"/>
    public bool HasMovedKeys => _foreignKeys.IsRemoving;

    /// <summary>Creates an empty sample of requests, with the present placement rules.</summary>
    public RequestSample CreateSample() => new(_scope.Rules);

    /// <summary>The command time and network traffic of each slot.</summary>
    internal SlotUsageStatistics Usage { get; }

    /// <summary>The memory used by each slot's keys.</summary>
    internal SlotMemoryMeter Memory { get; }

    /// <summary>Manages the imports of hash slots that other shards are moving to this node.</summary>
    internal SlotImportCoordinator Imports { get; }

    /// <summary>Notifies clients of slot moves.</summary>
    internal SlotMoveNotifier Notices { get; }

    /// <summary>
    /// Picks hash slots that together hold the given fraction of the shard's keys. Each slot is weighted as its key count plus one, which matters when there
    /// are few keys.
    /// </summary>
    public IReadOnlyList<SlotRange> Choose(double fraction)
    {
        List<int> owned = GetMovable();
        double all = owned.Count + owned.Sum(_foreignKeys.CountOf);
        return SlotsToMovePicker.AtLeast(owned, slot => (1 + _foreignKeys.CountOf(slot)) / all, fraction);
    }

    /// <summary>
    /// Starts measuring each hash slot's load. Returns false while the keys left behind by a slot move are still being removed, because during that time the
    /// sentinels overestimate the shard's memory use.
    /// </summary>
    public bool TryBeginLoadScan()
    {
        if (_foreignKeys.IsRemoving)
        {
            return false;
        }

        _scope.Cluster!.LoadScan = new SlotLoadScanner(_store, _scope.Rules);
        return true;
    }

    /// <summary>
    /// Picks hash slots to move that together carry about the given fraction of the shard's measured load. Returns an empty list if no choice would improve the
    /// balance, and null if the load is still being measured.
    /// </summary>
    public IReadOnlyList<SlotRange>? Choose(double fraction, ShardLoadWeights weights)
    {
        if (_scope.Cluster?.LoadScan is not { IsComplete: true } survey)
        {
            return null;
        }

        List<int> owned = GetMovable();
        return SlotsToMovePicker.About(owned, weights.OfSlots(owned, survey.Bytes, survey.Commands), fraction);
    }

    /// <summary>Stops measuring the load of slots.</summary>
    public void EndLoadScan() => _scope.Cluster!.LoadScan = null;

    /// <summary>Applies a cluster view with a new slot map or a new master.</summary>
    public void Learn(ClusterView view, long nowMs)
    {
        if (_scope.Cluster is not { } cluster)
        {
            return;
        }

        ClusterView before = cluster.View;
        bool isNewMap = view.Map?.Version != before.Map?.Version;
        cluster.Learn(view);
        Notices.OnClusterChanged(before, cluster, nowMs);
        _redirections.Update(nowMs);
        if (!isNewMap)
        {
            _waiting.ResumeReady(nowMs);
            return;
        }

        if (cluster.Import is { } import && !view.Map!.Moves.Contains(import.Move))
        {
            Imports.End();
        }

        // Track which leftover keys in other shards' hash slots are safe to delete. Skip this while the node is loading data, because the keys being loaded are
        // not in the store yet and their origin is unknown.
        if (view.Map is { } map && _server.Loading is null)
        {
            _foreignKeys.DeletionTracker.Learn(cluster.ShardName, before.Map, map, _foreignKeys.IsEmpty);
        }
        else
        {
            _foreignKeys.DeletionTracker.Forget();
        }

        _foreignKeys.RequestRecheck();
        Usage.ForgetLostSlots(cluster);
        EndShardSubscriptions(cluster);
        if (before.Map is { } former && former.RangesOf(cluster.ShardName).Any(range => !Enumerable.Range(range.First, range.Count).All(cluster.Owns)))
        {
            SlotsLost(cluster);
        }

        OnOwnershipDecided(nowMs);
    }

    /// <summary>Starts or stops delaying client requests for the hash slots that this master is moving to another shard.</summary>
    public void Hold(bool holds, long nowMs)
    {
        if (_scope.Cluster is not { OwnMove: { } move } cluster || cluster.IsHolding == holds)
        {
            return;
        }

        cluster.SetHolding(holds);
        if (holds)
        {
            _waiting.HoldBack(move.Has);
        }
        else
        {
            OnOwnershipDecided(nowMs);
        }
    }

    /// <summary>Whether a router's client watches a key of a move's slots.</summary>
    public bool IsWatched(SlotMove move) => _watchedKeys.AnyOfRouters(key => move.Has(_scope.Rules.SlotOf(key)));

    /// <summary>Starts or stops delaying the first WATCH of routers' clients for the slots that this master is moving.</summary>
    public void DelayWatches(bool delays, long nowMs)
    {
        if (_scope.Cluster is not { } cluster || cluster.DelaysWatches == delays)
        {
            return;
        }

        cluster.DelaysWatches = delays;
        if (!delays)
        {
            OnOwnershipDecided(nowMs);
        }
    }

    /// <summary>Sets this master's outgoing slot move, or clears it with null.</summary>
    public void SetOwnMove(SlotMove? move, long nowMs)
    {
        _scope.Cluster?.SetOwnMove(move);
        OnOwnershipDecided(nowMs);
    }

    /// <summary>
    /// Tries to take this node out of its shard, after which its data is set aside and it refuses slot imports. Normally allowed only if the shard owns no hash
    /// slots and none are moving to it; if the node knows no slot map, it must have no keys.
    /// </summary>
    /// <param name="isWanted">
    /// Whether a replica may leave even though its shard owns hash slots, because an operator asked for it or enough other nodes have the data.
    /// </param>
    public bool TryGiveUpAssignment(bool isWanted)
    {
        if ((isWanted && _replication.IsReplica) || !HasNeededData())
        {
            _isGivenUp = true;
            return true;
        }

        return false;
    }

    private List<int> GetMovable() =>
        _scope.Cluster is { View.Map: { } map } cluster
            ? [.. Enumerable.Range(0, KeySlot.Count).Where(slot => cluster.Owns(slot) && map.MoveOf(slot) is null)]
            : [];

    private bool HasNeededData() => _scope.Cluster is { View.Map: { } map } cluster
        ? cluster.Import is not null || map.RangesOf(cluster.ShardName).Count > 0 || map.Moves.Any(move => move.To == cluster.ShardName)
        : Enumerable.Range(0, _store.DatabaseCount).Any(index => _store[index].Count > 0);

    /// <summary>
    /// Starts importing the keys of a slot move over the given connection. Returns null on success, or an error if the import cannot start yet.
    /// </summary>
    internal string? BeginImport(ClientSession session, string moveId, long placementGeneration) =>
        _isGivenUp ? "TRYAGAIN This node is about to belong to no shard"
        : _strayKeys.IsKeepingFiles ? StrayKeyDisposal.KeepingFiles
        : _scope.Placement.Generation < placementGeneration ? "TRYAGAIN This node does not have the latest placement rules yet"
        : _store.IsRecounting ? StrayKeyDisposal.Recounting
        : Imports.Begin(session, moveId);

    /// <inheritdoc cref="StrayKeyDisposal.DiscardKeys"/>
    internal string? DiscardKeys(IReadOnlyList<int> slots) => _strayKeys.DiscardKeys(slots);

    /// <summary>Updates slot imports, and the handling of keys in other shards' slots, after the node has become a master or a replica.</summary>
    internal void RoleChanged()
    {
        _strayKeys.RoleChanged();
        Imports.RoleChanged();
        _foreignKeys.RequestRecheck();
        if (!_replication.IsReplica || _scope.Cluster is not { View.Map: { } map } cluster)
        {
            return;
        }

        // This node is now a replica, so end its slot import. The source shard restarts the move with this shard's next master, and this node then receives the
        // keys by replication.
        Imports.End();
        foreach (int slot in map.Moves.Where(move => move.To == cluster.ShardName).SelectMany(ForeignSlotDeletionTracker.SlotsOf))
        {
            _foreignKeys.DeletionTracker.Revoke(slot);
        }
    }

    /// <summary>Tells the clients that depend on keys or channels which new placement rules may have given to another shard.</summary>
    internal void PlacementChanged(ClusterState cluster)
    {
        _foreignKeys.RequestRecheck();
        EndShardSubscriptions(cluster);
        SlotsLost(cluster);
        _waiting.SlotsDecided();
    }

    private void SlotsLost(ClusterState cluster)
    {
        // This node has lost hash slots, so invalidate all client-side caches. The slots' new owner cannot do it later, because it does not know which keys
        // (including missing ones) clients have read here.
        _effects.InvalidateAll();

        // Redirect the clients that are blocked on keys in the lost hash slots. The master that moved the slots has done so already, but a replica has not.
        _waiting.HoldBack(slot => !cluster.Owns(slot));
    }

    private void OnOwnershipDecided(long nowMs)
    {
        _expiry.ResumeDeferred();
        _waiting.SlotsDecided();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Unsubscribes the clients of shard channels whose slots have moved away, so that they subscribe on the new owner.</summary>
    private void EndShardSubscriptions(ClusterState cluster)
    {
        PubSubHub channels = _pubSub;
        if (!cluster.IsKnown || channels.ShardChannels.Count == 0)
        {
            return;
        }

        foreach (byte[] channel in channels.ShardChannels.Where(channel => !cluster.Owns(cluster.SlotOf(channel))).ToList())
        {
            channels.EndShardChannel(channel);
        }
    }
}
