using AkkaKv.Commands.Channels;
using AkkaKv.Commands.Sessions;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Cluster;

/// <summary>What slots that come and go mean for the sessions and keys of a node: the host says what has happened, between commands.</summary>
public sealed class SlotOwnership
{
    private readonly CommandEngine _engine;
    private bool _isGivenUp;

    internal SlotOwnership(CommandEngine engine)
    {
        (_engine, Redirections, Notices, Imports) = (engine, new HeldRedirections(engine), new SlotNotices(engine.Settings), new SlotImports(engine));
        (Usage, Memory) = (new SlotUsage(engine), new SlotMemory(engine));
    }

    /// <summary>The time and traffic of each slot.</summary>
    internal SlotUsage Usage { get; }

    /// <summary>The memory of each slot.</summary>
    internal SlotMemory Memory { get; }

    /// <summary>Slots that are on their way here.</summary>
    internal SlotImports Imports { get; }

    /// <summary>Tells clients what becomes of the slots.</summary>
    internal SlotNotices Notices { get; }

    /// <summary>How many keys these slots have here.</summary>
    public long CountKeys(SlotMove move) => move.Slots.Sum(range => Enumerable.Range(range.First, range.Count).Sum(_engine.ForeignKeys.CountOf));

    /// <summary>Requests that wait until their clients can be told where to go.</summary>
    internal HeldRedirections Redirections { get; }

    /// <summary>Slots that are so much of this shard. A slot counts as much as a key, which matters where there are few keys.</summary>
    public IReadOnlyList<SlotRange> Choose(double fraction)
    {
        List<int> owned = GetMovable();
        double all = owned.Count + owned.Sum(_engine.ForeignKeys.CountOf);
        return SlotChoice.AtLeast(owned, slot => (1 + _engine.ForeignKeys.CountOf(slot)) / all, fraction);
    }

    /// <summary>Begins to find out what each slot has of the load. False while keys that have gone elsewhere still take memory: it is less than the sentinels think.</summary>
    public bool TryBeginSurvey()
    {
        if (_engine.ForeignKeys.IsRemoving)
        {
            return false;
        }

        _engine.Cluster!.Survey = new SlotSurvey(_engine.Store);
        return true;
    }

    /// <summary>Slots that are about so much of this shard's load, by the survey; empty: none would help. Null: not all keys were looked at yet.</summary>
    public IReadOnlyList<SlotRange>? Choose(double fraction, LoadWeights weights)
    {
        if (_engine.Cluster?.Survey is not { IsComplete: true } survey)
        {
            return null;
        }

        List<int> owned = GetMovable();
        return SlotChoice.About(owned, weights.OfSlots(owned, survey.Bytes, survey.Commands), fraction);
    }

    /// <summary>Nothing is counted any more.</summary>
    public void EndSurvey() => _engine.Cluster!.Survey = null;

    /// <summary>There is a newer slot map, or a shard has another master.</summary>
    public void Learn(ClusterView view, long monotonicMs, long nowMs)
    {
        if (_engine.Cluster is not { } cluster)
        {
            return;
        }

        ClusterView before = cluster.View;
        bool isNewMap = view.Map?.Version != before.Map?.Version;
        cluster.Learn(view, monotonicMs);
        Notices.Learned(before, cluster, nowMs);
        Redirections.Look(nowMs);
        if (!isNewMap)
        {
            _engine.Waiting.ResumeReady(nowMs);
            return;
        }

        if (cluster.Import is { } import && !view.Map!.Moves.Contains(import.Move))
        {
            Imports.End();
        }

        // The keys that are being loaded are not in the store yet, and nothing is known of their origin.
        ForeignKeys foreign = _engine.ForeignKeys;
        if (view.Map is { } map && _engine.Server.Loading is null)
        {
            foreign.Proofs.Learn(cluster.ShardName, before.Map, map, slot => foreign.CountOf(slot) == 0);
        }
        else
        {
            foreign.Proofs.Forget();
        }

        _engine.ForeignKeys.LookAgain();
        Usage.ForgetLostSlots(cluster);
        EndShardSubscriptions(cluster);
        if (before.Map is { } former && former.RangesOf(cluster.ShardName).Any(range => !Enumerable.Range(range.First, range.Count).All(cluster.Owns)))
        {
            SlotsLost(cluster);
        }

        Decided(nowMs);
    }

