using System.Text;
using AkkaKv.Commands.Catalog;
using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search;

/// <summary>
/// Works out what commands make of the indexes and aliases, without changing them. The handlers and the catalog's planner both use it, so they cannot
/// disagree about whether a command fails.
/// </summary>
/// <param name="indexes">The server's indexes.</param>
/// <param name="session">The session that sends the commands.</param>
/// <param name="buildsOnCatalog">Whether to start from the catalog's definitions, which a master that may not write can lack.</param>
internal sealed class IndexChangePlan(IndexCatalog indexes, ClientSession session, bool buildsOnCatalog = false)
{
    public const string UnknownToDrop = "Unknown Index name";

    /// <summary>The new meaning of each name; null for a deleted one. A name may be written only so that all shards get it.</summary>
    public SortedDictionary<string, IndexOrAlias?> Writes { get; } = new(StringComparer.Ordinal);

    /// <summary>The indexes and aliases after the commands so far.</summary>
    public List<IndexOrAlias> Present => [.. Names.Select(Find).OfType<IndexOrAlias>()];

    private CatalogIndexes Catalog => indexes.Agreed;

    private IEnumerable<string> Names => indexes.Names.Union(Catalog.Names).Union(Writes.Keys);

    /// <summary>Adds a command that changes definitions.</summary>
    /// <exception cref="SearchException">The command fails, and has added nothing.</exception>
    public void Add(CommandRow row, in RequestArguments request, int database)
    {
        string name = Encoding.Latin1.GetString(request[1]);
        switch (row.Name)
        {
            case "ft._createifnx" when Find(name) is not null:
            case "ft._alterifnx" when HasFirstField(FindIndex(row, name, SearchCommand.UnknownIndex), request):
            case "ft._aliasdelifx" when FindToDelete(name) is not NamedAlias:
            case "ft._dropifx" or "ft._dropindexifx" when FindToDelete(name) is null:
                break;
            case "ft.create" or "ft._createifnx":
                IndexDefinition created = database == 0 ? IndexDefinitionParser.Parse(request) : throw new SearchException("Cannot create index on db != 0");
                Create(row, new NamedIndex(created));
                break;
            case "ft.alter" or "ft._alterifnx":
                Write(new NamedIndex(IndexDefinitionParser.Alter(FindIndex(row, name, SearchCommand.UnknownIndex), request) with { SkipsInitialScan = false }));
                break;
            case "ft.aliasadd" or "ft.aliasupdate" or "ft._aliasaddifnx":
                SetAlias(row, new NamedAlias(name, Encoding.Latin1.GetString(request[2])));
                break;
            case "ft.aliasdel" or "ft._aliasdelifx":
                DeleteAlias(row, name);
                break;
            case "ft.synupdate":
                IndexDefinition extended = IndexDefinitionParser.AddSynonyms(FindIndex(row, name, SearchCommand.UnknownIndex), request);
                Write(new NamedIndex(extended with { SkipsInitialScan = false }));
                break;
            case "ft.dictadd" or "ft.dictdel":
                ChangeDictionary(NamedDictionary.NameOf(name), request, adds: row.Name == "ft.dictadd");
                break;
            case "ft._restore":
                Restore(row, request);
                break;
            default:
                Drop(row, name, request);
                break;
        }
    }

    /// <summary>Deletes all indexes and aliases.</summary>
    public void Clear() => Names.Where(name => FindToDelete(name) is not null).ToList().ForEach(name => Writes[name] = null);

    private static bool HasFirstField(IndexDefinition index, in RequestArguments request)
    {
        List<string> words = [.. request.ToList().Skip(2).Select(word => Encoding.Latin1.GetString(word)).SkipWhile(word => !Is(word, "ADD")).Skip(1)];
        return words.Count > 0 && index.FindField(words is [_, var second, var name, ..] && Is(second, "AS") ? name : words[0]) is not null;

        static bool Is(string word, string keyword) => Ascii.EqualsIgnoreCase(word, keyword);
    }

    private IndexOrAlias? Find(string name) =>
        Writes.TryGetValue(name, out IndexOrAlias? written) ? written : buildsOnCatalog ? Catalog.Find(name) : indexes.Read(name);

