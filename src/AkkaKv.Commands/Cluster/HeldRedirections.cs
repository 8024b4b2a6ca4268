using AkkaKv.Commands.Execution;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// Lets requests wait for a moment while a node cannot tell their clients where to go: it has just started, or has given its role away and the sentinels have not named its successor yet.
/// </summary>
/// <remarks>
/// Libraries follow a redirection at once, and ask for the map. A successor that has not taken over sends them back, and a map that contradicts the redirection is an error to them.
/// </remarks>
internal sealed class HeldRedirections(CommandEngine engine)
{
    /// <summary>News that have not come by then may never come; libraries give up after about five seconds.</summary>
    private const long WaitMaxMs = 2_000;

    private long? _unsettledSince;
    private bool _isHolding;

    /// <summary>Whether a request waits, as <see cref="Sessions.BlockedByMove"/>, that would get this error.</summary>
    public bool Holds(ReadOnlySpan<byte> error) => _isHolding && SlotCheck.IsRedirection(error);

    /// <summary>The role or the news may have changed, or time has passed. What need not wait any more goes on with <see cref="WaitingSessions.ResumeReady"/>.</summary>
    public void Look(long nowMs)
    {
        bool isUnsettled = engine.Cluster is { Gathering: null, ShardName.Length: > 0 } cluster
            && (!cluster.IsKnown || (engine.Replication.IsReplica && cluster.View.Find(cluster.ShardName)?.Master.Id == cluster.Self.Id));
        _unsettledSince = isUnsettled ? _unsettledSince ?? nowMs : null;
        bool wasHolding = _isHolding;
        _isHolding = nowMs - _unsettledSince is >= 0 and < WaitMaxMs;
        if (wasHolding && !_isHolding)
        {
            engine.Waiting.SlotsDecided();
        }
    }
}
