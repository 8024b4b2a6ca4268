using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>
/// How users and cluster-wide parameters that are set through a router spread without a catalog: where the sentinels have no cluster port, or a
/// voter has never run. The master replicates each change, and resends all of them to replicas that attach later; its successor does the same.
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
        Saved = new SavedUsersAndConfig(settings, access);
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

    /// <summary>Records a cluster-wide parameter that applies to the whole shard, however it was set.</summary>
    internal void Record(ConfigParameter parameter, string value)
    {
        Saved.Remove(parameter);
        _parameters[parameter.Name] = value;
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
    private byte[][][] RequestsFor(string parameter, string value) =>
        Labels.Label(ConfiguredPasswords.SubjectOf(ConfigTable.Find(parameter)), Encode(["CONFIG", "SET", parameter, value], Encoding.UTF8.GetBytes));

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

    /// <summary>
    /// Encodes a user as an ACL SETUSER command, with hashed passwords. The ACL rules are sent as they were originally written, because rules recomputed from
    /// the user's permissions could name commands that an older release does not know.
    /// </summary>
    private static byte[][] Encode(AclUser user) =>
        Encode(["ACL", "SETUSER", user.Name, "reset", .. AclFile.Words(AclUserRules.Describe(user, AclRuleFormat.Given))], AclByteStringConverter.Bytes);

    private static byte[][] Encode(string[] words, Func<string, byte[]> encode) => [.. words.Select(encode)];
}
