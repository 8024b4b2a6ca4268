using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// The base class for the operations of hashes, sets and sorted sets. A large value of these types is a hash table of elements, over which snapshots iterate.
/// </summary>
internal abstract unsafe class HashTableValueOperations : ValueTypeOperations, IIncrementalSaveOperations, IIncrementalCommandRewriter
{
    // A value whose hash table has at least this many elements is written to a snapshot incrementally. A smaller one is copied or written at once, which is too
    // quick to delay requests.
    private const long IncrementalSaveElementsMin = 512;

    /// <summary>The name of the command that adds elements to a value of this type, such as SADD.</summary>
    protected abstract ReadOnlySpan<byte> AddCommand { get; }

    public abstract bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget);

    public abstract void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher);

    public abstract long CostOf(KeyValueMemoryBlock entry);

    public abstract HashTableHeader* TableOf(KeyValueMemoryBlock entry);

    public abstract bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor);

    public abstract byte RdbTypeOfParts(in LargeValueSnapshotPart start);

    public abstract void SavePart(in LargeValueSnapshotPart part, IRdbValueOutput output);

    public abstract void RewritePart(ReadOnlySpan<byte> key, in LargeValueSnapshotPart part, IRecreateValueCommandSink output);

    public bool ShouldSaveIncrementally(KeyValueMemoryBlock entry) =>
        TableOf(entry)->Count >= IncrementalSaveElementsMin || CostOf(entry) >= IIncrementalSaveOperations.AlwaysIncrementalBytesMin;

    public uint* SnapshotLinkOf(KeyValueMemoryBlock entry) => &TableOf(entry)->SnapshotLink;

    public void MarkAll(KeyValueMemoryBlock entry, byte bit, byte marks)
    {
        for (var elements = new TableEnumerator(TableOf(entry)); elements.MoveNext();)
        {
            elements.Current.Mark(bit, marks);
        }
    }

    public LargeValueSnapshotIterator BeginWalk(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap) =>
        new HashTableSnapshotIterator(contents, entry, bit, heap);

    public IIncrementalCommandRewriter BeginRewrite(in LargeValueSnapshotPart start, IRecreateValueCommandSink output)
    {
        output.BeginBatches(AddCommand);
        return this;
    }

    internal sealed override void Rewrite(KeyValueEntry entry, IRecreateValueCommandSink output) => output.Restore(entry);
}
