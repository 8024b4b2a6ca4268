using System.Runtime.InteropServices;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Protocol;

/// <remarks>
/// The pool of native memory blocks is shared by the whole process, so these tests run alone. A parallel test could otherwise take a released block.
/// </remarks>
[Collection(AllocationTestCollection.Name)]
public sealed class PooledNativeMemoryBlockTests : IDisposable
{
    private const int BlockCount = 32;

    /// <summary>Empties the block pool first, because a full pool keeps no released block.</summary>
    private readonly PooledNativeMemoryBlock[] _pool = [.. Enumerable.Range(0, 512).Select(_ => PooledNativeMemoryBlock.Take())];
    private readonly byte[] _burst = new byte[BlockCount * PooledNativeMemoryBlock.Size];
    private readonly ReplicationBuffer _buffer = new() { SizeMax = 1 };

    public PooledNativeMemoryBlockTests() => _buffer.Start(0);

    public void Dispose() => Array.ForEach<IDisposable>(_pool, block => block.Dispose());

    [Fact]
    public void A_backlog_fills_outside_the_managed_heap()
    {
        _buffer.SizeMax = _burst.Length;
        long before = GC.GetAllocatedBytesForCurrentThread();

        _buffer.Append(_burst);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, PooledNativeMemoryBlock.Size);
    }

    [Fact]
    public void The_stream_for_a_reader_that_falls_behind_again_and_again_reuses_its_blocks()
    {
        var (cursor, seen) = (_buffer.OpenCursor(0, 0), new HashSet<PooledNativeMemoryBlock>());
        for (int round = 0; round < 5; round++)
        {
            _buffer.Append(_burst);
            seen.UnionWith(UnreadBlocks(cursor));
            cursor.Advance(_burst.Length);
            _buffer.Trim();
        }

        Assert.InRange(seen.Count, BlockCount, 2 * BlockCount);
    }

    [Fact]
    public void A_closed_stream_gives_all_its_blocks_back()
    {
        var cursor = _buffer.OpenCursor(0, 0);
        _buffer.Append(_burst);
        var used = UnreadBlocks(cursor);

        _buffer.Close();

        Assert.Equal(0, _buffer.MemoryUsage);
        Assert.True(used.SetEquals(Enumerable.Range(0, BlockCount).Select(_ => PooledNativeMemoryBlock.Take())));
    }

    [Fact]
    public void A_block_that_is_not_reused_is_freed()
    {
        var block = PooledNativeMemoryBlock.Take();
        block.Release();

        Assert.True(SpinWait.SpinUntil(() => block.GetSpan().IsEmpty, TimeSpan.FromSeconds(20)));
    }

    private static HashSet<PooledNativeMemoryBlock> UnreadBlocks(ReplicationCursor cursor)
    {
        List<ReadOnlyMemory<byte>> pieces = [];
        cursor.Peek(pieces, int.MaxValue);
        return [.. pieces.Select(
            piece => MemoryMarshal.TryGetMemoryManager(piece, out PooledNativeMemoryBlock? block)
                ? block
                : throw new InvalidOperationException("It is an array."))];
    }
}
