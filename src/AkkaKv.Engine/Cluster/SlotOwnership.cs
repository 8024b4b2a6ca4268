using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>Applies changes of slot ownership to a node's sessions and keys. The host reports them between commands.</summary>
public sealed class SlotOwnership
{
    private const string KeepingFiles = "TRYAGAIN This node is keeping its files aside before it removes stray keys";

    private readonly CommandEngine _engine;
    private bool _isGivenUp;
    private bool _isKeepingFiles;
    private int _roleChanges;

    internal SlotOwnership(CommandEngine engine)
    {
        (_engine, Redirections, Notices, Imports) = (engine, new RequestsAwaitingRedirection(engine), new SlotMoveNotifier(engine.Settings),
            new SlotImportCoordinator(engine));
        (Usage, Memory) = (new SlotUsageStatistics(engine), new SlotMemoryMeter(engine));
    }

    /// <summary>The command time and network traffic of each slot.</summary>
    internal SlotUsageStatistics Usage { get; }

    /// <summary>The memory used by each slot's keys.</summary>
    internal SlotMemoryMeter Memory { get; }

    /// <summary>Manages the imports of hash slots that other shards are moving to this node.</summary>
    internal SlotImportCoordinator Imports { get; }

    /// <summary>Notifies clients of slot moves.</summary>
    internal SlotMoveNotifier Notices { get; }

    /// <summary>Changes whenever stray keys may have become keys that this node needs.</summary>
    private (long? Map, int Role) OwnershipVersion => (_engine.Cluster?.View.Map?.Version, _roleChanges);

    /// <summary>Delays client requests until this node can redirect them to another node.</summary>
    internal RequestsAwaitingRedirection Redirections { get; }

    /// <summary>
    /// Picks hash slots that together hold the given fraction of the shard's keys. Each slot is weighted as its key count plus one, which matters when there
    /// are few keys.
    /// </summary>
    public IReadOnlyList<SlotRange> Choose(double fraction)
    {
        List<int> owned = GetMovable();
        double all = owned.Count + owned.Sum(_engine.ForeignKeys.CountOf);
        return SlotsToMovePicker.AtLeast(owned, slot => (1 + _engine.ForeignKeys.CountOf(slot)) / all, fraction);
    }

    /// <summary>
    /// Starts measuring each hash slot's load. Returns false while the keys left behind by a slot move are still being removed, because during that time the
    /// sentinels overestimate the shard's memory use.
    /// </summary>
    public bool TryBeginLoadScan()
    {
        if (_engine.ForeignKeys.IsRemoving)
        {
            return false;
        }

        _engine.Cluster!.LoadScan = new SlotLoadScanner(_engine.Store, _engine.Placement.Rules);
        return true;
    }

    /// <summary>
    /// Picks hash slots to move that together carry about the given fraction of the shard's measured load. Returns an empty list if no choice would improve the
    /// balance, and null if the load is still being measured.
    /// </summary>
    public IReadOnlyList<SlotRange>? Choose(double fraction, ShardLoadWeights weights)
    {
        if (_engine.Cluster?.LoadScan is not { IsComplete: true } survey)
        {
            return null;
        }

        List<int> owned = GetMovable();
        return SlotsToMovePicker.About(owned, weights.OfSlots(owned, survey.Bytes, survey.Commands), fraction);
    }

    /// <summary>Stops measuring the load of slots.</summary>
    public void EndLoadScan() => _engine.Cluster!.LoadScan = null;

    /// <summary>Applies a cluster view with a new slot map or a new master.</summary>
    public void Learn(ClusterView view, long nowMs)
    {
        if (_engine.Cluster is not { } cluster)
        {
            return;
        }

        ClusterView before = cluster.View;
        bool isNewMap = view.Map?.Version != before.Map?.Version;
        cluster.Learn(view);
        Notices.OnClusterChanged(before, cluster, nowMs);
        Redirections.Update(nowMs);
        if (!isNewMap)
        {
            _engine.Waiting.ResumeReady(nowMs);
            return;
        }

        if (cluster.Import is { } import && !view.Map!.Moves.Contains(import.Move))
        {
            Imports.End();
        }

        // Track which leftover keys in other shards' hash slots are safe to delete. Skip this while the node is loading data, because the keys being loaded are
        // not in the store yet and their origin is unknown.
        ForeignSlotKeys foreign = _engine.ForeignKeys;
        if (view.Map is { } map && _engine.Server.Loading is null)
        {
            foreign.DeletionTracker.Learn(cluster.ShardName, before.Map, map, slot => foreign.CountOf(slot) == 0);
        }
        else
        {
            foreign.DeletionTracker.Forget();
        }

        _engine.ForeignKeys.RequestRecheck();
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
        if (_engine.Cluster is not { OwnMove: { } move } cluster || cluster.IsHolding == holds)
        {
            return;
        }

        cluster.SetHolding(holds);
        if (holds)
        {
            _engine.Waiting.HoldBack(move.Has);
        }
        else
        {
            OnOwnershipDecided(nowMs);
        }
    }

    /// <summary>Whether a router's client watches a key of a move's slots.</summary>
    public bool IsWatched(SlotMove move) => _engine.WatchedKeys.AnyOfRouters(key => move.Has(_engine.Placement.Rules.SlotOf(key)));

