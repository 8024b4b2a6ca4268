using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.CountMinSketches;

/// <summary>
/// Loads, saves and digests count-min sketches. An RDB file stores a sketch's width, depth and total count, followed by all its counters in one string.
/// </summary>
internal sealed class CountMinTypeOperations() : ModuleTypeOperations("CMSk-TYPE", version: 0), IPartialUndoOperations
{
    public override DataType Type => ModuleTypes.CountMin;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var (width, depth, total) = ((long)fields.TakeNumber(), (long)fields.TakeNumber(), (long)fields.TakeNumber());
        var counters = fields.TakeString();
        if (!CountMinView.Allows(width, depth))
        {
            throw new InvalidDataException($"a count-min sketch of width {(ulong)width} and depth {(ulong)depth} is outside the limits");
        }

        if (counters.Length != width * depth * sizeof(uint))
        {
            throw new InvalidDataException("the counters of a count-min sketch do not match its width and depth");
        }

        var sketch = CountMinEditor.Create(database, key, (int)width, (int)depth);
        sketch.Head.Total = total;
        counters.CopyTo(MemoryMarshal.AsBytes(sketch.Counters));
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => CountMinUndo.Apply(entry, record);

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest) => digest.Mix(entry.Block.Value);

    protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        SaveHeader(entry, fields);
        fields.String(CountersOf(entry));
    }

    protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields)
    {
        SaveHeader(value.Entry, fields);
        yield return SlicedString.Of(() => CountersOf(value.Entry));
    }

    private static ReadOnlySpan<byte> CountersOf(KeyValueEntry entry) => MemoryMarshal.AsBytes(new CountMinView(entry).Counters);

    private static void SaveHeader(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        var sketch = new CountMinView(entry);
        fields.Number((ulong)sketch.Width);
        fields.Number((ulong)sketch.Depth);
        fields.Number((ulong)sketch.Total);
    }
}
