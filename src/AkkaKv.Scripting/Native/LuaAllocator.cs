using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Scripting.Libraries;

namespace AkkaKv.Scripting.Native;

/// <summary>
/// The allocator of one Lua state. It enforces a limit while a script runs, so that only that script fails with "not enough memory". The limit is off while the
/// script calls managed code, because Lua would raise the error across managed frames.
/// </summary>
/// <remarks>
/// A script with two calls allocates and frees about twenty small blocks. They come from an arena with a free list per size, which takes a few instructions and
/// stays in the processor's cache. Larger blocks, and those that do not fit the arena, come from the C library.
/// </remarks>
internal sealed unsafe class LuaAllocator : IDisposable
{
    private const int ArenaBytes = 1 << 20;
    private const int LargestSmall = 512;
    private const int Step = 16;

    private LuaHeapState* _heap;

    public LuaAllocator()
    {
        _heap = (LuaHeapState*)NativeMemory.AllocZeroed((nuint)sizeof(LuaHeapState));
        _heap->Arena = (byte*)NativeMemory.Alloc(ArenaBytes);
        _heap->LimitBytes = long.MaxValue;
    }

    /// <summary>The allocation function that Lua calls.</summary>
    public static delegate* unmanaged[Cdecl]<LuaHeapState*, void*, nuint, nuint, void*> Function => &Reallocate;

    /// <summary>The user data that Lua passes to <see cref="Function"/>.</summary>
    public LuaHeapState* UserData => _heap;

    /// <summary>The bytes currently allocated by the Lua state.</summary>
    public long UsedBytes => _heap->UsedBytes;

    /// <summary>The highest <see cref="UsedBytes"/> since this property was set.</summary>
    public long PeakBytes
    {
        get => _heap->PeakBytes;
        set => _heap->PeakBytes = value;
    }

    /// <summary>The Lua state's memory limit in bytes while a script runs.</summary>
    public long LimitBytes
    {
        get => _heap->LimitBytes;
        set => _heap->LimitBytes = value;
    }

    /// <summary>Whether the memory limit is enforced, which is only while Lua code runs.</summary>
    public bool IsLimited
    {
        get => _heap->IsLimited;
        set => _heap->IsLimited = value;
    }

    /// <summary>Applies the limit for a library function, which runs with the limit off, before it makes Lua allocate.</summary>
    /// <exception cref="LuaErrorException">The bytes do not fit, even after a garbage collection.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Require(nint state, long bytes)
    {
        if (bytes > LimitBytes - UsedBytes)
        {
            MakeRoom(state, bytes);
        }
    }

    public void Dispose()
    {
        if (_heap is not null)
        {
            Debug.Assert(UsedBytes == 0, "The Lua state was closed and left memory behind.");
            NativeMemory.Free(_heap->Arena);
            NativeMemory.Free(_heap);
            _heap = null;
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void MakeRoom(nint state, long bytes)
    {
        LuaNative.Collect(state, LuaNative.CollectorFull);
        if (bytes > LimitBytes - UsedBytes)
        {
            throw LuaErrorException.OutOfMemory();
        }
    }

    // Optimize this method up front: the JIT never recompiles a method that native code calls, so it would otherwise keep running as slower precompiled code.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void* Reallocate(LuaHeapState* heap, void* block, nuint oldSize, nuint newSize)
    {
        // Ignore the old size when allocating a new block, because Lua then passes the object's type in that argument.
        nuint released = block is null ? 0 : oldSize;
        if (newSize == 0)
        {
            if (block is not null)
            {
                heap->UsedBytes -= (long)released;
                heap->Free(block, released);
            }

            return null;
        }

        // Apply the memory limit only when a block grows: Lua's manual requires that shrinking a block never fails.
        long used = heap->UsedBytes - (long)released + (long)newSize;
        if (heap->IsLimited && used > heap->LimitBytes && newSize > released)
        {
            return null;
        }

        void* moved = block is null ? heap->Take(newSize) : heap->Move(block, released, newSize);
        if (moved is not null)
        {
            heap->UsedBytes = used;
            heap->PeakBytes = Math.Max(heap->PeakBytes, used);
        }

        return moved;
    }

    /// <summary>The allocator's state, in native memory so that Lua's calls need no managed object.</summary>
    internal struct LuaHeapState
    {
        public long UsedBytes;
        public long PeakBytes;
        public long LimitBytes;
        public bool IsLimited;
        public byte* Arena;
        private int _taken;
        private FreeListHeads _free;

        public void* Move(void* block, nuint oldSize, nuint newSize)
        {
            bool isInArena = IsInArena(block);
            if (!isInArena && newSize > LargestSmall)
            {
                return TryReallocate(block, newSize);
            }

            if (isInArena && ClassOf(oldSize) == ClassOf(newSize))
            {
                return block;
            }

            void* moved = Take(newSize);
            if (moved is null)
            {
                // If the allocation failed but the block was only meant to shrink, keep using the old block.
                return newSize <= oldSize ? block : null;
            }

            NativeMemory.Copy(block, moved, Math.Min(oldSize, newSize));
            Free(block, oldSize);
            return moved;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Free(void* block, nuint size)
        {
            if (!IsInArena(block))
            {
                FreeLarge(block);
                return;
            }

            int sizeClass = ClassOf(size);
            *(nint*)block = _free[sizeClass];
            _free[sizeClass] = (nint)block;
        }

        /// <summary>Frees a large block. Not inlined, because its call into the C library would cost every caller a transition frame.</summary>
        [MethodImpl(MethodImplOptions.NoInlining)]
        private static void FreeLarge(void* block) => NativeMemory.Free(block);

        private static int ClassOf(nuint size) => (int)((size + Step - 1) / Step);

        [MethodImpl(MethodImplOptions.NoInlining)]
        private static void* TryReallocate(void* block, nuint size)
        {
            try
            {
                return NativeMemory.Realloc(block, size);
            }
            catch (OutOfMemoryException)
            {
                return null;
            }
        }

        private readonly bool IsInArena(void* block) => (nuint)((byte*)block - Arena) < ArenaBytes;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void* Take(nuint size)
        {
            if (size > LargestSmall)
            {
                return TryReallocate(null, size);
            }

            int sizeClass = ClassOf(size);
            nint first = _free[sizeClass];
            if (first != 0)
            {
                _free[sizeClass] = *(nint*)first;
                return (void*)first;
            }

            int length = sizeClass * Step;
            if (_taken + length > ArenaBytes)
            {
                return TryReallocate(null, size);
            }

            _taken += length;
            return Arena + _taken - length;
        }
    }

    /// <summary>The heads of the free lists, one for each block size. Each free block holds the address of the next free block.</summary>
    [InlineArray((LargestSmall / Step) + 1)]
    private struct FreeListHeads
    {
        private nint _first;
    }
}
