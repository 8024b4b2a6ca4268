using AkkaKv.Slots;

namespace AkkaKv.Node.Moves;

/// <summary>A master's part in the balance: finds the slots that are the part of its load which the sentinels ask for.</summary>
/// <param name="host">The node.</param>
/// <param name="move">Begins to move slots to a shard.</param>
internal sealed class ShareGiver(MoveHost host, Action<IReadOnlyList<SlotRange>, string> move)
{
    /// <summary>So long commands are counted, at least.</summary>
    private const long SurveyMs = 2_000;

    /// <summary>So long the sentinels leave a shard alone that has found nothing to give.</summary>
    private const long IndivisibleMs = 300_000;

    private (ShareToMove Share, LoadWeights Weights, long MapVersion, long DueAt)? _surveyed;
    private long _indivisibleUntil;

    /// <summary>See <see cref="ShardLoad.IsIndivisible"/>.</summary>
    public bool IsIndivisible => Now < _indivisibleUntil;

    private long Now => host.Now;

    /// <summary>The sentinels ask for a share, by the slot map that this master knows, too.</summary>
    public void Give(ShareToMove share, long mapVersion)
    {
        if (share.Weights is not { } weights)
        {
            if (host.Engine.Slots.Choose(share.Fraction) is { Count: > 0 } slots)
                move(slots, share.To);
        }
        else if (_surveyed is null && host.Engine.Slots.TryBeginSurvey())
        {
            _surveyed = (share, weights, mapVersion, Now + SurveyMs);
        }
    }

    /// <summary>To be called several times a second.</summary>
    /// <param name="mapVersion">The slot map by which something may be given; null: nothing may.</param>
    public void Cron(long? mapVersion)
    {
        if (_surveyed is not var (share, weights, askedBy, dueAt))
            return;
        if (askedBy != mapVersion)
        {
            EndSurvey();
            return;
        }

        if (Now < dueAt || host.Engine.Slots.Choose(share.Fraction, weights) is not { } slots)
            return;
        EndSurvey();
        if (slots.Count > 0)
        {
            move(slots, share.To);
            return;
        }

        _indivisibleUntil = Now + IndivisibleMs;
        host.Log.Info("No slots go to {0}: nearly all of this shard's load is one slot's", share.To);
    }

    private void EndSurvey()
    {
        _surveyed = null;
        host.Engine.Slots.EndSurvey();
    }
}
