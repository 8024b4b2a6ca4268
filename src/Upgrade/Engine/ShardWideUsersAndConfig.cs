using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Upgrade;

/// <summary>
/// How users and cluster-wide parameters that are set through a router spread before the cluster has a catalog. The master replicates each change, and resends
/// all of them to replicas that attach later; its successor does the same.
/// </summary>
public sealed class ShardWideUsersAndConfig
{
    private readonly AccessControl _access;
    private readonly CatalogStatus _catalogStatus;
    private readonly ShardSettings _shardSettings;
    private readonly Dictionary<string, string> _parameters = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _users = new(StringComparer.Ordinal);
    private readonly HashSet<string> _removedUsers = new(StringComparer.Ordinal);

    internal ShardWideUsersAndConfig(
        ServerSettings settings, IServerControl server, AccessControl access, CatalogStatus catalogStatus, ConfiguredPasswords configuredPasswords,
        ShardSettings shardSettings)
    {
        _access = access;
        _catalogStatus = catalogStatus;
        _shardSettings = shardSettings;
        Saved = new SavedUsersAndConfig(settings, access, this);
        Labels = new PasswordLabels(server, configuredPasswords);
    }

    /// <summary>The users and parameters that were changed and saved before the last start.</summary>
    public SavedUsersAndConfig Saved { get; }

    /// <summary>Keeps this node's configured passwords from being replaced by those of other nodes.</summary>
    internal PasswordLabels Labels { get; }

    /// <summary>Whether changes through a router still travel this way.</summary>
    internal bool IsOn => !_catalogStatus.IsOn;

    /// <summary>Records a cluster-wide parameter that CONFIG SET has changed.</summary>
    internal void Changed(ClientSession by, ConfigParameter parameter, string name, string value)
    {
        Saved.Remove(parameter);
        Reapply(by, IsOn ? [] : CatalogValues.KeysOf(parameter));
        if (IsRecorded(by))
        {
            _parameters[name] = value;
        }
        else
        {
            _parameters.Remove(name);
        }
    }

    /// <summary>Records that ACL SETUSER has changed a user, and replicates the change if it is shard-wide.</summary>
    internal void Changed(ClientSession by, AclUser user, bool hasNewPasswords)
    {
        Reapply(by, KeysOf(user.Name)[..(hasNewPasswords ? 2 : 1)]);
        if (!IsRecorded(by))
        {
            return;
        }

        _users.Add(user.Name);
        _removedUsers.Remove(user.Name);
        if (ShardSettings.AppliesToWholeShard(by) && IsOn)
        {
            string? subject = hasNewPasswords && by.IsRouted ? null : ConfiguredPasswords.SubjectOf(user.Name);
            Array.ForEach(Labels.Label(subject, Encode(user)), _shardSettings.Send);
        }
    }

    /// <summary>Records that ACL DELUSER has removed a user, and replicates the removal if it is shard-wide.</summary>
    internal void Removed(ClientSession by, AclUser user)
    {
        Reapply(by, [new CatalogKey(CatalogKind.User, user.Name)]);
        if (!IsRecorded(by))
        {
            return;
        }

        _users.Remove(user.Name);
        _removedUsers.Add(user.Name);
        if (ShardSettings.AppliesToWholeShard(by) && IsOn)
        {
            _shardSettings.Send(Encode(["ACL", "DELUSER", user.Name], AclByteStringConverter.Bytes));
        }
    }

    /// <summary>The answer to a starting node: the saved users and settings, which only a new node takes, then those that were set through a router.</summary>
    public IEnumerable<byte[][]> GetSettingsForStartingNode() => Saved.GetRequests().Concat(_shardSettings.GetRequests(forOtherShard: true));

    /// <summary>The recorded users and parameters, as requests that apply them on another node.</summary>
    internal IEnumerable<byte[][]> GetRequests()
    {
        foreach ((string name, string value) in _parameters)
        {
            foreach (byte[][] request in RequestsFor(name, value))
            {
                yield return request;
            }
        }

        foreach (AclUser user in _users.Select(_access.Find).OfType<AclUser>())
        {
            foreach (byte[][] request in Labels.Label(ConfiguredPasswords.SubjectOf(user.Name), Encode(user)))
            {
                yield return request;
            }
        }

        foreach (string name in _removedUsers)
        {
            yield return Encode(["ACL", "DELUSER", name], AclByteStringConverter.Bytes);
        }
    }

    /// <summary>The requests that set a parameter on another node.</summary>
    internal byte[][][] RequestsFor(string parameter, string value) =>
        Labels.Label(ConfiguredPasswords.SubjectOf(ConfigTable.Find(parameter)), Encode(["CONFIG", "SET", parameter, value], Encoding.UTF8.GetBytes));

