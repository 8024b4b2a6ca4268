using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>
/// Loads a vector set and its HNSW graph from the format that <see cref="VectorSetSaver"/> describes. Graph nodes are linked only after all are loaded, because
/// a link may refer to a node later in the file.
/// </summary>
internal sealed unsafe class VectorSetLoader(VectorSetHeader* set, VectorSetAllocator blocks, RdbModuleFieldBuffer fields)
{
    // The maximum number of links that Redis accepts for one graph node in one layer when it loads a vector set.
    private const int SavedLinksMax = 4 * VectorSetParameters.MMax;

    // For each graph node of the vector set being loaded, in file order: its saved id, and the index in _links at which its links start.
    private readonly List<ulong> _savedIds = [];
    private readonly List<int> _starts = [];

    // The saved links of the vector set's graph. For each layer of each graph node it holds the number of links, followed by the neighbours' ids in sorted
    // order.
    private readonly List<ulong> _links = [];

    public static void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var dimensions = TakeAtMost(fields, VectorSetParameters.DimensionsMax);
        var count = TakeAtMost(fields, int.MaxValue);
        var settings = TakeAtMost(fields, int.MaxValue);
        var parts = (SavedVectorSetFields)TakeAtMost(fields, (int)(SavedVectorSetFields.Projection | SavedVectorSetFields.Attributes));
        var isProjected = parts.HasFlag(SavedVectorSetFields.Projection);

        // A saved M of 0 means the default: the first Redis releases with vector sets did not save this HNSW parameter.
        var m = settings >> VectorSetSaver.MShift;
        var shape = new VectorSetParameters(
            dimensions, (Quantization)(byte)settings, m == 0 ? VectorSetParameters.MDefault : m,
            isProjected ? TakeAtMost(fields, VectorSetParameters.DimensionsMax) : 0);
        Expect(shape.IsValid && isProjected == shape.ProjectedFrom > 0, "its dimensions, quantization or M are beyond the limits");
        Expect(count > 0, "it has no elements");
        if (isProjected)
        {
            CheckMatrix(shape, fields.TakeString());
        }

