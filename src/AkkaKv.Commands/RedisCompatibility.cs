namespace AkkaKv.Commands;

/// <summary>The version of Redis that the server reports. Client libraries choose their commands by it.</summary>
/// <remarks>Every command and option is served at both versions. Only the replies whose form has changed since 7.0 depend on it.</remarks>
public enum RedisVersion
{
    /// <summary>Redis 7.0, the default.</summary>
    Redis70,

    /// <summary>Redis 8.8.</summary>
    Redis88,
}

/// <summary>The Redis version numbers reported to clients.</summary>
public static class RedisCompatibility
{
    /// <summary>The version that is reported by default.</summary>
    public const string Version = "7.0.15";

    /// <summary>The full number, as in INFO and HELLO.</summary>
    public static string Number(this RedisVersion version) => version == RedisVersion.Redis88 ? "8.8.0" : Version;
}
