using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Modules.CountMinSketches;

/// <summary>Saves and restores the counters of one item.</summary>
internal static class CountMinUndo
{
    public static void SaveCounters(this UndoLog undo, CountMinView sketch, ReadOnlySpan<byte> item)
    {
        var saved = undo.ReservePart(operation: 0, sketch.Total, item, sketch.Depth * sizeof(uint)).Bytes;
        for (var row = 0; row < sketch.Depth; row++)
        {
            MemoryMarshal.Write(saved[(row * sizeof(uint))..], sketch.CounterOf(item, row));
        }
    }

    public static void Apply(KeyValueEntry entry, UndoRecord record)
    {
        var sketch = new CountMinView(entry);
        sketch.Head.Total = record.State<long>();
        for (var row = 0; row < sketch.Depth; row++)
        {
            sketch.CounterOf(record.Name, row) = MemoryMarshal.Read<uint>(record.Bytes[(row * sizeof(uint))..]);
        }
    }
}
