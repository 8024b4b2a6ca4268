using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.CountMinSketches;

/// <summary>A source count-min sketch of a merge, and the weight by which its counters are multiplied.</summary>
public readonly record struct SketchMergeSource(KeyValueEntry Entry, long Weight);

/// <summary>Modifies a count-min sketch in place. The sketch's size never changes, so references to its keyspace entry stay valid.</summary>
public readonly ref struct CountMinEditor
{
    // How many counters a merge of count-min sketches sums at a time. Working in chunks avoids a temporary sketch and reads each source sketch sequentially.
    private const int MergeStride = 256;

    private readonly StoredValueHandle _location;

    /// <summary>Opens an entry's count-min sketch for editing.</summary>
    public CountMinEditor(Database database, KeyValueEntry entry) => _location = database.LocationOf(entry);

    private CountMinView View => new(_location.Entry);

    /// <summary>Adds a new key with an empty count-min sketch. The width and depth must be accepted by <see cref="CountMinView.Allows"/>.</summary>
    public static CountMinView Create(Database database, ReadOnlySpan<byte> key, int width, int depth)
    {
        var sketch = new CountMinView(ZeroFilledSketchAllocator.Create(database, key, ModuleTypes.CountMin, CountMinView.SizeOf(width, depth)).Entry);
        sketch.Head = new CountMinHeader(width, depth, Total: 0);
        return sketch;
    }

    /// <summary>Counts an item and returns its new estimate. Counters stop at <see cref="uint.MaxValue"/>.</summary>
    /// <param name="item">The item to count in the sketch.</param>
    /// <param name="increment">The amount to add to the item's count; not negative.</param>
    public uint Add(ReadOnlySpan<byte> item, long increment)
    {
        _location.BeginPartialChange(isLarge: true)?.SaveCounters(View, item);
        var sketch = View;
        var least = uint.MaxValue;
        for (var row = 0; row < sketch.Depth; row++)
        {
            ref var counter = ref sketch.CounterOf(item, row);
            counter = (uint)Math.Min(counter + (ulong)increment, uint.MaxValue);
            least = Math.Min(least, counter);
        }

        sketch.Head.Total += increment;
        return least;
    }

    /// <summary>
    /// Replaces this count-min sketch with the weighted sum of the source sketches, which have the same dimensions and may include this sketch. Returns false,
    /// and changes nothing, if a counter or the total would be negative or overflow.
    /// </summary>
    public bool TryMerge(ReadOnlySpan<SketchMergeSource> sources)
    {
        var total = 0L;
        foreach (var source in sources)
        {
            if (!TryAddProduct(ref total, (ulong)new CountMinView(source.Entry).Total, source.Weight))
            {
                return false;
            }
        }

        if (total < 0 || !TrySumCounters(sources, store: false))
        {
            return false;
        }

        _location.BeginChange();
        View.Head.Total = total;
        return TrySumCounters(sources, store: true);
    }

    private static bool TryAddProduct(ref long sum, ulong count, long weight)
    {
        var exact = sum + ((Int128)count * weight);
        sum = (long)exact;
        return exact == sum;
    }

    private bool TrySumCounters(ReadOnlySpan<SketchMergeSource> sources, bool store)
    {
        var target = View.Counters;
        Span<long> room = stackalloc long[MergeStride];
        for (var start = 0; start < target.Length; start += MergeStride)
        {
            var sums = room[..Math.Min(MergeStride, target.Length - start)];
            sums.Clear();
            foreach (var (entry, weight) in sources)
            {
                var counters = new CountMinView(entry).Counters.Slice(start, sums.Length);
                for (var index = 0; index < sums.Length; index++)
                {
                    if (!TryAddProduct(ref sums[index], counters[index], weight))
                    {
                        return false;
                    }
                }
            }

            if (sums.ContainsAnyExceptInRange(0, uint.MaxValue))
            {
                return false;
            }

            for (var index = 0; store && index < sums.Length; index++)
            {
                target[start + index] = (uint)sums[index];
            }
        }

        return true;
    }
}
