using System.Diagnostics;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>A sorted set to be changed in place. Valid until something else changes its database.</summary>
public readonly unsafe ref struct SortedSetEditor
{
    private readonly StoredValueHandle _location;

    internal SortedSetEditor(StoredValueHandle location)
    {
        _location = location;
    }

    /// <summary>A read-only view of the sorted set's current contents.</summary>
    public SortedSetView View => new(_location.Block, _location.Heap, _location.Hasher);

    private bool IsLarge => _location.Block.IsStructured;

    private LargeSortedSet Large => new((LargeSortedSetHeader*)_location.Address, _location.Heap, _location.Hasher);

    /// <summary>
    /// Finds a member of the sorted set. The result can be used to change the member's score or to remove it, and is valid until the sorted set changes.
    /// </summary>
    public SortedSetElement Find(ReadOnlySpan<byte> member)
    {
        if (IsLarge)
        {
            var element = Large.Find(member);
            return element.IsNull ? default : new SortedSetElement(element, LargeSortedSet.ScoreOf(element));
        }

        var pack = _location.Bytes;
        var at = PackedSortedSet.Find(pack, member);
        return at < 0 ? default : new SortedSetElement(at, PackedSortedSet.ScoreAt(pack, at));
    }

    /// <summary>
    /// Adds a new member. A compact sorted set that would exceed the limits becomes a large one, exactly when Redis's would.
    /// </summary>
    /// <param name="member">The member to add, which must not point into this sorted set.</param>
    /// <param name="score">The new member's score; not NaN.</param>
    public void Add(ReadOnlySpan<byte> member, double score)
    {
        Debug.Assert(!double.IsNaN(score) && !Find(member).Exists);
        _location.BeginPartialChange()?.SaveScore(member, score: null);
        if (!IsLarge && !FitsPacked(member))
        {
            MakeLarge();
        }

        if (IsLarge)
        {
            Large.Add(member, score);
        }
        else
        {
            PackedSortedSet.Add(_location, member, score);
        }
    }

    /// <summary>Like <see cref="Add"/>, for a member that sorts after all others.</summary>
    internal void Append(ReadOnlySpan<byte> member, double score)
    {
        if (IsLarge || !FitsPacked(member))
        {
            Add(member, score);
            return;
        }

        _location.BeginChange();
        PackedSortedSet.Append(_location, member, score);
    }

    /// <summary>Changes the score of a sorted set member that was located with <see cref="Find"/>.</summary>
    /// <param name="element">The member's position, as returned by <see cref="Find"/>.</param>
    /// <param name="member">The member to update, which must not point into this sorted set.</param>
    /// <param name="score">The member's new score; not NaN.</param>
    public void ChangeScore(SortedSetElement element, ReadOnlySpan<byte> member, double score)
    {
        Debug.Assert(element.Exists && !double.IsNaN(score));
        _location.BeginPartialChange()?.SaveScore(member, element.Score);
        if (IsLarge)
        {
            Large.ChangeScore(element.Block, score);
            return;
        }

        PackedSortedSet.Remove(_location, element.Offset, 1);
        PackedSortedSet.Add(_location, member, score);
    }

    /// <summary>Adds a member to the sorted set, or updates its score if it is already there.</summary>
    public void Set(ReadOnlySpan<byte> member, double score)
    {
        var element = Find(member);
        if (!element.Exists)
        {
            Add(member, score);
        }
        else if (element.Score != score)
        {
            ChangeScore(element, member, score);
        }
    }

    /// <summary>Removes a member. False if there is no such member.</summary>
    public bool Remove(ReadOnlySpan<byte> member)
    {
        var element = Find(member);
        if (!element.Exists)
        {
            return false;
        }

        _location.BeginPartialChange()?.SaveScore(member, element.Score);
        if (IsLarge)
        {
            Large.Remove(element.Block);
        }
        else
        {
            PackedSortedSet.Remove(_location, element.Offset, 1);
        }

        return true;
    }

    /// <summary>Removes the sorted set members in a range of ranks, which must lie within the set.</summary>
    public void Remove(RankRange range)
    {
        Debug.Assert(range.First >= 0 && range.Count >= 0 && range.First + range.Count <= View.Count);
        if (range.Count == 0)
        {
            return;
        }

        _location.BeginPartialChange()?.SaveScores(View, range);
        if (!IsLarge)
        {
            PackedSortedSet.Remove(_location, PackedSortedSet.At(_location.Bytes, (int)range.First), (int)range.Count);
            return;
        }

        var large = Large;
        for (var left = range.Count; left > 0; left--)
        {
            large.RemoveAt(range.First);
        }
    }

    /// <summary>
    /// Converts an empty sorted set to the large encoding and reserves room for <paramref name="count"/> members, even if they would fit the compact encoding.
    /// <see cref="PackIfSmall"/> converts it back.
    /// </summary>
    public void Grow(long count)
    {
        Debug.Assert(View.Count == 0);
        _location.BeginChange();
        if (!IsLarge)
        {
            MakeLarge();
        }

        Large.Reserve(count);
    }

    /// <summary>
    /// Converts a large sorted set to the compact encoding if it is within the limits, as Redis does after loading or computing one. The caller must have just
    /// built the sorted set itself, so that no snapshot is iterating over it.
    /// </summary>
    public void PackIfSmall()
    {
        var limits = _location.Limits;
        if (!IsLarge || View.Count > limits.ZsetMaxListpackEntries)
        {
            return;
        }

        var members = new List<(byte[] Member, double Score)>();
        foreach (var element in View)
        {
            if (element.Member.Length > limits.ZsetMaxListpackValue)
            {
                return;
            }

            members.Add((element.Member.Text.ToArray(), element.Score));
        }

        _location.BeginChange();
        var unlimited = int.MaxValue;
        LargeSortedSet.FreeSome((LargeSortedSetHeader*)_location.Address, _location.Heap, ref unlimited);
        _location.Convert(ValueLayout.Packed, Listpack.Empty);
        foreach (var (member, score) in members)
        {
            PackedSortedSet.Append(_location, member, score);
        }
    }

    /// <summary>Converts a compact sorted set to the large encoding, however small it is.</summary>
    public void Expand()
    {
        _location.BeginChange();
        MakeLarge();
    }

    private bool FitsPacked(ReadOnlySpan<byte> member)
    {
        var limits = _location.Limits;
        var pack = _location.Bytes;
        return PackedSortedSet.Count(pack) < limits.ZsetMaxListpackEntries
            && member.Length <= limits.ZsetMaxListpackValue
            && new ListpackValueEditor(_location).HasRoomFor((long)member.Length + (2 * ListpackEntry.MaxOverhead) + ListpackScoreEncoding.MaxLength);
    }

    private void MakeLarge()
    {
        var root = default(LargeSortedSetHeader);
        var large = new LargeSortedSet(&root, _location.Heap, _location.Hasher);
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (var element in View)
        {
            large.Append(element.Member.AsBytes(scratch), element.Score);
        }

        _location.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(LargeSortedSetHeader)));
    }
}

/// <summary>A member that a <see cref="SortedSetEditor"/> has found, or none; valid until the sorted set changes.</summary>
public readonly struct SortedSetElement
{
    internal SortedSetElement(KeyValueMemoryBlock block, double score)
    {
        Block = block;
        Score = score;
        Exists = true;
    }

    internal SortedSetElement(int offset, double score)
    {
        Offset = offset;
        Score = score;
        Exists = true;
    }

    /// <summary>Whether the member was found in the sorted set.</summary>
    public bool Exists { get; }

    /// <summary>The member's score.</summary>
    public double Score { get; }

    internal KeyValueMemoryBlock Block { get; }

    internal int Offset { get; }
}
