using System.Numerics;
using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// The snapshots that are iterating over one database. Each is assigned one bit in every entry, which records whether it has visited that entry; see
/// <see cref="DatabaseSnapshot"/>.
/// </summary>
internal sealed class RunningSnapshotRegistry(NativeHeap heap, KeyHasher hasher)
{
    /// <summary>The most snapshots that can run at once. Each needs one bit of a byte in every entry, to record whether it has visited the entry.</summary>
    public const int Max = 8;

    private readonly DatabaseSnapshot?[] _walking = new DatabaseSnapshot?[Max];
    private byte _used;

    /// <summary>Whether one of the entries' per-snapshot bits is unused, so that another snapshot can begin.</summary>
    public bool HasFree => _used != byte.MaxValue;

    /// <summary>
    /// Registers a snapshot and returns the bit with which it marks entries as visited. All existing entries start as unvisited; entries created later are not
    /// part of the snapshot.
    /// </summary>
    public byte Add(DatabaseSnapshot snapshot)
    {
        if (!HasFree)
        {
            throw new InvalidOperationException($"There can be no more than {Max} snapshots at once.");
        }

        var number = BitOperations.TrailingZeroCount(~(uint)_used);
        var bit = (byte)(1 << number);
        _walking[number] = snapshot;
        _used |= bit;
        heap.EntryMarks ^= bit;
        return bit;
    }

    /// <summary>Unregisters a snapshot that has visited all entries, so that another snapshot can use its "visited" bit in the entries.</summary>
    public void Remove(byte bit)
    {
        _walking[BitOperations.TrailingZeroCount(bit)] = null;
        _used &= (byte)~bit;
    }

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
        // abandoned, no snapshot gets the entry twice.
        for (var unseen = (uint)(entry.SnapshotMarks ^ heap.EntryMarks); unseen != 0; unseen &= unseen - 1)
        {
            _walking[BitOperations.TrailingZeroCount(unseen)]!.PreserveEntry(entry, hasher);
            entry.SnapshotMarks ^= (byte)(unseen & (0 - unseen));
        }
    }
}
