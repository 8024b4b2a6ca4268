using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Slots;

namespace AkkaKv.DataNode;

/// <summary>
/// Implements CHECKPOINT. A backup sends each master CHECKPOINT MARK, which makes the master note its replication position and hold back its replies to later
/// writes. The backup commits the checkpoint once all masters have answered. Unless a master's hold timed out, no later write was acknowledged until every
/// master had noted its position, so the positions form a consistent state of the cluster. Used only inside the keyspace actor.
/// </summary>
/// <remarks>
/// A checkpoint delays only replies, in the <see cref="ReplyDurabilityGate"/>, not commands. It does not affect pauses, expiry, eviction or replication.
/// </remarks>
internal sealed class CheckpointCommand(DataNodeContext context, CommandEngine engine, ReplicationController replication, ReplyDurabilityGate gate)
    : ICheckpointCommandHost
{
    /// <summary>
    /// How late a long timer may fire, in milliseconds. The timer that ends a backup checkpoint's hold on replies is set this much early, and the remaining
    /// time is waited out one millisecond at a time.
    /// </summary>
    private const long TimerSlackMs = 4;

    private readonly Dictionary<long, CheckpointInProgress> _marks = [];

    private string? Refusal => replication.IsReplica ? "READONLY This node is a replica; checkpoints are taken at its master"
        : !replication.MayServe ? "TRYAGAIN This master is not allowed to serve at present"
        : engine.Cluster is { IsKnown: false } ? "CLUSTERDOWN This node has not heard yet which shard has which slots"
        : null;

    /// <inheritdoc/>
    public void Mark(ClientSession session, int holdMs, Action<ClientSession> writeCatalog)
    {
        Forget(session);
        var reply = session.Reply;
        if (Refusal is { } refusal)
        {
            reply.Error(refusal);
            return;
        }

        var marked = (engine.Propagation.Changes, replication.Offset);
        var hold = holdMs == 0 ? 0 : gate.Checkpoints.Begin(() => (engine.Propagation.Changes, replication.Offset) != marked);
        var mark = _marks[session.Id] = new CheckpointInProgress(hold, context.MonotonicMs + holdMs, replication.HistoryId, ListServedSlots());
        EndWhenDue(mark);
        if (session.Host is ClientConnection { NextReply: ReplyWaitCondition.ByBatch } connection)
        {
            connection.NextReply = ReplyWaitCondition.None;
        }

        var rules = engine.Cluster?.Placement.ToString() ?? "";
        reply.Array(8);
        reply.Bulk(mark.HistoryId);
        reply.Integer(replication.Offset);
        reply.Bulk(mark.Slots);
        reply.Integer(engine.Server.UnixTimeMicroseconds / 1000);
        reply.Bulk(context.ShardName);
        reply.Bulk(ClusterIds.IsId(replication.ClusterId) ? replication.ClusterId : "");
        reply.Bulk(rules);
        writeCatalog(session);
    }

    /// <inheritdoc/>
    public void Commit(ClientSession session)
    {
        if (!_marks.Remove(session.Id, out var mark))
        {
            session.Reply.Error(Refusal ?? "ERR CHECKPOINT COMMIT without MARK");
            return;
        }

        var hasLasted = EndHold(mark);
        replication.WakeObservers();
        if ((Refusal ?? (mark.HistoryId == replication.HistoryId ? null : "TRYAGAIN The replication id has changed since the mark")) is { } refusal)
        {
            session.Reply.Error(refusal);
            return;
        }

        // Report the checkpoint as inconsistent if this master's slots have changed since CHECKPOINT MARK: a slot that moved away may have been written on a
        // shard that was not holding back its replies.
        session.Reply.Integer(hasLasted && mark.Slots == ListServedSlots() ? 1 : 0);
        (session.Host as ClientConnection)?.NextReply = ReplyWaitCondition.AsWrite;
    }

    /// <inheritdoc/>
    public void Forget(ClientSession session)
    {
        if (_marks.Remove(session.Id, out var mark))
        {
            EndHold(mark);
        }
    }

    /// <inheritdoc/>
    public void ListNodes(ClientSession session)
    {
        var view = engine.Cluster is { IsKnown: true } cluster ? cluster.View : ClusterView.Unknown;
        var shards = view.Shards.Where(shard => !shard.Master.IsDown || view.HasOrAwaitsSlots(shard.Name)).ToList();
        var reply = session.Reply;
        reply.Array(5);
        reply.Integer(session.IsRouted ? 1 : 0);
        reply.Bulk(context.ShardName);
        reply.Integer(view.Map?.Version ?? 0);
        reply.Array(shards.Count);
        foreach (var shard in shards)
        {
            reply.Array(4);
            reply.Bulk(shard.Name);
            reply.Bulk(shard.Master.ToString());
            reply.Integer(shard.Epoch);
            reply.Bulk(string.Join(',', view.Map!.RangesOf(shard.Name)));
        }

        var standing = replication.Quorum.MemberState;
        var nodes = view.Shards.SelectMany(shard => shard.Nodes).Select(node => node.ToString()).Union(standing.Members)
            .Union(session.IsRouted ? [standing.Name] : []).ToList();
        reply.Array(nodes.Count);
        foreach (var node in nodes)
        {
            reply.Bulk(node);
        }
    }

    /// <summary>Lists the slots that this master serves. A slot that is changing its owner is left out: another master may be serving it.</summary>
    private string ListServedSlots()
    {
        if (engine.Cluster is not { View.Map: { } map } cluster)
        {
            return new SlotRange(0, KeySlot.Count - 1).ToString();
        }

        var owned = map.RangesOf(cluster.ShardName);
        if (!cluster.HoldsAny)
        {
            return string.Join(',', SlotRange.Join(owned));
        }

        var unsettled = owned.SelectMany(range => Enumerable.Range(range.First, range.Count)).Where(cluster.Holds);
        var excluded = SlotRange.Join(unsettled.Select(slot => new SlotRange(slot, slot)));
        return string.Join(',', SlotRange.Join(owned.SelectMany(range => range.Without(excluded))));
    }

    private void EndWhenDue(CheckpointInProgress mark)
    {
        if (!gate.Checkpoints.HasActiveUpTo(mark.Hold))
        {
            return;
        }

        var remainingMs = mark.UntilMs - context.MonotonicMs;
        if (remainingMs > 0)
        {
            context.Later(Math.Max(1, remainingMs - TimerSlackMs), () => EndWhenDue(mark));
        }
        else
        {
            EndHold(mark);
        }
    }

    private bool EndHold(CheckpointInProgress mark)
    {
        var hasLasted = gate.Checkpoints.End(mark.Hold);
        gate.ReleaseReady();
        return hasLasted;
    }

    private sealed record CheckpointInProgress(long Hold, long UntilMs, string HistoryId, string Slots);
}
