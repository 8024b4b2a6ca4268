namespace AkkaKv.Keyspace;

/// <summary>
/// The type of a key's value, as TYPE names it. Up to 16 types fit an entry's header. The numbers that are not named here are for the types that
/// register with <see cref="Values.Types.ValueTypeRegistry"/>.
/// </summary>
public enum DataType : byte
{
    /// <summary>The string type: up to 512 MB of bytes.</summary>
    String = 0,

    /// <summary>The list type: a sequence of strings.</summary>
    List = 1,

    /// <summary>The set type: unordered distinct strings.</summary>
    Set = 2,

    /// <summary>The sorted set type: distinct strings ordered by a score.</summary>
    ZSet = 3,

    /// <summary>The hash type: fields with values.</summary>
    Hash = 4,

    /// <summary>The stream type: an append-only log of entries with ids.</summary>
    Stream = 5,

    /// <summary>The array type: strings at sparse indexes.</summary>
    Array = 14,
}
