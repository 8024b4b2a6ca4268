namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The operations that the RDB reader needs to build a value of one of Redis's own collection types, from any encoding.</summary>
internal interface ICollectionOperations
{
    /// <summary>Adds a new key with an empty value.</summary>
    ValueLocation CreateEmpty(Database database, ReadOnlySpan<byte> key);

    /// <summary>Prepares an empty value for the elements that will come.</summary>
    /// <param name="location">The value.</param>
    /// <param name="count">How many the file announces.</param>
    /// <param name="room">For how many of them memory may be taken now.</param>
    /// <param name="limits">The limits of the compact encodings.</param>
    void Reserve(ValueLocation location, long count, long room, EncodingLimits limits);
}
