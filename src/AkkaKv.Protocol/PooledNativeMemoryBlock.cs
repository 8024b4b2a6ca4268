using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace AkkaKv.Protocol;

/// <summary>
/// A pooled block of native memory that holds part of the replication stream. With pinned managed arrays instead, filling the backlog would cause two full
/// garbage collections, and a lagging replica would cause more.
/// </summary>
/// <remarks>
/// Released blocks are kept for reuse, because the first touch of fresh memory is slow. Those that stay unused for a second go back to the operating system. A
/// block that is never released is freed by the garbage collector, so a reader must keep the block reachable while it uses a span of it.
/// </remarks>
public sealed unsafe class PooledNativeMemoryBlock : MemoryManager<byte>
{
    /// <summary>The size of a native memory block, in bytes.</summary>
    public const int Size = 64 * 1024;

    /// <summary>The maximum number of free memory blocks kept in the pool, 32 MB in total.</summary>
    private const int KeptMax = 512;

    private static readonly Lock Gate = new();
    private static readonly Stack<PooledNativeMemoryBlock> Kept = new();
    private static readonly Timer CleanupTimer = new(static _ => ReleaseUnused());
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(1);

    /// <summary>The lowest number of pooled blocks since the last cleanup.</summary>
    private static int _lowWaterMark;

    private byte* _start = (byte*)NativeMemory.Alloc(Size);

    private PooledNativeMemoryBlock()
    {
    }

    /// <summary>Frees a block that was never released, as when a node stops but its process continues.</summary>
    [SuppressMessage("Reliability", "CA2015", Justification = "Readers keep the block reachable.")]
    ~PooledNativeMemoryBlock() => Dispose(disposing: false);

    /// <inheritdoc/>
    public override Memory<byte> Memory => CreateMemory(Size);

    /// <summary>Takes a native memory block from the pool, or allocates one. Its content is undefined.</summary>
    public static PooledNativeMemoryBlock Take()
    {
        lock (Gate)
        {
            if (Kept.TryPop(out PooledNativeMemoryBlock? block))
            {
                _lowWaterMark = Math.Min(_lowWaterMark, Kept.Count);
                return block;
            }
        }

        return new PooledNativeMemoryBlock();
    }

    /// <summary>Returns this memory block to the pool. The block must not be accessed afterwards.</summary>
    public void Release()
    {
        lock (Gate)
        {
            if (Kept.Count < KeptMax)
            {
                if (Kept.Count == 0)
                {
                    CleanupTimer.Change(KeptFor, KeptFor);
                }

                Kept.Push(this);
                return;
            }
        }

        ThreadPool.UnsafeQueueUserWorkItem(static block => block.Dispose(), (IDisposable)this, preferLocal: false);
    }

    /// <summary>The memory block's bytes; an empty span after the block has been freed.</summary>
    public override Span<byte> GetSpan() => _start is null ? default : new(_start, Size);

    /// <inheritdoc/>
    public override MemoryHandle Pin(int elementIndex = 0) => new(_start + elementIndex, pinnable: this);

    /// <inheritdoc/>
    public override void Unpin()
    {
        // Does nothing, because the block's native memory never moves.
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        byte* start = _start;
        if (start is null)
        {
            return;
        }

        _start = null;

        // Return the pages to the operating system explicitly, because malloc keeps freed memory resident unless it lies at the end of the heap.
        UnusedPageReleaser.Release((nint)start, Size);
        NativeMemory.Free(start);
    }

    private static void ReleaseUnused()
    {
        var surplus = new List<IDisposable>();
        lock (Gate)
        {
            while (surplus.Count < _lowWaterMark)
            {
                surplus.Add(Kept.Pop());
            }

            _lowWaterMark = Kept.Count;
            if (Kept.Count == 0)
            {
                CleanupTimer.Change(Timeout.Infinite, Timeout.Infinite);
            }
        }

        surplus.ForEach(block => block.Dispose());
    }
}