    /// <summary>Also finds what a flush has dropped at this shard alone, because the other shards may still have it.</summary>
    private IndexOrAlias? FindToDelete(string name) =>
        Find(name) ?? (Writes.ContainsKey(name) || session.Kind == SessionKind.Master ? null : Catalog.FindReleased(name));

    private IndexDefinition FindIndex(CommandRow row, string name, string unknown, Func<string, IndexOrAlias?>? find = null)
    {
        find ??= Find;
        IndexDefinition index = (find(name) is NamedAlias alias ? find(alias.Index) : find(name)) is NamedIndex found
            ? found.Definition
            : throw new SearchException(unknown);
        SearchIndexPermissionCheck.Require(session, row, index, KeyPermissions.Read);

        // A temporary index must not expire while the sentinels agree on its change.
        indexes.Find(index.Name)?.NoteUse();
        return index;
    }

    /// <summary>
    /// Whether a repeated definition is no error: other shards may lack what this one has, or an import tool sends the same definition to each shard.
    /// </summary>
    private bool Completes(IndexOrAlias wanted) =>
        !Writes.ContainsKey(wanted.Name)
        && ((session.IsRouted && Catalog.FindReleased(wanted.Name) is not null) || (session.IsImportSource && Catalog.Decides(wanted.Name)))
        && IndexOrAlias.AreSame(Find(wanted.Name), wanted);

    private void Write(IndexOrAlias value) => Writes[value.Name] = value;

    private int CountOf<T>(int present) =>
        present + Writes.Sum(write => (write.Value is T ? 1 : 0) - (indexes.Read(write.Key) is T ? 1 : 0));

    /// <summary>A temporary index deletes its documents, so whoever defines it must be allowed to.</summary>
    private void RequireRightToExpire(CommandRow row, NamedIndex index)
    {
        if (index.Definition.IdleSecondsMax is not null)
        {
            SearchIndexPermissionCheck.Require(session, row, index.Definition, KeyPermissions.Write);
        }
    }

    private void Create(CommandRow row, NamedIndex index)
    {
        if (Find(index.Name) is not null && !Completes(index))
        {
            throw new SearchException("Index already exists");
        }

        if (index.Definition.IdleSecondsMax is not null && indexes.IsPartial && !ShardedIndexDefinitionCommands.IsInternal(session))
        {
            throw new SearchException(TemporaryIndexes.OnlyWithOneShard);
        }

        RequireRightToExpire(row, index);
        if (Find(index.Name) is null && CountOf<NamedIndex>(indexes.All.Count) >= IndexCatalog.CountMax)
        {
            throw new SearchException($"Maximum number of indexes ({IndexCatalog.CountMax}) reached");
        }

        Write(index);
    }

    private void ChangeDictionary(string name, in RequestArguments request, bool adds)
    {
        NamedDictionary? changed = NamedDictionary.Change(Find(name), request, adds);
        if (changed is not null && Find(name) is null && CountOf<NamedDictionary>(indexes.DictionaryCount) >= IndexCatalog.CountMax)
        {
            throw new SearchException($"Maximum number of dictionaries ({IndexCatalog.CountMax}) reached");
        }

        if (changed is not null || FindToDelete(name) is not null)
        {
            Writes[name] = changed;
        }
    }

    private void SetAlias(CommandRow row, NamedAlias alias)
    {
        const string Unknown = "Unknown index name (or name is an alias itself)";
        IndexOrAlias? present = Find(alias.Name);
        if (row.Name == "ft.aliasadd" && present is NamedAlias && !Completes(alias))
        {
            throw new SearchException("Alias already exists");
        }

        IndexDefinition index = FindIndex(row, alias.Index, Unknown);
        if (present is NamedAlias former && Find(former.Index) is NamedIndex formerIndex)
        {
            // The index that loses the alias is changed too.
            SearchIndexPermissionCheck.Require(session, row, formerIndex.Definition, KeyPermissions.Read);
        }

        string? problem = index.Name != alias.Index ? Unknown
            : present is not (null or NamedAlias) ? "Alias conflicts with an existing index name"
            : present is null && CountOf<NamedAlias>(indexes.AliasCount) >= IndexCatalog.CountMax
                ? $"Maximum number of aliases ({IndexCatalog.CountMax}) reached"
            : null;
        Write(problem is null ? alias : throw new SearchException(problem));
        if (!Catalog.Decides(index.Name) && !Writes.ContainsKey(index.Name))
        {
            // No shard can take the alias without its index.
            Write(new NamedIndex(index with { SkipsInitialScan = false }));
        }
    }

