using System.Globalization;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Settings;

namespace AkkaKv.Server.RedisConf;

/// <summary>Translates the directives of a sentinel.conf into AkkaKv's sentinel settings.</summary>
internal sealed class SentinelDirectives(TranslatedSettings settings)
{
    private const string At = "akkakv.sentinel";
    private const string Unknown = "Unrecognized sentinel configuration statement.";
    private const string NoMaster = "No such master with specified name.";
    private const string RebootPeriod = "master-reboot-down-after-period";

    /// <summary>Maps the sentinel.conf directives that also exist in redis.conf to the paths of the sentinel's settings.</summary>
    private static readonly Dictionary<string, string> Common = new(StringComparer.Ordinal)
    {
        ["port"] = $"{At}.port",
        ["tls-port"] = $"{At}.tls-port",
        ["requirepass"] = $"{At}.password",
        ["tls-replication"] = $"{At}.tls-links",
    };

    private static readonly Dictionary<string, (string Setting, string Unit)> OfMasters = new(StringComparer.Ordinal)
    {
        ["down-after-milliseconds"] = ("down-after", "ms"),
        ["failover-timeout"] = ("failover-timeout", "ms"),
        ["parallel-syncs"] = ("parallel-syncs", ""),
        ["master-reboot-down-after-period"] = (RebootPeriod, "ms"),
        ["primary-reboot-down-after-period"] = (RebootPeriod, "ms"),
        ["auth-user"] = ("user", ""),
        ["auth-pass"] = ("password", ""),
        ["notification-script"] = ("notification-script", ""),
        ["client-reconfig-script"] = ("client-reconfig-script", ""),
    };

    private static readonly Dictionary<string, string> OfSentinel = new(StringComparer.Ordinal)
    {
        ["announce-ip"] = "announce-host",
        ["announce-port"] = "announce-port",
        ["resolve-hostnames"] = "resolve-hostnames",
        ["announce-hostnames"] = "announce-hostnames",
        ["deny-scripts-reconfig"] = "deny-scripts-reconfig",
        ["sentinel-user"] = "peer-user",
        ["sentinel-pass"] = "peer-password",
    };

