namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The other keys that a value names, as a time series does for its rules.</summary>
public static class LinkedKeys
{
    /// <summary>Gets one of them. Returns false after the last, and for a missing key.</summary>
    public static bool TryGet(KeyValueEntry entry, int index, out ReadOnlySpan<byte> key)
    {
        key = default;
        return entry.Exists && ValueTypeRegistry.Of(entry.Type) is ModuleTypeOperations type && type.TryGetLinkedKey(entry, index, out key);
    }
}
