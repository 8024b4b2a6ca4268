using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>Logs why a master cannot serve, and asks the sentinels to replace it if another node could. Used only inside the keyspace actor.</summary>
internal sealed class MasterReplacementMonitor(WriteFence? fence, ILog log)
{
    /// <summary>The interval between a master's requests to be replaced, which gives a sentinel time to have another node promoted.</summary>
    private const long RequestIntervalMs = 1_000;

    /// <summary>How long a master may be unable to serve before it logs the reason or asks to be replaced. Also the interval between repetitions.</summary>
    private const long ProblemTimeoutMs = 5_000;

    /// <summary>
    /// How long a new master waits for the other members' reports when one member has more data. That member is often the former master, whose last writes
    /// were never acknowledged.
    /// </summary>
    private const long OtherReportsWaitMs = 1_000;

    private long _replacementRequestedAt;
    private long? _behindSince;
    private string? _memberAhead;
    private long? _problemSince;
    private string? _loggedProblem;

    /// <summary>Logs why the master cannot serve, and asks for a replacement if needed; call several times a second.</summary>
    /// <param name="problem">The reason why this master cannot serve; null if there is none, or the node is a replica.</param>
    /// <param name="isBlocked">Whether the master cannot serve because of its own disk.</param>
    /// <param name="nowMs">The current monotonic time in milliseconds.</param>
    public void CheckProblem(string? problem, bool isBlocked, long nowMs)
    {
        if (problem is null)
        {
            (_problemSince, _loggedProblem) = (null, null);
            return;
        }

        if (nowMs - (_problemSince ??= nowMs) < ProblemTimeoutMs)
        {
            return;
        }

        _problemSince = nowMs;
        if (problem != _loggedProblem)
        {
            log.Warning("This master {0}.{1}", problem, isBlocked ? " It asks the sentinels to promote another node." : "");
        }

        _loggedProblem = problem;
        if (isBlocked)
        {
            fence?.RequestReplacement();
        }
    }

    /// <summary>
    /// Asks the sentinels to promote another node if this master does not lead its quorum yet and another member has more data. Call it several times a second.
    /// </summary>
    public void CheckForMemberAhead(QuorumLeadership? leadership, long nowMs)
    {
        if (leadership is not { IsMarked: false, MemberAhead: { } superior })
        {
            _behindSince = null;
            return;
        }

        _behindSince ??= nowMs;
        var awaitsReports = leadership.MayStillBeElected && nowMs - _behindSince < OtherReportsWaitMs;
        if (awaitsReports || nowMs - _replacementRequestedAt < RequestIntervalMs)
        {
            return;
        }

        _replacementRequestedAt = nowMs;
        if (superior != _memberAhead)
        {
            log.Warning("{0} has more data than this master, which asks the sentinels to promote another node", superior);
        }

        _memberAhead = superior;
        fence?.RequestReplacement();
    }
}
