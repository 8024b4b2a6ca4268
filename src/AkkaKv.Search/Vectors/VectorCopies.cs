using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// Further copies of vectors that the graph has many times, such as placeholders for missing embeddings. In the graph they would share the links of their
/// neighbourhood, and a walk that reaches one copy would not find the ways on. A search compares its query with one copy of each group.
/// </summary>
internal sealed unsafe class VectorCopies(NativeHeap heap)
{
    /// <summary>A vector gets a group when its insertion finds so many copies in the graph.</summary>
    public const int LinkedMax = 4;

    // Each group costs every search a comparison.
    private const int GroupsMax = 64;

    // A node has its position in its group as its id. Groups keep their places.
    private readonly List<(byte[] Vector, NodeTable Nodes)> _groups = [];

    public int Count { get; private set; }

    public int GroupCount => _groups.Count;

    public int CountOf(int group) => _groups[group].Nodes.Count;

    /// <summary>The document at a position of a group; negative if there is none. While the index changes, a copy only moves to a lower position.</summary>
    public int DocumentAt(int group, int position) => position < CountOf(group) ? VectorIndex.DocumentOf(_groups[group].Nodes[position]) : -1;

    /// <summary>Starts a group for a vector that has none, if there is room or an empty group to give up.</summary>
    public void Open(ReadOnlySpan<byte> vector)
    {
        if (_groups.Count < GroupsMax)
        {
            _groups.Add((vector.ToArray(), new NodeTable(heap)));
        }
        else if (_groups.FindIndex(static group => group.Nodes.Count == 0) is >= 0 and var empty)
        {
            vector.CopyTo(_groups[empty].Vector);
        }
    }

    /// <summary>Takes a node if its vector has a group, and gives it another id. If memory runs out, nothing changes.</summary>
    public bool TryAdd(GraphNode* node, ReadOnlySpan<byte> vector)
    {
        foreach (var (common, nodes) in _groups)
        {
            if (!vector.SequenceEqual(common))
            {
                continue;
            }

            nodes.Reserve(nodes.Count);
            node->Id = nodes.Count;
            nodes.Put(node->Id, node);
            Count++;
            return true;
        }

        return false;
    }

    /// <summary>False if the node is in no group.</summary>
    public bool TryRemove(GraphNode* node)
    {
        foreach (var (_, nodes) in _groups)
        {
            if (nodes[node->Id] != node)
            {
                continue;
            }

            nodes.FillGapOf(node);
            Count--;
            return true;
        }

        return false;
    }
}
