namespace AkkaKv.Keyspace.Values;

/// <summary>How a value that is no string lies in memory; kept where strings have their <see cref="StringForm"/>.</summary>
internal enum ValueLayout : byte
{
    /// <summary>One buffer in Redis's listpack format.</summary>
    Packed = 0,

    /// <summary>One buffer in Redis's intset format.</summary>
    Integers = 1,

    /// <summary>The root of a structure of many blocks; see <see cref="Types.IStructureOperations"/>.</summary>
    Structured = 2,

    /// <summary>A hash of which some fields expire, as a listpack of fields, values and expiries; see <see cref="Hashes.ExpiringPack"/>.</summary>
    ExpiringPacked = 4,

    /// <summary>The root of a large hash of which some fields expire; see <see cref="Hashes.ExpiringHashRoot"/>.</summary>
    ExpiringStructured = Structured | ExpiringPacked,
}
