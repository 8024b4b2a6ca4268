using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>
/// Passes on what a command has changed in the users and settings. The catalog hears of changes that were made on this node alone. A setting of one shard
/// (<see cref="SettingTraits.PerShard"/>) that is set through a router is replicated, and resent to replicas that attach later.
/// </summary>
internal sealed class ShardSettings
{
    private readonly ServerSettings _settings;
    private readonly IServerControl _server;
    private readonly RouterReconnectHistory _routers;
    private readonly CommandEffects _effects;
    private readonly CatalogStatus _catalogStatus;
    private readonly EarlyAccess _earlyAccess;
    private readonly Dictionary<string, string> _parameters = new(StringComparer.OrdinalIgnoreCase);

    internal ShardSettings(
        ServerSettings settings, IServerControl server, AccessControl access, RouterReconnectHistory routers, CommandEffects effects,
        CatalogStatus catalogStatus, ConfiguredPasswords configuredPasswords, EarlyAccess earlyAccess)
    {
        _settings = settings;
        _server = server;
        _routers = routers;
        _effects = effects;
        _catalogStatus = catalogStatus;
        _earlyAccess = earlyAccess;
        BeforeCatalog = new ShardWideUsersAndConfig(settings, server, access, catalogStatus, configuredPasswords, this);
    }

    /// <summary>The commands that change or save users and settings.</summary>
    public static CommandRow[] Rows { get; } =
        [.. ((string[])["config|set", "ft.config|set", "config|rewrite", "acl|setuser", "acl|deluser", "acl|save", "eviction|protect", "eviction|unprotect"])
            .Concat(["feed|add", "feed|remove"])
            .Select(name => CommandTable.Default.FindServed(Encoding.ASCII.GetBytes(name))!)];

    /// <summary>Spreads users and settings where the catalog is not in use.</summary>
    public ShardWideUsersAndConfig BeforeCatalog { get; }

    /// <summary>Whether the command changes shard-wide settings when it comes through a router or from the master.</summary>
    public static bool Has(CommandRow row) => row.Has(CommandFlags.Admin) && Array.IndexOf(Rows, row) >= 0;

    /// <summary>Whether a CONFIG parameter was set for the whole shard, rather than on this node only.</summary>
    public bool Sets(string parameter) => _parameters.ContainsKey(parameter);

    /// <summary>The error, naming this node, for a per-node parameter that is set through a router; null if it may be set.</summary>
    public static string? Refusal(ClientSession by, string parameter) => by.IsRouted && ConfigTable.Find(parameter)?.Is(SettingTraits.PerNode) == true
        ? $"ERR '{parameter}' is a per-node setting and cannot be set through a router; set it on the node itself (the current master is {by.LocalAddress})"
        : null;

    /// <summary>
    /// Whether a settings change applies to the whole shard. It does if it comes through a router, or from the master that is moving this shard's first hash
    /// slots to it.
    /// </summary>
    public static bool AppliesToWholeShard(ClientSession by) => by.IsRouted || by.Import is not null;

    /// <summary>Records the parameters that CONFIG SET has changed, and replicates the change if it is shard-wide.</summary>
    public void Changed(ClientSession by, IReadOnlyList<(string Name, string Value)> values)
    {
        List<string> replicated = [];
        foreach ((string name, string value) in values)
        {
            ConfigParameter? parameter = ConfigTable.Find(name);
            if (parameter == Setting.RequirePass)
            {
                _routers.UsersChanged();
            }

            if (parameter is { IsClusterWide: true })
            {
                Array.ForEach(CatalogValues.KeysOf(parameter), key => ReportIfLocal(by, key));
                BeforeCatalog.Changed(by, parameter, name, value);
            }
            else if (by.IsRouted || by.IsOtherNode)
            {
                _parameters[name] = value;
            }
            else
            {
                _parameters.Remove(name);
            }

            replicated.AddRange(parameter is not { IsClusterWide: true } || !_catalogStatus.IsOn ? [name, value] : []);
        }

        if (AppliesToWholeShard(by) && replicated.Count > 0)
        {
            Send(Encode(["CONFIG", "SET", .. replicated]));
        }

        // A replica that restarts may be promoted before its master has sent the rules again.
        if (by.Kind == SessionKind.Master && !_catalogStatus.IsOn
            && values.Select(value => ConfigTable.Find(value.Name)).Any(parameter => parameter == Setting.MaxMemoryProtected || parameter == Setting.Feeds))
        {
            _ = Save();
        }
    }

