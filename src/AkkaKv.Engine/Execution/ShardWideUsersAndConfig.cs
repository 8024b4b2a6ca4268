using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Users and parameters set through a router. They apply to the whole shard, because the operator cannot know which node answers. The master replicates each
/// change, and resends all of them to replicas that attach later; its successor does the same. Changes made directly on a node stay local, as in Redis.
/// </summary>
/// <remarks>In a cluster with a catalog, only the settings of one shard travel this way (<see cref="SettingTraits.PerShard"/>).</remarks>
internal sealed class ShardWideUsersAndConfig(CommandEngine engine)
{
    private readonly CommandRow[] _rows =
        [.. ((string[])["config|set", "config|rewrite", "acl|setuser", "acl|deluser", "acl|save"])
            .Select(name => engine.Table.FindServed(Encoding.ASCII.GetBytes(name))!)];

    private readonly Dictionary<string, string> _parameters = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _users = new(StringComparer.Ordinal);
    private readonly HashSet<string> _removedUsers = new(StringComparer.Ordinal);

    /// <summary>The users and parameters that were changed and saved before the last start.</summary>
    public SavedUsersAndConfig Saved { get; } = new(engine);

    private ConfiguredPasswords Passwords => engine.Definitions.Passwords;

    /// <summary>Whether the command changes shard-wide settings when it comes through a router or from the master.</summary>
    public bool Has(CommandRow row) => row.Has(CommandFlags.Admin) && Array.IndexOf(_rows, row) >= 0;

    /// <summary>Whether a CONFIG parameter was set for the whole shard, rather than on this node only.</summary>
    public bool Sets(ConfigParameter parameter) => _parameters.ContainsKey(parameter.Name);

    /// <summary>The error, naming this node, for a per-node parameter that is set through a router; null if it may be set.</summary>
    public static string? Refusal(ClientSession by, string parameter) => by.IsRouted && ConfigTable.Find(parameter)?.Is(SettingTraits.PerNode) == true
        ? $"ERR '{parameter}' is a per-node setting and cannot be set through a router; set it on the node itself (the current master is {by.LocalAddress})"
        : null;

    /// <summary>
    /// Nodes send a fingerprint of their configured password, disguised as the user name of an ACL DELUSER, before they forward a password change. This method
    /// detects such a name and stores the fingerprint; see <see cref="ConfiguredPasswords"/>.
    /// </summary>
    public void ReadLabel(ClientSession by, ReadOnlySpan<byte> name)
    {
        if (IsNode(by))
        {
            Passwords.ReadLabel(AclByteStringConverter.Of(name));
        }
    }

    /// <summary>Whether this node's configured password overrides the one in a request from another node.</summary>
    public bool KeepsPassword(ClientSession by, string? subject) => subject is not null && IsNode(by) && Passwords.Overrules(subject);

    /// <summary>Records the parameters that CONFIG SET has changed, and replicates the change if it is shard-wide.</summary>
    public void Changed(ClientSession by, IReadOnlyList<(string Name, string Value)> values)
    {
        foreach ((string name, string value) in values)
        {
            if (name.Equals("requirepass", StringComparison.OrdinalIgnoreCase))
            {
                engine.Routers.UsersChanged();
            }

            Saved.Remove(name);
            if (IsInCatalog(name))
            {
                Array.ForEach(KeysOf(ConfigTable.Find(name)!), key => ChangedWithCatalog(by, key));
            }

            if (IsForShard(by) && (IsNode(by) || !IsInCatalog(name)))
            {
                _parameters[name] = value;
            }
            else
            {
                _parameters.Remove(name);
            }
        }

        if (AppliesToWholeShard(by) && values.Where(pair => !IsInCatalog(pair.Name)).ToList() is { Count: > 0 } replicated)
        {
            Send(Encode(["CONFIG", "SET", .. replicated.SelectMany(pair => (string[])[pair.Name, pair.Value])], Encoding.UTF8.GetBytes));
        }
    }

    /// <summary>
    /// Turns the <c>import-mode</c> setting off before this shard receives its first hash slots. Restore and copy jobs do not wait for a shard without slots,
    /// so this shard may have missed their command to turn it off, and a slot move's source would not resend that command after a restart. A source that is
    /// itself in import-mode turns it back on here.
    /// </summary>
    public void ResetImportMode(ClientSession source)
    {
        if (engine.Settings.ImportMode && Sets(Setting.ImportMode))
        {
            engine.Settings.ImportMode = false;
            Changed(source, [(Setting.ImportMode.Name, "no")]);
        }
    }

