using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Scripting.Native;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration;

/// <summary>The log lines about the configuration before a node starts: settings that are valid but may be unintended.</summary>
internal static class StartupWarnings
{
    /// <summary>Lists the configuration warnings that are both logged at startup and printed by <c>akkakv check</c>.</summary>
    public static IReadOnlyList<string> ListWarnings(LoadedConfiguration loaded)
    {
        NodeSettings settings = loaded.Settings!;
        return [.. SecretWarnings.Of(loaded), .. PasswordWarnings.Of(settings),
            .. settings.Has(RoleSet.Data) ? ReplicationSettings.ListWarnings(settings.Values).Concat(ListWiderRights(settings)) : []];
    }

    /// <summary>Logs the warnings about the configuration.</summary>
    public static void Write(LoadedConfiguration loaded, ILogger log)
    {
        NodeSettings settings = loaded.Settings!;
        foreach (string path in loaded.Overruled)
        {
            NodeLog.RewriteOverruled(log, path);
        }

        foreach (string doubt in ListWarnings(loaded))
        {
            NodeLog.Doubt(log, doubt);
        }

        if (settings.Has(RoleSet.Data) && NativeLuaLoader.Problem is { } problem)
        {
            NodeLog.NoScripts(log, problem["ERR ".Length..]);
        }
    }

    private static IEnumerable<string> ListWiderRights(NodeSettings settings) => !settings.Values.Get(Setting.HasRedisAclCategories) ? []
        : RedisAclCategories.FindGains(settings.Gateway.UserLines.Split('\n'), withRedisCategories: true).Select(gain =>
            $"With acl-categories redis, the user {gain.User} may run {gain.Commands}, as in Redis 8. If that is not intended, forbid them by name");
}
