using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// A sorted set for reading: elements by member, by rank, in ranges. Ranks count from 0, the lowest score first, equal scores by member as bytes. Valid until
/// the next change to its database.
/// </summary>
public readonly unsafe ref struct SortedSetView
{
    private readonly ReadOnlySpan<byte> _pack;
    private readonly LargeSortedSet _large;
    private readonly bool _isLarge;

    internal SortedSetView(KeyValueMemoryBlock block, NativeHeap? heap, KeyHasher? hasher)
    {
        _isLarge = block.IsStructured;
        if (_isLarge)
        {
            _large = new LargeSortedSet((LargeSortedSetHeader*)block.ValueAddress, heap, hasher);
        }
        else
        {
            _pack = block.Value;
        }
    }

    /// <summary>The number of members in the sorted set.</summary>
    public long Count => _isLarge ? _large.Count : PackedSortedSet.Count(_pack);

    /// <summary>The score of a member. False if there is no such member.</summary>
    public bool TryGetScore(ReadOnlySpan<byte> member, out double score)
    {
        if (_isLarge)
        {
            var element = _large.Find(member);
            score = element.IsNull ? 0 : LargeSortedSet.ScoreOf(element);
            return !element.IsNull;
        }

        var at = PackedSortedSet.Find(_pack, member);
        score = at < 0 ? 0 : PackedSortedSet.ScoreAt(_pack, at);
        return at >= 0;
    }

    /// <summary>The rank of a member in the sorted set, counting from 0; -1 if the member does not exist.</summary>
    public long RankOf(ReadOnlySpan<byte> member)
    {
        if (_isLarge)
        {
            var element = _large.Find(member);
            return element.IsNull ? -1 : _large.Tree.Rank(new ScoreAndMemberBound(LargeSortedSet.ScoreOf(element), member, behind: false));
        }

        var at = PackedSortedSet.Find(_pack, member);
        return at < 0 ? -1 : PackedSortedSet.RankOf(_pack, at);
    }

    /// <summary>Enumerates at most <paramref name="count"/> elements of the sorted set, starting at a rank, in ascending or descending order.</summary>
    public SortedSetEnumerator Walk(long rank, long count, bool downwards)
    {
        if (count <= 0 || rank < 0 || rank >= Count)
        {
            return default;
        }

        return _isLarge
            ? new SortedSetEnumerator(_large.Tree.At(rank), count, downwards)
            : new SortedSetEnumerator(_pack, PackedSortedSet.At(_pack, (int)rank), count, downwards);
    }

    /// <summary>Enumerates the sorted set's members, lowest score first.</summary>
    public SortedSetEnumerator GetEnumerator() => Walk(0, long.MaxValue, downwards: false);

    /// <summary>The elements whose score is in a range: the rank of the first one, and how many.</summary>
    public RankRange InRange(in ScoreRange range)
    {
        if (range.IsEmpty)
        {
            return default;
        }

        long first = 0, behind = 0;
        if (_isLarge)
        {
            first = _large.Tree.Rank(new ScoreBound(range.Min, range.WithoutMin));
            behind = _large.Tree.Rank(new ScoreBound(range.Max, !range.WithoutMax));
            return new RankRange(first, behind - first);
        }

        for (var at = Listpack.First(_pack); at >= 0; at = PackedSortedSet.Next(_pack, at), behind++)
        {
            var score = PackedSortedSet.ScoreAt(_pack, at);
            if (range.IsAfter(score))
            {
                break;
            }

            if (range.IsBefore(score))
            {
                first++;
            }
        }

        return new RankRange(first, behind - first);
    }

    /// <summary>
    /// The ranks of the sorted set's members in a lexicographic range. The result is well defined only if all scores are equal. If they differ, a
    /// listpack-encoded set behaves as in Redis: the result starts at the first match from the low end (the high end if <paramref name="downwards"/>) and stops
    /// at the first member outside the range.
    /// </summary>
    public RankRange InRange(LexMemberRange range, bool downwards = false)
    {
        if (range.IsEmpty)
        {
            return default;
        }

        if (!_isLarge)
        {
            return InPackedRange(range, downwards);
        }

        var tree = _large.Tree;
        var first = range.Min.IsLowest ? 0 : range.Min.IsHighest ? Count : tree.Rank(new LexicographicTreeBound(range.Min.Member, range.Min.IsExcluded));
        var behind = range.Max.IsHighest ? Count : range.Max.IsLowest ? 0 : tree.Rank(new LexicographicTreeBound(range.Max.Member, !range.Max.IsExcluded));
        return new RankRange(first, Math.Max(behind - first, 0));
    }

    /// <summary>
    /// Performs one step of a cursor scan over the sorted set, like <see cref="Database.Scan"/>. Visits one hash table bucket, or the whole set if it is a
    /// listpack, and returns the next cursor.
    /// </summary>
    public ulong Scan<TState>(ulong cursor, ref TState state, SortedSetVisitor<TState> visit)
    {
        if (!_isLarge)
        {
            foreach (var element in this)
            {
                visit(ref state, element.Member, element.Score);
            }

            return 0;
        }

        var visitor = new SortedSetScanState<TState> { State = ref state, Visit = visit };
        return TableIteration.Scan(
            _large.Table,
            cursor,
            ref visitor,
            static (ref SortedSetScanState<TState> it, KeyValueEntry entry) => it.Visit(
                ref it.State, new CollectionElement(entry.Key), LargeSortedSet.ScoreOf(entry.Block)));
    }

    private RankRange InPackedRange(LexMemberRange range, bool downwards)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        var count = PackedSortedSet.Count(_pack);
        if (count == 0 || range.IsBefore(PackedSortedSet.MemberAt(_pack, PackedSortedSet.At(_pack, count - 1)).AsBytes(scratch))
            || range.IsAfter(PackedSortedSet.MemberAt(_pack, PackedSortedSet.At(_pack, 0)).AsBytes(scratch)))
        {
            return default;
        }

        long skipped = 0, found = 0;
        for (var walk = Walk(downwards ? count - 1 : 0, count, downwards); walk.MoveNext();)
        {
            var member = walk.Member.AsBytes(scratch);
            if (found == 0 && (downwards ? range.IsAfter(member) : range.IsBefore(member)))
            {
                skipped++;
            }
            else if (downwards ? range.IsBefore(member) : range.IsAfter(member))
            {
                break;
            }
            else
            {
                found++;
            }
        }

        return new RankRange(downwards ? count - skipped - found : skipped, found);
    }

    private ref struct SortedSetScanState<TState>
    {
        public ref TState State;
        public SortedSetVisitor<TState> Visit;
    }
}

/// <summary>A range of consecutive elements in a sorted set, given as the lowest rank and the number of elements.</summary>
/// <param name="First">The rank of the range's lowest element.</param>
/// <param name="Count">The number of elements in the rank range.</param>
public readonly record struct RankRange(long First, long Count);

/// <summary>Called with elements of a sorted set. It must not change the database.</summary>
/// <param name="state">The state that the caller passed to the iteration.</param>
/// <param name="member">The member, valid during the call.</param>
/// <param name="score">The sorted set member's score.</param>
public delegate void SortedSetVisitor<TState>(ref TState state, CollectionElement member, double score);
