using System.Numerics;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Assigns each running snapshot one bit of every entry and element in a heap, which records whether the snapshot has visited it; see
/// <see cref="DatabaseSnapshot"/>. A snapshot has the same bit in all databases, so the elements of a value keep their bits when it moves to another one.
/// </summary>
internal sealed class SnapshotBits(NativeHeap heap)
{
    /// <summary>The most snapshots that can run at once: the bits of a byte.</summary>
    public const int Max = 8;

    private byte _used;

    /// <summary>Whether another snapshot can begin.</summary>
    public bool HasFree => _used != byte.MaxValue;

    /// <summary>Takes a bit for a new snapshot. All existing entries start as unvisited; entries created later are not part of the snapshot.</summary>
    public byte Take()
    {
        if (!HasFree)
        {
            throw new InvalidOperationException($"There can be no more than {Max} snapshots at once.");
        }

        var bit = (byte)(1 << BitOperations.TrailingZeroCount(~(uint)_used));
        _used |= bit;
        heap.EntryMarks ^= bit;
        return bit;
    }

    /// <summary>Returns the bit of a snapshot that has visited all entries.</summary>
    public void Return(byte bit) => _used &= (byte)~bit;
}
