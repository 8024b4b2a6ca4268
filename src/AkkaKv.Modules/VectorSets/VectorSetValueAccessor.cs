using System.Diagnostics;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.VectorSets;

/// <summary>Reads, edits and creates a vector set in a database.</summary>
public static unsafe class VectorSetValueAccessor
{
    /// <summary>Opens an entry's vector set for reading. The entry may come from the database or a snapshot.</summary>
    public static VectorSetView ReadVectorSet(this KeyValueEntry entry)
    {
        Debug.Assert(entry.Type == ModuleTypes.VectorSet);
        return new VectorSetView(VectorSetHeader.Of(entry.Block));
    }

    /// <summary>Opens an entry's vector set for editing.</summary>
    public static VectorSetEditor EditVectorSet(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>Adds a new key with an empty vector set, whose parameters must be valid. The caller must add elements or remove the key.</summary>
    public static VectorSetEditor CreateVectorSet(this Database database, ReadOnlySpan<byte> key, VectorSetParameters shape)
    {
        var root = shape.IsValid ? VectorSetHeader.Empty(shape) : throw new ArgumentOutOfRangeException(nameof(shape));
        return new VectorSetEditor(database.Create(key, ModuleTypes.VectorSet, ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(VectorSetHeader))));
    }

    /// <summary>
    /// Executes <c>VLOAD key element attributes record</c>, which transfers one element of a vector set that is too large for RESTORE. The first element
    /// creates the key. Returns false and changes nothing if the element's encoded record is corrupt or out of order.
    /// </summary>
    /// <param name="database">The database that holds the vector set.</param>
    /// <param name="key">The key of the vector set.</param>
    /// <param name="entry">The key's entry, which holds a vector set or does not exist.</param>
    /// <param name="name">The name of the vector set element to load.</param>
    /// <param name="attributes">The element's attributes; empty if there are none.</param>
    /// <param name="record">The element's encoded vector and graph links.</param>
    public static bool TryLoadVector(
        this Database database, ReadOnlySpan<byte> key, KeyValueEntry entry, ReadOnlySpan<byte> name, ReadOnlySpan<byte> attributes, ReadOnlySpan<byte> record)
    {
        var element = new VectorSetElementRecord(record);
        if (!element.Shape.IsValid)
        {
            return false;
        }

        var empty = VectorSetHeader.Empty(element.Shape);
        var root = entry.Exists ? VectorSetHeader.Of(entry.Block) : &empty;
        if (!element.Fits(root) || new VectorSetView(root).TryFind(name, out _))
        {
            return false;
        }

        var editor = entry.Exists ? database.EditVectorSet(entry) : database.CreateVectorSet(key, element.Shape);
        editor.Append(name, attributes, element);
        return true;
    }
}
