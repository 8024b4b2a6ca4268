using System.Globalization;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Settings.RedisConf;

/// <summary>Formats the current settings as lines of a redis.conf, as Redis 7.0 writes them.</summary>
public static class RedisConfValues
{
    /// <summary>
    /// Lists a server's parameters for <see cref="RedisConfRewriter.Rewrite"/> to write to redis.conf. Immutable parameters that have their default value are
    /// left out, so that their existing lines in the file stay unchanged.
    /// </summary>
    /// <param name="present">The current settings.</param>
    /// <param name="userLines">
    /// The users, lines of "user NAME rules" with a character for each byte (<see cref="Commands.Host.NonKeyStateTransfer.GetUserLines"/>). With an
    /// <c>aclfile</c> they are not written.
    /// </param>
    /// <param name="defaults">
    /// The default settings to compare with, which for a node are <see cref="RedisDefaults"/>. If null, a new <see cref="ServerSettings"/> is used.
    /// </param>
    public static IReadOnlyList<RedisConfParameter> Of(ServerSettings present, string userLines, ServerSettings? defaults = null)
    {
        defaults ??= new ServerSettings();
        var parameters = new List<RedisConfParameter>();
        foreach (var parameter in ConfigTable.All)
        {
            var (value, usual) = (parameter.Show(present), parameter.Show(defaults));
            if (value != usual || !parameter.Is(SettingTraits.Fixed | SettingTraits.OneValue) || parameter == Setting.ReplicaOf)
            {
                parameters.Add(new RedisConfParameter(parameter.Name, [.. Lines(parameter, value, usual)]));
            }
        }
        var users = present.AclFile.Length > 0 ? [] : userLines.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        parameters.Add(new RedisConfParameter("user", [.. users.Select(line => new RedisConfLine(line["user ".Length..]))]));
        return parameters;
    }

    private static IEnumerable<RedisConfLine> Lines(ConfigParameter parameter, string value, string usual) =>
        parameter == Setting.Save ? SavePointLines(value)
        : parameter == Setting.ClientOutputBufferLimit ? OutputLimitLines(value, usual)
        : value.Length == 0 && (parameter == Setting.ReplicaOf || (IsQuoted(parameter) && !parameter.Is(SettingTraits.EmptyIsValue))) ? []
        : [new RedisConfLine(Argument(parameter, value), value == usual && !parameter.Is(SettingTraits.AlwaysWritten))];

    private static string Argument(ConfigParameter parameter, string value) =>
        IsQuoted(parameter) || value.Length == 0 ? RedisConfText.Quote(value)
        : parameter.Type.IsSize && long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? RedisConfText.Size(bytes)
        : value;

    private static bool IsQuoted(ConfigParameter parameter) => parameter.Type.IsQuoted && !parameter.Is(SettingTraits.SeveralWords);

    private static IEnumerable<RedisConfLine> SavePointLines(string value)
    {
        SavePoints.TryParse(value, out var points);
        return points.Count == 0
            ? [new RedisConfLine(RedisConfText.Quote(""))]
            : points.Select(point => new RedisConfLine(string.Create(CultureInfo.InvariantCulture, $"{point.Seconds} {point.Changes}")));
    }

    /// <summary>Formats client-output-buffer-limit as one redis.conf line per client class.</summary>
    private static IEnumerable<RedisConfLine> OutputLimitLines(string value, string usual) =>
        value.Split(' ').Chunk(4).Zip(usual.Split(' ').Chunk(4), static (limit, before) => new RedisConfLine(
            $"{(limit[0] == "slave" ? "replica" : limit[0])} {Size(limit[1])} {Size(limit[2])} {limit[3]}", limit.SequenceEqual(before)));

    private static string Size(string bytes) => RedisConfText.Size(long.Parse(bytes, CultureInfo.InvariantCulture));
}
