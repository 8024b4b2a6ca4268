using AkkaKv.Commands.Parameters;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Commands.Execution;

/// <summary>What the access clocks of keys mean under a policy at a moment, as RDBs tell it.</summary>
/// <param name="Policy"><c>maxmemory-policy</c>.</param>
/// <param name="DecayMinutes"><c>lfu-decay-time</c>.</param>
/// <param name="NowMs">Unix milliseconds.</param>
public sealed record KeyUse(EvictionPolicy Policy, int DecayMinutes, long NowMs) : IKeyUse
{
    /// <summary>Keys are used while a file is written, which seems to be long ago on a clock that wraps.</summary>
    private const long LongestSaveSeconds = 24 * 3600;

    /// <summary>The clock of a key of whose use nothing is known.</summary>
    public uint NewClock => Policy.CountsUses ? UseCounter.New(NowMs) : AccessClock.At(NowMs);

    /// <inheritdoc/>
    public RdbKeyFacts FactsOf(uint accessClock, long expireAtMs) => Policy.Order switch
    {
        EvictionOrder.LeastRecentlyUsed or EvictionOrder.LeastRecentlyModified => new RdbKeyFacts(expireAtMs, IdleSeconds(accessClock), RdbKeyFacts.None),
        EvictionOrder.LeastFrequentlyUsed => new RdbKeyFacts(expireAtMs, RdbKeyFacts.None, UseCounter.At(accessClock, NowMs, DecayMinutes)),
        _ => new RdbKeyFacts(expireAtMs, RdbKeyFacts.None, RdbKeyFacts.None),
    };

    /// <inheritdoc/>
    public bool TryGetClock(in RdbKeyFacts facts, out uint accessClock)
    {
        if (Policy.CountsUses)
        {
            accessClock = UseCounter.With((byte)facts.Frequency, NowMs);
            return facts.Frequency >= 0;
        }

        accessClock = AccessClock.At(NowMs - (Math.Clamp(facts.IdleSeconds, 0, NowMs / 1000) * 1000));
        return facts.IdleSeconds >= 0;
    }

    /// <summary>
    /// The clock here of a key that comes from another node. That node's time may be ahead, which would look like a whole turn of the clock and make the key the first victim.
    /// </summary>
    /// <param name="accessClock">The key's clock there.</param>
    /// <param name="countsUses">Whether that node's policy is LFU.</param>
    internal uint Adopt(uint accessClock, bool countsUses)
    {
        if (countsUses != Policy.CountsUses)
        {
            return NewClock;
        }

        return countsUses ? UseCounter.NotAfter(accessClock, NowMs) : AccessClock.At(NowMs - (IdleSeconds(accessClock) * 1000));
    }

    private long IdleSeconds(uint accessClock)
    {
        long idle = AccessClock.IdleSeconds(accessClock, NowMs);
        return idle > AccessClock.TurnSeconds - LongestSaveSeconds ? 0 : idle;
    }
}
