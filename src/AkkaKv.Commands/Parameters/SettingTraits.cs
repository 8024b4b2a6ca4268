namespace AkkaKv.Commands.Parameters;

/// <summary>What is special about a setting.</summary>
[Flags]
public enum SettingTraits
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>It can only be set before the server starts.</summary>
    Fixed = 1 << 0,

    /// <summary>Setting it could do harm outside of the server: <c>enable-protected-configs</c> says who may.</summary>
    Protected = 1 << 1,

    /// <summary>No log shows its value.</summary>
    Password = 1 << 2,

    /// <summary>CONFIG GET shows only that there is a value.</summary>
    Secret = 1 << 3,

    /// <summary>It cannot be set for a whole shard: an address, a file, a place in the order of succession.</summary>
    OfOneNode = 1 << 4,

    /// <summary>In a redis.conf each word of its value is an argument of the line.</summary>
    SeveralWords = 1 << 5,

    /// <summary>In a redis.conf the empty text is written as a value. Other empty texts get no line.</summary>
    EmptyIsValue = 1 << 6,

    /// <summary>CONFIG REWRITE adds it to a redis.conf even with its default value, as Redis does.</summary>
    AlwaysWritten = 1 << 7,

    /// <summary>Nothing obeys it. It is kept for clients that know it from Redis.</summary>
    NoEffect = 1 << 8,

    /// <summary>It refuses every value but its default.</summary>
    OneValue = 1 << 9,

    /// <summary>It exists only in HOCON: neither CONFIG nor a redis.conf knows it.</summary>
    HoconOnly = 1 << 10,

    /// <summary>CONFIG GET shows it only when asked by its exact name.</summary>
    Hidden = 1 << 11,
}
