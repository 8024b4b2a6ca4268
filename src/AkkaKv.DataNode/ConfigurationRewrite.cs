using System.Text;
using AkkaKv.DataNode.Saving;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Settings.RedisConf;

namespace AkkaKv.DataNode;

/// <summary>
/// Implements CONFIG REWRITE: saves the settings changed since the start, in the node's own file or in the redis.conf that it was started with.
/// </summary>
internal sealed class ConfigurationRewrite
{
    private const string Users = "akkakv.gateway.users";

    private readonly IDisk _disk;
    private readonly NodeSettings _settings;
    private readonly CommandEngine _engine;
    private readonly ConfigRewriteFile _file;
    private readonly Dictionary<string, string> _atStart;
    private readonly string _usersAtStart;
    private readonly Func<Action> _prepareRecord;
    private readonly DiskQueue _queue;

    /// <summary>Records the settings at startup, so that CONFIG REWRITE can tell which have changed.</summary>
    public ConfigurationRewrite(IDisk disk, DiskQueue queue, NodeSettings settings, CommandEngine engine, Func<Action> prepareRecord)
    {
        (_disk, _queue, _settings, _engine, _prepareRecord) = (disk, queue, settings, engine, prepareRecord);
        _file = new ConfigRewriteFile(disk, settings.StateDirectory);
        _atStart = RewritableParameters().ToDictionary(parameter => parameter.Name, parameter => parameter.Show(engine.Settings));
        _usersAtStart = engine.Definitions.GetUserLines();

        // Warm up the JIT: sentinels send CONFIG REWRITE with each role change, and a failover should not wait for compilation.
        if (settings.Cluster.Enabled)
        {
            _ = FindChanges();
        }
    }

    private bool WereUsersRewritten => _settings.Rewritten.Any(path => path.StartsWith(Users, StringComparison.Ordinal));

    /// <summary>Tells the engine at startup which users and settings an earlier CONFIG REWRITE saved, so that a first catalog can import them.</summary>
    public void RecordSaved()
    {
        foreach (var parameter in RewritableParameters().Where(WasRewritten))
        {
            _engine.BeforeCatalog.Saved.Add(parameter);
        }

        if (WereUsersRewritten && _settings.Get(Setting.AclFile).Length == 0)
        {
            _engine.BeforeCatalog.Saved.AddChangedUsers(_settings.DeclaredUserLines);
        }
    }

    /// <summary>Begins to save the changed settings. Returns why it cannot, or null; the running command's reply then waits for the disk.</summary>
    public string? Rewrite() => _settings.ConfigFile switch
    {
        null => RewriteSettings(),
        "" => "ERR The server is running without a config file",
        var file => RewriteRedisConf(file, [.. PresentValues()]),
    };

    /// <summary>
    /// The current parameter values that CONFIG REWRITE writes to a redis.conf. No line is added for a value from a secret file or a maxmemory relative to the
    /// container's memory, because the line would override what the next start computes.
    /// </summary>
    private IEnumerable<RedisConfParameter> PresentValues() =>
        RedisConfValues.Of(_engine.Settings, _engine.Definitions.GetUserLines(), RedisDefaults.CreateSettings())
        .Where(parameter => !ComesFromFile(ConfigTable.Find(parameter.Name)))
        .Select(parameter => FollowsContainer(parameter) ? parameter with { Lines = [parameter.Lines[0] with { IsDefault = true }] } : parameter);

    private bool ComesFromFile(ConfigParameter? parameter) => _settings.SecretFileOf(parameter?.Path) is not null;

    private bool FollowsContainer(RedisConfParameter parameter) =>
        parameter.Name == Setting.MaxMemory.Name && _settings.IsMaxMemoryRelative && _engine.Settings.MaxMemory == _settings.Get(Setting.MaxMemory);

    private string? RewriteRedisConf(string file, List<RedisConfParameter> values) =>
        Write(() => DurableFiles.Rewrite(_disk, file, RedisConfRewriter.Rewrite(_disk.ReadAllBytes(file), values)));

    private string? Write(Action write)
    {
        if (_queue.IsFull)
        {
            return "ERR Rewriting config file: the disk does not respond";
        }

        var reply = _engine.DiskReplies.Delay();
        _queue.Add(write, error =>
        {
            if (error is not null)
            {
                _engine.Server.Log(3, $"The settings could not be saved: {error.Message}. Run CONFIG REWRITE before this node restarts");
            }

            reply(error is null ? null : $"ERR Rewriting config file: {DurableFiles.Reason(error)}");
        });
        return null;
    }

    private List<ConfigRewriteEntry> FindChanges()
    {
        var changes = RewritableParameters()
            .Where(parameter => parameter.Show(_engine.Settings) != _atStart[parameter.Name] || WasRewritten(parameter))
            .SelectMany(parameter => RedisParameters.ToSettings(parameter, parameter.Show(_engine.Settings)))
            .Select(setting => (setting.Path, Text: (string?)setting.Text))
            .Concat(ChangedUsers())
            .Select(setting => new ConfigRewriteEntry(setting.Path, setting.Text, _settings.FingerprintOfDeclared(setting.Path)));
        return [.. changes];
    }

    private string? RewriteSettings()
    {
        var changed = FindChanges();
        if (changed.Find(setting => setting.Path.StartsWith(Users, StringComparison.Ordinal) && setting.Path.Count(c => c == '.') > 4) is not null)
        {
            return "ERR Rewriting config file: a user's name has a dot in it; such users can only be saved in an ACL file";
        }

        var recordPasswords = changed.Exists(setting => setting.Path.StartsWith(Users, StringComparison.Ordinal)) ? _prepareRecord() : null;
        return Write(() =>
        {
            _file.Write(changed);
            recordPasswords?.Invoke();
        });
    }

    /// <summary>The parameters that can change at run time. In a cluster replicaof is left out, because the sentinels decide it.</summary>
    private IEnumerable<ConfigParameter> RewritableParameters() =>
        ConfigTable.All.Where(parameter => parameter == Setting.ReplicaOf ? !_settings.Cluster.Enabled : parameter.IsAdjustable && !ComesFromFile(parameter));

    private bool WasRewritten(ConfigParameter parameter) =>
        RedisParameters.ToSettings(parameter, _atStart[parameter.Name]).Any(setting => _settings.Rewritten.Contains(setting.Path));

    /// <summary>
    /// The settings that CONFIG REWRITE saves for ACL users: all users if any has changed, with a null text for a deleted user. Empty if there is an ACL file,
    /// which ACL SAVE writes instead.
    /// </summary>
    private IEnumerable<(string Path, string? Text)> ChangedUsers()
    {
        var lines = _engine.Definitions.GetUserLines();
        if (_settings.Get(Setting.AclFile).Length > 0 || (lines == _usersAtStart && !WereUsersRewritten))
        {
            return [];
        }

        var users = lines.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' ', 3))
            .ToDictionary(words => $"{Users}.{Text(words[1])}.rules", words => (string?)Text(words[2]));

        // An ACL user with a password file stays declared in the configuration, so a deleted one is saved as disabled ("off").
        foreach (var name in _settings.Gateway.UserPasswords.Keys)
        {
            users.TryAdd($"{Users}.{name}.rules", "off");
        }

        foreach (var path in _settings.DeclaredPaths(Users).Where(path => path.EndsWith(".rules", StringComparison.Ordinal)))
        {
            users.TryAdd(path, null);
        }

        return users.Select(user => (user.Key, user.Value));
    }

    /// <summary>ACL lines are Latin-1 strings, one character per byte.</summary>
    private static string Text(string bytes) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(bytes));
}
