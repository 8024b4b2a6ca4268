using System.Numerics;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Modules.Json;

/// <summary>
/// The header of the table that stores a large JSON array or object. The rows follow it: one encoded value per array element, or a name and a value per object
/// member. An object's rows are followed by a linear-probing hash index that stores row numbers plus one. A removed member leaves a vacant row, so that the
/// other members keep their order and their index entries.
/// </summary>
internal unsafe struct JsonContainerTableHeader
{
    /// <summary>
    /// Hashes the member names of JSON objects. Its seed comes from .NET's string hashing, which is randomized per process, so clients cannot choose names that
    /// collide. The seed affects only speed, never results.
    /// </summary>
    public static readonly KeyHasher NameHasher = new(
        ((ulong)(uint)"json".GetHashCode(StringComparison.Ordinal) << 32) | (uint)"name".GetHashCode(StringComparison.Ordinal));

    /// <summary>The number of elements of the JSON array, or of members of the JSON object.</summary>
    public int Count;

    /// <summary>
    /// The number of rows in use in the table that stores a large JSON array or object, including rows left vacant by removed object members.
    /// </summary>
    public int Rows;

    /// <summary>The number of rows that fit into the JSON table's block.</summary>
    public int Capacity;

    /// <summary>
    /// The number of unused rows before the first row of a JSON table. They let an array's first element be removed without moving the others.
    /// </summary>
    public int Skipped;

    /// <summary>The number of slots in a JSON object's hash index, a power of two; 0 for an array.</summary>
    public int IndexSlots;

    public readonly bool HasNames => IndexSlots != 0;

    public readonly int RowSize => HasNames ? 2 * JsonBinaryFormat.CellSize : JsonBinaryFormat.CellSize;

    /// <summary>The size in bytes of the JSON table's whole block.</summary>
    public readonly long Size => IndexOffset + ((long)IndexSlots * sizeof(int));

    private readonly long IndexOffset => (sizeof(JsonContainerTableHeader) + ((long)Capacity * RowSize) + sizeof(int) - 1) & -sizeof(int);

    /// <summary>Creates the header of an empty table for a JSON array or object.</summary>
    public static JsonContainerTableHeader Empty(bool hasNames, int capacity) =>
        new() { Capacity = capacity, IndexSlots = hasNames ? (int)BitOperations.RoundUpToPowerOf2((uint)(capacity + (capacity / 3) + 1)) : 0 };

    /// <summary>Returns the table that stores a large JSON array or object, given the cell (the fixed-size encoded value) that points to it.</summary>
    public static JsonContainerTableHeader* Of(byte* cell) => (JsonContainerTableHeader*)JsonBinaryFormat.BlockOf(cell);

    /// <summary>The address of a JSON table row's first cell.</summary>
    public static byte* Row(JsonContainerTableHeader* table, int position) => (byte*)(table + 1) + ((long)(table->Skipped + position) * table->RowSize);

    public static byte* ValueCell(JsonContainerTableHeader* table, int position) => Row(table, position + 1) - JsonBinaryFormat.CellSize;

    public static Span<int> Index(JsonContainerTableHeader* table) => new((byte*)table + table->IndexOffset, table->IndexSlots);

    /// <summary>Finds the table row of a JSON object member by name; -1 if there is none.</summary>
    public static int Find(JsonContainerTableHeader* table, ReadOnlySpan<byte> name)
    {
        var index = Index(table);
        var mask = index.Length - 1;
        for (var slot = (int)NameHasher.Hash(name) & mask; index[slot] != 0; slot = (slot + 1) & mask)
        {
            var row = Row(table, index[slot] - 1);
            if (*row != JsonBinaryFormat.Vacant && new JsonValue(row).Text.SequenceEqual(name))
            {
                return index[slot] - 1;
            }
        }

        return -1;
    }

    /// <summary>Appends a row to a JSON table, which must have room for it. The table takes ownership of any memory that the row's values point to.</summary>
    public static void Append(JsonContainerTableHeader* table, byte* cells)
    {
        var row = Row(table, table->Rows);
        Buffer.MemoryCopy(cells, row, table->RowSize, table->RowSize);
        table->Count++;
        table->Rows++;
        if (!table->HasNames)
        {
            return;
        }

        // Reuse a hash index position that refers to a removed member; otherwise repeatedly adding and removing a member would lengthen its probe chain.
        var index = Index(table);
        var mask = index.Length - 1;
        var slot = (int)NameHasher.Hash(new JsonValue(row).Text) & mask;
        while (index[slot] != 0 && *Row(table, index[slot] - 1) != JsonBinaryFormat.Vacant)
        {
            slot = (slot + 1) & mask;
        }

        index[slot] = table->Rows;
    }
}
