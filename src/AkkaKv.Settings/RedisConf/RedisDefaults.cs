using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Settings.RedisConf;

/// <summary>
/// Redis's defaults, where ours differ. They apply to a node that is started with a redis.conf, so CONFIG REWRITE may leave out only these values.
/// </summary>
public static class RedisDefaults
{
    /// <summary>The parameters whose Redis default differs from ours, with Redis's values as CONFIG GET shows them.</summary>
    public static IReadOnlyList<(ConfigParameter Parameter, string Value)> All { get; } =
    [
        (Setting.Bind, "* -::*"), (Setting.DebugCommand, "no"), (Setting.ActiveDefrag, "no"), (Setting.ReplBacklogSize, "1048576"),
        (Setting.FullSyncDelay, "5"),
    ];

    /// <summary>The settings that result from an empty redis.conf.</summary>
    public static ServerSettings CreateSettings()
    {
        var settings = new ServerSettings();
        foreach (var (parameter, value) in All)
        {
            parameter.Change(settings, value);
        }

        return settings;
    }
}
