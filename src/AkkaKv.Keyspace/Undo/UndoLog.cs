using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Platform;

namespace AkkaKv.Keyspace.Undo;

/// <summary>Records how to take back a store's changes, from <see cref="Begin"/> until <see cref="Commit"/> or <see cref="RollBack"/>.</summary>
/// <remarks>
/// A small value is copied before its first change, and a removed one is kept. For a large value, its type records the parts that change
/// (<see cref="IPartialUndoOperations"/>). Once a key's whole value is saved, its further changes need no record.
/// <para>A rollback is a series of ordinary writes, so running snapshots need no care. No snapshot may begin or advance while the log is open, and no database
/// may be flushed or swapped. The records count as the store's memory. Access clocks are not restored.</para>
/// </remarks>
public sealed class UndoLog
{
    /// <summary>Clearing a table takes time by its capacity, so one large run must not leave a large table behind.</summary>
    private const int KeptCapacityMax = 64;

    private const int SlowPartsMax = 64;

    private readonly KeyValueStore _store;
    private readonly SharedHeapState _heaps;

    // The records of the changed keys, by hash. After a collision, a key is merely saved once more.
    private readonly Dictionary<ulong, UndoRecord> _keys = [];
    private readonly HashSet<PartId> _savedParts = [];
    private UndoRecord _newest;
    private UndoRecord _key;
    private int _database;

    internal UndoLog(KeyValueStore store, SharedHeapState heaps) => (_store, _heaps) = (store, heaps);

    /// <summary>Whether changes are being recorded.</summary>
    public bool IsOpen => _heaps.Undo is not null;

    private UndoRecordStack Records => field ??= new UndoRecordStack(_store, _heaps);

    private ref KeyState Selected => ref _key.State<KeyState>();

    /// <summary>Starts recording.</summary>
    public void Begin()
    {
        Invariant.Check(!IsOpen, "Only one run at a time can be undone.");
        _heaps.Undo = this;
    }

    /// <summary>Keeps the changes, and frees what they have replaced.</summary>
    public void Commit()
    {
        for (Close(); _newest.Exists; RemoveNewest())
        {
            if (_newest.Kind == UndoRecordKind.Value && _newest.State<SavedValue>().Entry is { IsNull: false } entry)
            {
                DatabaseOf(_newest.Key).Contents.Reclaimer.Free(entry);
            }
        }
    }

    /// <summary>Takes all changes back.</summary>
    /// <exception cref="BrokenInvariantException">Some changes are still there, for example because memory has run out.</exception>
    public void RollBack()
    {
        try
        {
            for (Close(); _newest.Exists; RemoveNewest())
            {
                if (_newest.Kind != UndoRecordKind.Key)
                {
                    Undo(_newest, DatabaseOf(_newest.Key), _newest.Key.Name);
                }
            }
        }
        catch (Exception cause) when (cause is not BrokenInvariantException)
        {
            throw new BrokenInvariantException("A discarded run leaves no change in the store.", cause);
        }
    }

    /// <summary>Call before a key is added.</summary>
    internal void BeforeAdd(DatabaseContents contents, ReadOnlySpan<byte> key)
    {
        if (SelectUnsaved(contents, key))
        {
            Append(UndoRecordKind.Added, state: false);
            Selected.IsSaved = true;
        }
    }

    /// <summary>Call just before an entry is removed or replaced. Returns true if the log has taken it over, so that it must not be freed.</summary>
    internal bool TryKeep(DatabaseContents contents, KeyValueMemoryBlock entry)
    {
        if (!SelectUnsaved(contents, entry.Key))
        {
            return false;
        }

        Append(UndoRecordKind.Value, new SavedValue(entry, entry.ExpireAtMs));
        return Selected.IsSaved = true;
    }

