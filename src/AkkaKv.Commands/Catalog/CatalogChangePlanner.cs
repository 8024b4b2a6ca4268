using System.Text;
using AkkaKv.Commands.Handlers.Cluster;
using AkkaKv.Commands.Handlers.Scripting;
using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Commands.Handlers.Server;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Catalog;

/// <summary>
/// Works out which entries of the catalog a request or transaction would write, without changing the server. A command that would fail writes none.
/// </summary>
/// <remarks>
/// Users and settings belong to the catalog when they are changed through a router, and so do the function libraries of a cluster with shards. A library
/// that is then changed at a master leaves the catalog, which would otherwise undo that change. The search indexes of such a cluster always belong to it.
/// <para>
/// ACL SETUSER builds on the catalog's user, or on a later edit of the configuration. Passwords that commands at data nodes have set stay, unless the command
/// names passwords.
/// </para>
/// </remarks>
internal sealed class CatalogChangePlanner(CommandEngine engine, ClientSession session)
{
    private readonly SortedDictionary<CatalogKey, CatalogWrite> _writes = [];

    /// <summary>The users that the earlier commands have changed; null for a deleted one.</summary>
    private readonly Dictionary<string, AclUser?> _users = new(StringComparer.Ordinal);

    /// <summary>Restores the settings, which are changed for the time of the planning because a value may depend on the previous one.</summary>
    private readonly Stack<Action> _undo = new();

    /// <summary>The names of the functions of each library, after the earlier commands.</summary>
    private Dictionary<string, string[]>? _libraries;

    private readonly IndexChangePlan _indexes = new(engine.Indexes, session, buildsOnCatalog: true);
    private int _database = session.DatabaseIndex;

    private Dictionary<string, string[]> Libraries =>
        _libraries ??= engine.Scripts.Functions.All.ToDictionary(library => library.Name, FunctionLibraries.FunctionNamesOf, StringComparer.Ordinal);

    public static List<CatalogWrite> Plan(CommandEngine engine, ClientSession session, CommandRow row, in RequestArguments request)
    {
        var planner = new CatalogChangePlanner(engine, session);
        try
        {
            if (row != KnownCommands.Exec)
            {
                planner.Add(row, request, isQueued: false);
            }
            else if (session is { Transaction: { IsBroken: false } transaction, Watched.IsDirty: false })
            {
                foreach (QueuedCommand queued in transaction.Commands)
                {
                    planner.Add(queued.Row, queued.Arguments.View, isQueued: true);
                }
            }
        }
        finally
        {
            while (planner._undo.TryPop(out Action? undo))
            {
                undo();
            }
        }

        foreach ((string name, IndexOrAlias? value) in planner._indexes.Writes)
        {
            planner.Write(CatalogIndexes.WriteOf(name, value));
        }

        return [.. planner._writes.Values];
    }

    private void Add(CommandRow row, in RequestArguments request, bool isQueued)
    {
        if (!(row.ChangesCatalog || row.Name == "select")
            || (session.Account is { } account && !engine.Access.Check(account, row, request, _database).IsAllowed))
        {
            return;
        }

        switch (row.FullName)
        {
            case "select" when DecimalNumber.TryParse(request[1], out long index) && index >= 0 && index < engine.Store.DatabaseCount:
                _database = (int)index;
                break;
            case "flushall" or "flushdb" when engine.Cluster is { } cluster && (row.Name == "flushall" || _database == 0)
                && DatabaseWideCommands.IsValidFlush(request):
                AddFlush(isForAll: session.IsRouted || cluster.OwnsAll, cluster.HasSlots);
                break;
            case "ft.config|set":
                AddSettings(session.IsRouted ? SearchConfigCommands.Translate(request) : []);
                break;
            case var _ when row.Module == BuiltInModule.Search && engine.Cluster is not null
                && ShardedIndexDefinitionCommands.FindRefusal(engine.Cluster, hasCatalog: true, session, row, request, isQueued) is null:
                AddIndexChange(row, request);
                break;
            case "cluster|placement" when new PlacementCommand(engine.Placement, engine.Catalog, engine.CrossShard, engine.Replication)
                .Plan(request, out var next) is null && next is not null:
                Write(PlacementChange.WriteOf(next));
                break;
            case "eviction|protect" or "eviction|unprotect"
                when new EvictionCommands(engine.Settings, engine.Replication, engine.Catalog, engine.ShardSettings, engine.ConfigApplier)
                    .Plan(request, out string rules) is null:
                Write(new CatalogWrite(CatalogValues.KeyOf(Setting.MaxMemoryProtected), rules));
                break;
            case "feed|add" or "feed|remove"
                when new FeedCommands(engine.Settings, engine.Replication, engine.Catalog, engine.ShardSettings, engine.ConfigApplier)
                    .Plan(request, out string feeds) is null:
                Write(new CatalogWrite(CatalogValues.KeyOf(Setting.Feeds), feeds));
                break;
            case "standby|set" when StandbyCommands.Plan(engine.Catalog, engine.Replication, request) is { } role:
                Write(new CatalogWrite(StandbyRole.Key, role.ToString()));
                break;
            case "config|set" when session.IsRouted:
                AddSettings(request);
                break;
            case "acl|setuser" when session.IsRouted && (isQueued || !engine.Catalog.Values.WouldRevive(request)):
                AddUser(request);
                break;
            case "acl|deluser" when session.IsRouted:
                DeleteUsers([.. request.ToList().Skip(2).Select(name => AclByteStringConverter.Of(name))]);
                break;
            case var _ when row.Parent?.Name == "function" && engine.Cluster is not null && (session.IsRouted || engine.Catalog.Libraries.Names.Any()):
                AddLibraries(row.Name, request);
                break;
        }
    }

