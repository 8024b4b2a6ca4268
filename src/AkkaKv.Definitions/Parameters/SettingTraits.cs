namespace AkkaKv.Definitions.Parameters;

/// <summary>Flags that describe how a setting is handled.</summary>
[Flags]
public enum SettingTraits
{
    /// <summary>The setting needs no special handling.</summary>
    None = 0,

    /// <summary>The setting cannot be changed at run time.</summary>
    Fixed = 1 << 0,

    /// <summary>The setting could do harm outside the server, so <c>enable-protected-configs</c> guards it.</summary>
    Protected = 1 << 1,

    /// <summary>The setting is a password, so no log shows its value.</summary>
    Password = 1 << 2,

    /// <summary>The setting is a secret, so CONFIG GET shows only whether it has a value.</summary>
    Secret = 1 << 3,

    /// <summary>The setting is specific to one node, such as an address, a file or a promotion priority, and cannot be set for a whole shard.</summary>
    PerNode = 1 << 4,

    /// <summary>In a redis.conf, each word of the setting's value is a separate argument.</summary>
    SeveralWords = 1 << 5,

    /// <summary>In a redis.conf, the setting is written even if its value is empty. Other settings with an empty value get no line.</summary>
    EmptyIsValue = 1 << 6,

    /// <summary>CONFIG REWRITE writes the setting to a redis.conf even if it has its default value, as Redis does.</summary>
    AlwaysWritten = 1 << 7,

    /// <summary>The setting has no effect. It exists for compatibility with Redis clients.</summary>
    NoEffect = 1 << 8,

    /// <summary>The setting accepts only its default value.</summary>
    OneValue = 1 << 9,

    /// <summary>The setting exists only in HOCON, not in CONFIG or a redis.conf.</summary>
    HoconOnly = 1 << 10,

    /// <summary>CONFIG GET shows the setting only when it is requested by its exact name.</summary>
    Hidden = 1 << 11,

    /// <summary>The setting is state of one shard. Through a router it is set at each master, which sends it to its replicas.</summary>
    PerShard = 1 << 12,
}