    /// <summary>Records that ACL SETUSER has changed a user, and replicates the change if it is shard-wide.</summary>
    public void Changed(ClientSession by, AclUser user, bool hasNewPasswords)
    {
        engine.Routers.UsersChanged();
        ChangedWithCatalog(by, new CatalogKey(CatalogKind.User, user.Name));
        if (hasNewPasswords)
        {
            ChangedWithCatalog(by, new CatalogKey(CatalogKind.Passwords, user.Name));
        }

        if (!IsRecorded(by))
        {
            return;
        }

        _users.Add(user.Name);
        _removedUsers.Remove(user.Name);
        if (AppliesToWholeShard(by) && !engine.CatalogGate.IsOn)
        {
            Array.ForEach(Passwords.Label(hasNewPasswords && by.IsRouted ? null : ConfiguredPasswords.SubjectOf(user.Name), Encode(user)), Send);
        }
    }

    /// <summary>Records that ACL DELUSER has removed a user, and replicates the removal if it is shard-wide.</summary>
    public void Removed(ClientSession by, AclUser user)
    {
        ChangedWithCatalog(by, new CatalogKey(CatalogKind.User, user.Name));
        if (!IsRecorded(by))
        {
            return;
        }

        _users.Remove(user.Name);
        _removedUsers.Add(user.Name);
        if (AppliesToWholeShard(by) && !engine.CatalogGate.IsOn)
        {
            Send(Encode(["ACL", "DELUSER", user.Name], AclByteStringConverter.Bytes));
        }
    }

    /// <summary>Saves the changed settings and users. Returns an error text, or null.</summary>
    public string? Save()
    {
        // Do not save an import-mode that was set for the whole shard. A restore or copy turns it on, and later turns it off without CONFIG REWRITE, so a saved
        // value would disable expiry and eviction after the next restart.
        bool imports = engine.Settings.ImportMode;
        engine.Settings.ImportMode &= !Sets(Setting.ImportMode);
        string? error = engine.Server.RewriteConfiguration();
        engine.Settings.ImportMode = imports;
        return error;
    }

    /// <summary>Forwards a routed CONFIG REWRITE or ACL SAVE to the replicas, so that they save their settings too.</summary>
    public void ForwardSave(ClientSession by, CommandRow row)
    {
        if (by.IsRouted)
        {
            Send(Encode([row.Parent!.Name.ToUpperInvariant(), row.Name.ToUpperInvariant()], Encoding.UTF8.GetBytes));
        }
    }

    /// <summary>Sends all shard-wide settings to the replicas.</summary>
    public void SendAllToReplicas()
    {
        foreach (byte[][] request in GetRequests())
        {
            Send(request);
        }
    }

