using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Settings;
using AkkaKv.Settings.RedisConf;

namespace AkkaKv.Server.RedisConf;

/// <summary>Translates the directives of a redis.conf into a data node's settings.</summary>
internal sealed class ServerDirectives(TranslatedSettings settings)
{
    private const string Gateway = "akkakv.gateway";
    private const string WrongCount = "wrong number of arguments";
    private const string Unknown = "Bad directive or wrong number of arguments";

    /// <summary>Obsolete directives that Redis and Valkey accept and ignore. They are not CONFIG parameters either.</summary>
    private static readonly HashSet<string> Obsolete =
    [
        "close-on-replica-write-error", "close-on-slave-write-error", "lua-replicate-commands", "list-max-ziplist-entries", "list-max-ziplist-value",
        "events-per-io-thread",
    ];

    private readonly ClusterDirectives _cluster = new(settings);
    private readonly ServerSettings _values = new();
    private readonly List<string> _savePoints = [];
    private readonly List<string> _renamed = [];
    private CommandTable _commands = CommandTable.Default;
    private readonly HashSet<string> _users = new(StringComparer.Ordinal);
    private RedisDirective? _lastSave;

    /// <summary>The last <c>bind</c> directive in the redis.conf, if that directive lists no address; otherwise null.</summary>
    private RedisDirective? _emptyBind;
    private RedisDirective? _portless;

    /// <summary>Translates one directive of a redis.conf.</summary>
    public void Take(RedisDirective directive)
    {
        _cluster.Note(directive);
        if (Problem(directive) is { } problem)
        {
            settings.Refuse(
                directive, problem + (directive.Words.Any(word => word.StartsWith('#')) ? "\nIn this file a comment must be on a line of its own" : ""));
        }
    }

    /// <summary>
    /// Finishes translating a redis.conf: applies the rules that involve several directives, and adds Redis's defaults where they differ from ours.
    /// </summary>
    public void End()
    {
        // Combine the repeatable directives (save, rename-command) only once, at the end, because a generated redis.conf may have many of them.
        if (_lastSave is { } save)
        {
            settings.Set("akkakv.persistence.save", string.Join(' ', _savePoints), save);
        }

        if (_renamed.Count > 0)
        {
            settings.SetList($"{Gateway}.rename-commands", _renamed, from: null);
        }

        // A node that runs on a redis.conf may have users from an earlier release, so only an import chooses Redis's categories.
        if (!settings.IsForThisProcess)
        {
            settings.SetDefault(Setting.HasRedisAclCategories.Path!, "redis");
        }

        CheckListens();
        _cluster.End(_values.Get(Setting.Port) is not 0 and var port ? port : _values.Get(Setting.TlsPort));

        foreach (var (path, text) in RedisDefaults.All.SelectMany(usual => RedisParameters.ToSettings(usual.Parameter, usual.Value)))
        {
            settings.SetDefault(path, text);
        }

        settings.SetDefault("akkakv.data-dir", ".");
        settings.SetDefault("akkakv.own-data-dir", "on");
    }

