namespace AkkaKv.Keyspace.Values;

/// <summary>The memory layout of a non-string value; stored in the bits where strings have their <see cref="StringEncodingHint"/>.</summary>
internal enum ValueLayout : byte
{
    /// <summary>The value is one buffer in Redis's listpack format.</summary>
    Packed = 0,

    /// <summary>The value is one buffer in Redis's intset format.</summary>
    Integers = 1,

    /// <summary>
    /// The value is a large data structure that spans many memory blocks, and only its header is stored with the key; see
    /// <see cref="Types.IMultiBlockValueOperations"/>.
    /// </summary>
    Structured = 2,

    /// <summary>A hash with expiring fields, as a listpack of fields, values and expiries; see <see cref="Hashes.ExpiringListpack"/>.</summary>
    ExpiringPacked = 4,

    /// <summary>A large hash with expiring fields, of which only the header is stored with the key; see <see cref="Hashes.ExpiringHashHeader"/>.</summary>
    ExpiringStructured = Structured | ExpiringPacked,
}
