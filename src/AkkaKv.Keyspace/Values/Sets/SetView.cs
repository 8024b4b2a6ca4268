using System.Diagnostics;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>
/// A read-only, zero-copy view of a set, valid until the next change to its database. The set is stored as a sorted array of integers, a listpack in insertion
/// order, or a hash table.
/// </summary>
public readonly unsafe ref struct SetView
{
    private readonly KeyValueMemoryBlock _block;
    private readonly KeyHasher? _hasher;

    internal SetView(KeyValueMemoryBlock block, KeyHasher? hasher)
    {
        Debug.Assert(block.Type == DataType.Set);
        _block = block;
        _hasher = hasher;
    }

    /// <summary>The number of members in the set.</summary>
    public long Count => _block.Layout switch
    {
        ValueLayout.Integers => Intset.Count(_block.Value),
        ValueLayout.Packed => Listpack.Count(_block.Value),
        _ => Root->Members.Count,
    };

    /// <summary>Whether the set is a compact set of integers.</summary>
    public bool IsIntset => _block.Layout == ValueLayout.Integers;

    /// <summary>Whether the set is stored as an intset or a listpack rather than as a hash table.</summary>
    public bool IsCompact => !_block.IsStructured;

    private LargeSetHeader* Root => (LargeSetHeader*)_block.ValueAddress;

    private CollectionElementHashTable Members => new(&Root->Members, null, _hasher);

    /// <summary>Whether the set contains the given member.</summary>
    public bool Contains(ReadOnlySpan<byte> member) => _block.Layout switch
    {
        ValueLayout.Integers => CanonicalInteger.TryParse(member, out var integer) && Intset.Contains(_block.Value, integer),
        ValueLayout.Packed => Find(_block.Value, CollectionElement.Canonical(member)) >= 0,
        _ => !Members.Find(member).IsNull,
    };

    /// <summary>Whether the set contains the given member, which may come from another set.</summary>
    public bool Contains(CollectionElement member)
    {
        if (!member.IsInteger)
        {
            return Contains(member.Text);
        }

        if (_block.Layout == ValueLayout.Integers)
        {
            return Intset.Contains(_block.Value, member.Integer);
        }

        if (_block.Layout == ValueLayout.Packed)
        {
            return Find(_block.Value, member) >= 0;
        }

        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        return !Members.Find(member.AsBytes(scratch)).IsNull;
    }

    /// <summary>Enumerates all members of the set.</summary>
    public SetEnumerator GetEnumerator() => _block.Layout switch
    {
        ValueLayout.Integers => new SetEnumerator(ValueLayout.Integers, _block.Value),
        ValueLayout.Packed => new SetEnumerator(ValueLayout.Packed, _block.Value),
        _ => new SetEnumerator(Members.GetEnumerator()),
    };

    /// <summary>A member at random, each about equally likely; the set must not be empty.</summary>
    /// <param name="random">64 random bits that select the member.</param>
    public CollectionElement Random(ulong random)
    {
        switch (_block.Layout)
        {
            case ValueLayout.Integers:
                return new CollectionElement(Intset.Random(_block.Value, random));
            case ValueLayout.Packed:
                ReadOnlySpan<byte> pack = _block.Value;
                var index = (int)Math.BigMul(random, (ulong)Listpack.Count(pack), out _);
                return Listpack.Get(pack, Listpack.Seek(pack, index));
            default:
                return new CollectionElement(TableIteration.Random(Members.Table, random).Entry.Key);
        }
    }

    /// <summary>
    /// Visits a few members of the set and returns the next cursor, like SSCAN: start with cursor 0, and stop when 0 is returned. Every member that is present
    /// throughout the scan is visited at least once, even if the set changes between calls. A compact set is visited in a single call.
    /// </summary>
    public ulong Scan<TState>(ulong cursor, ref TState state, SetMemberVisitor<TState> visit)
    {
        if (!IsCompact)
        {
            var walker = new SetScanState<TState> { State = ref state, Visit = visit };
            return TableIteration.Scan(
                Members.Table, cursor, ref walker,
                static (ref SetScanState<TState> it, KeyValueEntry entry) => it.Visit(ref it.State, new CollectionElement(entry.Key)));
        }

        foreach (var member in this)
        {
            visit(ref state, member);
        }

        return 0;
    }

    /// <summary>The offset of a member in a listpack, or -1.</summary>
    internal static int Find(ReadOnlySpan<byte> pack, CollectionElement member) => Listpack.Find(pack, member, Listpack.First(pack), 0);

    private ref struct SetScanState<TState>
    {
        public ref TState State;
        public SetMemberVisitor<TState> Visit;
    }
}

/// <summary>Called with each set member that an iteration finds. It must not change the database.</summary>
/// <param name="state">The state that the caller passed to the iteration.</param>
/// <param name="member">The member, valid during the call.</param>
public delegate void SetMemberVisitor<TState>(ref TState state, CollectionElement member);