    /// <summary>Translates a directive, or returns Redis's error text for it.</summary>
    private string? Problem(RedisDirective directive)
    {
        var words = directive.Words;
        switch (directive.Name)
        {
            case "bind" when words is [] or [""]:
                _emptyBind = directive;
                return null;
            case "bind":
                _emptyBind = null;
                settings.Set($"{Gateway}.host", string.Join(' ', words), directive);
                return null;
            case "dir" when words.Count == 1:
                settings.Set("akkakv.data-dir", words[0], directive);
                settings.Directory = directive;
                return null;
            case "save":
                return Save(directive);
            case "user":
                return User(directive);
            case "replicaof" or "slaveof" when words.Count == 2:
                return ReplicaOf(directive);
            case "rename-command" when words.Count == 2:
                return Rename(words[0], words[1]);
            case "loadmodule" when words.Count > 0 && Path.GetFileName(words[0]) == "rediscompat.so":
                settings.LeaveOut(directive with { Name = "rediscompat.so" });
                return null;
            case "loadmodule" when words.Count > 0 && BuiltInModule.OfFile(words[0]) == BuiltInModule.Search:
                return SearchModuleArguments.Translate(directive, settings, SetParameter);
            case "loadmodule" when words.Count > 0:
                return LoadModule(directive);
            case var name when name.Contains('.', StringComparison.Ordinal):
                if (words.Count == 0)
                {
                    return "Module config specified without value";
                }

                settings.ReportUnsupported(directive, "No module here has this parameter");
                return null;
            case "port" when words is ["0"]:
                _portless = directive;
                return Parameter(directive);
            case "cluster-enabled" when words.Count == 1:
                return Setting.ClusterEnabled.Check(words[0]);
            case "daemonize" or "pidfile" when words.Count == 1:
                TakeProcess(directive);
                return Parameter(directive);
            case "cluster-config-file" or "cluster-port" or "cluster-announce-ip" or "cluster-announce-port" or "cluster-announce-bus-port"
                when words.Count == 1:
                return Show(ConfigTable.Find(directive.Name)!, words[0]);
            case "log-format" when words is [var format] && format.Equals("json", StringComparison.OrdinalIgnoreCase):
                settings.Set("akkakv.log.format", "json", directive);
                return Show(ConfigTable.Find(directive.Name)!, format);
            case "tls-cluster" when words.Count == 1:
                return ConfigTable.Find(directive.Name)!.Check(words[0]);
            default:
                return Parameter(directive);
        }
    }

    /// <summary>
    /// Turns off the TCP ports if the redis.conf has an empty <c>bind</c>, and refuses the configuration if it leaves neither a port nor a Unix socket. The
    /// check is needed because in AkkaKv's own settings port 0 would mean any free port.
    /// </summary>
    private void CheckListens()
    {
        if (_emptyBind is not null)
        {
            settings.Set($"{Gateway}.port", "0", _emptyBind);
            settings.Set($"{Gateway}.tls-port", "0", _emptyBind);
        }
        bool hasPort = _emptyBind is null && (_values.Get(Setting.Port) != 0 || _values.Get(Setting.TlsPort) != 0);
        if (!hasPort && _values.Get(Setting.UnixSocket).Length == 0)
        {
            settings.Refuse((_emptyBind ?? _portless)!, "Configured to not listen anywhere, exiting.");
        }
    }

    /// <summary>Each save directive adds save points; an empty one removes the earlier ones.</summary>
    private string? Save(RedisDirective directive)
    {
        if (directive.Words is [""])
        {
            _savePoints.Clear();
        }
        else if (SavePoints.Check(string.Join(' ', directive.Words)) is not null)
        {
            return "Invalid save parameters";
        }
        else
        {
            _savePoints.AddRange(directive.Words);
        }

        _lastSave = directive;
        return null;
    }

    private string? User(RedisDirective directive)
    {
        if (directive.Words.Count == 0)
        {
            return Unknown;
        }

        string name = directive.Words[0];
        if (!_users.Add(name))
        {
            return $"Error in user declaration '{name}': Duplicate user found. A user can only be defined once in config files";
        }

        string rules = string.Join(' ', directive.Words.Skip(1));
        // Unknown commands are reported after all lines are read, because in Redis a module loaded later may define them.
        if (AclFile.CheckUser(AclFile.AsBytes(name), AclFile.AsBytes(rules), CommandTable.Default) is { } wrong
            && !wrong.StartsWith("Unknown command", StringComparison.Ordinal))
        {
            return $"Error in user declaration '{name}': {wrong}";
        }

        settings.Set($"{SettingPath.Join($"{Gateway}.users", name)}.rules", rules, directive);
        return null;
    }

