using System.Runtime.InteropServices;
using AkkaKv.Keyspace;

namespace AkkaKv.Modules.Json;

/// <summary>
/// The header of a JSON document of more than <see cref="JsonBinaryFormat.PackedMax"/> bytes, stored in the same memory block as the document's key. A smaller
/// document has no such header and is itself stored in that block.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal unsafe struct LargeJsonHeader
{
    /// <summary>
    /// The JSON document's root value. It is the first field so that the root is at the start of the key's value both in large documents, which have this
    /// header, and in small ones, which do not.
    /// </summary>
    public fixed byte Cell[JsonBinaryFormat.CellSize];

    /// <summary>The total size in bytes of all memory blocks allocated for the JSON document's contents.</summary>
    public long Bytes;

    /// <summary>An upper bound on the length of the document's compact JSON text; see <see cref="JsonValue.TextSize"/>.</summary>
    public long TextSize;

    public static LargeJsonHeader* Of(KeyValueMemoryBlock entry) => (LargeJsonHeader*)entry.ValueAddress;
}
