using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>One input key of ZUNION, ZINTER or ZDIFF. It may be a sorted set, a plain set (whose members count as having score 1), or missing.</summary>
/// <param name="Entry">The entry of the input's key.</param>
/// <param name="Weight">The factor by which the input's scores are multiplied.</param>
internal readonly record struct SortedSetOperationInput(KeyValueEntry Entry, double Weight)
{
    /// <summary>The number of members in the input set.</summary>
    public long Count(Database database) => !Entry.Exists ? 0
        : Entry.Type == DataType.Set ? database.ReadSet(Entry).Count
        : database.ReadSortedSet(Entry).Count;

    /// <summary>A member's unweighted score. False if there is no such member.</summary>
    public bool TryGetScore(Database database, ReadOnlySpan<byte> member, out double score)
    {
        score = 1;
        if (!Entry.Exists)
        {
            return false;
        }

        return Entry.Type == DataType.Set
            ? database.ReadSet(Entry).Contains(member)
            : database.ReadSortedSet(Entry).TryGetScore(member, out score);
    }

    /// <summary>Enumerates the members of this input set with their scores, before WEIGHTS is applied.</summary>
    public SetOperationInputEnumerator GetMembers(Database database) => new(database, Entry);
}

/// <summary>Enumerates the members of one input set of ZUNION, ZINTER or ZDIFF; see <see cref="SortedSetOperationInput"/>.</summary>
internal ref struct SetOperationInputEnumerator
{
    private readonly bool _isSet;
    private SetEnumerator _members;
    private SortedSetEnumerator _elements;

    public SetOperationInputEnumerator(Database database, KeyValueEntry entry)
    {
        _isSet = entry.Exists && entry.Type == DataType.Set;
        if (_isSet)
        {
            _members = database.ReadSet(entry).GetEnumerator();
        }
        else if (entry.Exists)
        {
            _elements = database.ReadSortedSet(entry).GetEnumerator();
        }
    }

    /// <summary>The current member of the input set.</summary>
    public readonly CollectionElement Member => _isSet ? _members.Current : _elements.Member;

    /// <summary>The score of the input set's current member, before WEIGHTS is applied.</summary>
    public readonly double Score => _isSet ? 1 : _elements.Score;

    /// <summary>Advances to the next member. The first call moves to the first member.</summary>
    public bool MoveNext() => _isSet ? _members.MoveNext() : _elements.MoveNext();
}
