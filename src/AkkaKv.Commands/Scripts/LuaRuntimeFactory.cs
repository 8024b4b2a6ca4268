using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Commands.Scripts;

/// <summary>Creates Lua runtimes that report the configured Redis version.</summary>
internal static class LuaRuntimeFactory
{
    /// <summary>A new Lua state that reports the given Redis version.</summary>
    public static LuaRuntime NewRuntime(IScriptHost host, RedisVersion version) => new(host, version.Number(), VersionNumber(Version.Parse(version.Number())));

    /// <summary>Redis's form of a version as a number: a byte for each part.</summary>
    private static int VersionNumber(Version version) => (version.Major << 16) | (version.Minor << 8) | version.Build;
}
