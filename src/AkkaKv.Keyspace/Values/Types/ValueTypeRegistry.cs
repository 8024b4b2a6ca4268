using System.Diagnostics;
using AkkaKv.Keyspace.Values.BloomFilters;
using AkkaKv.Keyspace.Values.CountMinSketches;
using AkkaKv.Keyspace.Values.CuckooFilters;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Json;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Strings;
using AkkaKv.Keyspace.Values.TDigests;
using AkkaKv.Keyspace.Values.TopK;
using AkkaKv.Keyspace.Values.VectorSets;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The table of value types: the operations of each <see cref="DataType"/>.</summary>
public static class ValueTypeRegistry
{
    // The operations of each value type, in the order of DataType.
    private static readonly ValueTypeOperations[] Table = Checked(
    [
        new StringTypeOperations(),
        new ListTypeOperations(),
        new SetTypeOperations(),
        new SortedSetTypeOperations(),
        new HashTypeOperations(),
        new StreamTypeOperations(),
        new JsonTypeOperations(),
        new BloomTypeOperations(),
        new CuckooTypeOperations(),
        new CountMinTypeOperations(),
        new TopKTypeOperations(),
        new TDigestTypeOperations(),
        new VectorSetTypeOperations(),
    ]);

    // For each data type, its operations on large values, or null if it has none. They are cast in advance so that a command on a large value pays for no cast.
    private static readonly IMultiBlockValueOperations?[] Structures = Array.ConvertAll(Table, type => type as IMultiBlockValueOperations);
    private static readonly IIncrementalSaveOperations?[] Parts = Array.ConvertAll(Table, type => type as IIncrementalSaveOperations);

    /// <summary>Gets the implementation of the per-type operations for a data type.</summary>
    public static ValueTypeOperations Of(DataType type) => Table[(int)type];

    /// <summary>Gets the memory operations for a data type whose values can span many memory blocks.</summary>
    internal static IMultiBlockValueOperations StructureOf(KeyValueMemoryBlock entry)
    {
        Debug.Assert(entry.IsStructured);
        return Structures[(int)entry.Type] ?? throw MissingInterfaceError(entry.Type, nameof(IMultiBlockValueOperations));
    }

    /// <summary>Whether a snapshot can save a value of this data type incrementally, instead of all at once.</summary>
    internal static bool HasParts(DataType type) => Parts[(int)type] is not null;

    /// <summary>The operations for saving a value of this data type incrementally. The type must support that; see <see cref="HasParts"/>.</summary>
    internal static IIncrementalSaveOperations PartsOf(DataType type) =>
        Parts[(int)type] ?? throw MissingInterfaceError(type, nameof(IIncrementalSaveOperations));

    /// <summary>Finds the data type that RDB files store under the given module type name; null if there is none.</summary>
    internal static ModuleTypeOperations? FindModule(string name) => Table.OfType<ModuleTypeOperations>().FirstOrDefault(type => type.ModuleName == name);

    private static ValueTypeOperations[] Checked(ValueTypeOperations[] table) =>
        table.Select(type => type.Type).SequenceEqual(Enum.GetValues<DataType>()) && (int)table[^1].Type == table.Length - 1
            ? table
            : throw new InvalidOperationException("The table of value types must have one row for each DataType, in its order and without gaps.");

    private static UnreachableException MissingInterfaceError(DataType type, string operations) =>
        new($"The value type {type} does not implement {operations}.");
}