    private readonly List<RedisDirective> _ofSentinel = [];
    private readonly HashSet<string> _masters = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Master, string Setting), (List<string> Items, RedisDirective First)> _lists = [];

    /// <summary>
    /// Processes one directive of a sentinel.conf. Directives about masters are deferred to <see cref="End"/>, because a master may be named before it is
    /// declared.
    /// </summary>
    /// <returns>False if the directive is not specific to sentinels, so that the caller must translate it as it would for a data node.</returns>
    public bool Take(RedisDirective directive)
    {
        if (directive.Name == "sentinel")
        {
            _ofSentinel.Add(directive);
            return true;
        }

        if (directive.Name == "user" && directive.Words.Count > 0)
        {
            settings.Set($"{SettingPath.Join($"{At}.users", directive.Words[0])}.rules", string.Join(' ', directive.Words.Skip(1)), directive);
            return true;
        }

        if (directive.Name == "bind" && directive.Words.Count > 0)
        {
            settings.Set($"{At}.host", string.Join(' ', directive.Words), directive);
            return true;
        }

        if (directive.Name == "dir" && directive.Words.Count == 1)
        {
            settings.Set("akkakv.data-dir", directive.Words[0], directive);
            settings.Directory = directive;
            return true;
        }

        if (!Common.TryGetValue(directive.Name, out string? path))
        {
            return IsForDataAlone(directive);
        }

        if (directive.Words.Count != 1)
        {
            settings.Refuse(directive, "wrong number of arguments");
        }
        else if (ConfigTable.Find(directive.Name)!.Change(new ServerSettings(), directive.Words[0]) is { } wrong)
        {
            settings.Refuse(directive, wrong);
        }
        else
        {
            settings.Set(path, directive.Name == "tls-replication" ? (directive.Words[0] == "yes" ? "on" : "off") : directive.Words[0], directive);
        }

        return true;
    }

    /// <summary>Translates the deferred sentinel.conf directives about masters, and adds Redis Sentinel's defaults where they differ from AkkaKv's.</summary>
    public void End()
    {
        foreach (RedisDirective directive in _ofSentinel.OrderBy(directive => directive.Words is ["monitor", ..] ? 0 : 1))
        {
            if (Problem(directive) is { } problem)
            {
                settings.Refuse(directive, problem);
            }
        }
        foreach (((string master, string setting), (List<string> items, RedisDirective first)) in _lists)
        {
            settings.SetList($"{Path(master)}.{setting}", items, first.Location);
        }

        settings.SetDefault($"{At}.host", "* -::*");
        settings.SetDefault($"{At}.voters", "*", ["*"]);
        settings.SetDefault($"{At}.master-defaults.down-after", "30s");
        settings.SetDefault($"{At}.master-defaults.failover-timeout", "180s");
        settings.SetDefault("akkakv.data-dir", ".");
    }

    /// <summary>Skips a directive that only a data node uses, as Redis Sentinel does. Returns whether the directive was skipped.</summary>
    private bool IsForDataAlone(RedisDirective directive)
    {
        if (directive.Name == "rename-command")
        {
            settings.LeaveOut(directive);
            return true;
        }

        if (ConfigTable.Find(directive.Name) is not { } parameter || parameter.Is(SettingTraits.NoEffect)
            || (parameter.Path is { } setting && IsForEveryRole(setting)))
        {
            return false;
        }

        if (parameter.Name == "aclfile" && directive.Words is not [""])
        {
            settings.ReportUnsupported(directive, "A sentinel has its users in its own file: put these lines there");
        }
        else
        {
            settings.LeaveOut(directive);
        }

        return true;
    }

    private static bool IsForEveryRole(string setting) =>
        setting == Setting.ReportedVersion.Path || setting.StartsWith("akkakv.log.", StringComparison.Ordinal)
            || setting.StartsWith("akkakv.tls.", StringComparison.Ordinal);

    private string? Problem(RedisDirective directive)
    {
        string[] words = [.. directive.Words];
        if (words.Length == 0)
        {
            return null;
        }

        string option = words[0].ToLowerInvariant();
        switch (option, words.Length)
        {
            case ("monitor", 5):
                return Monitor(directive, words[1], words[2], words[3], words[4]);
            case ("rename-command", 4):
                return Add(directive, words[1], "rename-commands", $"{words[2]}={words[3]}");
            case ("known-replica" or "known-slave", 4):
                return Add(directive, words[1], "known-replicas", $"{words[2]} {words[3]}");
            case ("known-sentinel", 4 or 5):
                // Ignore a known-sentinel directive that lacks the sentinel's id.
                return words.Length == 4 ? null : Add(directive, words[1], "known-sentinels", $"{words[4]} {words[2]} {words[3]}");
            case ("config-epoch" or "leader-epoch", 3):
                return Of(directive, words[1], option, words[2]);
            case ("current-epoch", 2):
                settings.Set($"{At}.current-epoch", words[1], directive);
                return null;
            case ("myid", 2):
                if (words[1].Length != 40)
                {
                    return "Malformed Sentinel id in myid option.";
                }

                settings.Set($"{At}.id", words[1], directive);
                return null;
        }

        if (OfMasters.TryGetValue(option, out (string Setting, string Unit) known) && words.Length == 3)
        {
            return (known.Unit.Length > 0 ? TimeProblem(known.Setting, words[2]) : null) ?? Of(directive, words[1], known.Setting, words[2] + known.Unit);
        }

        if (!OfSentinel.TryGetValue(option, out string? setting) || words.Length != 2)
        {
            return Unknown;
        }

        if (option.EndsWith("-hostnames", StringComparison.Ordinal) || option == "deny-scripts-reconfig")
        {
            if (words[1].ToLowerInvariant() is not ("yes" or "no"))
            {
                return $"Please specify yes or no for the {option} option{(option == "deny-scripts-reconfig" ? "s" : "")}.";
            }

            words[1] = words[1].Equals("yes", StringComparison.OrdinalIgnoreCase) ? "on" : "off";
        }
        settings.Set($"{At}.{setting}", words[1], directive);
        return null;
    }

    private string? Monitor(RedisDirective directive, string name, string host, string port, string quorum)
    {
        if (!IsPositive(quorum))
        {
            return "Quorum must be 1 or greater.";
        }

        if (!int.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out int number) || number is < 1 or > 65535)
        {
            return "Invalid port number";
        }

        if (!_masters.Add(name))
        {
            return "Duplicate master name.";
        }

        settings.Set($"{Path(name)}.host", host, directive);
        settings.Set($"{Path(name)}.port", port, directive);
        settings.Set($"{Path(name)}.quorum", quorum, directive);
        return null;
    }

    private string? Of(RedisDirective directive, string master, string setting, string value)
    {
        if (!_masters.Contains(master))
        {
            return NoMaster;
        }

        settings.Set($"{Path(master)}.{setting}", value, directive);
        return null;
    }

    private string? Add(RedisDirective directive, string master, string setting, string item)
    {
        if (!_masters.Contains(master))
        {
            return NoMaster;
        }

        if (!_lists.TryGetValue((master, setting), out (List<string> Items, RedisDirective First) list))
        {
            _lists[(master, setting)] = list = ([], directive);
        }

        list.Items.Add(item);
        return null;
    }

    /// <summary>
    /// Validates a sentinel's time setting, and returns the error or null. The value must be positive, except that master-reboot-down-after-period may be 0,
    /// which disables it.
    /// </summary>
    private static string? TimeProblem(string setting, string text) => IsPositive(text) ? null
        : setting != RebootPeriod ? "negative or zero time parameter."
        : text == "0" ? null : "negative time parameter.";

    private static bool IsPositive(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number > 0;

    private static string Path(string master) => SettingPath.Join($"{At}.masters", master);
}