    /// <summary>All shard-wide settings, as requests that apply them on another node.</summary>
    /// <param name="forOtherShard">Whether the receiving node belongs to another shard, which has its own value of the <c>quorum-nodes</c> setting.</param>
    public IEnumerable<byte[][]> GetRequests(bool forOtherShard = false)
    {
        foreach ((string name, string value) in _parameters.Where(parameter => !forOtherShard || parameter.Key != "quorum-nodes"))
        {
            foreach (byte[][] request in RequestsFor(name, value))
            {
                yield return request;
            }
        }

        foreach (AclUser user in _users.Select(engine.Access.Find).OfType<AclUser>())
        {
            foreach (byte[][] request in Passwords.Label(ConfiguredPasswords.SubjectOf(user.Name), Encode(user)))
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
    public byte[][][] RequestsFor(string parameter, string value) =>
        Passwords.Label(ConfiguredPasswords.SubjectOf(ConfigTable.Find(parameter)), Encode(["CONFIG", "SET", parameter, value], Encoding.UTF8.GetBytes));

    /// <summary>The requests that define a user on another node as it is here, or remove it if this node has no such user.</summary>
    public byte[][][] RequestsFor(string user) => engine.Access.Find(user) is { } found
        ? Passwords.Label(ConfiguredPasswords.SubjectOf(user), Encode(found))
        : [Encode(["ACL", "DELUSER", user], AclByteStringConverter.Bytes)];

    /// <summary>
    /// Applies another node's saved values, except where this node has a newer value that was set through a router. They count as saved here too, so that they
    /// are passed on only to new nodes.
    /// </summary>
    /// <param name="requests">The saved values, from <see cref="SavedUsersAndConfig.GetRequests"/>.</param>
    /// <param name="execute">Executes requests as if they came from the master.</param>
    public void ApplySaved(IReadOnlyList<byte[][]> requests, Action<List<byte[][]>> execute)
    {
        List<byte[][]> missing = FindMissing(requests);

        // A saved requirepass would replace the newer passwords of the default user. Its label goes with it, or the label would apply to a later request.
        int password = missing.FindIndex(request => request is [_, _, var name, _] && Ascii.Equals(name, Setting.RequirePass.Name));
        if (password >= 0 && _users.Contains(AccessControl.DefaultName))
        {
            int first = password > 0 && ConfiguredPasswords.IsLabel(missing[password - 1]) ? password - 1 : password;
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
    public List<byte[][]> FindMissing(IReadOnlyList<byte[][]> requests) =>
        [.. requests.Where((request, at) => Lacks(ConfiguredPasswords.IsLabel(request) ? requests.ElementAtOrDefault(at + 1) ?? [] : request))];

    /// <summary>Hands over the users and settings that belong in the catalog, and forgets them.</summary>
    public List<(CatalogWrite Write, bool IsSaved)> TakeForCatalog()
    {
        List<(CatalogKey Key, bool IsSaved)> keys = [.. Saved.Take().Select(key => (key, true))];
        foreach (string name in _parameters.Keys.Where(IsInCatalog).ToList())
        {
            _parameters.Remove(name);
            keys.AddRange(KeysOf(ConfigTable.Find(name)!).Select(key => (key, false)));
        }

        keys.AddRange(_users.Concat(_removedUsers).SelectMany(KeysOf).Select(key => (key, false)));
        _users.Clear();
        _removedUsers.Clear();
        return
        [
            .. keys.Select(one => (Write: new CatalogWrite(one.Key, engine.CatalogGate.Values.Read(one.Key)), one.IsSaved))
                .Where(one => one.Write.Key.Kind != CatalogKind.Passwords || (one.Write.Value is not null && !engine.Access.Files.Has(one.Write.Key.Name))),
        ];
    }

    /// <summary>The catalog's keys for a user.</summary>
    public static CatalogKey[] KeysOf(string user) => [new(CatalogKind.User, user), new(CatalogKind.Passwords, user)];

    /// <summary>The catalog's keys for a parameter.</summary>
    public static CatalogKey[] KeysOf(ConfigParameter parameter) => parameter == Setting.RequirePass
        ? [CatalogValues.KeyOf(parameter), new(CatalogKind.Passwords, AccessControl.DefaultName)]
        : [CatalogValues.KeyOf(parameter)];

    private bool IsInCatalog(string parameter) => engine.CatalogGate.IsOn && ConfigTable.Find(parameter) is { IsClusterWide: true };

    /// <summary>With a catalog, only what a node without one sends is recorded, to be imported.</summary>
    private bool IsRecorded(ClientSession by) => IsNode(by) || (by.IsRouted && !engine.CatalogGate.IsOn);

    private void ChangedWithCatalog(ClientSession by, CatalogKey key)
    {
        if (IsNode(by))
        {
            engine.CatalogGate.Host?.Reapply(key);
        }
        else if (!by.IsRouted)
        {
            engine.CatalogGate.Host?.ChangedLocally(key);
        }
    }

    private bool Lacks(byte[][] request) => request is [_, var subcommand, var name, ..] && (subcommand.AsSpan().SequenceEqual("SET"u8)
        ? !_parameters.ContainsKey(Encoding.UTF8.GetString(name))
        : !_users.Contains(AclByteStringConverter.Of(name)) && !_removedUsers.Contains(AclByteStringConverter.Of(name)));

    /// <summary>
    /// Whether a settings change applies to the whole shard. It does if it comes through a router, or from the master that is moving this shard's first hash
    /// slots to it.
    /// </summary>
    private static bool AppliesToWholeShard(ClientSession by) => by.IsRouted || by.Import is not null;

    private static bool IsNode(ClientSession by) => by.Import is not null || by.Kind == SessionKind.Master;

    private static bool IsForShard(ClientSession by) => AppliesToWholeShard(by) || by.Kind == SessionKind.Master;

    /// <summary>
    /// Encodes a user as an ACL SETUSER command, with hashed passwords. The ACL rules are sent as they were originally written, because rules recomputed from
    /// the user's permissions could name commands that an older release does not know.
    /// </summary>
    private static byte[][] Encode(AclUser user) =>
        Encode(["ACL", "SETUSER", user.Name, "reset", .. AclFile.Words(AclUserRules.Describe(user, AclRuleFormat.Given))], AclByteStringConverter.Bytes);

    private static byte[][] Encode(string[] words, Func<string, byte[]> encode) => [.. words.Select(encode)];

    private void Send(byte[][] request) => engine.Propagation.SendToReplicas(new OwnedRequestArguments(request).View);
}
