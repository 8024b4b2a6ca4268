using System.Diagnostics;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Strings;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The table of value types: the operations of each <see cref="DataType"/>. It has Redis's core types; the types of modules register.</summary>
public static class ValueTypeRegistry
{
    // An entry's header has room for 16 types. The numbers between those of streams and arrays are for modules, and so is the last.
    private const int ModulesBeforeArrays = DataType.Array - DataType.Stream - 1;

    // The operations of each value type, in the order of DataType.
    private static readonly ValueTypeOperations[] Table =
    [
        new StringTypeOperations(),
        new ListTypeOperations(),
        new SetTypeOperations(),
        new SortedSetTypeOperations(),
        new HashTypeOperations(),
        new StreamTypeOperations(),
        .. new ValueTypeOperations[ModulesBeforeArrays],
        new ArrayTypeOperations(),
        .. new ValueTypeOperations[1],
    ];

    // For each data type, its operations on large values, or null if it has none. They are cast in advance so that a command on a large value pays for no cast.
    private static readonly IMultiBlockValueOperations?[] Structures = Array.ConvertAll(Table, type => type as IMultiBlockValueOperations);
    private static readonly IIncrementalSaveOperations?[] Parts = Array.ConvertAll(Table, type => type as IIncrementalSaveOperations);

    private static volatile ModuleTypeOperations[]? _modules;

    /// <summary>All registered types, in the order of their numbers.</summary>
    public static IEnumerable<ValueTypeOperations> All => Table.Where(type => type is not null);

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
    /// <exception cref="InvalidOperationException">No module has registered, so a value of a known type would be taken for a foreign one.</exception>
    internal static ModuleTypeOperations? FindModule(string name) =>
        (_modules ?? throw new InvalidOperationException("The value types of modules must be registered before an RDB is read."))
        .FirstOrDefault(type => type.ModuleName == name);

    /// <summary>Adds the types of all modules. Repeating the call with the same instances changes nothing.</summary>
    internal static void RegisterModules(ModuleTypeOperations[] modules)
    {
        foreach (var module in modules)
        {
            var number = (int)module.Type;
            if (Table[number] is { } other && other != module)
            {
                throw new InvalidOperationException($"Two value types have the number {number}.");
            }

            (Table[number], Structures[number], Parts[number]) = (module, module as IMultiBlockValueOperations, module as IIncrementalSaveOperations);
        }

        _modules = modules;
    }

    private static UnreachableException MissingInterfaceError(DataType type, string operations) =>
        new($"The value type {type} does not implement {operations}.");
}
