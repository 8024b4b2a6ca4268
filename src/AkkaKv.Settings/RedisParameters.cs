using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Settings;

/// <summary>
/// Maps Redis's CONFIG parameters to HOCON settings, for CONFIG REWRITE and for translating a redis.conf. A parameter without a setting path of its own is
/// stored under <c>akkakv.parameters</c>.
/// </summary>
public static class RedisParameters
{
    /// <summary>The HOCON section that holds the Redis CONFIG parameters that have no dedicated AkkaKv setting.</summary>
    public const string Section = "akkakv.parameters";

    /// <summary>The full paths of all settings that may appear in the HOCON section <see cref="Section"/>.</summary>
    public static IEnumerable<string> PathsOfSection =>
        ConfigTable.All.Where(parameter => parameter is { IsAdjustable: true, Path: null }).Select(parameter => $"{Section}.{parameter.Name}");

    /// <summary>Converts a Redis CONFIG parameter and its value, as CONFIG GET shows it, to the equivalent HOCON setting paths and values.</summary>
    public static IEnumerable<(string Path, string Text)> ToSettings(ConfigParameter parameter, string value) =>
        parameter == Setting.ClientOutputBufferLimit ? OutputLimits(value)
        : [parameter.Path is { } path ? (path, parameter.Type.ToHocon(value)) : ($"{Section}.{parameter.Name}", value)];

    /// <summary>
    /// Reads the Redis CONFIG parameters and their values from the HOCON section <see cref="Section"/>, and validates each as CONFIG SET would.
    /// </summary>
    internal static IReadOnlyList<(string Name, string Value)> Read(SettingsReader reader)
    {
        var parameters = new List<(string Name, string Value)>();
        foreach (var name in reader.Keys(Section))
        {
            var path = $"{Section}.{name}";
            var value = reader.Text(path);
            var parameter = ConfigTable.Find(name);
            if (parameter?.Path is { } setting)
            {
                reader.Report(path, $"expected {setting} instead, which is the same");
            }
            else if (parameter is not { IsAdjustable: true })
            {
                reader.Report(path, "is not a parameter that can be set here");
            }
            else if (parameter.Check(value) is { } wrong)
            {
                reader.Report(path, wrong);
            }
            else
            {
                parameters.Add((parameter.Name, value));
            }
        }
        return parameters;
    }

    /// <summary>
    /// Converts client-output-buffer-limit to settings. Its value is groups of class, hard limit, soft limit and seconds: "normal 0 0 0 slave 268435456
    /// 67108864 60 …".
    /// </summary>
    private static IEnumerable<(string Path, string Text)> OutputLimits(string value)
    {
        foreach (var limit in value.Split(' ').Chunk(4))
        {
            var path = $"{Setting.ClientOutputBufferLimit.Path}.{(limit[0] == "slave" ? "replica" : limit[0])}";
            yield return ($"{path}.hard", limit[1]);
            yield return ($"{path}.soft", limit[2]);
            yield return ($"{path}.soft-time", limit[3] + "s");
        }
    }
}
