using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Keyspace.Vectors;

/// <summary>Asks the processor for the parts of a node that a search reads next. A search of a large graph mostly waits for memory.</summary>
internal static unsafe class NodePrefetch
{
    private const int CacheLine = 64;

    private const int StartBytesMax = 4 * CacheLine;

    // The most bytes of a graph node to prefetch. The processor fetches the rest of a longer vector by itself, once it is read in order.
    private const int BytesMax = 16 * CacheLine;

    /// <summary>Prefetches a graph node's header and the beginning of its vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Start(GraphNode* node, int vectorBytes) => Fetch((byte*)node, Math.Min(sizeof(GraphNode) + vectorBytes, StartBytesMax));

    /// <summary>
    /// Prefetches the part of a graph node's vector that <see cref="Start"/> left out. Only the node compared next gets this, because doing it for all
    /// neighbours would exceed the processor's limit of outstanding loads.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Rest(GraphNode* node, int vectorBytes) =>
        Fetch((byte*)node + StartBytesMax + CacheLine, Math.Min(sizeof(GraphNode) + vectorBytes, BytesMax) - StartBytesMax - CacheLine);

    /// <summary>Prefetches a graph node's first links of layer 0.</summary>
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