    /// <summary>Starts or stops delaying the first WATCH of routers' clients for the slots that this master is moving.</summary>
    public void DelayWatches(bool delays, long nowMs)
    {
        if (_engine.Cluster is not { } cluster || cluster.DelaysWatches == delays)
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
        _engine.Cluster?.SetOwnMove(move);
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
        if ((isWanted && _engine.Replication.IsReplica) || !HasNeededData())
        {
            _isGivenUp = true;
            return true;
        }

        return false;
    }

    private List<int> GetMovable() =>
        _engine.Cluster is { View.Map: { } map } cluster
            ? [.. Enumerable.Range(0, KeySlot.Count).Where(slot => cluster.Owns(slot) && map.MoveOf(slot) is null)]
            : [];

    private bool HasNeededData() => _engine.Cluster is { View.Map: { } map } cluster
        ? cluster.Import is not null || map.RangesOf(cluster.ShardName).Count > 0 || map.Moves.Any(move => move.To == cluster.ShardName)
        : Enumerable.Range(0, _engine.Store.DatabaseCount).Any(index => _engine.Store[index].Count > 0);

    /// <summary>
    /// Starts importing the keys of a slot move over the given connection. Returns null on success, or an error if the import cannot start yet.
    /// </summary>
    internal string? BeginImport(ClientSession session, string moveId, long placementGeneration) =>
        _isGivenUp ? "TRYAGAIN This node is about to belong to no shard"
        : _isKeepingFiles ? KeepingFiles
        : _engine.Placement.State.Generation < placementGeneration ? "TRYAGAIN This node does not have the latest placement rules yet"
        : Imports.Begin(session, moveId);

    /// <summary>
    /// Schedules the removal of keys in other shards' slots. If some may be the only copy, a copy of the data files is kept first, and the running command's
    /// reply waits for that. Returns an error, or null.
    /// </summary>
    internal string? DiscardKeys(IReadOnlyList<int> slots)
    {
        ForeignSlotKeys foreign = _engine.ForeignKeys;
        long unproven = slots.Where(foreign.DeletionTracker.MayBeOnlyCopy).Sum(foreign.CountOf);
        if (unproven == 0)
        {
            foreign.Discard(slots);
            return null;
        }

        if (_isKeepingFiles)
        {
            return KeepingFiles;
        }

        _isKeepingFiles = true;
        (string keys, Action<string?> reply, var before) = (Plural.Of(unproven, "stray key"), _engine.DiskReplies.Delay(), OwnershipVersion);
        _engine.Server.KeepFilesAside(problem =>
        {
            _isKeepingFiles = false;
            string? error = problem is not null
                ? $"MISCONF This node has {keys} in these slots, and cannot keep its files aside before it removes them: {problem}"
                : before != OwnershipVersion ? "TRYAGAIN The slot map or this node's role has changed meanwhile. No key was removed"
                : null;
            if (error is null)
            {
                _engine.Server.Log(3, $"Removing {keys} of slots that this shard does not own. "
                    + "If they are still needed, take them from the data files that were kept aside");
                foreign.Discard(slots);
            }

            reply(error);
        });
        return null;
    }

    /// <summary>Updates slot imports, and the handling of keys in other shards' slots, after the node has become a master or a replica.</summary>
    internal void RoleChanged()
    {
        _roleChanges++;
        Imports.RoleChanged();
        _engine.ForeignKeys.RequestRecheck();
        if (!_engine.Replication.IsReplica || _engine.Cluster is not { View.Map: { } map } cluster)
        {
            return;
        }

        // This node is now a replica, so end its slot import. The source shard restarts the move with this shard's next master, and this node then receives the
        // keys by replication.
        Imports.End();
        foreach (int slot in map.Moves.Where(move => move.To == cluster.ShardName).SelectMany(ForeignSlotDeletionTracker.SlotsOf))
        {
            _engine.ForeignKeys.DeletionTracker.Revoke(slot);
        }
    }

    /// <summary>Tells the clients that depend on keys or channels which new placement rules may have given to another shard.</summary>
    internal void PlacementChanged(ClusterState cluster)
    {
        _engine.ForeignKeys.RequestRecheck();
        EndShardSubscriptions(cluster);
        SlotsLost(cluster);
        _engine.Waiting.SlotsDecided();
    }

    private void SlotsLost(ClusterState cluster)
    {
        // This node has lost hash slots, so invalidate all client-side caches. The slots' new owner cannot do it later, because it does not know which keys
        // (including missing ones) clients have read here.
        _engine.Tracking.InvalidateAll();

        // Redirect the clients that are blocked on keys in the lost hash slots. The master that moved the slots has done so already, but a replica has not.
        _engine.Waiting.HoldBack(slot => !cluster.Owns(slot));
    }

    private void OnOwnershipDecided(long nowMs)
    {
        _engine.Expiry.ResumeDeferred();
        _engine.Waiting.SlotsDecided();
        _engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Unsubscribes the clients of shard channels whose slots have moved away, so that they subscribe on the new owner.</summary>
    private void EndShardSubscriptions(ClusterState cluster)
    {
        PubSubHub channels = _engine.PubSub;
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
