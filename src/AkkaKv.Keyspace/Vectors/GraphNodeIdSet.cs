using System.Runtime.CompilerServices;

namespace AkkaKv.Keyspace.Vectors;

/// <summary>A set of small numbers, with a bit for each. It keeps its memory from one search to the next.</summary>
internal sealed class GraphNodeIdSet
{
    private ulong[] _words = [];

    public void Clear() => Array.Clear(_words);

    /// <summary>Adds a node id to the set. Returns false if it was already there.</summary>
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
