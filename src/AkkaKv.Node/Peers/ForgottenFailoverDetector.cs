using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Peers;

/// <summary>Notices that the sentinels have forgotten a failover that this node remembers.</summary>
/// <remarks>
/// Sentinels that lost their state can relearn a failover from a data node only if they watch that node's master. If that master is gone, they keep reporting a
/// different master with an older epoch. Sentinels that agree with this node send nothing, so one outdated sentinel proves nothing: a majority is required.
/// </remarks>
/// <param name="countSentinels">How many sentinels this node knows.</param>
/// <param name="clock">The clock that times the sentinels' messages.</param>
internal sealed class ForgottenFailoverDetector(Func<int> countSentinels, IClock clock)
{
    /// <summary>
    /// How long after its last message a sentinel still counts as reporting an outdated epoch. Such a sentinel repeats its message every second.
    /// </summary>
    private const long SilenceMaxMs = 3_000;

    private readonly Dictionary<HostPort, (long Since, long Last)> _behind = [];

    /// <summary>
    /// Records that a sentinel reported a master with an older epoch than this node knows. Returns true once a majority of the sentinels has done so for long
    /// enough that the node should accept their older configuration.
    /// </summary>
    public bool OnOlderEpoch(HostPort sentinel)
    {
        var now = clock.MonotonicMs;
        foreach (var silent in _behind.Where(entry => now - entry.Value.Last > SilenceMaxMs).Select(entry => entry.Key).ToList())
        {
            _behind.Remove(silent);
        }

        _behind[sentinel] = (_behind.TryGetValue(sentinel, out var known) ? known.Since : now, now);

        var lasting = _behind.Values.Count(entry => now - entry.Since >= MasterChanged.IgnoreOlderEpochsMs);
        if (countSentinels() is var all && (all == 0 || lasting <= all / 2))
        {
            return false;
        }

        _behind.Clear();
        return true;
    }
}
