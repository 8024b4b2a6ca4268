using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.Json;

/// <summary>
/// The header of a JSON document of more than <see cref="JsonBinaryFormat.PackedMax"/> bytes, stored in the same memory block as the document's key. A smaller
/// document has no such header and is itself stored in that block.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal unsafe struct JsonRoot
{
    /// <summary>
    /// The document's root JSON value. This field comes first, so that a document is read from the start of the key's value in either layout.
    /// </summary>
    public fixed byte Cell[JsonBinaryFormat.CellSize];

    /// <summary>Bytes of all memory blocks (boxes and tables) of the JSON document.</summary>
    public long Bytes;

    /// <summary>The <see cref="JsonValue.TextSize"/> of the document.</summary>
    public long TextSize;

    public static JsonRoot* Of(EntryBlock entry) => (JsonRoot*)entry.ValueAddress;
}
