using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Platform;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// Allocates large aligned memory blocks from the operating system and returns them. On Linux it maps the blocks directly, because malloc would keep freed
/// blocks and waste up to the alignment size on each. On other systems it uses the .NET runtime's aligned allocation.
/// </summary>
/// <remarks>
/// Huge pages are not requested, because in a virtual machine the first write to one stalled for 3 to 7 ms while the host found the memory. Merging already
/// used pages into a huge page takes as long. Huge pages would speed up lookups among a million keys by a fifth, but that is only a few percent of a request's
/// time.
/// </remarks>
internal sealed unsafe partial class OperatingSystemMemorySource : NativeMemorySource
{
    public static readonly OperatingSystemMemorySource Instance = new();

    private const int ProtectReadWrite = 0x3;
    private const int MapPrivateAnonymous = 0x22;
    private const int AdviseDontNeed = 4;
    private const int AdvisePopulateWrite = 23;

    private OperatingSystemMemorySource() => BlockCache = new LargeBlockCache(this);

    /// <inheritdoc/>
    public override byte* Map(nuint size)
    {
        Debug.Assert(nuint.IsPow2(size));
        if (!OperatingSystem.IsLinux())
        {
            var block = (byte*)NativeMemory.AlignedAlloc(size, size);
            NativeMemory.Clear(block, size);
            return block;
        }

        // Try a plain mapping first: mmap usually places mappings next to each other, so once one is aligned, the following ones are too.
        var first = MapOrThrow(size);
        if (((nuint)first & (size - 1)) == 0)
        {
            return first;
        }

        Check(UnmapMemory(first, size));
        var wide = MapOrThrow(size * 2);
        var aligned = (byte*)(((nuint)wide + size - 1) & ~(size - 1));
        var before = (nuint)(aligned - wide);
        if (before != 0)
        {
            Check(UnmapMemory(wide, before));
        }

        Check(UnmapMemory(aligned + size, size - before));
        return aligned;
    }

    /// <inheritdoc/>
    public override void Unmap(byte* block, nuint size)
    {
        if (OperatingSystem.IsLinux())
        {
            Check(UnmapMemory(block, size));
        }
        else
        {
            NativeMemory.AlignedFree(block);
        }
    }

    /// <summary>Releases physical pages only on Linux; elsewhere the memory stays resident until it is unmapped.</summary>
    public override void Release(byte* block, nuint size)
    {
        if (OperatingSystem.IsLinux())
        {
            _ = AdviseMemory(block, size, AdviseDontNeed);
        }
    }

    /// <summary>
    /// Linux before 5.14 cannot prefault pages with madvise. There each system page faults separately, which in a virtual machine can cost ten times as much.
    /// </summary>
    public override void Populate(byte* block, nuint size)
    {
        if (OperatingSystem.IsLinux())
        {
            _ = AdviseMemory(block, size, AdvisePopulateWrite);
        }
    }

    /// <inheritdoc/>
    public override byte* Allocate(nuint size) => (byte*)NativeMemory.Alloc(size);

    /// <inheritdoc/>
    public override byte* Resize(byte* block, nuint size) => (byte*)NativeMemory.Realloc(block, size);

    /// <inheritdoc/>
    public override void Free(byte* block) => NativeMemory.Free(block);

    /// <inheritdoc/>
    public override LargeBlockCache BlockCache { get; }

    /// <inheritdoc/>
    public override void Trim()
    {
        BlockCache.ReleaseAll();
        MallocTrimmer.Trim();
    }

    private static byte* MapOrThrow(nuint size)
    {
        var block = MapMemory(null, size, ProtectReadWrite, MapPrivateAnonymous, -1, 0);
        if ((nint)block == -1)
        {
            throw new OutOfMemoryException($"The system refused {size} bytes of memory (errno {Marshal.GetLastPInvokeError()}).");
        }

        return block;
    }

    private static void Check(int result)
    {
        if (result != 0)
        {
            throw new InvalidOperationException($"munmap failed (errno {Marshal.GetLastPInvokeError()}): the heap is corrupt.");
        }
    }

    [LibraryImport("libc", EntryPoint = "mmap", SetLastError = true)]
    private static partial byte* MapMemory(void* address, nuint length, int protection, int flags, int file, nint offset);

    [LibraryImport("libc", EntryPoint = "munmap", SetLastError = true)]
    private static partial int UnmapMemory(void* address, nuint length);

    [LibraryImport("libc", EntryPoint = "madvise", SetLastError = true)]
    private static partial int AdviseMemory(void* address, nuint length, int advice);
}
