using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// Ticks a master's <see cref="QuorumLeadership"/>, requests a newer epoch when it needs one, and logs why it cannot serve. Used only inside the keyspace
/// actor.
/// </summary>
internal sealed class QuorumLeadershipDriver
{
    /// <summary>How long a master waits for its quorum members before it logs a warning. Members usually connect within this time.</summary>
    private const long WarnAfterMs = 5_000;

    private bool _wasCutOff;
    private long? _unprovenSince;
    private bool _isUnprovenLogged;

    /// <summary>Checks the master's leadership of its quorum; call several times a second.</summary>
    /// <param name="leadership">The master's quorum leadership state; null on a replica.</param>
    /// <param name="fence">The write fence, which holds the master's lease and current term.</param>
    /// <param name="log">The log that receives the reasons why the master cannot serve.</param>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    public void Tick(QuorumLeadership? leadership, WriteFence? fence, ILog log, long now)
    {
        leadership?.Tick(now);
        if (leadership is { EpochNeeded: > 0 and var needed } && fence?.Current is { IsMaster: true } term && term.Epoch < needed)
        {
            if (leadership.WritesMissingFrom is null)
            {
                log.Warning(
                    "The sentinels granted epoch {0}, which the data nodes may have used already. This master asks for epoch {1}", leadership.Epoch, needed);
            }

            fence.BeginTerm(term.RunId, isMaster: true, needed);
        }

        var isCutOff = leadership is { IsCutOff: true };
        if (isCutOff && !_wasCutOff)
        {
            log.Warning("This master does not hear from a majority of its data nodes. The sentinels replace it if the others can serve without it. "
                + "Check those nodes and the network to them");
        }

        _wasCutOff = isCutOff;

        _unprovenSince = leadership is { IsMarked: false, IsQuorumRecordLost: true } ? _unprovenSince ?? now : null;
        var isUnproven = now - _unprovenSince >= WarnAfterMs;
        if (isUnproven && !_isUnprovenLogged)
        {
            log.Warning(
                "The data nodes have data from epochs that the sentinels have no record of. This master waits for a majority that has lost no writes, "
                    + "or for all data nodes. "
                + "Start the missing nodes; if they are gone for good, see SENTINEL ACCEPT-DATA-LOSS <master-name> DRYRUN");
        }

        _isUnprovenLogged = isUnproven;
    }
}