    private void AddSettings(in RequestArguments request)
    {
        List<(string Name, string Value)> values = [];
        for (int i = 2; i < request.Count && request.Count % 2 == 0; i += 2)
        {
            values.Add((Encoding.UTF8.GetString(request[i]), Encoding.UTF8.GetString(request[i + 1])));
        }

        AddSettings(values);
    }

    private void AddSettings(List<(string Name, string Value)> values)
    {
        if (values.Exists(value => ConfigTable.Find(value.Name)?.Is(SettingTraits.PerNode) == true))
        {
            return;
        }

        List<ConfigParameter> changed = engine.ConfigApplier.Try(values, session, _undo);
        foreach (ConfigParameter parameter in changed.Where(parameter => parameter.IsClusterWide))
        {
            Write(new CatalogWrite(CatalogValues.KeyOf(parameter), parameter.Show(engine.Settings)));
            if (parameter == Setting.RequirePass)
            {
                AclUser user = _users[AccessControl.DefaultName] = FindUser(AccessControl.DefaultName)!.Clone();
                AccessControl.SetPassword(user, engine.Settings.RequirePass);
                Write(new CatalogWrite(new CatalogKey(CatalogKind.Passwords, user.Name), CatalogValues.PasswordsOf(user)));
            }
        }
    }

    private void AddUser(in RequestArguments request)
    {
        AclUser? known = _users.TryGetValue(AclByteStringConverter.Of(request[2]), out AclUser? changed) ? changed : engine.Catalog.Values.FindBase(request);
        if (AclReplies.ChangeUser(engine.Access, known, request, out _) is not { } user)
        {
            return;
        }

        _users[user.Name] = user;
        Write(new CatalogWrite(new CatalogKey(CatalogKind.User, user.Name), CatalogValues.RulesOf(user)));
        var passwords = new CatalogKey(CatalogKind.Passwords, user.Name);
        bool isSet = known is null || _writes.GetValueOrDefault(passwords) is { IsImplied: false } || CatalogValues.ConcernsPasswords(request);
        if (!engine.Access.Files.Has(user.Name))
        {
            Write(new CatalogWrite(passwords, CatalogValues.PasswordsOf(user)) { IsImplied = !isSet });
        }
    }

    /// <summary>A user that this node lacks is deleted too, because another node may have it.</summary>
    private void DeleteUsers(List<string> names)
    {
        foreach (string name in names.Contains(AccessControl.DefaultName) ? [] : names)
        {
            _users[name] = null;
            Write(new CatalogWrite(new CatalogKey(CatalogKind.User, name), null));
            Write(new CatalogWrite(new CatalogKey(CatalogKind.Passwords, name), null) { IsRemoval = true });
        }
    }

    private void AddLibraries(string subcommand, in RequestArguments request)
    {
        if (LibraryChange.Read(subcommand, request, out _) is not { } change)
        {
            return;
        }

        Dictionary<string, string[]> after = new(change.Flushes ? [] : Libraries, StringComparer.Ordinal);
        Dictionary<string, string?> sources = (change.Flushes ? Libraries.Keys.Union(engine.Catalog.Libraries.Names) : [])
            .ToDictionary(name => name, string? (_) => null, StringComparer.Ordinal);
        if (change.Deleted is { } deleted)
        {
            sources[deleted] = null;
            if (!after.Remove(deleted))
            {
                return;
            }
        }

        foreach (byte[] code in change.Sources)
        {
            if (engine.Scripts.Functions.Inspect(code) is not var (name, functions) || (after.Remove(name) && !change.Replaces)
                || after.Values.Any(others => others.Intersect(functions, StringComparer.OrdinalIgnoreCase).Any()))
            {
                return;
            }

            (after[name], sources[name]) = (functions, Encoding.Latin1.GetString(code));
        }

        _libraries = after;
        foreach ((string name, string? source) in sources.Where(library => session.IsRouted || engine.Catalog.Libraries.Has(library.Key)))
        {
            Write(new CatalogWrite(new CatalogKey(CatalogKind.Library, name), source) { IsRemoval = !session.IsRouted });
        }
    }

    /// <summary>A shard without slots gets its indexes back, because no query depends on them.</summary>
    private void AddFlush(bool isForAll, bool hasSlots)
    {
        if (isForAll)
        {
            _indexes.Clear();
        }
        else if (hasSlots)
        {
            List<IndexOrAlias> present = _indexes.Present;
            present.ForEach(value => _indexes.Writes.Remove(value.Name));
            present.Where(value => engine.Catalog.Indexes.FindReleased(value.Name) is null).Select(CatalogIndexes.ReleaseOf).ToList().ForEach(Write);
        }
    }

    private void AddIndexChange(CommandRow row, in RequestArguments request)
    {
        try
        {
            _indexes.Add(row, request, _database);
        }
        catch (SearchException)
        {
            // The command's handler gives the error.
        }
    }

    private AclUser? FindUser(string name) => _users.TryGetValue(name, out AclUser? user) ? user : engine.Access.Find(name);

    private void Write(CatalogWrite write) => _writes[write.Key] = write;
}
