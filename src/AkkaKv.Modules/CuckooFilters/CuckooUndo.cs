using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Modules.CuckooFilters;

/// <summary>Saves and restores the fingerprints that one insertion or deletion changes. A filter that grows or is compacted is copied.</summary>
internal static unsafe class CuckooUndo
{
    private const byte Slot = 0;
    private const byte Displacement = 1;

    public static void SaveSlot(this UndoLog undo, CuckooFilterHeader* filter, byte* slot)
    {
        var layer = filter->Chain.Layers;
        while (slot < layer->Data || slot >= layer->Data + layer->Length)
        {
            layer++;
        }

        undo.AddPart(Slot, new SavedSlot(layer - filter->Chain.Layers, slot - layer->Data, *slot, filter->Items, filter->Deletions));
    }

    /// <summary>Adds a record that the caller fills afterwards, because only then is it known which fingerprints have moved.</summary>
    public static UndoRecord ReserveDisplacement(this UndoLog undo) => undo.AddPart(Displacement, default(CuckooDisplacement));

    public static void Apply(KeyValueEntry entry, UndoRecord record)
    {
        var filter = (CuckooFilterHeader*)entry.Block.ValueAddress;
        if (record.Operation == Slot)
        {
            var saved = record.State<SavedSlot>();
            filter->Chain.Layers[saved.Layer].Data[saved.Offset] = saved.Content;
            (filter->Items, filter->Deletions) = (saved.Items, saved.Deletions);
        }
        else if (record.State<CuckooDisplacement>() is { Moves: > 0 } displacement)
        {
            var layer = filter->Chain.Newest;
            layer->Data[displacement.Offset] = CuckooBuckets.Free;
            layer->Shape.MoveBack(layer->Data, displacement.Last, displacement.Moves);
            filter->Items--;
        }
    }

    private readonly record struct SavedSlot(long Layer, long Offset, byte Content, ulong Items, ulong Deletions);
}
