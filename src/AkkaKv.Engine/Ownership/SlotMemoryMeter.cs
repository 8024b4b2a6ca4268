using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Ownership;

/// <summary>
/// The memory of each slot's keys, for CLUSTER SLOT-STATS. It is measured when a client asks, because keeping count would cost every write. A large data set is
/// measured between requests while that client waits.
/// </summary>
internal sealed class SlotMemoryMeter(KeyValueStore store, ShardScope scope, BlockedSessions waiting)
{
    /// <summary>Up to this many keys, the memory per hash slot is measured at once instead of in the background. That takes about a millisecond.</summary>
    private const long KeysAtOnceMax = 10_000;

    private const long ResultKeptMs = 1_000;

    private SlotLoadScanner? _scanner;
    private (long[] Bytes, long AtMs)? _result;

    /// <summary>
    /// The memory used by each hash slot's keys, in bytes. Returns null if it is still being measured; the caller must then block the request as
    /// <see cref="Sessions.BlockedBySlotMove"/> and run it again later.
    /// </summary>
    public long[]? Find(long nowMs, bool mayWait)
    {
        bool isSmall = Enumerable.Range(0, store.DatabaseCount).Sum(index => store[index].Count) <= KeysAtOnceMax;
        if (!isSmall && _result is { } result && nowMs - result.AtMs is >= 0 and < ResultKeptMs)
        {
            return result.Bytes;
        }

        if (!isSmall && mayWait)
        {
            _scanner ??= new SlotLoadScanner(store, scope.Rules);
            return null;
        }

        var survey = new SlotLoadScanner(store, scope.Rules);
        while (!survey.IsComplete)
        {
            survey.MeasureSome();
        }

        return survey.Bytes;
    }

    /// <summary>Continues the measurement of memory per hash slot with a few more keys. Returns false if no measurement is running.</summary>
    public bool MeasureSome(long nowMs)
    {
        if (_scanner is not { } survey)
        {
            return false;
        }

        survey.MeasureSome();
        if (survey.IsComplete)
        {
            _scanner = null;
            _result = (survey.Bytes, nowMs);
            waiting.SlotsDecided();
        }

        return true;
    }
}
