namespace AkkaKv.Keyspace;

/// <summary>The slab blocks of one size, for MEMORY MALLOC-STATS.</summary>
/// <param name="BlockSize">The size of each slab block, in bytes.</param>
/// <param name="UsedBlocks">The number of slab blocks of this size that are in use.</param>
/// <param name="FreeBlocks">The number of free blocks in the slab pages of this block size.</param>
/// <param name="Pages">The number of slab pages that are divided into blocks of this size.</param>
public readonly record struct SlabSizeClassUsage(int BlockSize, long UsedBlocks, long FreeBlocks, long Pages);
