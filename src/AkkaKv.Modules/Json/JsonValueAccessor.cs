using System.Diagnostics;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Json;

/// <summary>Reads, edits and creates a JSON document in a database.</summary>
public static unsafe class JsonValueAccessor
{
    /// <summary>Gets the root value of an entry's JSON document.</summary>
    public static JsonValue ReadJson(this Database database, KeyValueEntry entry) => RootOf(entry);

    /// <summary>The cached <see cref="JsonValue.TextSize"/> of an entry's document; 0 for a small document, which does not cache it.</summary>
    public static long KnownJsonTextSize(this Database database, KeyValueEntry entry) =>
        entry.Block.IsStructured ? LargeJsonHeader.Of(entry.Block)->TextSize : 0;

    /// <summary>Opens an entry's JSON document for editing.</summary>
    public static JsonEditor EditJson(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>Adds a new key with a copy of a value from a <see cref="JsonParser"/>.</summary>
    public static void CreateJson(this Database database, ReadOnlySpan<byte> key, JsonValue value)
    {
        if (value.Packed.Length <= JsonBinaryFormat.PackedMax)
        {
            database.Create(key, ModuleTypes.Json, ValueLayout.Packed, value.Packed);
            return;
        }

        var root = new LargeJsonHeader { TextSize = value.TextSize };
        var blocks = new JsonBlockAllocator(database.Contents.Heap, &root);
        blocks.Store(root.Cell, value);
        try
        {
            database.Create(key, ModuleTypes.Json, ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(LargeJsonHeader)));
        }
        catch (OutOfMemoryException) when (!database.Find(key).Exists)
        {
            blocks.Free(root.Cell);
            throw;
        }
    }

    internal static JsonValue RootOf(KeyValueEntry entry)
    {
        Debug.Assert(entry.Type == ModuleTypes.Json);
        return new JsonValue(entry.Block.ValueAddress);
    }
}