    /// <summary>Translates a loadmodule directive. For a built-in module the arguments only set parameters, and the module's file need not exist.</summary>
    private string? LoadModule(RedisDirective directive)
    {
        if (BuiltInModule.OfFile(directive.Words[0]) is not { } module)
        {
            string builtIn = string.Join(", ", BuiltInModule.All.SelectMany(one => one.FileNames));
            settings.ReportUnsupported(directive, $"AkkaKv loads no modules, so the commands of this one are missing. Built in are {builtIn}");
            return null;
        }

        foreach (string[] pair in directive.Words.Skip(1).Chunk(2))
        {
            if (module.LoadArguments.FirstOrDefault(known => known.Name.Equals(pair[0], StringComparison.OrdinalIgnoreCase)).Parameter is not { } parameter)
            {
                settings.ReportUnsupported(directive, $"The module {module.Name} is built in, and does not take the argument '{pair[0]}'");
            }
            else if ((pair is [_, var value] ? SetParameter(ConfigTable.Find(parameter)!, value, directive) : "it needs a value") is { } wrong)
            {
                return $"Invalid argument '{pair[0]}': {wrong}";
            }
        }

        return null;
    }

    /// <summary>Applies a rename-command directive. Names are resolved after the earlier rename-command directives have been applied.</summary>
    private string? Rename(string command, string name)
    {
        if (_commands.Find(Encoding.UTF8.GetBytes(command)) is not { } row)
        {
            return "No such command in rename-command";
        }

        if (_commands.Find(Encoding.UTF8.GetBytes(name)) is { } taken && taken != row)
        {
            return "Target command name already exists";
        }

        _commands = _commands.Renamed(row, name);
        _renamed.Add($"{command}={name}");
        return null;
    }

    private string? ReplicaOf(RedisDirective directive)
    {
        string text = string.Join(' ', directive.Words);
        if (text.Equals("no one", StringComparison.OrdinalIgnoreCase))
        {
            text = "";
        }
        else if (!int.TryParse(directive.Words[1], out int port) || port is < 0 or > 65535)
        {
            return "Invalid master port";
        }

        return SetParameter(Setting.ReplicaOf, text, directive);
    }

    private void TakeProcess(RedisDirective directive)
    {
        if (directive.Name == "daemonize")
        {
            settings.Process.IsDaemon = directive.Words[0].Equals("yes", StringComparison.OrdinalIgnoreCase);
        }
        else
        {
            settings.Process.PidFile = directive.Words[0].Length > 0 ? directive.Words[0] : null;
        }
    }

    private string? Parameter(RedisDirective directive)
    {
        if (Obsolete.Contains(directive.Name))
        {
            if (directive.Words.Count != 1)
            {
                return Unknown;
            }

            settings.LeaveOut(directive);
            return null;
        }

        if (ConfigTable.Find(directive.Name) is not { } parameter)
        {
            return Unknown;
        }

        if (parameter == Setting.ClientOutputBufferLimit && directive.Words is [""])
        {
            return ClientOutputLimits.WrongCount;
        }

        if ((directive.Words.Count != 1 && !parameter.Is(SettingTraits.SeveralWords)) || parameter == Setting.ReplicaOf)
        {
            return WrongCount;
        }

        return SetParameter(parameter, string.Join(' ', directive.Words), directive);
    }

    /// <summary>
    /// Validates a parameter's value, and records it for CONFIG GET only. <see cref="ClusterDirectives"/> turns the cluster parameters into settings.
    /// </summary>
    private string? Show(ConfigParameter parameter, string value)
    {
        if (parameter.Change(_values, value) is { } wrong)
        {
            return wrong;
        }

        settings.Shown.Add((parameter.Name, parameter.Show(_values)));
        return null;
    }

    private string? SetParameter(ConfigParameter parameter, string value, RedisDirective directive)
    {
        if (parameter.Is(SettingTraits.OneValue))
        {
            settings.LeaveOut(directive);
            return parameter.Check(value);
        }

        if (parameter.Change(_values, value) is { } wrong)
        {
            return wrong;
        }

        if (parameter.Is(SettingTraits.NoEffect))
        {
            settings.LeaveOut(directive);
            return Show(parameter, value);
        }

        // Store the parameter's value in the normalised form that CONFIG GET shows: keywords in lower case, sizes in bytes.
        foreach ((string path, string text) in RedisParameters.ToSettings(parameter, parameter.Show(_values)))
        {
            settings.Set(path, text, directive);
        }

        return null;
    }
}