    /// <summary>Without a catalog, gives a parameter's value to all present and future replicas, and saves the settings. Returns an error, or null.</summary>
    public string? ShareAndSave(ConfigParameter parameter)
    {
        string value = parameter.Show(_settings);
        BeforeCatalog.Record(parameter, value);
        Send(Encode(["CONFIG", "SET", parameter.Name, value]));
        return Save();
    }

    /// <summary>Records that ACL SETUSER has changed a user.</summary>
    public void Changed(ClientSession by, AclUser user, bool hasNewPasswords)
    {
        _routers.UsersChanged();
        ReportIfLocal(by, new CatalogKey(CatalogKind.User, user.Name));
        if (hasNewPasswords)
        {
            ReportIfLocal(by, new CatalogKey(CatalogKind.Passwords, user.Name));
        }

        BeforeCatalog.Changed(by, user, hasNewPasswords);
    }

    /// <summary>Records that ACL DELUSER has removed a user.</summary>
    public void Removed(ClientSession by, AclUser user)
    {
        ReportIfLocal(by, new CatalogKey(CatalogKind.User, user.Name));
        if (!by.IsRouted && !by.IsOtherNode)
        {
            _earlyAccess.Record(by, new CatalogKey(CatalogKind.Passwords, user.Name));
        }

        BeforeCatalog.Removed(by, user);
    }

    /// <summary>
    /// Turns the <c>import-mode</c> setting off before this shard receives its first hash slots. Restore and copy jobs do not wait for a shard without slots,
    /// so this shard may have missed their command to turn it off, and a slot move's source would not resend that command after a restart. A source that is
    /// itself in import-mode turns it back on here.
    /// </summary>
    public void ResetImportMode(ClientSession source)
    {
        if (_settings.ImportMode && Sets(Setting.ImportMode.Name))
        {
            _settings.ImportMode = false;
            Changed(source, [(Setting.ImportMode.Name, "no")]);
        }
    }

    /// <summary>Saves the changed settings and users. Returns an error text, or null.</summary>
    public string? Save()
    {
        // Do not save an import-mode that was set for the whole shard. A restore or copy turns it on, and later turns it off without CONFIG REWRITE, so a saved
        // value would disable expiry and eviction after the next restart.
        bool imports = _settings.ImportMode;
        _settings.ImportMode &= !Sets(Setting.ImportMode.Name);
        string? error = _server.RewriteConfiguration();
        _settings.ImportMode = imports;
        return error;
    }

    /// <summary>Forwards a routed CONFIG REWRITE or ACL SAVE to the replicas, so that they save their settings too.</summary>
    public void ForwardSave(ClientSession by, CommandRow row)
    {
        if (by.IsRouted)
        {
            Send(Encode([row.Parent!.Name.ToUpperInvariant(), row.Name.ToUpperInvariant()]));
        }
    }

    /// <summary>All shard-wide settings, as requests that apply them on another node.</summary>
    /// <param name="forOtherShard">Whether the receiving node belongs to another shard, which has its own value of the <c>quorum-nodes</c> setting.</param>
    public IEnumerable<byte[][]> GetRequests(bool forOtherShard = false) => _parameters
        .Where(parameter => !forOtherShard || parameter.Key != "quorum-nodes")
        .Select(parameter => Encode(["CONFIG", "SET", parameter.Key, parameter.Value]))
        .Concat(BeforeCatalog.GetRequests());

    /// <summary>Sends all shard-wide settings to the replicas.</summary>
    public void SendAllToReplicas() => Array.ForEach([.. GetRequests()], Send);

    /// <summary>Sends a request to the replicas, and not to the append-only file.</summary>
    public void Send(byte[][] request) => _effects.SendToReplicas(new OwnedRequestArguments(request).View);

    private static byte[][] Encode(string[] words) => [.. words.Select(Encoding.UTF8.GetBytes)];

    private void ReportIfLocal(ClientSession by, CatalogKey key)
    {
        if (!by.IsRouted && !by.IsOtherNode)
        {
            _earlyAccess.Record(by, key);
            _catalogStatus.Host?.ChangedLocally(key);
        }
    }
}
