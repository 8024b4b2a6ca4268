using AkkaKv.Commands.Channels;
using AkkaKv.Commands.Sessions;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Cluster;

/// <summary>What slots that come and go mean for the sessions and keys of a node: the host says what has happened, between commands.</summary>
public sealed class SlotOwnership
{
    private readonly CommandEngine _engine;
    private bool _isGivenUp;

    internal SlotOwnership(CommandEngine engine) => (_engine, Redirections, Notices) = (engine, new HeldRedirections(engine), new SlotNotices(engine.Settings));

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
            End(cluster, import, isWanted: cluster.Owns(import.Move.Slots[0].First));
        }

        _engine.ForeignKeys.LookAgain();
        EndShardSubscriptions(cluster);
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
            _engine.Waiting.HoldBack(move);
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

    /// <summary>A connection begins to bring the keys of a move. Returns why it cannot yet, or null.</summary>
    internal string? BeginImport(ClientSession session, string moveId)
    {
        ClusterState cluster = _engine.Cluster!;
        if (_isGivenUp)
        {
            return "TRYAGAIN This node is about to belong to no shard";
        }

        if (cluster.View.Map?.Moves.FirstOrDefault(move => move.Id == moveId && move.To == cluster.ShardName) is not { } move)
        {
            return "TRYAGAIN This node has not heard yet that slots come to it";
        }

        if (cluster.Import is { } former && former.Session != session)
        {
            if (former.Session is { } bringer)
            {
                _engine.Abort(bringer, "another connection brings slots");
            }

            End(cluster, former, isWanted: false);
        }

        if (CountKeys(move) > 0)
        {
            _engine.ForeignKeys.Abandon(move);
            return "TRYAGAIN What is left here of these slots is removed first";
        }

        session.Import = new SlotImport(move, session);
        cluster.SetImport(session.Import);
        _engine.ForeignKeys.LookAgain();
        return null;
    }

    /// <summary>The connection has brought every key. Returns why that is not so, or null.</summary>
    internal string? CompleteImport(ClientSession session, string moveId)
    {
        if (session.Import is not { IsBroken: false } import || import.Move.Id != moveId || _engine.Cluster!.Import != import)
        {
            return "ERR The keys of these slots are not all here";
        }

        import.IsComplete = true;
        _engine.Cluster.SetImport(import);
        return null;
    }

    /// <summary>A connection that brings keys is gone. If all are here, the slots may be this shard's at any moment.</summary>
    internal void BringerGone(SlotImport import)
    {
        import.Session = null;
        if (_engine.Cluster is { } cluster && cluster.Import == import && !import.IsComplete)
        {
            End(cluster, import, isWanted: false);
        }
    }

    /// <summary>Keys were removed that nobody has named.</summary>
    internal void KeysRemoved()
    {
        if (_engine.Cluster?.Import is { } import)
        {
            import.IsBroken = true;
        }
    }

    private void End(ClusterState cluster, SlotImport import, bool isWanted)
    {
        cluster.SetImport(null);
        if (import.Session is { } session)
        {
            session.Import = null;
        }

        if (!isWanted)
        {
            _engine.ForeignKeys.Abandon(import.Move);
        }
    }

    private void Decided(long nowMs)
    {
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
