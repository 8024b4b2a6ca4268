using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// The shards that may hang. No round takes locks while it needs one of them, because each such round would delay the healthy shards until its call times out.
/// </summary>
/// <remarks>A round may also wait for a lock or a large value. So a shard is silent only if a probe keeps waiting too, and running rounds are
/// left alone.</remarks>
internal sealed class SilentShards(IServerControl server, RoundSteps roundSteps)
{
    private readonly Dictionary<string, long> _suspectedAtMs = [];
    private readonly HashSet<string> _probed = [];

    /// <summary>Notes that a shard keeps a round waiting.</summary>
    public void Suspect(string shard)
    {
        _suspectedAtMs.TryAdd(shard, server.MonotonicMs);
        Probe(shard);
    }

    public bool Has(string shard)
    {
        bool isSuspected = _suspectedAtMs.TryGetValue(shard, out long sinceMs);
        if (isSuspected)
        {
            Probe(shard);
        }

        return isSuspected && server.MonotonicMs - sinceMs >= KeyLocks.SlowAfterMs;
    }

    /// <summary>Asks about no rounds. The reply waits for the shard's majority, as that to a request for locks does.</summary>
    private void Probe(string shard)
    {
        if (_probed.Add(shard))
        {
            roundSteps.Call(shard, "ENDED", new RoundList { Shard = shard }, reply =>
            {
                _probed.Remove(shard);
                if (reply is not null)
                {
                    _suspectedAtMs.Remove(shard);
                }
            });
        }
    }
}
