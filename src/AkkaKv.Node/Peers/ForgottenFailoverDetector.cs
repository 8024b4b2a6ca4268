using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Routing;

namespace AkkaKv.Node.Peers;

/// <summary>Notices that the sentinels have forgotten a failover that this node remembers.</summary>
/// <remarks>
/// Sentinels that lost their state relearn a failover from a node only if they watch its master. If that master is gone, they keep naming another one with an
/// older epoch. A sentinel that agrees with this node sends nothing, so one lagging sentinel proves nothing: a majority is needed.
/// </remarks>
/// <param name="countSentinels">How many sentinels this node knows.</param>
/// <param name="clock">The clock that times the sentinels' messages.</param>
internal sealed class ForgottenFailoverDetector(Func<int> countSentinels, IClock clock)
{
    /// <summary>How long a lagging sentinel is counted after its last message, which it repeats every second.</summary>
    private const long SilenceMaxMs = 3_000;

    private readonly Dictionary<HostPort, (long Since, long Last)> _behind = [];

    /// <summary>Records that a sentinel named an older configuration than this node has. Returns true if the node should accept it.</summary>
    public bool OnOlderEpoch(HostPort sentinel)
    {
        var now = clock.MonotonicMs;
        foreach (var silent in _behind.Where(entry => now - entry.Value.Last > SilenceMaxMs).Select(entry => entry.Key).ToList())
        {
            _behind.Remove(silent);
        }

        _behind[sentinel] = (_behind.TryGetValue(sentinel, out var known) ? known.Since : now, now);

        var lasting = _behind.Values.Count(entry => now - entry.Since >= MasterTracker.ForgottenAfterMs);
        if (countSentinels() is var all && (all == 0 || lasting <= all / 2))
        {
            return false;
        }

        _behind.Clear();
        return true;
    }
}