    /// <summary>Call before any change of a value in place. Copies the whole value, unless it is saved already.</summary>
    internal void BeforeChange(DatabaseContents contents, KeyValueMemoryBlock entry)
    {
        if (IsStored(contents, entry) && SelectUnsaved(contents, entry.Key))
        {
            // The record comes first, so that no copy is lost if memory runs out.
            var record = Append(UndoRecordKind.Value, default(SavedValue));
            record.State<SavedValue>() = new SavedValue(KeyMoveAndCopy.Copy(entry, entry.Key, contents.Heap, contents.Hasher), entry.ExpireAtMs);
            Selected.IsSaved = true;
        }
    }

    /// <summary>Returns the log if the caller must record the parts that it changes, and null if the whole value is saved.</summary>
    internal UndoLog? BeforePartialChange(DatabaseContents contents, KeyValueMemoryBlock entry, bool isLarge)
    {
        if (!isLarge)
        {
            BeforeChange(contents, entry);
            return null;
        }

        return IsStored(contents, entry) && SelectUnsaved(contents, entry.Key) ? this : null;
    }

    internal void BeforeExpiryChange(DatabaseContents contents, KeyValueMemoryBlock entry)
    {
        if (SelectUnsaved(contents, entry.Key))
        {
            Append(UndoRecordKind.Expiry, entry.ExpireAtMs);
        }
    }

    /// <summary>Call just before a value gets another name or database, where no key exists.</summary>
    internal void BeforeMove(DatabaseContents source, ReadOnlySpan<byte> from, DatabaseContents target, ReadOnlySpan<byte> to)
    {
        // The move can be undone only from the exact state after it. So both keys begin anew, with nothing saved.
        var origin = AddKey(source, from);
        AddKey(target, to);
        Append(UndoRecordKind.Moved, origin);
    }

    /// <summary>Records a part of the value that <see cref="BeforePartialChange"/> was last given.</summary>
    internal UndoRecord AddPart<T>(byte operation, in T state, ReadOnlySpan<byte> name = default, ReadOnlySpan<byte> bytes = default)
        where T : unmanaged
    {
        var record = ReservePart(operation, state, name, bytes.Length);
        bytes.CopyTo(record.Bytes);
        return record;
    }

    /// <summary>Like <see cref="AddPart"/>, but the caller fills the bytes.</summary>
    internal UndoRecord ReservePart<T>(byte operation, in T state, ReadOnlySpan<byte> name, int bytesLength)
        where T : unmanaged => Append(UndoRecord.Create(Records, UndoRecordKind.Part, operation, state, name, bytesLength));

    /// <summary>Like <see cref="AddPart"/>, for the whole content of a node that changes often. Only its first version is kept.</summary>
    internal void AddPartOnce<T>((ulong High, ulong Low) id, byte operation, in T state, ReadOnlySpan<byte> bytes)
        where T : unmanaged
    {
        var part = new PartId(_key.Address, id.High, id.Low);
        if (!_savedParts.Contains(part))
        {
            AddPart(operation, state, name: default, bytes);
            _savedParts.Add(part);
        }
    }

    /// <summary>Counts parts whose undoing takes time by the size of the value. Returns false if the value has so many that it should be copied.</summary>
    internal bool AllowsSlowParts(int count) => (Selected.SlowParts += count) <= SlowPartsMax;

    /// <summary>A set that is being built has an empty name, and is in no table.</summary>
    private static unsafe bool IsStored(DatabaseContents contents, KeyValueMemoryBlock entry) =>
        !entry.Key.IsEmpty || contents.Table.Find(entry.Key, contents.Table.Hash(entry.Key)).Entry.Address == entry.Address;

    private static void Restore(Database database, SavedValue saved)
    {
        var entry = saved.Entry;
        if (saved.ExpireAtMs != Database.NoExpiry)
        {
            // The entry is not in the index of expiries any more.
            entry.ExpireAtMs = Database.NoExpiry;
            database.Contents.Expiry.EnsureRoom();
        }

        database.PutEntry(entry, saved.ExpireAtMs);
    }