    /// <summary>Requests for the slots of this master's move wait from now on, or go on.</summary>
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
            Decided(nowMs);
        }
    }

    /// <summary>This master begins to move slots, or has ended that.</summary>
    public void SetOwnMove(SlotMove? move, long nowMs)
    {
        _engine.Cluster?.SetOwnMove(move);
        Decided(nowMs);
    }

    /// <summary>
    /// This node is to belong to no shard any more, and its data are put aside. That is right only while its shard has no slots and none are on their way to it; returns whether that is so, and takes none from
    /// then on. Where nobody has told it of any slots, it must have no keys.
    /// </summary>
    /// <param name="isWanted">A user wants it so, or enough others have the data: a replica may leave a shard that has slots.</param>
    public bool TryGiveUpPlace(bool isWanted)
    {
        if ((isWanted && _engine.Replication.IsReplica) || !HasWhatOthersNeed())
        {
            _isGivenUp = true;
            return true;
        }

        return false;
    }

    private List<int> GetMovable() =>
        _engine.Cluster is { View.Map: { } map } cluster ? [.. Enumerable.Range(0, KeySlot.Count).Where(slot => cluster.Owns(slot) && map.MoveOf(slot) is null)] : [];

    private bool HasWhatOthersNeed() => _engine.Cluster is { View.Map: { } map } cluster
        ? cluster.Import is not null || map.RangesOf(cluster.ShardName).Count > 0 || map.Moves.Any(move => move.To == cluster.ShardName)
        : Enumerable.Range(0, _engine.Store.DatabaseCount).Any(index => _engine.Store[index].Count > 0);

    /// <summary>A connection begins to send the keys of a move. Returns why it cannot yet, or null.</summary>
    internal string? BeginImport(ClientSession session, string moveId) =>
        _isGivenUp ? "TRYAGAIN This node is about to belong to no shard" : Imports.Begin(session, moveId);

    /// <summary>Has the keys of other shards' slots removed; if some may exist nowhere else, the files are kept aside first. Returns why it cannot, or null.</summary>
    internal string? DiscardKeys(IReadOnlyList<int> slots)
    {
        ForeignKeys foreign = _engine.ForeignKeys;
        long unproven = slots.Where(foreign.Proofs.MayBeOnlyCopy).Sum(foreign.CountOf);
        if (unproven > 0)
        {
            if (_engine.Server.KeepFilesAside() is { } problem)
            {
                return $"MISCONF This node has {unproven} stray keys in these slots, and cannot keep its files aside before it removes them: {problem}";
            }

            _engine.Server.Log(3, $"Removing {unproven} stray keys of slots that this shard does not own. If they are still needed, take them from the data files that were kept aside");
        }

        foreign.Discard(slots);
        return null;
    }

    /// <summary>The node has become a master or a replica.</summary>
    internal void RoleChanged()
    {
        Imports.RoleChanged();
        _engine.ForeignKeys.LookAgain();
        if (!_engine.Replication.IsReplica || _engine.Cluster is not { View.Map: { } map } cluster)
        {
            return;
        }

        // The source starts over with the next master, and this node gets those keys as a replica.
        Imports.End();
        foreach (int slot in map.Moves.Where(move => move.To == cluster.ShardName).SelectMany(RemovalProofs.SlotsOf))
        {
            _engine.ForeignKeys.Proofs.Revoke(slot);
        }
    }

    private void SlotsLost(ClusterState cluster)
    {
        // The new owner does not know what clients have read here, keys that do not exist included.
        _engine.Tracking.InvalidateAll();

        // Only the master that moved the slots has held their waiting clients back. Those of a replica are redirected now.
        _engine.Waiting.HoldBack(slot => !cluster.Owns(slot));
    }

    private void Decided(long nowMs)
    {
        _engine.Expiry.ResumeDeferred();
        _engine.Waiting.SlotsDecided();
        _engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Channels have slots as keys do: who listens to one that is another shard's now is told so, and subscribes there.</summary>
    private void EndShardSubscriptions(ClusterState cluster)
    {
        PubSubHub channels = _engine.PubSub;
        if (!cluster.IsKnown || channels.ShardChannels.Count == 0)
        {
            return;
        }

        foreach (byte[] channel in channels.ShardChannels.Where(channel => !cluster.Owns(KeySlot.Of(channel))).ToList())
        {
            channels.EndShardChannel(channel);
        }
    }
}
