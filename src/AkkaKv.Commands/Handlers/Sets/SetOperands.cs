using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Sets;

namespace AkkaKv.Commands.Handlers.Sets;

/// <summary>The input sets of a multi-key set command, in the order of the command's keys. A missing key counts as an empty set.</summary>
internal readonly ref struct SetOperands
{
    /// <summary>The maximum number of operand sets that fit in the caller's stack buffer; more need a heap array.</summary>
    public const int StackMax = 16;

    private readonly Database _database;
    private readonly Span<KeyValueEntry> _entries;

    private SetOperands(Database database, Span<KeyValueEntry> entries)
    {
        _database = database;
        _entries = entries;
    }

    /// <summary>The number of operand sets.</summary>
    public int Count => _entries.Length;

    /// <summary>Whether one of the sets is empty.</summary>
    public bool AnyMissing
    {
        get
        {
            foreach (KeyValueEntry entry in _entries)
            {
                if (!entry.Exists)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Looks up all keys. If one is not a set, writes the error and returns false.</summary>
    /// <param name="context">The running command.</param>
    /// <param name="firstKey">The argument index of the first key.</param>
    /// <param name="count">The number of operand keys.</param>
    /// <param name="room">A buffer, provided by the caller, with room for the keyspace entries of up to <see cref="StackMax"/> sets.</param>
    /// <param name="operands">Receives the operand sets.</param>
    public static bool TryRead(CommandContext context, int firstKey, int count, Span<KeyValueEntry> room, out SetOperands operands)
    {
        operands = default;
        Span<KeyValueEntry> entries = count <= room.Length ? room[..count] : new KeyValueEntry[count];
        for (int i = 0; i < count; i++)
        {
            if (!context.TryRead(context.Args[firstKey + i], DataType.Set, out _))
            {
                return false;
            }
        }

        // Fetch the keys' entries in a second pass, because a lookup that removes an expired key invalidates the entries fetched before it.
        for (int i = 0; i < count; i++)
        {
            entries[i] = context.LookupQuiet(context.Args[firstKey + i]);
        }

        operands = new SetOperands(context.Database, entries);
        return true;
    }

    /// <summary>Whether the key of the operand set at this index does not exist.</summary>
    public bool IsMissing(int index) => !_entries[index].Exists;

    /// <summary>Returns the set command's input set at the given index. The key of that set must exist.</summary>
    public SetView Set(int index) => _database.ReadSet(_entries[index]);

    /// <summary>The number of members in the operand set at an index.</summary>
    public long SizeOf(int index) => IsMissing(index) ? 0 : Set(index).Count;

    /// <summary>Whether two operands are the same key.</summary>
    public bool AreSame(int left, int right) => !IsMissing(left) && !IsMissing(right) && _entries[left].Key == _entries[right].Key;

    /// <summary>Sorts the sets from <paramref name="from"/> on by their size.</summary>
    public void SortBySize(int from, bool descending)
    {
        // Insertion sort, since there are rarely more than a few sets.
        for (int i = from + 1; i < Count; i++)
        {
            for (int k = i; k > from && IsBefore(k, k - 1, descending); k--)
            {
                (_entries[k], _entries[k - 1]) = (_entries[k - 1], _entries[k]);
            }
        }
    }

    private bool IsBefore(int left, int right, bool descending) => descending ? SizeOf(left) > SizeOf(right) : SizeOf(left) < SizeOf(right);
}
