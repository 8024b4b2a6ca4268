using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>Changes one array, until another key changes. The caller removes the key of an array that has become empty.</summary>
public readonly unsafe struct ArrayEditor
{
    private readonly ArrayHeader* _header;
    private readonly NativeHeap _heap;
    private readonly StoredValueHandle _location;

    /// <summary>Opens the array of a key, which it creates if the entry does not exist.</summary>
    public ArrayEditor(Database database, ReadOnlySpan<byte> key, KeyValueEntry entry)
        : this(entry.Exists ? database.LocationOf(entry) : database.Create(key, DataType.Array, ValueLayout.Structured, EmptyHeader))
    {
    }

    internal ArrayEditor(StoredValueHandle location)
    {
        _location = location;
        _header = ArrayHeader.Of(location.Block);
        _heap = location.Heap;
    }

    /// <summary>The array as it is now.</summary>
    public ArrayView View => new(*_header);

    internal static byte[] EmptyHeader { get; } = new byte[sizeof(ArrayHeader)];

    /// <summary>Stores a value, and returns whether its index was empty.</summary>
    public bool Set(ulong index, ReadOnlySpan<byte> value)
    {
        _location.BeginPartialChange()?.SaveIndex(View, index);
        return new ArrayTree(_header, _heap).Set(index, value);
    }

    /// <summary>Removes the elements between two indexes, which are both included. Returns their number.</summary>
    public long Remove(ulong low, ulong high)
    {
        _location.BeginPartialChange()?.SaveElements(View, low, high);
        return new ArrayTree(_header, _heap).Remove(low, high);
    }

    /// <summary>Sets the index that ARINSERT writes next.</summary>
    public void Seek(ulong next)
    {
        _location.BeginPartialChange()?.SaveCursor(View);
        _header->Next = next;
    }

    /// <summary>
    /// Treats the array as a ring whose newest element is at an index, and keeps only its newest elements, up to a count or the first hole. They move to the
    /// indexes from 0 on, oldest first, and the next insertion follows them.
    /// </summary>
    public void KeepNewest(ulong newest, ulong countMax)
    {
        _location.BeginChange();
        var (old, length) = (View, View.Length);
        var (oldest, count) = (newest, 0UL);
        for (var index = newest; count < countMax && old.TryGet(index, out _); index = (index == 0 ? length : index) - 1)
        {
            (oldest, count) = (index, count + 1);
        }

        var kept = new ArrayHeader { Next = count };
        var tree = new ArrayTree(&kept, _heap);
        Span<byte> buffer = stackalloc byte[ArrayElement.BufferLength];
        try
        {
            for (var (from, to) = (oldest, 0UL); to < count; (from, to) = ((from + 1) % length, to + 1))
            {
                old.TryGet(from, out var element);
                tree.Set(to, element.ToText(buffer));
            }
        }
        catch (OutOfMemoryException)
        {
            tree.Remove(0, ulong.MaxValue);
            throw;
        }

        Remove(0, ulong.MaxValue);
        *_header = kept with { Bytes = kept.Bytes + _header->Bytes };
    }
}
