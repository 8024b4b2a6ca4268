using AkkaKv.Modules.Vectors;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// Inserts or removes one node of an HNSW graph at a time, like <see cref="HnswGraphEditor"/> but incrementally, because one node can take many milliseconds
/// with long vectors or a large EF_CONSTRUCTION. Nothing else may change the graph meanwhile, but it can be searched whenever the work pauses.
/// </summary>
internal sealed unsafe class IncrementalHnswGraphEditor
{
    // The maximum number of candidate neighbours for a node of the HNSW graph. More would not improve the graph, and the candidates are sorted without
    // yielding.
    private const int EfMax = 4096;

    private readonly HnswGraphHeader* _graph;
    private readonly HnswGraphEditor _editor;
    private readonly DuplicateVectorGroups _duplicates;
    private readonly int _ef;
    private readonly IncrementalGraphSearch _walk = new();
    private readonly int[] _orphans = new int[HnswGraphHeader.LinksMax];
    private readonly long[] _candidates;

    // The iterator that performs all insertions into and removals from the HNSW graph. It never ends and is reused, so that these operations allocate nothing.
    private readonly IEnumerator<WorkYieldPoint> _work;
    private bool _isRemoval;
    private int _budget;
    private int _layer;
    private int _orphanCount;

    // The node of the HNSW graph that is currently being linked to neighbours.
    private GraphNode* _subject;
    private int _candidateCount;
    private int _triedCount;

    public IncrementalHnswGraphEditor(HnswGraphHeader* graph, HnswGraphEditor editor, DuplicateVectorGroups copies, int ef)
    {
        _graph = graph;
        _editor = editor;
        _duplicates = copies;
        _ef = Math.Clamp(ef, graph->LinkCapacityIn(1), EfMax);
        _candidates = new long[Math.Max(_ef, HnswGraphHeader.LinksMax)];
        _work = Work();
    }

    /// <summary>The node of the HNSW graph that is being inserted or removed, or null.</summary>
    public GraphNode* Node { get; private set; }

    public bool IsBusy => Node != null;

    private HnswNeighborSelector Linker => new(_graph, _layer);

    /// <summary>The highest layer of the HNSW graph in which the node being inserted or removed has, or can get, links.</summary>
    private int TopLayer => _graph->Entry == null ? -1 : _isRemoval ? Node->Level : Math.Min(Node->Level, _graph->Entry->Level);

    /// <summary>Begins inserting a node into the HNSW graph, which must have room for another node.</summary>
    public void BeginInsertion(GraphNode* node)
    {
        _editor.AssignId(node);
        Node = node;
        _isRemoval = false;
    }

    public void BeginRemoval(GraphNode* node)
    {
        _editor.ReplaceIfEntryPoint(node);
        Node = node;
        _isRemoval = true;
    }

    /// <summary>
    /// Continues inserting or removing the current node of the HNSW graph, until that is done or the budget of vector comparisons is used up.
    /// </summary>
    public void Advance(ref int budget)
    {
        _budget = budget - 1;
        _work.MoveNext();
        budget = _budget;
    }

    private IEnumerator<WorkYieldPoint> Work()
    {
        while (true)
        {
            // Link a new node into the HNSW graph's bottom layer first, so that a search that descends through the node always finds links in the layers below.
            for (_layer = 0; !_isRemoval && _layer <= TopLayer; _layer++)
            {
                for (BeginSearch(); !Search();)
                {
                    yield return default;
                }

                if (_layer == 0)
                {
                    GroupDuplicates();
                }

                while (!Link())
                {
                    yield return default;
                }
            }

            // When removing a node from the HNSW graph, unlink it from the top layer down, so that no search descends through it into a layer where it has no
            // links left.
            for (_layer = TopLayer; _isRemoval && _layer >= 0; _layer--)
            {
                Detach();
                for (var orphan = 0; orphan < _orphanCount; orphan++)
                {
                    for (RankOtherOrphans(orphan); !Link();)
                    {
                        yield return default;
                    }
                }

                for (var orphan = 0; orphan < _orphanCount; orphan++)
                {
                    if (!TryBeginRepair(orphan))
                    {
                        continue;
                    }

                    while (!Search())
                    {
                        yield return default;
                    }

                    while (!Link())
                    {
                        yield return default;
                    }
                }
            }

            Finish();
            yield return default;
        }
    }

    private void BeginSearch()
    {
        _subject = Node;
        _walk.Begin(_graph->Entry, _layer, _ef);
    }

    private void GroupDuplicates()
    {
        var distance = _graph->Distance(Node, Node);
        var count = 0;
        for (var index = 0; index < _candidateCount && count < DuplicateVectorGroups.LinkedMax; index++)
        {
            if (PackedNeighborCandidate.DistanceOf(_candidates[index]) == distance
                && _graph->VectorOf(_graph->Nodes[PackedNeighborCandidate.IdOf(_candidates[index])])
                .SequenceEqual(_graph->VectorOf(Node)))
            {
                count++;
            }
        }

        if (count == DuplicateVectorGroups.LinkedMax)
        {
            _duplicates.Open(_graph->VectorOf(Node));
        }
    }

    private void Detach() => _orphanCount = Linker.Detach(Node, _orphans);

    private void RankOtherOrphans(int orphan)
    {
        _subject = _graph->Nodes[_orphans[orphan]];
        (_candidateCount, _triedCount) = (Linker.RankUnlinked(_subject, _orphans.AsSpan(0, _orphanCount), _candidates), 0);
        _budget -= _candidateCount;
    }

    private bool TryBeginRepair(int orphan)
    {
        _subject = _graph->Nodes[_orphans[orphan]];
        if (!Linker.NeedsRepair(_subject))
        {
            return false;
        }

        _walk.Begin(_subject->Links(_layer).Count > 0 ? _subject : _graph->Entry, _layer, HnswNeighborSelector.RepairEf);
        return true;
    }

    /// <summary>Continues searching the HNSW graph for candidate neighbours of one node. Returns true when the search is complete.</summary>
    private bool Search()
    {
        if (!_walk.Advance(_graph, _subject, default(GraphNodeIdLabeler), ref _budget))
        {
            return false;
        }

        (_candidateCount, _triedCount) = (_walk.FoundCount, 0);
        for (var index = 0; index < _candidateCount; index++)
        {
            _candidates[index] = _walk.FoundAt(index);
        }

        _candidates.AsSpan(0, _candidateCount).Sort();
        return true;
    }

    /// <summary>Continues linking a node of the HNSW graph to its neighbours in the current layer. Returns true when done.</summary>
    private bool Link()
    {
        for (; _triedCount < _candidateCount; _triedCount++)
        {
            if (_budget <= 0)
            {
                return false;
            }

            Linker.LinkDiverseCandidates(_subject, _candidates.AsSpan(_triedCount, 1), int.MaxValue);

            // Count each existing HNSW neighbour as only an eighth of a vector comparison in the work budget. Comparing a candidate stops at the first
            // neighbour that rules it out, and the neighbours' vectors are already in the CPU cache.
            _budget -= 1 + (_subject->Links(_layer).Count / 8);
        }

        Linker.FillUp(_subject, _candidates.AsSpan(0, _candidateCount));
        return true;
    }

    private void Finish()
    {
        if (_isRemoval)
        {
            _editor.RemoveUnlinked(Node);
        }
        else
        {
            _editor.UpdateEntryPoint(Node);
        }

        Node = null;
    }

    private readonly struct GraphNodeIdLabeler : IGraphNodeLabeler
    {
        public int LabelOf(HnswGraphHeader* graph, GraphNode* node, float distance) => node->Id;
    }
}