    private void Undo(UndoRecord record, Database database, ReadOnlySpan<byte> key)
    {
        switch (record.Kind)
        {
            case UndoRecordKind.Added:
                database.Remove(key);
                break;
            case UndoRecordKind.Value when !record.State<SavedValue>().Entry.IsNull:
                Restore(database, record.State<SavedValue>());
                break;
            case UndoRecordKind.Expiry:
                database.SetExpiry(key, record.State<long>());
                break;
            case UndoRecordKind.Moved when DatabaseOf(record.State<UndoRecord>()) == database:
                database.Rename(key, record.State<UndoRecord>().Name);
                break;
            case UndoRecordKind.Moved:
                database.MoveTo(key, DatabaseOf(record.State<UndoRecord>()));
                break;
            case UndoRecordKind.Part:
                var entry = database.Find(key);
                ((IPartialUndoOperations)ValueTypeRegistry.Of(entry.Type)).Undo(database, entry, record);
                break;
        }
    }

    /// <summary>Makes the next records refer to a key. Returns false if it needs none.</summary>
    private bool SelectUnsaved(DatabaseContents contents, ReadOnlySpan<byte> key)
    {
        if (!IsSelected(contents, key) && !TrySelectEarlier(contents, key))
        {
            AddKey(contents, key);
        }

        return !Selected.IsSaved;
    }

    private bool TrySelectEarlier(DatabaseContents contents, ReadOnlySpan<byte> key)
    {
        Deselect();
        return _keys.Count > 0 && _keys.TryGetValue(HashOf(IndexOf(contents), key), out _key) && IsSelected(contents, key);
    }

    /// <summary>A key enters the table only here, so a run that changes one key needs none.</summary>
    private void Deselect()
    {
        if (_key.Exists)
        {
            _keys[HashOf(Selected.Database, _key.Name)] = _key;
            _key = default;
        }
    }

    private bool IsSelected(DatabaseContents contents, ReadOnlySpan<byte> key) =>
        _key.Exists && key.SequenceEqual(_key.Name) && DatabaseOf(_key).Contents == contents;

    private UndoRecord AddKey(DatabaseContents contents, ReadOnlySpan<byte> key)
    {
        Deselect();
        var state = new KeyState(IndexOf(contents), IsSaved: false);
        return _key = Append(UndoRecord.Create(Records, UndoRecordKind.Key, operation: 0, state, key, bytesLength: 0));
    }

    private ulong HashOf(int database, ReadOnlySpan<byte> key) => _store[database].Contents.Hasher.Hash(key) + (ulong)database;

    private int IndexOf(DatabaseContents contents)
    {
        for (var next = 0; _store[_database].Contents != contents; next++)
        {
            _database = next;
        }

        return _database;
    }

    private Database DatabaseOf(UndoRecord key) => _store[key.State<KeyState>().Database];

    private UndoRecord Append<T>(UndoRecordKind kind, in T state)
        where T : unmanaged => Append(UndoRecord.Create(Records, kind, operation: 0, state, name: default, bytesLength: 0));

    private UndoRecord Append(UndoRecord record)
    {
        record.Link(_newest, _key);
        return _newest = record;
    }

    private void RemoveNewest()
    {
        var record = _newest;
        _newest = record.Previous;
        record.Free(Records);
    }

    private void Close()
    {
        var hasGrown = _keys.Count > KeptCapacityMax || _savedParts.Count > KeptCapacityMax;
        (_heaps.Undo, _key) = (null, default);
        _keys.Clear();
        _savedParts.Clear();
        if (hasGrown)
        {
            _keys.TrimExcess(KeptCapacityMax);
            _savedParts.TrimExcess(KeptCapacityMax);
        }
    }

    private record struct KeyState(int Database, bool IsSaved, int SlowParts = 0);

    private readonly record struct PartId(nint Key, ulong High, ulong Low);

    private readonly record struct SavedValue(KeyValueMemoryBlock Entry, long ExpireAtMs);
}
