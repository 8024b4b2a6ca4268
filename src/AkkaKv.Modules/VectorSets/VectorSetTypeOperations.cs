using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>Implements the per-type operations, such as saving and loading, for vector sets.</summary>
internal sealed unsafe class VectorSetTypeOperations() : ModuleTypeOperations("vectorset", 0), IFlatStructureOperations, IPartialUndoOperations
{
    // A vector set of more than this many bytes is migrated one element at a time. RESTORE cannot carry the largest sets, and blocks the target server while it
    // loads one.
    private const long RestoredBytesMax = 64 * 1024 * 1024;

    public override DataType Type => ModuleTypes.VectorSet;

    public override bool IsBuiltIntoRedis8 => true;

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => entry.ReadVectorSet().Count == 0;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields) => VectorSetLoader.Load(database, key, fields);

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget)
    {
        var before = heap.UsedBytes;
        var isFreed = new VectorSetAllocator(VectorSetHeader.Of(entry), heap).FreeSome(ref budget);
        VectorSetHeader.Of(entry)->Bytes += heap.UsedBytes - before;
        return isFreed;
    }

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher)
    {
        var before = heap.UsedBytes;
        new VectorSetAllocator(VectorSetHeader.Of(copy), heap).CopyFrom(VectorSetHeader.Of(entry));
        VectorSetHeader.Of(copy)->Bytes = heap.UsedBytes - before;
    }

    public nint RootBlockOf(KeyValueMemoryBlock entry) => (nint)VectorSetHeader.Of(entry)->Graph.Nodes;

    public long CostOf(KeyValueMemoryBlock entry) => VectorSetHeader.Of(entry)->Bytes;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor) =>
        new VectorSetAllocator(VectorSetHeader.Of(entry), heap).CompactSome(cursor);

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => VectorSetUndo.Apply(database, entry, record);

    /// <summary>
    /// A vector set's digest omits the HNSW graph, because Redis assigns graph levels at random, so two sets with the same elements can have different graphs.
    /// </summary>
    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        var set = entry.ReadVectorSet();
        var shape = set.Shape;
        digest.Mix(MemoryMarshal.AsBytes<int>([shape.Dimensions, (int)shape.Quantization, shape.M, shape.ProjectedFrom]));
        var graph = &VectorSetHeader.Of(entry.Block)->Graph;
        for (var id = 0; id < graph->Count; id++)
        {
            var element = new VectorElement(graph, graph->Nodes[id]);
            var part = default(ValueDigest);
            part.Mix(element.Name);
            part.Mix(element.Stored);
            part.Mix(MemoryMarshal.AsBytes(new ReadOnlySpan<VectorScaleFactors>(&graph->Nodes[id]->Scale, 1)));
            part.Mix(element.Attributes);
            digest.Xor(part);
        }
    }

    internal override bool? RewriteSlice(KeyValueEntry entry, ref long position, ICommandWriter commands)
    {
        // Only the first slice checks the size, because a snapshot's copy may take a little less memory than the original.
        var root = VectorSetHeader.Of(entry.Block);
        if (position == 0)
        {
            if (root->Bytes <= RestoredBytesMax)
            {
                return null;
            }

            Begin(commands, 2, "DEL"u8, entry);
        }

        using var record = new PooledBuffer<byte>(VectorSetElementRecord.BytesMax(root->Graph.Format));
        var element = new VectorElement(&root->Graph, root->Graph.Nodes[position]);
        Begin(commands, 5, "VLOAD"u8, entry);
        commands.Argument(element.Name);
        commands.Argument(element.Attributes);
        commands.Argument(record.Span[..VectorSetElementRecord.Write(root, element.Node, record.Span)]);
        if (++position < root->Graph.Count)
        {
            return false;
        }

        RewriteExpiry(commands, entry);
        return true;
    }

    protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        for (var id = 0; VectorSetSaver.SaveSlice(entry, ref id, fields);)
        {
            // The call in the loop's condition does the work.
        }
    }

    protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields)
    {
        for (var id = 0; VectorSetSaver.SaveSlice(value.Entry, ref id, fields);)
        {
            yield return null;
        }
    }
}
