using AkkaKv.Commands.Parameters;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Commands.Execution;

/// <summary>Converts between the access clocks of keys and the idle time or frequency stored in an RDB file, for one policy and instant.</summary>
/// <param name="Policy">The eviction policy (<c>maxmemory-policy</c>).</param>
/// <param name="DecayMinutes">The minutes after which an LFU counter drops by one (<c>lfu-decay-time</c>).</param>
/// <param name="NowMs">The time of the conversion, in Unix milliseconds.</param>
public sealed record AccessClockConverter(EvictionPolicy Policy, int DecayMinutes, long NowMs) : IAccessClockConverter
{
    /// <summary>
    /// Idle times within this margin of the LRU clock's full range count as 0. A key that is used during a save has an access time after the save's start, and
    /// so would seem to have been idle for almost the whole range.
    /// </summary>
    private const long LongestSaveSeconds = 24 * 3600;

    /// <summary>The initial LRU or LFU value for a key that comes without access information.</summary>
    public uint NewClock => Policy.CountsUses ? LfuCounter.New(NowMs) : KeyLastAccessClock.At(NowMs);

    /// <inheritdoc/>
    public RdbKeyMetadata FactsOf(uint accessClock, long expireAtMs) => Policy.Order switch
    {
        EvictionOrder.LeastRecentlyUsed or EvictionOrder.LeastRecentlyModified => new RdbKeyMetadata(expireAtMs, IdleSeconds(accessClock), RdbKeyMetadata.None),
        EvictionOrder.LeastFrequentlyUsed => new RdbKeyMetadata(expireAtMs, RdbKeyMetadata.None, LfuCounter.At(accessClock, NowMs, DecayMinutes)),
        _ => new RdbKeyMetadata(expireAtMs, RdbKeyMetadata.None, RdbKeyMetadata.None),
    };

    /// <inheritdoc/>
    public bool TryGetClock(in RdbKeyMetadata facts, out uint accessClock)
    {
        if (Policy.CountsUses)
        {
            accessClock = LfuCounter.With((byte)facts.Frequency, NowMs);
            return facts.Frequency >= 0;
        }

        accessClock = KeyLastAccessClock.At(NowMs - (Math.Clamp(facts.IdleSeconds, 0, NowMs / 1000) * 1000));
        return facts.IdleSeconds >= 0;
    }

    /// <summary>
    /// Converts the LRU or LFU access clock of a key received from another node. That node's time may be ahead of ours; without the conversion, the key would
    /// seem idle for the clock's whole range and be evicted first.
    /// </summary>
    /// <param name="accessClock">The key's access clock on the other node.</param>
    /// <param name="countsUses">Whether the other node's eviction policy is LFU.</param>
    internal uint Adopt(uint accessClock, bool countsUses)
    {
        if (countsUses != Policy.CountsUses)
        {
            return NewClock;
        }

        return countsUses ? LfuCounter.NotAfter(accessClock, NowMs) : KeyLastAccessClock.At(NowMs - (IdleSeconds(accessClock) * 1000));
    }

    private long IdleSeconds(uint accessClock)
    {
        long idle = KeyLastAccessClock.IdleSeconds(accessClock, NowMs);
        return idle > KeyLastAccessClock.WrapSeconds - LongestSaveSeconds ? 0 : idle;
    }
}
