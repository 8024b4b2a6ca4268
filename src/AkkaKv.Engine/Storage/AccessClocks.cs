using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Storage;

/// <summary>The access clocks of keys under the current maxmemory-policy.</summary>
internal sealed class AccessClocks(KeyValueStore store, ServerSettings settings)
{
    /// <summary>Converts access clocks to and from the idle times and frequencies in an RDB file.</summary>
    public AccessClockConverter KeyUseAt(long nowMs) => new(settings.MaxMemoryPolicy, settings.LfuDecayMinutes, nowMs);

    /// <summary>Sets the initial access clock (the LRU time or LFU counter used for eviction) for keys created from now on.</summary>
    public void SetEntryClock(long nowMs) => store.NewEntryClock = EntryClockAt(nowMs);

    /// <summary>The access clock (the LRU time or LFU counter used for eviction) that a new key gets under the current maxmemory-policy.</summary>
    private uint EntryClockAt(long nowMs) => settings.MaxMemoryPolicy.IsLfu ? LfuCounter.New(nowMs) : KeyLastAccessClock.At(nowMs);
}
