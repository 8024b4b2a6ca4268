using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Observers;

/// <summary>Reads the values of the types that modules add.</summary>
internal interface IFedModuleValues
{
    /// <inheritdoc cref="FedValueReader.Read"/>
    long Read(Database database, KeyValueEntry entry, int bytesMax, FeedWords words);
}

/// <summary>Turns a key's value into fields of a feed's entry: <c>value</c> for a string, and a <c>value.NAME</c> for each element of a collection.</summary>
/// <remarks>The work is bounded by the size that the feed asks for, not by that of the value.</remarks>
internal ref struct FedValueReader(FeedWords words, int bytesMax)
{
    /// <summary>The size of a value whose type has no such form.</summary>
    public const long Unreadable = long.MaxValue;

    private long _bytes;

    /// <summary>Adds the fields, and returns the size of the value. If that exceeds the limit, it is only a lower bound, and nothing is added.</summary>
    public long Read(Database database, KeyValueEntry entry, IFedModuleValues? modules)
    {
        int countBefore = words.Count;
        switch (entry.Type)
        {
            case DataType.String:
                return ReadText(entry.StringValue);
            case DataType.Hash:
                AddHash(database.ReadHash(entry));
                break;
            case DataType.List:
                AddList(database.ReadList(entry));
                break;
            case DataType.Set:
                AddSet(database.ReadSet(entry));
                break;
            case DataType.ZSet:
                AddSortedSet(database.ReadSortedSet(entry));
                break;
            default:
                return modules?.Read(database, entry, bytesMax, words) ?? Unreadable;
        }

        if (_bytes > bytesMax)
        {
            words.Truncate(countBefore);
        }

        return _bytes;
    }

    /// <summary>As <see cref="Read"/>, for a value that is one text.</summary>
    public readonly long ReadText(ReadOnlySpan<byte> value)
    {
        if (value.Length <= bytesMax)
        {
            words.Add("value"u8);
            words.Add(value);
        }

        return value.Length;
    }

    private void AddHash(HashView hash)
    {
        HashEnumerator fields = hash.GetEnumerator();
        while (_bytes <= bytesMax && fields.MoveNext())
        {
            AddElement(fields.Current.Name, fields.Current.Value);
        }
    }

    private void AddList(ListView list)
    {
        ListEnumerator elements = list.GetEnumerator();
        for (long index = 0; _bytes <= bytesMax && elements.MoveNext(); index++)
        {
            AddElement(new CollectionElement(index), elements.Current);
        }
    }

    private void AddSet(SetView set)
    {
        SetEnumerator members = set.GetEnumerator();
        for (long index = 0; _bytes <= bytesMax && members.MoveNext(); index++)
        {
            AddElement(new CollectionElement(index), members.Current);
        }
    }

    private void AddSortedSet(SortedSetView set)
    {
        Span<byte> score = stackalloc byte[ShortestDoubleFormatter.MaxLength];
        SortedSetEnumerator members = set.GetEnumerator();
        while (_bytes <= bytesMax && members.MoveNext())
        {
            AddElement(members.Member, new CollectionElement(score[..ShortestDoubleFormatter.Format(members.Score, score)]));
        }
    }

    private void AddElement(scoped CollectionElement name, scoped CollectionElement value)
    {
        _bytes += (long)name.Length + value.Length;
        if (_bytes <= bytesMax)
        {
            Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
            words.AddJoined("value."u8, name.AsBytes(scratch));
            words.Add(value.AsBytes(scratch));
        }
    }
}
