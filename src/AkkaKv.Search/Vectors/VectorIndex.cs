using AkkaKv.Keyspace.Memory;
using AkkaKv.Modules.Vectors;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// The index of one vector field. All its memory is in the search index's native heap and is freed with that heap.
/// <see cref="VectorQuery"/> runs searches on the index.
/// </summary>
/// <remarks>
/// A write never modifies the HNSW graph, because inserting or removing a graph node takes up to a millisecond. Instead, a new vector waits in a backlog that
/// searches scan linearly, and a deleted vector stays in the graph without a document, until <see cref="LinkSome"/> updates the graph. Writers are not
/// throttled if that work falls behind: the backlog takes no more memory than the graph would, and at worst a search is as slow as on a FLAT field.
/// </remarks>
internal sealed unsafe class VectorIndex
{
    private readonly NativeHeap _heap;
    private readonly GraphNodeTable _byDocument;
    private readonly FurtherVectors _further;

    // The vectors waiting to be inserted into the HNSW graph. While a graph node waits, its id is its position in this table.
    private readonly GraphNodeTable _backlog;
    private IncrementalHnswGraphEditor? _maintenance;

    // A linked list of graph nodes whose documents were removed. Each node's owner field holds the complement of the next node's address.
    private GraphNode* _removed;

    public VectorIndex(VectorField field, NativeHeap heap)
    {
        Field = field;
        _heap = heap;
        _byDocument = new GraphNodeTable(heap);
        _further = new FurtherVectors(heap);
        _backlog = new GraphNodeTable(heap);
        Duplicates = new DuplicateVectorGroups(heap);
        Graph = (HnswGraphHeader*)heap.Allocate(sizeof(HnswGraphHeader), out _);

        // Use at least 4 for the HNSW parameter M, because with fewer links per node the graph becomes disconnected.
        *Graph = new HnswGraphHeader { Format = VectorFormatConverter.FormatOf(field), M = HasGraph ? Math.Max(field.M, 4) : 0 };
        ComparisonsPerStep = IncrementalGraphSearch.ComparisonsPerStep(Graph->Format);
    }

    public VectorField Field { get; }

    /// <summary>How many documents have a vector.</summary>
    public int Count => _byDocument.Count;

    /// <summary>How many vectors all documents have.</summary>
    public int VectorCount { get; private set; }

    /// <summary>How many vectors are waiting to be inserted into the HNSW graph. Always 0 for a FLAT field, which has no graph.</summary>
    public int UnlinkedCount => _backlog.Count + (LinkingDocument >= 0 ? 1 : 0);

    /// <summary>The number of nodes in the HNSW graph, including those of deleted vectors that have not been removed yet.</summary>
    public int GraphCount => Graph->Count;

    /// <summary>An exclusive upper bound on the ids of documents that have a vector.</summary>
    public int DocumentLimit { get; private set; }

    /// <summary>A counter that increases whenever a vector changes, so that a search can tell whether the index has changed since the search began.</summary>
    public long Changes { get; private set; }

    public int ComparisonsPerStep { get; }

    public HnswGraphHeader* Graph { get; }

    /// <summary>
    /// The groups of identical vectors. A vector that waits for insertion into the HNSW graph may join such a group instead of the graph. To miss none, a
    /// search must therefore read the waiting vectors first and the groups afterwards.
    /// </summary>
    public DuplicateVectorGroups Duplicates { get; }

    /// <summary>The scratch memory of the last vector search, kept so that the next search can reuse it.</summary>
    public VectorSearchWorkspace? CachedWorkspace { get; set; }

    private bool HasGraph => Field.Algorithm == VectorAlgorithm.Hnsw;

    private HnswGraphEditor Editor => new(Graph, _heap);

    private int LinkingDocument => _maintenance is { IsBusy: true } ? DocumentOf(_maintenance.Node) : -1;

    /// <summary>
    /// The id of the document that an HNSW graph node belongs to; negative if the node's vector was deleted and the node has yet to be removed from the graph.
    /// </summary>
    public static int DocumentOf(GraphNode* node) => (int)Math.Max((long)node->Owner, -1);

    public bool Contains(int document) => _byDocument[document] != null;

    /// <summary>The HNSW graph node that holds a document's first vector; null if the document has no vector.</summary>
    public GraphNode* NodeOf(int document) => _byDocument[document];

    /// <inheritdoc cref="FurtherVectors.Of"/>
    public ReadOnlySpan<nint> FurtherNodesOf(int document) => _further.Of(document);