    /// <summary>The requests that define a user on another node as it is here, or remove it if this node has no such user.</summary>
    internal byte[][][] RequestsFor(string user) => _access.Find(user) is { } found
        ? Labels.Label(ConfiguredPasswords.SubjectOf(user), Encode(found))
        : [Encode(["ACL", "DELUSER", user], AclByteStringConverter.Bytes)];

    /// <summary>
    /// Applies another node's saved values, except where this node has a newer value that was set through a router. They count as saved here too, so that they
    /// are passed on only to new nodes.
    /// </summary>
    /// <param name="requests">The saved values, from <see cref="SavedUsersAndConfig.GetRequests"/>.</param>
    /// <param name="execute">Executes requests as if they came from the master.</param>
    internal void ApplySaved(IReadOnlyList<byte[][]> requests, Action<List<byte[][]>> execute)
    {
        List<byte[][]> missing = FindMissing(requests);

        // A saved requirepass would replace the newer passwords of the default user. Its label goes with it, or the label would apply to a later request.
        int password = missing.FindIndex(request => request is [_, _, var name, _] && Ascii.Equals(name, Setting.RequirePass.Name));
        if (password >= 0 && _users.Contains(AccessControl.DefaultName))
        {
            int first = password > 0 && PasswordLabels.IsLabel(missing[password - 1]) ? password - 1 : password;
            missing.RemoveRange(first, password - first + 1);
        }

        (string[] parameters, string[] users) = ([.. _parameters.Keys], [.. _users, .. _removedUsers]);
        execute(missing);
        foreach (string name in _parameters.Keys.Except(parameters).ToList())
        {
            _parameters.Remove(name);
            Saved.Add(ConfigTable.Find(name)!);
        }

        foreach (string name in _users.Concat(_removedUsers).Except(users).ToList())
        {
            _users.Remove(name);
            _removedUsers.Remove(name);
            Saved.AddUser(name);
        }
    }

    /// <summary>
    /// From the commands that another node's <see cref="GetRequests"/> returned, selects those that set a parameter or user that this node has not set yet. A
    /// password fingerprint that precedes a selected command is kept with it.
    /// </summary>
    internal List<byte[][]> FindMissing(IReadOnlyList<byte[][]> requests) =>
        [.. requests.Where((request, at) => Lacks(PasswordLabels.IsLabel(request) ? requests.ElementAtOrDefault(at + 1) ?? [] : request))];

    /// <summary>Hands over the users and settings that belong in the catalog, and forgets them.</summary>
    public List<(CatalogWrite Write, bool IsSaved)> TakeForCatalog(CatalogValues values)
    {
        List<(CatalogKey Key, bool IsSaved)> keys = [.. Saved.Take().Select(key => (key, true))];
        foreach (string name in IsOn ? [] : _parameters.Keys.ToList())
        {
            _parameters.Remove(name);
            keys.AddRange(CatalogValues.KeysOf(ConfigTable.Find(name)!).Select(key => (key, false)));
        }

        keys.AddRange(_users.Concat(_removedUsers).SelectMany(KeysOf).Select(key => (key, false)));
        _users.Clear();
        _removedUsers.Clear();
        return
        [
            .. keys.Select(one => (Write: new CatalogWrite(one.Key, values.Read(one.Key)), one.IsSaved))
                .Where(one => one.Write.Key.Kind != CatalogKind.Passwords || (one.Write.Value is not null && !_access.Files.Has(one.Write.Key.Name))),
        ];
    }

    /// <summary>The catalog's keys for a user.</summary>
    internal static CatalogKey[] KeysOf(string user) => [new(CatalogKind.User, user), new(CatalogKind.Passwords, user)];

    /// <summary>With a catalog, only what a node without one sends is recorded, to be imported.</summary>
    private bool IsRecorded(ClientSession by) => by.IsOtherNode || (by.IsRouted && IsOn);

    private void Reapply(ClientSession by, CatalogKey[] keys) => Array.ForEach(by.IsOtherNode ? keys : [], key => _catalogStatus.Host?.Reapply(key));

    private bool Lacks(byte[][] request) => request is [_, var subcommand, var name, ..] && (subcommand.AsSpan().SequenceEqual("SET"u8)
        ? !_parameters.ContainsKey(Encoding.UTF8.GetString(name)) && !_shardSettings.Sets(Encoding.UTF8.GetString(name))
        : !_users.Contains(AclByteStringConverter.Of(name)) && !_removedUsers.Contains(AclByteStringConverter.Of(name)));

    /// <summary>
    /// Encodes a user as an ACL SETUSER command, with hashed passwords. The ACL rules are sent as they were originally written, because rules recomputed from
    /// the user's permissions could name commands that an older release does not know.
    /// </summary>
    private static byte[][] Encode(AclUser user) =>
        Encode(["ACL", "SETUSER", user.Name, "reset", .. AclFile.Words(AclUserRules.Describe(user, AclRuleFormat.Given))], AclByteStringConverter.Bytes);

    private static byte[][] Encode(string[] words, Func<string, byte[]> encode) => [.. words.Select(encode)];
}
