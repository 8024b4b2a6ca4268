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
    private const long WalkedFromElements = 512;

    /// <summary>The name of the command that adds elements to a value of this type, such as SADD.</summary>
    protected abstract ReadOnlySpan<byte> AddCommand { get; }

    public abstract bool FreeSome(EntryBlock entry, NativeHeap heap, ref int budget);

    public abstract void Copy(EntryBlock entry, EntryBlock copy, NativeHeap heap, KeyHasher hasher);

    public abstract long CostOf(EntryBlock entry);

    public abstract HashTableHeader* TableOf(EntryBlock entry);

    public abstract HashTableHeader* MovableElementsOf(EntryBlock entry);

    public abstract byte RdbTypeOfParts(in SnapshotPart start);

    public abstract void SavePart(in SnapshotPart part, IRdbValueOutput output);

    public abstract void RewritePart(ReadOnlySpan<byte> key, in SnapshotPart part, IValueRewriteOutput output);

    public bool IsWorthWalking(EntryBlock entry) =>
        TableOf(entry)->Count >= WalkedFromElements || CostOf(entry) >= IIncrementalSaveOperations.AlwaysWalkedFromBytes;

    public uint* SnapshotLinkOf(EntryBlock entry) => &TableOf(entry)->SnapshotLink;

    public void MarkAll(EntryBlock entry, byte bit, byte marks)
    {
        for (var elements = new TableEnumerator(TableOf(entry)); elements.MoveNext();)
        {
            elements.Current.Mark(bit, marks);
        }
    }

    public LargeValueSnapshotIterator BeginWalk(DatabaseContents contents, EntryBlock entry, byte bit, NativeHeap heap) =>
        new HashTableSnapshotIterator(contents, entry, bit, heap);

    public IIncrementalCommandRewriter BeginRewrite(in SnapshotPart start, IValueRewriteOutput output)
    {
        output.BeginBatches(AddCommand);
        return this;
    }

    internal sealed override void Rewrite(KeyValueEntry entry, IValueRewriteOutput output) => output.Restore(entry);
}
