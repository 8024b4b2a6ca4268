using AkkaKv.Definitions.Parameters;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Engine.Storage;

/// <summary>Converts between the access clocks of keys and the idle time or frequency stored in an RDB file, for one policy and instant.</summary>
/// <param name="Policy">The eviction policy (<c>maxmemory-policy</c>).</param>
/// <param name="DecayMinutes">The minutes after which an LFU counter drops by one (<c>lfu-decay-time</c>).</param>
/// <param name="NowMs">The time of the conversion, in Unix milliseconds.</param>
public sealed record AccessClockConverter(EvictionPolicy Policy, int DecayMinutes, long NowMs) : IAccessClockConverter
{
    /// <summary>
    /// An idle time this close to the LRU clock's maximum is treated as 0. A key that is accessed during a save has an access time later than the save's start,
    /// so its idle time wraps around to almost the maximum.
    /// </summary>
    private const long LongestSaveSeconds = 24 * 3600;

    /// <summary>The initial LRU or LFU value for a key that comes without access information.</summary>
    public uint NewClock => Policy.IsLfu ? LfuCounter.New(NowMs) : KeyLastAccessClock.At(NowMs);

    /// <inheritdoc/>
    public RdbKeyMetadata MetadataOf(uint accessClock, long expireAtMs) => Policy.Order switch
    {
        EvictionOrder.LeastRecentlyUsed or EvictionOrder.LeastRecentlyModified => new RdbKeyMetadata(expireAtMs, IdleSeconds(accessClock), RdbKeyMetadata.None),
        EvictionOrder.LeastFrequentlyUsed => new RdbKeyMetadata(expireAtMs, RdbKeyMetadata.None, LfuCounter.At(accessClock, NowMs, DecayMinutes)),
        _ => new RdbKeyMetadata(expireAtMs, RdbKeyMetadata.None, RdbKeyMetadata.None),
    };

    /// <inheritdoc/>
    public bool TryGetClock(in RdbKeyMetadata facts, out uint accessClock)
    {
        if (Policy.IsLfu)
        {
            accessClock = LfuCounter.With((byte)facts.Frequency, NowMs);
            return facts.Frequency >= 0;
        }

        accessClock = KeyLastAccessClock.At(NowMs - (Math.Clamp(facts.IdleSeconds, 0, NowMs / 1000) * 1000));
        return facts.IdleSeconds >= 0;
    }

    /// <summary>
    /// Converts the LRU time or LFU counter of a key received from another node. That node's clock may be ahead of ours, and without the conversion the key's
    /// idle time would wrap around to the maximum, so that the key would be evicted first.
    /// </summary>
    /// <param name="accessClock">The key's LRU time or LFU counter on the node that sent the key.</param>
    /// <param name="countsUses">Whether the other node's eviction policy is LFU.</param>
    internal uint Adopt(uint accessClock, bool countsUses)
    {
        if (countsUses != Policy.IsLfu)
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