    private void DeleteAlias(CommandRow row, string name)
    {
        const string Unknown = "Alias does not exist";
        FindIndex(row, name, Unknown, FindToDelete);
        Writes[name] = FindToDelete(name) is NamedAlias ? null : throw new SearchException(Unknown);
    }

    private void Drop(CommandRow row, string name, in RequestArguments request)
    {
        bool isCheck = session.IsRouted && IndexDropRequest.IsStep(row, request, IndexDropRequest.CheckOption);
        bool isLastStep = session.IsRouted && IndexDropRequest.IsStep(row, request, IndexDropRequest.DropOption);
        bool deletesDocuments = isCheck || isLastStep || (IndexDropRequest.DeletesDocuments(row, request) ?? throw new SearchException("Unknown argument"));
        IndexDefinition index = FindIndex(row, name, UnknownToDrop, FindToDelete);
        if (deletesDocuments)
        {
            SearchIndexPermissionCheck.Require(session, row, index, KeyPermissions.Write);
        }

        if (isLastStep)
        {
            DropIndexCommands.RequireChecked(index, request);
        }

        if (isCheck)
        {
            Write(new NamedIndex(index with { SkipsInitialScan = false }));
            return;
        }

        foreach (string gone in Names.Where(other => FindToDelete(other) is NamedAlias alias && alias.Index == index.Name).Append(index.Name).ToList())
        {
            Writes[gone] = null;
        }
    }

    /// <summary>See <see cref="RestoreIndexDefinitionsCommand"/>.</summary>
    private void Restore(CommandRow row, in RequestArguments request)
    {
        string policy = Encoding.Latin1.GetString(request[2]).ToUpperInvariant();
        if (policy is not ("FLUSH" or "REPLACE" or "RELEASED"))
        {
            throw new SearchException("ERR syntax error");
        }

        List<byte[][]> requests = IndexDefinitionsPayload.Read(request[1]) ?? throw new SearchException("ERR The payload is not a list of index definitions");
        List<IndexOrAlias> given = [.. IndexDefinitionSet.Of(requests).All];
        List<IndexOrAlias> present = Present;
        if (policy == "RELEASED")
        {
            given = [.. given.Select(one => Catalog.FindReleased(one.Name)).OfType<IndexOrAlias>()];
        }

        foreach (NamedIndex index in given.Concat(present).OfType<NamedIndex>())
        {
            SearchIndexPermissionCheck.Require(session, row, index.Definition, KeyPermissions.Read);
        }

        given.OfType<NamedIndex>().ToList().ForEach(index => RequireRightToExpire(row, index));
        var all = given.Concat(policy == "FLUSH" ? [] : present).DistinctBy(one => one.Name).ToDictionary(one => one.Name, StringComparer.Ordinal);
        all.Values.OfType<NamedAlias>().Where(alias => all.GetValueOrDefault(alias.Index) is not NamedIndex).ToList().ForEach(alias => all.Remove(alias.Name));
        if (all.Values.CountBy(one => one.GetType()).Any(kind => kind.Value > IndexCatalog.CountMax))
        {
            throw new SearchException($"Maximum number of indexes or aliases ({IndexCatalog.CountMax}) reached");
        }

        Names.Where(name => !all.ContainsKey(name) && (policy == "FLUSH" ? FindToDelete(name) : Find(name)) is not null).ToList()
            .ForEach(name => Writes[name] = null);
        given.Where(one => all.ContainsKey(one.Name) && (!Catalog.Decides(one.Name) || !IndexOrAlias.AreSame(Find(one.Name), one))).ToList().ForEach(Write);
    }
}
