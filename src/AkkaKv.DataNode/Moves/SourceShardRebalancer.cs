using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// The source master's part of rebalancing. The sentinels ask it to move a fraction of its load to another shard, and it picks the hash slots to move.
/// </summary>
/// <param name="host">The data node's services for slot moves.</param>
/// <param name="move">Begins to move slots to a shard.</param>
internal sealed class SourceShardRebalancer(SlotMoveServices host, Action<IReadOnlyList<SlotRange>, string> move)
{
    /// <summary>The minimum period over which commands are counted per hash slot, to measure each slot's load before choosing slots to move.</summary>
    private const long LoadSampleMs = 2_000;

    /// <summary>How long rebalancing skips a shard after its master found no hash slots that it could move.</summary>
    private const long IndivisibleMs = 300_000;

    private (RebalanceMove Share, ShardLoadWeights Weights, long MapVersion, long DueAt)? _pendingMove;
    private long _indivisibleUntil;

    /// <summary>Whether this master recently found no slots that it could move; see <see cref="ShardLoad.IsIndivisible"/>.</summary>
    public bool IsIndivisible => Now < _indivisibleUntil;

    private long Now => host.Now;

    /// <summary>
    /// Handles the sentinels' request to move slots that carry a fraction of this master's load to another shard. The request must be based on the slot map
    /// that this master has now.
    /// </summary>
    public void Rebalance(RebalanceMove share, long mapVersion)
    {
        if (share.Weights is not { } weights)
        {
            if (host.Engine.Slots.Choose(share.Fraction) is { Count: > 0 } slots)
            {
                move(slots, share.To);
            }
        }
        else if (_pendingMove is null && host.Engine.Slots.TryBeginLoadScan())
        {
            _pendingMove = (share, weights, mapVersion, weights.Commands > 0 ? Now + LoadSampleMs : Now);
        }
    }

    /// <summary>
    /// Once commands per slot have been counted for long enough, chooses the slots to give away and starts moving them. Called several times a second.
    /// </summary>
    /// <param name="mapVersion">The current slot map version; null if no slots may move now.</param>
    public void Cron(long? mapVersion)
    {
        if (_pendingMove is not var (share, weights, askedBy, dueAt))
        {
            return;
        }

        if (askedBy != mapVersion)
        {
            EndSurvey();
            return;
        }

        if (Now < dueAt || host.Engine.Slots.Choose(share.Fraction, weights) is not { } slots)
        {
            return;
        }

        EndSurvey();
        if (slots.Count > 0)
        {
            move(slots, share.To);
            return;
        }

        _indivisibleUntil = Now + IndivisibleMs;
        host.Log.Info("No slots are moved to {0}: a single slot has nearly all of this shard's load", share.To);
    }

    private void EndSurvey()
    {
        _pendingMove = null;
        host.Engine.Slots.EndLoadScan();
    }
}
