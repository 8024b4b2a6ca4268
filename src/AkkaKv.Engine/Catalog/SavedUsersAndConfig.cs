using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>
/// The users and parameters that override this node's configuration because CONFIG REWRITE saved them before the last start.
/// A master imports them into the cluster's first catalog.
/// </summary>
/// <remarks>
/// They are kept apart from <see cref="ShardWideUsersAndConfig"/>, whose values replace those of any node. A saved value may be older than another node's value
/// or configuration, and the file does not record whether it was set through a router. So only a node without files of its own takes it.
/// </remarks>
public sealed class SavedUsersAndConfig
{
    private readonly ServerSettings _settings;
    private readonly AccessControl _access;
    private readonly List<ConfigParameter> _parameters = [];
    private readonly SortedSet<string> _users = new(StringComparer.Ordinal);

    internal SavedUsersAndConfig(ServerSettings settings, AccessControl access)
    {
        _settings = settings;
        _access = access;
    }

    /// <summary>Records a saved parameter, unless its value applies only to this node or shard, or to a restore in progress.</summary>
    public void Add(ConfigParameter parameter)
    {
        if (parameter.IsClusterWide && !_parameters.Contains(parameter))
        {
            _parameters.Add(parameter);
        }
    }

    /// <summary>Records a user that was saved, or whose removal was saved.</summary>
    public void AddUser(string name) => _users.Add(name);

    /// <summary>
    /// Records the users that differ from those in the configuration. CONFIG REWRITE saves the unchanged ones too, but they must not replace the users in a new
    /// node's configuration, which may be newer.
    /// </summary>
    public void AddChangedUsers(string declaredLines)
    {
        AccessControl declared = AccessControl.Of(
            new ServerSettings
            {
                RequirePass = _settings.RequirePass,
                UserLines = declaredLines,
                AclAllChannelsByDefault = _settings.AclAllChannelsByDefault,
            },
            _access.Table);
        _users.UnionWith(_access.Users.Concat(declared.Users).Select(user => user.Name).Where(name => RulesOf(_access, name) != RulesOf(declared, name)));

        string? RulesOf(AccessControl users, string name) =>
            users.Find(name) is { } user ? AclUserRules.Describe(_access.Files.ForSaving(user), AclRuleFormat.Portable, _access.RepliesAsRedis8) : null;
    }

    /// <summary>Forgets a parameter, because CONFIG SET has replaced the saved value.</summary>
    public void Remove(ConfigParameter parameter) => _parameters.Remove(parameter);

    /// <summary>Returns the keys of the saved values, and forgets them.</summary>
    public List<CatalogKey> Take()
    {
        List<CatalogKey> keys = [.. _parameters.SelectMany(CatalogValues.KeysOf), .. _users.SelectMany(ShardWideUsersAndConfig.KeysOf)];
        _parameters.Clear();
        _users.Clear();
        return keys;
    }
}
