using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Modules.Vectors;

/// <summary>
/// Prefetches into the CPU cache the parts of an HNSW graph node that a vector search will read next. A search of a large graph spends most of its time waiting
/// for memory.
/// </summary>
internal static unsafe class GraphNodePrefetch
{
    private const int CacheLine = 64;

    private const int StartBytesMax = 4 * CacheLine;

    // The most bytes of a graph node to prefetch. The processor fetches the rest of a longer vector by itself, once it is read in order.
    private const int BytesMax = 16 * CacheLine;

    /// <summary>Prefetches a graph node's header and the beginning of its vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Start(GraphNode* node, int vectorBytes) => Fetch((byte*)node, Math.Min(sizeof(GraphNode) + vectorBytes, StartBytesMax));

    /// <summary>
    /// Prefetches the rest of an HNSW graph node's vector, after <see cref="Start"/> has prefetched its beginning. This is done only for the next node to be
    /// compared, because doing it for all neighbours would exceed the CPU's limit of outstanding loads.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Rest(GraphNode* node, int vectorBytes) =>
        Fetch((byte*)node + StartBytesMax + CacheLine, Math.Min(sizeof(GraphNode) + vectorBytes, BytesMax) - StartBytesMax - CacheLine);

    /// <summary>Prefetches the beginning of an HNSW graph node's neighbour list for layer 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Links(GraphNode* node) => Fetch((byte*)node + node->LinksOffset, CacheLine);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Fetch(byte* start, int bytes)
    {
        if (!Sse.IsSupported)
        {
            return;
        }

        for (var offset = 0; offset < bytes + CacheLine; offset += CacheLine)
        {
            Sse.Prefetch0(start + offset);
        }
    }
}
