using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Vectors;

/// <summary>A bit set of HNSW graph node ids. Its memory is reused from one vector search to the next.</summary>
internal sealed class GraphNodeIdSet
{
    private ulong[] _words = [];

    public void Clear() => Array.Clear(_words);

    /// <summary>Adds the id of an HNSW graph node to the set. Returns false if the id was already present.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Add(int id)
    {
        if (id >> 6 >= _words.Length)
        {
            Array.Resize(ref _words, Math.Max(64, id >> 5));
        }

        ref var word = ref _words[id >> 6];
        var before = word;
        word = before | (1UL << id);
        return ((before >> id) & 1) == 0;
    }
}