        var heap = database.Contents.Heap;
        var before = heap.UsedBytes;
        var root = VectorSetHeader.Empty(shape);
        var blocks = new VectorSetAllocator(&root, heap);
        try
        {
            var loader = new VectorSetLoader(&root, blocks, fields);
            for (var index = 0; index < count; index++)
            {
                loader.LoadElement(parts.HasFlag(SavedVectorSetFields.Attributes));
            }

            loader.Link();
            root.Bytes = heap.UsedBytes - before;
            database.Create(key, ModuleTypes.VectorSet, ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(VectorSetHeader)));
        }
        catch when (!database.Find(key).Exists)
        {
            blocks.Free();
            throw;
        }
    }

    private static void CheckMatrix(VectorSetParameters shape, ReadOnlySpan<byte> saved)
    {
        Expect(saved.Length == shape.ProjectedFrom * shape.Dimensions * sizeof(float), "its projection matrix has the wrong size");
        using var matrix = new PooledBuffer<float>(shape.ProjectedFrom * shape.Dimensions);
        VectorProjection.WriteMatrix(shape.ProjectedFrom, matrix.Span);
        Expect(saved.SequenceEqual(MemoryMarshal.AsBytes(matrix.Span)), "its projection matrix is not the one that REDUCE uses");
    }

    private static int TakeAtMost(RdbModuleFieldBuffer fields, int max) =>
        fields.TakeNumber() is var number && number <= (ulong)max
            ? (int)number
            : throw new InvalidDataException($"it has the number {number} where the limit is {max}");

    private static void Expect(bool condition, string problem)
    {
        if (!condition)
        {
            throw new InvalidDataException(problem);
        }
    }

    private void LoadElement(bool hasAttributes)
    {
        var name = fields.TakeString();
        var attributes = hasAttributes ? fields.TakeString() : default;
        var vector = fields.TakeString();
        Expect(name.Length <= KeyValueMemoryBlock.MaxLength && attributes.Length <= KeyValueMemoryBlock.MaxLength, "a name or an attribute is too long");
        Expect(set->Graph.Format.Accepts(vector), "a vector is damaged");
        Expect(!new VectorSetView(set).TryFind(name, out _), "an element is there twice");

        var numbers = TakeAtMost(fields, int.MaxValue) - 3;
        _savedIds.Add(fields.TakeNumber());
        _starts.Add(_links.Count);
        var levelAndVersion = TakeAtMost(fields, int.MaxValue);
        var (level, version) = (levelAndVersion & byte.MaxValue, levelAndVersion >> VectorSetSaver.NodeVersionShift);
        Expect(level <= HnswGraphHeader.LevelMax && version <= VectorSetSaver.NodeVersion, "a node has an unknown level or version");
        int baseRoom = 0, upperRoom = 0;
        for (var layer = 0; layer <= level; layer++)
        {
            var count = TakeAtMost(fields, SavedLinksMax);
            var room = TakeAtMost(fields, SavedLinksMax);
            Expect(count <= room, "a node has more links than room for them");
            ref var needed = ref layer == 0 ? ref baseRoom : ref upperRoom;
            needed = Math.Max(needed, Math.Max(count, Math.Min(room, 2 * set->Graph.LinkCapacityIn(layer))));
            _links.Add((ulong)count);
            for (var index = 0; index < count; index++)
            {
                _links.Add(fields.TakeNumber());
            }

            CollectionsMarshal.AsSpan(_links)[^count..].Sort();

            // Skip the saved distance to the graph node's farthest neighbour, because all distances are recomputed after loading.
            if (version > 0)
            {
                fields.TakeNumber();
            }

            numbers -= 2 + version + count;
        }

        Expect(numbers == 0, "a node has the wrong count of numbers");
        var scale = fields.TakeNumber();

        // Read the vector's quantization range only if the set uses Q8. For other vector formats, Redis saves an undefined value in that field.
        var range = set->Graph.Format.Quantization == Quantization.Q8 ? BitConverter.UInt32BitsToSingle((uint)(scale >> 32)) : 0;
        var node = blocks.Graph.Allocate(level, baseRoom, upperRoom);
        node->Scale = new VectorScaleFactors(BitConverter.UInt32BitsToSingle((uint)scale), range);
        vector.CopyTo(set->Graph.VectorOf(node));
        blocks.AddName(node, name, attributes);
        blocks.Graph.Append(node);
    }

    private void Link()
    {
        var graph = &set->Graph;
        var savedIds = CollectionsMarshal.AsSpan(_savedIds);

        // Number the HNSW graph's nodes in the order of their saved ids, so that the nodes of a vector set saved by this server keep their ids.
        var nodes = new Span<nint>(graph->Nodes, graph->Count);
        savedIds.Sort(nodes);
        var starts = new int[graph->Count];
        for (var id = 0; id < graph->Count; id++)
        {
            Expect(savedIds[id] > (id == 0 ? 0 : savedIds[id - 1]), "two nodes have the same id, or one has none");
            starts[id] = _starts[graph->Nodes[id]->Id];
            graph->Nodes[id]->Id = id;
        }

        set->Insertions = (long)Math.Min(savedIds[^1], long.MaxValue / 2);
        for (var id = 0; id < graph->Count; id++)
        {
            for (var layer = 0; layer <= graph->Nodes[id]->Level; layer++)
            {
                var previous = -1;
                foreach (var savedId in SavedLinks(starts[id], layer))
                {
                    var other = savedId - 1 < (ulong)savedIds.Length && savedIds[(int)savedId - 1] == savedId
                        ? (int)savedId - 1
                        : savedIds.BinarySearch(savedId);
                    Expect(other > previous && other != id && graph->Nodes[other]->Level >= layer,
                        "a link is there twice, or leads to no other node of its layer");
                    Expect(SavedLinks(starts[other], layer).BinarySearch(savedIds[id]) >= 0, "a link goes only one way");
                    if (other < id)
                    {
                        graph->ConnectIfRoom(graph->Nodes[id], graph->Nodes[other], layer);
                    }

                    previous = other;
                }
            }
        }
    }

    private ReadOnlySpan<ulong> SavedLinks(int start, int layer)
    {
        for (; layer > 0; layer--)
        {
            start += 1 + (int)_links[start];
        }

        return CollectionsMarshal.AsSpan(_links).Slice(start + 1, (int)_links[start]);
    }
}
