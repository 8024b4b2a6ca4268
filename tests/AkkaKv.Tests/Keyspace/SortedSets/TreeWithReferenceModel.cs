using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Tests.Keyspace.SortedSets;

/// <summary>
/// Applies the same operations to the tree behind large sorted sets and to a plain sorted list, so that they can be compared. The tree's allocator detects
/// misuse of freed memory.
/// </summary>
internal sealed unsafe class TreeWithReferenceModel : IDisposable
{
    private static readonly Comparer<(double Score, byte[] Member)> Order = Comparer<(double Score, byte[] Member)>.Create((left, right) =>
        left.Score != right.Score ? left.Score.CompareTo(right.Score) : left.Member.AsSpan().SequenceCompareTo(right.Member));

    private readonly NativeHeap _heap = new(guarded: true);
    private readonly List<(double Score, byte[] Member)> _model = [];
    private readonly List<KeyValueMemoryBlock> _elements = [];

    // The tree's root, allocated outside the managed heap so that its address never changes.
    private readonly OrderStatisticTreeHeader* _root;

    public TreeWithReferenceModel()
    {
        _root = (OrderStatisticTreeHeader*)_heap.Allocate(sizeof(OrderStatisticTreeHeader), out _);
        *_root = default;
    }

    public int Count => _model.Count;

    public NativeHeap Heap => _heap;

    private OrderStatisticTree Tree => new(_root, _heap);

    public void Add(double score, byte[] member)
    {
        var position = _model.BinarySearch((score, member), Order);
        if (position >= 0)
        {
            return;
        }

        var element = KeyValueMemoryBlock.Create(_heap, member, sizeof(double), sizeof(double), expirySpace: false);
        if (~position == _model.Count && member.Length % 2 == 0)
        {
            Tree.Append(score, element);
        }
        else
        {
            Tree.Insert(score, element);
        }

        _model.Insert(~position, (score, member));
        _elements.Insert(~position, element);
    }

    public void RemoveAt(int rank)
    {
        if (rank % 2 == 0)
        {
            Tree.RemoveAt(rank, _elements[rank]);
        }
        else
        {
            Tree.Remove(_model[rank].Score, _elements[rank]);
        }

        _elements[rank].FreeBlocks(_heap);
        _model.RemoveAt(rank);
        _elements.RemoveAt(rank);
    }

    public void ChangeScore(int rank, double score)
    {
        var (old, member) = _model[rank];
        var position = _model.BinarySearch((score, member), Order);
        if (position >= 0)
        {
            return;
        }

        var element = _elements[rank];
        Tree.ChangeScore(old, element, score);
        _model.RemoveAt(rank);
        _elements.RemoveAt(rank);
        position = ~_model.BinarySearch((score, member), Order);
        _model.Insert(position, (score, member));
        _elements.Insert(position, element);
    }

    /// <summary>Compares a few random lookups in the tree with the model.</summary>
    public void CheckSome(Random random, double score, byte[] member)
    {
        var exact = _model.BinarySearch((score, member), Order);
        var before = exact >= 0 ? exact : ~exact;
        Assert.Equal(before, Tree.Rank(new ScoreAndMemberBound(score, member, behind: false)));
        Assert.Equal(exact >= 0 ? before + 1 : before, Tree.Rank(new ScoreAndMemberBound(score, member, behind: true)));
        Assert.Equal(_model.Count(element => element.Score < score), Tree.Rank(new ScoreBound(score, behind: false)));
        Assert.Equal(_model.Count(element => element.Score <= score), Tree.Rank(new ScoreBound(score, behind: true)));
        Assert.False(Tree.At(_model.Count).Exists);
        Assert.False(Tree.At(-1).Exists);
        if (_model.Count > 0)
        {
            var rank = random.Next(_model.Count);
            Assert.Equal((nint)_elements[rank].Address, (nint)Tree.At(rank).Element.Address);
        }
    }

    /// <summary>Compares the tree with the model in both directions, and checks its internal consistency.</summary>
    public void CheckAll()
    {
        Assert.Equal(_model.Count, Tree.Count);
        var rank = 0;
        for (var cursor = Tree.At(0); cursor.Exists; cursor.MoveNext(), rank++)
        {
            Assert.Equal((nint)_elements[rank].Address, (nint)cursor.Element.Address);
            Assert.Equal(_model[rank].Score, cursor.Score);
        }

        Assert.Equal(_model.Count, rank);
        for (var cursor = Tree.At(_model.Count - 1); cursor.Exists; cursor.MovePrevious())
        {
            Assert.Equal((nint)_elements[--rank].Address, (nint)cursor.Element.Address);
        }

        Assert.Equal(0, rank);
        if (_root->Top != null)
        {
            CheckNode(_root->Top);
        }
        else
        {
            Assert.Empty(_model);
        }
    }

    /// <summary>Frees the tree's memory incrementally, and checks that none is leaked.</summary>
    public void Dispose()
    {
        var slices = 0;
        for (var done = false; !done; slices++)
        {
            var budget = 1000;
            done = Tree.FreeSome(ref budget);
        }

        Assert.Equal(Math.Max(1, (Count + 999) / 1000), slices);
        _heap.Free((byte*)_root, SizeClassOfRoot);
        Assert.Equal(0, _heap.UsedBytes);
        _heap.Dispose();
    }

    private static byte SizeClassOfRoot => SizeClasses.ClassOf(sizeof(OrderStatisticTreeHeader));

    private static (long Elements, int Height) CheckNode(SortedSetTreeNode* node)
    {
        Assert.InRange(node->Count, 1, node->Capacity);
        if (node->IsLeaf)
        {
            return (node->Count, 0);
        }

        var sum = 0L;
        var height = -1;
        for (var i = 0; i < node->Count; i++)
        {
            var branch = node->ChildAt(i);
            Assert.Equal((nint)branch->Child->At(0)->Element.Address, (nint)branch->Least.Element.Address);
            Assert.Equal(branch->Child->At(0)->Score, branch->Least.Score);
            var below = CheckNode(branch->Child);
            Assert.Equal(branch->Count, below.Elements);
            Assert.True(height < 0 || height == below.Height);
            height = below.Height;
            sum += below.Elements;
        }

        return (sum, height + 1);
    }
}
