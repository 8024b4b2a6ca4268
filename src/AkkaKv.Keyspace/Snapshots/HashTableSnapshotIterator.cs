using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>Snapshot iteration over the elements of a large hash, set or sorted set, in the order of its table.</summary>
internal sealed unsafe class HashTableSnapshotIterator : LargeValueSnapshotIterator
{
    private readonly CopyOnWriteEntries _changed;
    private ulong _cursor;
    private bool _isWalked;

    public HashTableSnapshotIterator(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap)
        : base(contents, entry, bit, heap)
    {
        _changed = new CopyOnWriteEntries(heap);
        Count = ValueTypeRegistry.StructureOf(entry).TableOf(entry)->Count;
        if (entry.HasExpiringFields)
        {
            NextFieldExpiryMs = new HashView(entry, contents.Hasher).NextFieldExpiryMs;
        }
    }

    /// <summary>Preserves a copy of a collection's element before it changes, if the running snapshot has not visited the element yet.</summary>
    public void BeforeChange(KeyValueMemoryBlock element)
    {
        if (!IsUnseen(element.SnapshotMarks))
        {
            return;
        }

        _changed.Push(element, Contents.Hasher);
        element.SnapshotMarks ^= Bit;
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Each call visits either the saved copy of one element that has changed since the snapshot began, or the elements of one hash table bucket.
    /// </remarks>
    public override bool Step<TState>(int database, ref TState state, SnapshotPartVisitor<TState>? visit)
    {
        if (_changed.Count > 0)
        {
            visit?.Invoke(ref state, database, Part(SnapshotPartKind.Element) with { Element = new KeyValueEntry(_changed.Last) });
            _changed.Pop();
        }
        else if (!_isWalked)
        {
            var walker = new SnapshotScanCallbackState<TState> { Walk = this, Database = database, State = ref state, Visit = visit };
            var table = new HashTable(ValueTypeRegistry.StructureOf(Block).TableOf(Block), Contents.Heap, Contents.Hasher);
            _cursor = TableIteration.Scan(
                table, _cursor, ref walker, static (ref SnapshotScanCallbackState<TState> it, KeyValueEntry element) => it.VisitElement(element));
            _isWalked = _cursor == 0;
        }

        return _isWalked && _changed.Count == 0;
    }

    private ref struct SnapshotScanCallbackState<TState>
    {
        public HashTableSnapshotIterator Walk;
        public int Database;
        public ref TState State;
        public SnapshotPartVisitor<TState>? Visit;

        public readonly void VisitElement(KeyValueEntry element)
        {
            var block = element.Block;
            if (!Walk.IsUnseen(block.SnapshotMarks))
            {
                return;
            }

            Visit?.Invoke(ref State, Database, Walk.Part(SnapshotPartKind.Element) with { Element = element });
            block.SnapshotMarks ^= Walk.Bit;
        }
    }
}
