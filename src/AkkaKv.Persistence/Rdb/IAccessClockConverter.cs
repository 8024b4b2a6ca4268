namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Converts between the access clocks of a store's keys and the LRU or LFU data in an RDB. The meaning of the clocks depends on <c>maxmemory-policy</c>: under
/// an LRU policy RDBs have idle times, under an LFU policy counters, under others neither.
/// </summary>
public interface IAccessClockConverter
{
    /// <summary>Builds the RDB metadata of a key from its access clock and expiry.</summary>
    RdbKeyMetadata MetadataOf(uint accessClock, long expireAtMs);

    /// <summary>
    /// Converts a key's idle time or LFU counter from an RDB into the value that eviction keeps per key. Returns false if the saved data do not apply to the
    /// current <c>maxmemory-policy</c>.
    /// </summary>
    bool TryGetClock(in RdbKeyMetadata facts, out uint accessClock);
}
