using AkkaKv.Definitions;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>Creates Lua runtimes that report the configured Redis version.</summary>
internal static class LuaRuntimeFactory
{
    /// <summary>A new Lua state that reports the given Redis version.</summary>
    public static LuaRuntime NewRuntime(IScriptHost host, RedisVersion version) => new(host, version.Number(), VersionNumber(Version.Parse(version.Number())));

    /// <summary>Encodes a version as a number in Redis's format, with one byte each for major, minor and patch.</summary>
    private static int VersionNumber(Version version) => (version.Major << 16) | (version.Minor << 8) | version.Build;
}
