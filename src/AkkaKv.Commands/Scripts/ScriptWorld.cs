using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Commands.Scripts;

/// <summary>What scripts see of the server.</summary>
internal static class ScriptWorld
{
    /// <summary>A new state of Lua that presents itself as that version of Redis.</summary>
    public static LuaRuntime NewRuntime(IScriptHost host, RedisVersion version) => new(host, version.Number(), VersionNumber(Version.Parse(version.Number())));

    /// <summary>Redis's form of a version as a number: a byte for each part.</summary>
    private static int VersionNumber(Version version) => (version.Major << 16) | (version.Minor << 8) | version.Build;
}
