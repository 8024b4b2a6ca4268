using AkkaKv.Keyspace.Memory;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// Keeps frequently duplicated vectors, such as placeholders for missing embeddings, in groups outside the HNSW graph. Inside the graph, the duplicates would
/// take up all the edges of nearby nodes and trap a search among them. A search compares its query with only one vector per group.
/// </summary>
internal sealed unsafe class DuplicateVectorGroups(NativeHeap heap)
{
    /// <summary>Once the HNSW graph holds this many identical vectors, further copies are kept in a group outside the graph.</summary>
    public const int LinkedMax = 4;

    // The maximum number of duplicate-vector groups, each of which costs every search one comparison.
    private const int GroupsMax = 64;

    // The groups of identical vectors. A node's id is its position in its group, and a group's index never changes.
    private readonly List<(byte[] Vector, GraphNodeTable Nodes)> _groups = [];

    public int Count { get; private set; }

    public int GroupCount => _groups.Count;

    public int CountOf(int group) => _groups[group].Nodes.Count;

    /// <summary>
    /// Returns the document at a position in a group of identical vectors; negative if there is none. When the index changes, a group member only ever moves to
    /// a lower position.
    /// </summary>
    public int DocumentAt(int group, int position) => position < CountOf(group) ? VectorIndex.DocumentOf(_groups[group].Nodes[position]) : -1;

    /// <summary>
    /// Creates a group to hold the duplicates of a vector that has no group yet, if the limit on groups allows it or an empty group can be replaced.
    /// </summary>
    public void Open(ReadOnlySpan<byte> vector)
    {
        if (_groups.Count < GroupsMax)
        {
            _groups.Add((vector.ToArray(), new GraphNodeTable(heap)));
        }
        else if (_groups.FindIndex(static group => group.Nodes.Count == 0) is >= 0 and var empty)
        {
            vector.CopyTo(_groups[empty].Vector);
        }
    }

    /// <summary>
    /// Adds an HNSW graph node to the group of duplicates of its vector, if there is such a group, and gives the node a new id. If memory runs out, nothing
    /// changes.
    /// </summary>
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

    /// <summary>Removes a vector's graph node from its group of identical vectors. Returns false if the node is in no such group.</summary>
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
