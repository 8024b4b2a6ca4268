using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Tells the shards of a long round that it waits for no fault, so that they let other clients wait for its keys instead of refusing them. Such a round runs a
/// scout, or waits for the locks of another round that is renewed itself.
/// </summary>
/// <param name="round">The round's id.</param>
/// <param name="self">The coordinator's shard.</param>
/// <param name="granted">The other shards at which the round holds locks.</param>
internal sealed class LockRenewal(IServerControl server, KeyLocks locks, RoundSteps roundSteps, long round, string self, List<string> granted)
{
    private const long IntervalMs = KeyLocks.StuckAfterMs / 4;

    private long _renewedAtMs = server.MonotonicMs;
    private int _awaited;

    private bool IsDue => server.MonotonicMs - _renewedAtMs >= IntervalMs;

    /// <summary>Called whenever the round has made progress.</summary>
    public void RenewIfDue()
    {
        if (!IsDue)
        {
            return;
        }

        _renewedAtMs = server.MonotonicMs;
        locks.Renew(round);
        foreach (string shard in granted)
        {
            // A scout's question without keys.
            var part = new PartState { Round = round, Coordinator = self };
            roundSteps.Call(shard, "LOCK", new LockRequest { Shard = shard, Kind = LockKind.Write, Part = part, Scout = new ScoutOptions() }, static _ => { });
        }
    }

    /// <summary>Renews the locks if the shards that keep the round waiting still have a majority. Their answers also keep its calls from timing out.</summary>
    public void RenewWhileWaitingFor(List<string> shards)
    {
        if (!IsDue || _awaited > 0)
        {
            return;
        }

        (_awaited, bool areHealthy) = (shards.Count + 1, true);
        foreach (string shard in shards)
        {
            roundSteps.Call(shard, "ENDED", new RoundList { Shard = shard }, reply => OnAnswer(reply is { IsError: false }));
        }

        OnAnswer(isHealthy: true);

        void OnAnswer(bool isHealthy)
        {
            areHealthy &= isHealthy;
            if (--_awaited == 0 && areHealthy)
            {
                RenewIfDue();
            }
        }
    }
}
