namespace AkkaKv.Keyspace.Memory;

/// <summary>Supplies the native memory for the store's heaps. Thread-safe.</summary>
internal abstract unsafe class NativeMemorySource
{
    /// <summary>Maps <paramref name="size"/> bytes of zeroed memory at a multiple of <paramref name="size"/>, a power of two.</summary>
    /// <exception cref="OutOfMemoryException">Memory is exhausted.</exception>
    public abstract byte* Map(nuint size);

    /// <summary>Frees a memory block that <see cref="Map"/> returned.</summary>
    public abstract void Unmap(byte* block, nuint size);

    /// <summary>Releases the physical memory of whole system pages in a mapped block. They stay mapped and read as zero on next use.</summary>
    public abstract void Release(byte* block, nuint size);

    /// <summary>Prefaults part of a mapped block that is about to be written, instead of faulting on each system page. Only a hint.</summary>
    public abstract void Populate(byte* block, nuint size);

    /// <summary>Allocates an uninitialised memory block of any size, aligned to 16 bytes.</summary>
    /// <exception cref="OutOfMemoryException">Memory is exhausted.</exception>
    public abstract byte* Allocate(nuint size);

    /// <summary>Resizes a block from <see cref="Allocate"/>, keeping the content that fits, and returns the new address.</summary>
    /// <exception cref="OutOfMemoryException">Memory is exhausted; the block is unchanged.</exception>
    public abstract byte* Resize(byte* block, nuint size);

    /// <summary>Frees a memory block that <see cref="Allocate"/> returned.</summary>
    public abstract void Free(byte* block);

    /// <summary>The cache of freed large blocks; null if there is none.</summary>
    public virtual LargeBlockCache? BlockCache => null;

    /// <summary>Returns cached free blocks to the operating system.</summary>
    public abstract void Trim();
}
