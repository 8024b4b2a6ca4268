namespace AkkaKv.Commands.Parameters;

/// <summary>Flags that describe how a setting is handled.</summary>
[Flags]
public enum SettingTraits
{
    /// <summary>An ordinary setting.</summary>
    None = 0,

    /// <summary>The setting cannot be changed at run time.</summary>
    Fixed = 1 << 0,

    /// <summary>The setting could do harm outside the server, so <c>enable-protected-configs</c> guards it.</summary>
    Protected = 1 << 1,

    /// <summary>No log shows its value.</summary>
    Password = 1 << 2,

    /// <summary>CONFIG GET shows only that there is a value.</summary>
    Secret = 1 << 3,

    /// <summary>The setting is specific to one node, such as an address, a file or a promotion priority, and cannot be set for a whole shard.</summary>
    PerNode = 1 << 4,

    /// <summary>In a redis.conf each word of its value is an argument of the line.</summary>
    SeveralWords = 1 << 5,

    /// <summary>In a redis.conf the empty text is written as a value. Other empty texts get no line.</summary>
    EmptyIsValue = 1 << 6,

    /// <summary>CONFIG REWRITE adds it to a redis.conf even with its default value, as Redis does.</summary>
    AlwaysWritten = 1 << 7,

    /// <summary>The setting has no effect. It exists for compatibility with Redis clients.</summary>
    NoEffect = 1 << 8,

    /// <summary>The setting accepts only its default value.</summary>
    OneValue = 1 << 9,

    /// <summary>It exists only in HOCON: neither CONFIG nor a redis.conf knows it.</summary>
    HoconOnly = 1 << 10,

    /// <summary>CONFIG GET shows it only when asked by its exact name.</summary>
    Hidden = 1 << 11,
}
