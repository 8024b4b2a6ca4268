using AkkaKv.Keyspace;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>Adds up the memory used by the keys of a slot move. It measures a few keys at a time, so that requests are served in between.</summary>
/// <param name="store">The store whose keys are measured.</param>
/// <param name="placement">Gives each key's slot.</param>
/// <param name="move">The slot move to measure.</param>
public sealed class SlotMoveMemoryEstimator(KeyValueStore store, KeyPlacement placement, SlotMove move)
{
    private readonly SlotLoadScanner _scanner = new(store, placement);

    /// <summary>
    /// Measures the memory of a few more keys. Once all keys are measured, returns the total bytes in the slots to be moved; until then, null.
    /// </summary>
    public long? Continue()
    {
        _scanner.MeasureSome();
        return _scanner.IsComplete ? move.Slots.Sum(range => _scanner.Bytes.Skip(range.First).Take(range.Count).Sum()) : null;
    }
}
