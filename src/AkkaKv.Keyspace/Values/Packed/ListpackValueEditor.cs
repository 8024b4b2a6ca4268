namespace AkkaKv.Keyspace.Values.Packed;

/// <summary>
/// Edits the listpack that is a key's value, resizing it as needed. Element arguments must not point into the value, because its memory may move. The caller
/// must already have called BeginChange, which saves the old value for running snapshots.
/// </summary>
internal readonly ref struct ListpackValueEditor(StoredValueHandle location)
{
    /// <summary>The current bytes of the listpack being edited.</summary>
    public ReadOnlySpan<byte> Pack => location.Bytes;

    /// <summary>Whether the listpack can take this many bytes more.</summary>
    public bool HasRoomFor(long size) => location.Bytes.Length + size <= KeyValueMemoryBlock.MaxLength;

    /// <summary>Inserts an element into the listpack at a byte offset, which must be that of an entry or of the end marker.</summary>
    public void Insert(int at, CollectionElement element) =>
        Listpack.Insert(location.Resize(location.Bytes.Length + ListpackEntry.Size(element)), at, element);

    /// <summary>Appends an element to the listpack.</summary>
    public void Append(CollectionElement element) => Insert(location.Bytes.Length - 1, element);

    /// <summary>
    /// Inserts a pair of elements, such as a field and its value or a member and its score, into the listpack. The byte offset must be that of an entry or of
    /// the end marker.
    /// </summary>
    public void InsertPair(int at, CollectionElement first, CollectionElement second)
    {
        var firstSize = ListpackEntry.Size(first);
        var secondSize = ListpackEntry.Size(second);
        var buffer = location.Resize(location.Bytes.Length + firstSize + secondSize);
        Listpack.Insert(buffer, at, first);
        Listpack.Insert(buffer, at + firstSize, second);
    }

    /// <summary>Appends two elements to the listpack.</summary>
    public void AppendPair(CollectionElement first, CollectionElement second) => InsertPair(location.Bytes.Length - 1, first, second);

    /// <summary>Replaces the listpack entry at an offset.</summary>
    public void Replace(int at, CollectionElement element)
    {
        var bytes = location.Bytes;
        var added = ListpackEntry.Size(element) - (Listpack.OffsetAfter(bytes, at) - at);
        if (added > 0)
        {
            bytes = location.Resize(bytes.Length + added);
        }

        var total = Listpack.Replace(bytes, at, element);
        if (added < 0)
        {
            location.Resize(total);
        }
    }

    /// <summary>Removes up to <paramref name="count"/> listpack entries, starting at the given byte offset.</summary>
    public void Delete(int at, int count) => location.Resize(Listpack.Delete(location.Bytes, at, count));
}
