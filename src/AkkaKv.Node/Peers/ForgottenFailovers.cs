using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Routing;

namespace AkkaKv.Node.Peers;

/// <summary>Notices that the sentinels have forgotten a failover that this node remembers.</summary>
/// <remarks>
/// Sentinels that lost their state take a failover back from a node only if they watch its master. If that master is gone, they go on naming another one under an older epoch. A
/// sentinel that agrees with this node says nothing, so a single one that is behind proves nothing: it takes a majority.
/// </remarks>
/// <param name="countSentinels">How many sentinels this node knows.</param>
/// <param name="clock">The time.</param>
internal sealed class ForgottenFailovers(Func<int> countSentinels, IClock clock)
{
    /// <summary>A sentinel that is behind says so every second.</summary>
    private const long SilenceMaxMs = 3_000;

    private readonly Dictionary<HostPort, (long Since, long Last)> _behind = [];

    /// <summary>A sentinel has named an older configuration than this node has. Returns true if that is to be believed.</summary>
    public bool HearOlder(HostPort sentinel)
    {
        var now = clock.MonotonicMs;
        foreach (var silent in _behind.Where(entry => now - entry.Value.Last > SilenceMaxMs).Select(entry => entry.Key).ToList())
            _behind.Remove(silent);
        _behind[sentinel] = (_behind.TryGetValue(sentinel, out var known) ? known.Since : now, now);

        var lasting = _behind.Values.Count(entry => now - entry.Since >= MasterChoice.ForgottenAfterMs);
        if (countSentinels() is var all && (all == 0 || lasting <= all / 2))
            return false;
        _behind.Clear();
        return true;
    }
}
