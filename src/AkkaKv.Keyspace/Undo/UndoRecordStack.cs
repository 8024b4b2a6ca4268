using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Undo;

/// <summary>The memory of undo records, which are freed in the reverse order of their allocation. It counts as the store's memory.</summary>
/// <remarks>The records of an ordinary run fit into one buffer. A heap would take and return a page for each size of record in every run.</remarks>
internal sealed unsafe class UndoRecordStack(KeyValueStore store, SharedHeapState heaps)
{
    private const int BufferBytes = 32 * 1024;

    private readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(BufferBytes, pinned: true);
    private readonly NativeHeap _overflow = store.CreateDerivedHeap();
    private long _usedBytes;

    private byte* Start => (byte*)Unsafe.AsPointer(ref _buffer[0]);

    public byte* Push(long size, out byte sizeClass)
    {
        if (size > BufferBytes - _usedBytes)
        {
            return _overflow.Allocate(size, out sizeClass);
        }

        var block = Start + _usedBytes;
        SetUsedBytes((_usedBytes + size + sizeof(long) - 1) & -sizeof(long));
        sizeClass = 0;
        return block;
    }

    public void Pop(byte* block, byte sizeClass)
    {
        if ((ulong)(block - Start) < BufferBytes)
        {
            SetUsedBytes(block - Start);
        }
        else
        {
            _overflow.Free(block, sizeClass);
        }
    }

    private void SetUsedBytes(long bytes)
    {
        heaps.UsedBytes += bytes - _usedBytes;
        _usedBytes = bytes;
    }
}
