namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Converts between the access clocks of a store's keys and the LRU or LFU data in an RDB. The meaning of the clocks depends on <c>maxmemory-policy</c>: under
/// an LRU policy RDBs have idle times, under an LFU policy counters, under others neither.
/// </summary>
public interface IAccessClockConverter
{
    /// <summary>Builds the RDB metadata of a key from its access clock and expiry.</summary>
    RdbKeyMetadata FactsOf(uint accessClock, long expireAtMs);

    /// <summary>Converts a key's saved metadata into an access clock. Returns false if they do not apply under the current policy.</summary>
    bool TryGetClock(in RdbKeyMetadata facts, out uint accessClock);
}
