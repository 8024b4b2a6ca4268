using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The operations that the RDB reader needs to build a value of one of Redis's own collection types, from any encoding.</summary>
internal interface ICollectionOperations
{
    /// <summary>Adds a new key with an empty value.</summary>
    StoredValueHandle CreateEmpty(Database database, ReadOnlySpan<byte> key);

    /// <summary>Prepares an empty collection for the elements that are about to be loaded from an RDB file.</summary>
    /// <param name="location">The in-memory location of the empty collection that the RDB elements will be loaded into.</param>
    /// <param name="count">The number of elements that the RDB file announces.</param>
    /// <param name="room">The maximum number of elements for which memory may be allocated in advance.</param>
    /// <param name="limits">The limits of the compact encodings.</param>
    void Reserve(StoredValueHandle location, long count, long room, EncodingLimits limits);
}
