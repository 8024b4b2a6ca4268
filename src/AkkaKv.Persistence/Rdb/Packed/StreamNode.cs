using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Persistence.Rdb.Packed;

/// <summary>
/// Validates the listpack that holds one node (a run of entries) of a Redis stream. Its items are:
/// <code>
/// master entry: count of live entries, count of deleted entries, field count, field names, 0
/// each entry: flags (1: deleted, 2: same fields as the master entry), ms and sequence as differences from the master id,
///   the values (without flag 2: field count, then names and values), count of the entry's preceding items
/// </code>
/// </summary>
internal ref struct StreamNode
{
    private const long DeletedFlag = 1;
    private const long SameFieldsFlag = 2;

    private readonly ReadOnlySpan<byte> _listpack;
    private int _at;

    private StreamNode(ReadOnlySpan<byte> listpack)
    {
        _listpack = listpack;
        _at = Listpack.First(listpack);
    }

    /// <summary>
    /// Checks that a well-formed listpack is a valid node of a Redis stream. Each entry id must be greater than <paramref name="last"/>, the id of the last
    /// non-deleted entry so far, which this method updates.
    /// </summary>
    /// <remarks>A deleted stream entry's id is not a lower bound for the ids after it, because XSETID allows smaller ids to be added later.</remarks>
    /// <returns>The number of entries that are not deleted, or -1 if the node is damaged.</returns>
    public static int Check(ReadOnlySpan<byte> listpack, RdbStreamId master, ref RdbStreamId? last) => new StreamNode(listpack).Check(master, ref last);

    private int Check(RdbStreamId master, ref RdbStreamId? last)
    {
        if (!TryNumber(out var live) || !TryNumber(out var deleted) || !TryNumber(out var masterFields) || !TrySkip(masterFields)
            || !TryNumber(out var terminator) || terminator != 0 || live < 0 || deleted < 0)
        {
            return -1;
        }

        var (liveSeen, deletedSeen) = (0L, 0L);
        while (_at >= 0)
        {
            if (!TryEntry(masterFields, master, out var id, out var isDeleted) || (last is { } before && id.CompareTo(before) <= 0))
            {
                return -1;
            }

            if (isDeleted)
            {
                deletedSeen++;
            }
            else
            {
                (last, liveSeen) = (id, liveSeen + 1);
            }
        }

        return live == liveSeen && deleted == deletedSeen ? (int)live : -1;
    }

    private bool TryEntry(long masterFields, RdbStreamId master, out RdbStreamId id, out bool isDeleted)
    {
        id = default;
        isDeleted = false;
        if (!TryNumber(out var flags) || !TryNumber(out var ms) || !TryNumber(out var sequence))
        {
            return false;
        }

        isDeleted = (flags & DeletedFlag) != 0;

        // Both parts of a stream id are stored as differences from the master entry's id. They are unsigned, so the addition must wrap around, as the
        // subtraction did.
        id = new RdbStreamId(unchecked(master.Ms + (ulong)ms), unchecked(master.Sequence + (ulong)sequence));
        var (fields, parts) = (masterFields, masterFields + 3);
        if ((flags & SameFieldsFlag) == 0)
        {
            if (!TryNumber(out fields) || fields is < 0 or > int.MaxValue)
            {
                return false;
            }

            fields *= 2;
            parts = fields + 4;
        }

        return TrySkip(fields) && TryNumber(out var declared) && declared == parts;
    }

    private bool TryNumber(out long number)
    {
        number = 0;
        if (_at < 0)
        {
            return false;
        }

        var element = Listpack.Get(_listpack, _at);
        _at = Listpack.Next(_listpack, _at);
        return element.TryGetInteger(out number);
    }

    private bool TrySkip(long count)
    {
        if (count < 0)
        {
            return false;
        }

        for (; count > 0; count--)
        {
            if (_at < 0)
            {
                return false;
            }

            _at = Listpack.Next(_listpack, _at);
        }

        return true;
    }
}
