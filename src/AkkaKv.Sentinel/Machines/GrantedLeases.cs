using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Host;

namespace AkkaKv.Sentinel.Machines;

/// <summary>The leases that a machine's sentinel has granted, or has inherited from former voters. Safe from any thread.</summary>
/// <remarks>
/// A lease needs a majority of the voters, and so does a handover. One share of every handover therefore knows each lease, and the new voters need wait only
/// for the longest time that a share names.
/// </remarks>
internal sealed class GrantedLeases(IClock clock)
{
    /// <summary>Stands for leases of which nothing is known, such as those of the previous process.</summary>
    private static readonly long LongestMs = new SentinelTimings().LeaseMaxMs;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _holdersByShard = new(StringComparer.Ordinal);
    private long _endsAt = clock.SentinelMs() + LongestMs;

    /// <summary>How long one of the leases may still last.</summary>
    public long RemainingMs
    {
        get
        {
            lock (_gate)
            {
                return Math.Max(0, _endsAt - clock.SentinelMs());
            }
        }
    }

    /// <summary>Begins a generation with what remains of the former voters' leases; null if that is unknown.</summary>
    public void Inherit(long? remainingMs)
    {
        lock (_gate)
        {
            _endsAt = clock.SentinelMs() + (remainingMs ?? LongestMs);
        }
    }

    /// <summary>Whether the last grant of some shard went to the master with this run id.</summary>
    public bool WasGrantedTo(string runId)
    {
        lock (_gate)
        {
            return _holdersByShard.ContainsValue(runId);
        }
    }

    /// <summary>Records a grant before it is sent.</summary>
    public void Record(LeaseGrant grant)
    {
        lock (_gate)
        {
            _endsAt = Math.Max(_endsAt, clock.SentinelMs() + grant.LengthMs);
            if (grant.LengthMs > 0)
            {
                _holdersByShard[grant.MasterName] = grant.RunId;
            }
        }
    }
}