    /// <summary>The number of distances that it takes to compare a query with a document.</summary>
    public int ComparisonsOf(int document) => 1 + _further.Of(document).Length;

    /// <summary>
    /// Returns the document id at a position in the list of vectors not yet in the HNSW graph; negative if the position is empty. As the index changes, a
    /// vector only moves to a lower position or into the graph. A search therefore misses no vector if it reads positions <see cref="UnlinkedCount"/> down to 0
    /// and then searches the graph.
    /// </summary>
    public int UnlinkedAt(int position) => position == 0 ? LinkingDocument : position <= _backlog.Count ? DocumentOf(_backlog[position - 1]) : -1;

    /// <summary>
    /// Sets a document's vectors, of <see cref="VectorField.VectorBytes"/> bytes each. One that the document has in that place already causes no work. If
    /// memory runs out, only the vectors before it have changed.
    /// </summary>
    public void Set(int document, ReadOnlySpan<byte> vectors)
    {
        var (count, rest) = Math.DivRem(vectors.Length, Field.VectorBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(document);
        ArgumentOutOfRangeException.ThrowIfZero(count);
        ArgumentOutOfRangeException.ThrowIfNotEqual(rest, 0);
        _byDocument.Put(document, Replace(_byDocument[document], document, place: 0, vectors));
        DocumentLimit = Math.Max(DocumentLimit, document + 1);
        ResizeFurther(document, count - 1);
        var further = _further.Of(document);
        for (var place = 1; place < count; place++)
        {
            further[place - 1] = (nint)Replace((GraphNode*)further[place - 1], document, place, vectors);
        }
    }

    /// <summary>Removes a document's vectors from the index, if it has any. This allocates no memory.</summary>
    public void Remove(int document)
    {
        var node = _byDocument[document];
        if (node == null)
        {
            return;
        }

        _byDocument.Clear(document);
        Retire(node);
        ResizeFurther(document, 0);
    }

    /// <summary>Moves a document's first vector out of a sparse page, unless it is a duplicate or the graph is being changed.</summary>
    public void Compact(int document)
    {
        var node = _byDocument[document];
        if (node == null || _maintenance is { IsBusy: true })
        {
            return;
        }

        if (node->Id < 0)
        {
            _byDocument.Put(document, (GraphNode*)_heap.Compact(node, node->SizeClass));
        }
        else if (node->Id < Graph->Count && Graph->Nodes[node->Id] == node)
        {
            _byDocument.Put(document, Graph->Compact(node, _heap));
        }
    }

    /// <summary>
    /// Spends about 100 microseconds on adding new vectors to the HNSW graph and removing deleted ones. Returns false if no such work was pending.
    /// </summary>
    public bool LinkSome()
    {
        if (_maintenance is not { IsBusy: true } && _removed == null && _backlog.Count == 0)
        {
            return false;
        }

        _maintenance ??= new IncrementalHnswGraphEditor(Graph, Editor, Duplicates, Field.EfConstruction);
        var budget = ComparisonsPerStep;
        while (budget > 0)
        {
            if (!_maintenance.IsBusy && TryAddToDuplicateGroup())
            {
                budget -= 2;
            }
            else if (_maintenance.IsBusy || TryBeginNext(_maintenance))
            {
                _maintenance.Advance(ref budget);
            }
            else
            {
                break;
            }
        }

        return true;
    }

    /// <summary>
    /// Whether comparing the query vector with each of the <paramref name="candidates"/> documents that pass the filter is cheaper than searching the HNSW
    /// graph. The fewer documents pass the filter, the more nodes a graph search must visit.
    /// </summary>
    public bool PrefersCandidates(long candidates, KnnSearchOptions request)
    {
        const double comparisonsPerKeptNode = 16;
        return !SuitsGraph(request) || (double)candidates * (candidates - UnlinkedCount) <= comparisonsPerKeptNode * EfOf(request) * GraphCount;
    }

    public bool SuitsGraph(KnnSearchOptions request) => !request.IsExact && SuitsGraph(EfOf(request));

    /// <summary>
    /// Whether a vector search should use the HNSW graph instead of comparing with every vector. If the graph is small or lacks most vectors, it saves too
    /// little time to justify approximate results.
    /// </summary>
    public bool SuitsGraph(int ef)
    {
        const int nodesMin = 1000;
        const long nodesPerKeptNodeMin = 8;
        var linked = Math.Min(GraphCount, VectorCount - UnlinkedCount - Duplicates.Count);
        return linked > Math.Max(nodesMin, nodesPerKeptNodeMin * ef) && linked > UnlinkedCount;
    }

    /// <summary>How many nodes a graph search keeps. A document's vectors are often near each other, so k documents may take that many times k nodes.</summary>
    public int EfOf(KnnSearchOptions request) =>
        Math.Max(int.CreateSaturating((long)request.Count * (Count == 0 ? 1 : ((long)VectorCount + Count - 1) / Count)), request.EfRuntime ?? Field.EfRuntime);

    // Hashes a vector's document id and place with the finalizer of SplitMix64.
    private static ulong Mix(int document, int place)
    {
        var hash = (((ulong)place << 32) + (ulong)document + 1) * 0x9E3779B97F4A7C15;
        hash = (hash ^ (hash >> 30)) * 0xBF58476D1CE4E5B9;
        hash = (hash ^ (hash >> 27)) * 0x94D049BB133111EB;
        return hash ^ (hash >> 31);
    }

    /// <summary>Returns the node for the vector in a given place: a new one, or the old one if that is equal. If memory runs out, nothing changes.</summary>
    private GraphNode* Replace(GraphNode* old, int document, int place, ReadOnlySpan<byte> vectors)
    {
        var node = Editor.Allocate(HasGraph ? HnswGraphEditor.LevelOf(Mix(document, place)) : 0);
        VectorFormatConverter.Store(Field, vectors.Slice(place * Field.VectorBytes, Field.VectorBytes), Graph->VectorOf(node));
        if (old != null && Graph->VectorOf(old).SequenceEqual(Graph->VectorOf(node)))
        {
            Editor.Free(node);
            return old;
        }

        // Keep a vector with a NaN or infinite component out of the HNSW graph. It is infinitely far from all other vectors, so it could not guide a search.
        var needsLinks = HasGraph && float.IsFinite(Graph->Distance(node, node));
        try
        {
            _byDocument.Reserve(document);
            if (needsLinks)
            {
                _backlog.Reserve(_backlog.Count);
            }
        }
        catch (OutOfMemoryException)
        {
            Editor.Free(node);
            throw;
        }

        node->Owner = (byte*)document;
        node->Id = needsLinks ? _backlog.Count : -1;
        Changes++;
        VectorCount++;
        if (needsLinks)
        {
            _backlog.Put(node->Id, node);
        }

        if (old != null)
        {
            Retire(old);
        }

        return node;
    }

    private void ResizeFurther(int document, int count)
    {
        var nodes = _further.Of(document);
        foreach (ref var surplus in nodes[Math.Min(count, nodes.Length)..])
        {
            if (surplus != 0)
            {
                Retire((GraphNode*)surplus);
            }

            surplus = 0;
        }

        _further.Resize(document, count);
    }

    private bool TryAddToDuplicateGroup()
    {
        var last = _backlog.Count - 1;
        if (last < 0 || !Duplicates.TryAdd(_backlog[last], Graph->VectorOf(_backlog[last])))
        {
            return false;
        }

        _backlog.Clear(last);
        return true;
    }

    /// <summary>
    /// Starts the next removal from or insertion into the HNSW graph. Removals go first, so that the graph never has more nodes than the field's peak number of
    /// vectors.
    /// </summary>
    private bool TryBeginNext(IncrementalHnswGraphEditor maintenance)
    {
        if (_removed != null)
        {
            _heap.RetiredBytes -= NativeHeap.CostOf((byte*)_removed, _removed->SizeClass);
            maintenance.BeginRemoval(_removed);
            _removed = (GraphNode*)~(nint)_removed->Owner;
        }
        else if (_backlog.Count > 0)
        {
            Editor.MakeRoom();
            var node = _backlog[_backlog.Count - 1];
            _backlog.Clear(node->Id);
            maintenance.BeginInsertion(node);
        }

        return maintenance.IsBusy;
    }

    private void Retire(GraphNode* node)
    {
        Changes++;
        VectorCount--;
        if ((uint)node->Id < (uint)Graph->Count && Graph->Nodes[node->Id] == node)
        {
            node->Owner = (byte*)~(nint)_removed;
            _removed = node;
            _heap.RetiredBytes += NativeHeap.CostOf((byte*)node, node->SizeClass);
            return;
        }

        if (node->Id >= 0 && !Duplicates.TryRemove(node))
        {
            _backlog.FillGapOf(node);
        }

        Editor.Free(node);
    }
}
