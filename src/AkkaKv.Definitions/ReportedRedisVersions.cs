namespace AkkaKv.Definitions;

/// <summary>The version of Redis that the server reports. Client libraries choose their commands by it.</summary>
/// <remarks>Every command and option is served at both Redis versions. Only replies whose format has changed since 7.0 depend on the version.</remarks>
public enum RedisVersion
{
    /// <summary>The server reports Redis 7.0, which is the default.</summary>
    Redis70,

    /// <summary>The server reports Redis 8.8.</summary>
    Redis88,
}

/// <summary>The Redis version numbers reported to clients.</summary>
public static class ReportedRedisVersions
{
    /// <summary>The Redis version that is reported by default.</summary>
    public const string Version = "7.0.15";

    /// <summary>The full Redis version number, as INFO and HELLO report it.</summary>
    public static string Number(this RedisVersion version) => version == RedisVersion.Redis88 ? "8.8.0" : Version;
}
