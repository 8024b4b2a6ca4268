namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// The block sizes of slab pages. Steps are 4 bytes up to 128, 8 up to 256 and 16 up to 512, because most keys with their values are that small and waste adds
/// up. Larger sizes are about a tenth apart and divide a page with little remainder.
/// </summary>
/// <remarks>A request for a multiple of 8 bytes gets a block at a multiple of 8, so structs of pointers are aligned.</remarks>
internal static class SizeClasses
{
    /// <summary>The size class of a large block, which is allocated outside the slab pages.</summary>
    public const byte Large = 255;

    /// <summary>Bytes of the largest slab block: eight of them fill a page.</summary>
    public const int MaxSize = SlabPage.PayloadSize / 8 & ~7;

    /// <summary>Every slab block size is a multiple of this many bytes.</summary>
    public const int Step = 4;

    // When fewer than this many blocks fit into a slab page, each possible number of blocks per page gets its own size class. At these sizes, which are typical
    // of vector embeddings, one more block per page saves at least 5% of the memory.
    private const int ExactFitBlocksMax = 20;

    private static readonly ushort[] Sizes = BuildSizes();
    private static readonly byte[] ClassOfWords = BuildClassOfWords();

    /// <summary>The number of slab size classes.</summary>
    public static int Count => Sizes.Length;

    /// <summary>The block size of a size class, in bytes.</summary>
    public static int SizeOf(int sizeClass) => Sizes[sizeClass];

    /// <summary>
    /// Returns the smallest slab size class whose blocks hold <paramref name="size"/> bytes. The size must be from 1 to <see cref="MaxSize"/>.
    /// </summary>
    public static byte ClassOf(int size) => ClassOfWords[(uint)(size + Step - 1) / Step];

    private static ushort[] BuildSizes()
    {
        var sizes = new List<int>();
        for (var size = 16; size < 128; size += Step)
        {
            sizes.Add(size);
        }

        for (var size = 128; size <= 256; size += 8)
        {
            sizes.Add(size);
        }

        for (var size = 272; size <= 512; size += 16)
        {
            sizes.Add(size);
        }

        for (var blocks = SlabPage.PayloadSize / 512; blocks >= 8; blocks--)
        {
            var size = SlabPage.PayloadSize / blocks & ~7;
            if (size >= sizes[^1] * 1.08 || blocks <= ExactFitBlocksMax)
            {
                sizes.Add(size);
            }
        }

        return sizes.ConvertAll(size => (ushort)size).ToArray();
    }

    private static byte[] BuildClassOfWords()
    {
        var classes = new byte[(MaxSize / Step) + 1];
        byte current = 0;
        for (var words = 0; words < classes.Length; words++)
        {
            if (words * Step > Sizes[current])
            {
                current++;
            }

            classes[words] = current;
        }

        return classes;
    }
}
