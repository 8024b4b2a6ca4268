using System.Numerics;
using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>The snapshots that are iterating over one database, by their <see cref="SnapshotBits"/>.</summary>
internal sealed class RunningSnapshotRegistry(NativeHeap heap, KeyHasher hasher)
{
    private readonly DatabaseSnapshot?[] _walking = new DatabaseSnapshot?[SnapshotBits.Max];

    public void Add(DatabaseSnapshot snapshot, byte bit) => _walking[BitOperations.TrailingZeroCount(bit)] = snapshot;

    /// <summary>Unregisters a snapshot that has visited all entries of the database.</summary>
    public void Remove(byte bit) => _walking[BitOperations.TrailingZeroCount(bit)] = null;

    /// <summary>Call before a database entry is changed or removed. Gives a copy of the entry to each running snapshot that has not visited it yet.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void BeforeChange(KeyValueMemoryBlock entry)
    {
        if (entry.SnapshotMarks != heap.EntryMarks)
        {
            PreserveForSnapshots(entry);
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void PreserveForSnapshots(KeyValueMemoryBlock entry)
    {
        // Mark the entry as visited separately for each snapshot, right after copying it for that snapshot. If a later copy runs out of memory and the write is
        // abandoned, no snapshot gets the entry twice. The keys of a flushed database look unvisited to later snapshots, which are not registered here.
        for (var unseen = (uint)(entry.SnapshotMarks ^ heap.EntryMarks); unseen != 0; unseen &= unseen - 1)
        {
            _walking[BitOperations.TrailingZeroCount(unseen)]?.PreserveEntry(entry, hasher);
            entry.SnapshotMarks ^= (byte)(unseen & (0 - unseen));
        }
    }
}
