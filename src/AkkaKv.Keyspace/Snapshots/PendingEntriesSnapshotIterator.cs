using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Snapshot iteration over the pending entries of a consumer group or consumer, in id order, a few dozen at a time. Before a pending entry is added, changed or
/// removed, its old state (or its absence) is saved here, and the iteration reports that saved state instead of the current one. Nothing is saved for ids
/// already visited, or above the last id at the snapshot's start, so delivering new entries costs nothing.
/// </summary>
internal unsafe class PendingEntriesSnapshotIterator
{
    private readonly NativeHeap _heap;
    private readonly StreamId _last;
    private IdTreeHeader* _pending;
    private byte[]? _name;

    // The old state of the pending entries that changed during the snapshot, by id: a copy, or null if the entry was not pending.
    private IdTreeHeader _changed;
    private StreamId _next;

    /// <summary>Begins a snapshot iteration over the pending entries of a consumer group or consumer.</summary>
    /// <param name="element">The memory block that stores the consumer group or consumer whose pending entries are iterated.</param>
    /// <param name="pending">The current pending entries.</param>
    /// <param name="heap">The heap in which the snapshot keeps copies of pending entries that change while it runs.</param>
    public PendingEntriesSnapshotIterator(KeyValueMemoryBlock element, IdTreeHeader* pending, NativeHeap heap)
    {
        Element = element;
        _pending = pending;
        _heap = heap;
        PendingCount = pending->Count;
        IsDone = PendingCount == 0;
        _last = IsDone ? default : new StreamIdTree(pending, null).Last.Id;
    }

    /// <summary>
    /// The memory block that stores the consumer group or consumer being snapshotted; a null block once that group or consumer has been deleted.
    /// </summary>
    public KeyValueMemoryBlock Element { get; private set; }

    /// <summary>The name of the group or consumer.</summary>
    public ReadOnlySpan<byte> Name => _name ?? Element.Key;

    /// <summary>The number of pending entries at the start of the snapshot.</summary>
    public long PendingCount { get; }

    /// <summary>Whether the snapshot has visited all pending entries.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Call before a pending stream entry is added, changed or removed, so that the snapshot can save its old state.</summary>
    public void BeforeChange(StreamId id)
    {
        if (IsDone || id < _next || id > _last)
        {
            return;
        }

        fixed (IdTreeHeader* root = &_changed)
        {
            var changed = new StreamIdTree(root, _heap);
            if (changed.Find(id).Exists)
            {
                return;
            }

            var position = new StreamIdTree(_pending, null).Find(id);
            PendingEntryState* copy = null;
            if (position.Exists)
            {
                copy = PendingEntryState.Create(_heap);
                *copy = *(PendingEntryState*)position.Value;
            }

            changed.Insert(id, (byte*)copy);
        }
    }

    /// <summary>Call before a consumer's memory is freed, after the old state of all its pending entries has been saved for the snapshot.</summary>
    public void BeforeRemoval()
    {
        _name = Element.Key.ToArray();
        Element = default;
        _pending = null;
    }

    /// <summary>
    /// Examines the next pending stream entries, at most as many as <paramref name="found"/> can hold. Writes those that existed when the snapshot started, and
    /// returns their number. A result of 0 does not mean that the iteration is done.
    /// </summary>
    public int Next(Span<PendingStreamEntrySnapshot> found)
    {
        fixed (IdTreeHeader* root = &_changed)
        {
            var changes = new StreamIdTree(root, _heap);
            var changed = changes.First;
            var pending = _pending == null ? default : new StreamIdTree(_pending, null).Seek(_next);
            var count = 0;
            for (var looked = 0; looked < found.Length && !IsDone; looked++)
            {
                var isChanged = changed.Exists && (!pending.Exists || changed.Id <= pending.Id);
                var id = isChanged ? changed.Id : pending.Exists ? pending.Id : _last;
                var state = (PendingEntryState*)(isChanged ? changed.Value : pending.Exists && id <= _last ? pending.Value : null);
                if (state != null)
                {
                    found[count++] = new PendingStreamEntrySnapshot(state->Id, state->DeliveredAtMs, state->Deliveries);
                }

                if (pending.Exists && pending.Id == id)
                {
                    pending = pending.Next;
                }

                if (isChanged)
                {
                    changed = changed.Next;
                }

                IsDone = id >= _last || !id.TryNext(out _next);
            }

            Forget(changes);
            return count;
        }
    }

    /// <summary>Frees the saved old state of the pending entries that the snapshot has already visited.</summary>
    private void Forget(StreamIdTree changes)
    {
        for (var first = changes.First; first.Exists && (IsDone || first.Id < _next); first = changes.First)
        {
            if (first.Value != null)
            {
                PendingEntryState.Free((PendingEntryState*)first.Value, _heap);
            }

            changes.Remove(first.Id);
        }
    }
}
