using System.Text;
using AkkaKv.Commands.Catalog;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search;

/// <summary>A server's search indexes, their aliases, and its dictionaries. Changes that are refused throw a <see cref="SearchException"/>.</summary>
public sealed class IndexCatalog : IDisposable
{
    /// <summary>The maximum number of search indexes on a server, and also of aliases and of dictionaries.</summary>
    public const int CountMax = 10_000;

    // The estimated memory of a search index's managed objects and buffers, measured on an index with one TEXT field.
    private const long IndexOverheadBytes = 40 * 1024;

    private const long FirstSliceNanoseconds = 500_000;

    private readonly CommandEngine _engine;
    private readonly SortedDictionary<string, SearchIndexCatalogEntry> _byName = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SearchIndexCatalogEntry> _byAlias = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, NamedDictionary> _dictionaries = new(StringComparer.Ordinal);

    internal IndexCatalog(CommandEngine engine, ulong randomSeed)
    {
        _engine = engine;
        Updates = new SearchIndexUpdater(engine);
        Cursors = new CursorTable(randomSeed);
    }

    /// <summary>All search indexes, sorted by name.</summary>
    public IReadOnlyCollection<SearchIndexCatalogEntry> All => _byName.Values;

    /// <summary>
    /// Whether indexes keep only their definitions and stay empty. Set for an engine that only replays a file, because the engine that adopts the data builds
    /// its own indexes.
    /// </summary>
    public bool KeepsOnlyDefinitions { get; set; }

    /// <summary>The managed memory that search indexes and cursors use outside the store, in bytes.</summary>
    internal long ManagedBytes => (_byName.Count * IndexOverheadBytes) + Cursors.BytesHeld;

    internal SearchIndexUpdater Updates { get; }

    /// <summary>The open cursors of FT.AGGREGATE.</summary>
    internal CursorTable Cursors { get; }

    /// <summary>The names of all indexes, aliases and dictionaries.</summary>
    internal IEnumerable<string> Names => _byName.Keys.Concat(_byAlias.Keys).Concat(_dictionaries.Keys);

    /// <summary>The definitions in the cluster's catalog.</summary>
    internal CatalogIndexes Agreed => _engine.Catalog.Indexes;

    /// <summary>Whether other shards have a part of each index.</summary>
    internal bool IsPartial => _engine.Cluster is { OwnsAll: false };

    internal int AliasCount => _byAlias.Count;

    internal int DictionaryCount => _dictionaries.Count;

    /// <summary>The index with this name or alias, or null.</summary>
    public SearchIndexCatalogEntry? Find(string nameOrAlias) => _byName.GetValueOrDefault(nameOrAlias) ?? _byAlias.GetValueOrDefault(nameOrAlias);

    /// <summary>The requests that define all indexes, aliases and dictionaries. They omit SKIPINITIALSCAN, because the receiver must index every key.</summary>
    public IReadOnlyList<byte[][]> GetDefinitionRequests() =>
    [
        .. _byName.Values.Select(entry => IndexDefinitionWriter.ToArguments(entry.Definition with { SkipsInitialScan = false })),
        .. _byAlias.Select(alias => new[] { "FT.ALIASADD", alias.Key, alias.Value.Definition.Name }.Select(Encoding.Latin1.GetBytes).ToArray()),
        .. _dictionaries.Values.Select(dictionary => dictionary.ToRequest()),
    ];

    /// <summary>
    /// Replaces the indexes with those from <see cref="GetDefinitionRequests"/> of another server or a file. An index whose definition is unchanged is kept.
    /// </summary>
    /// <returns>For each index definition that was skipped, the index's name and the reason.</returns>
    public IReadOnlyList<string> ReplaceDefinitions(IReadOnlyList<byte[][]> requests)
    {
        var problems = new List<string>();
        var kept = new HashSet<SearchIndexCatalogEntry>();
        RemoveAliases(_ => true);
        RemoveDictionaries();
        ILookup<bool, byte[][]> byIsAlias = requests.ToLookup(request => request is [var name, _, _] && Ascii.EqualsIgnoreCase(name, "FT.ALIASADD"u8));
        var missing = new List<IndexDefinition>();
        foreach (byte[][] request in byIsAlias[false])
        {
            Try(request.ElementAtOrDefault(1), () =>
            {
                IndexOrAlias value = IndexOrAlias.Parse(request);
                if (value is NamedDictionary dictionary)
                {
                    SetDictionary(dictionary.Name, dictionary);
                    return;
                }

                IndexDefinition definition = ((NamedIndex)value).Definition with { SkipsInitialScan = false };
                if (Find(definition.Name) is { } present && AreEqual(present.Definition, definition))
                {
                    kept.Add(present);
                }
                else
                {
                    missing.Add(definition);
                }
            });
        }

        _byName.Values.Except(kept).ToList().ForEach(Drop);
        missing.ForEach(definition => Try(Encoding.Latin1.GetBytes(definition.Name), () => Create(definition)));
        foreach (byte[][] request in byIsAlias[true])
        {
            Try(request[1], () => SetAlias(Encoding.Latin1.GetString(request[1]), Encoding.Latin1.GetString(request[2])));
        }

        return problems;

        void Try(byte[]? name, Action change)
        {
            try
            {
                change();
            }
            catch (SearchException e)
            {
                problems.Add($"{Encoding.Latin1.GetString(name ?? [])}: {e.Message}");
            }
        }
    }

    /// <summary>Replaces the search indexes with those of loaded data, outside of any command, and logs any that could not be loaded.</summary>
    /// <returns>What was left out of the indexes and of the snapshot that they came with.</returns>
    public IReadOnlyList<string> Replace(IndexDefinitionSet indexes)
    {
        List<string> losses =
            [.. indexes.SkipErrors, .. ReplaceDefinitions(indexes.Requests).Select(problem => $"A search index is left out: {problem}")];
        foreach (string line in losses.Concat(indexes.Notices))
        {
            _engine.Server.Log(3, line);
        }

        return losses;
    }

    /// <summary>Frees all search indexes.</summary>
    public void Dispose() => DropAll();

    /// <summary>Whether two search index definitions are equal, ignoring SKIPINITIALSCAN.</summary>
    internal static bool AreEqual(IndexDefinition left, IndexDefinition right) =>
        left.Synonyms.Count == right.Synonyms.Count && IndexDefinitionWriter.ToArguments(left with { SkipsInitialScan = false })
            .SequenceEqual(IndexDefinitionWriter.ToArguments(right with { SkipsInitialScan = false }), ByteKeyComparer.Instance);

    /// <summary>What a name stands for; null if nothing. The definition lacks SKIPINITIALSCAN, because its receiver must index every key.</summary>
    internal IndexOrAlias? Read(string name) => _byName.GetValueOrDefault(name)?.Definition is { } index
        ? new NamedIndex(index.SkipsInitialScan ? index with { SkipsInitialScan = false } : index)
        : _byAlias.GetValueOrDefault(name) is { } entry ? new NamedAlias(name, entry.Definition.Name)
        : _dictionaries.GetValueOrDefault(name);

    /// <summary>Gives names their new meanings, and returns the commands that do the same at a replica. An index that is replaced keeps its aliases.</summary>
    /// <param name="writes">The new meanings, with null for a name to delete.</param>
    /// <param name="nowMs">The current time.</param>
    /// <param name="refuse">Gets each name that cannot be defined, with the reason. Without it, that throws.</param>
    internal List<byte[][]> Apply(IReadOnlyDictionary<string, IndexOrAlias?> writes, long nowMs, Action<string, string>? refuse = null)
    {
        List<byte[][]> requests = [];
        List<IndexOrAlias> wanted = [.. writes.Values.OfType<IndexOrAlias>()];
        foreach ((string name, IndexOrAlias? value) in writes.OrderBy(write => _byAlias.ContainsKey(write.Key)))
        {
            if (value is not NamedDictionary && _dictionaries.GetValueOrDefault(name) is { } dictionary)
            {
                SetDictionary(name, null);
                requests.AddRange(NamedDictionary.ChangesBetween(dictionary, null));
            }
            else if (value is not NamedAlias && _byAlias.Remove(name))
            {
                Agreed.OnChanged(name);
                requests.Add(IndexOrAlias.Request("FT.ALIASDEL", name));
            }
            else if (_byName.GetValueOrDefault(name) is { } entry && !IndexOrAlias.AreSame(Read(name), value)
                && (value as NamedIndex)?.ToChanges(entry.Definition) is null)
            {
                wanted.AddRange(_byAlias.Where(alias => alias.Value == entry && !writes.ContainsKey(alias.Key)).Select(alias => Read(alias.Key)!));
                Drop(entry);
                requests.Add(IndexOrAlias.Request("FT.DROPINDEX", name));
            }
        }

        long buildsUntil = _engine.Server.TimestampNanoseconds + FirstSliceNanoseconds;
        foreach (IndexOrAlias value in wanted.OrderBy(value => value is NamedAlias).Where(value => !IndexOrAlias.AreSame(Read(value.Name), value)))
        {
            try
            {
                Define(value, requests);
            }
            catch (SearchException e) when (refuse is not null)
            {
                refuse(value.Name, e.Message);
            }
        }

        // An index over few keys is complete when the client gets its reply.
        while (_engine.Server.TimestampNanoseconds < buildsUntil && wanted.Exists(value => _byName.GetValueOrDefault(value.Name) is { IsBuilt: false })
            && Updates.WorkSome(nowMs))
        {
        }

        return requests;
    }

    internal SearchIndexCatalogEntry Create(IndexDefinition definition)
    {
        if (Find(definition.Name) is not null)
        {
            throw new SearchException("Index already exists");
        }

        if (_byName.Count >= CountMax)
        {
            throw new SearchException($"Maximum number of indexes ({CountMax}) reached");
        }

        var entry = new SearchIndexCatalogEntry(definition, _engine.Store);
        _byName.Add(definition.Name, entry);
        Agreed.OnChanged(definition.Name);
        if (!KeepsOnlyDefinitions)
        {
            Updates.Watch(entry);
        }

        if (!definition.SkipsInitialScan)
        {
            Scan(entry);
        }

        return entry;
    }

    /// <summary>
    /// Rebuilds a search index with the given definition, which must have the same key prefixes and at least the same fields. Queries running on the index are
    /// restarted.
    /// </summary>
    internal void Rebuild(SearchIndexCatalogEntry entry, IndexDefinition definition)
    {
        _engine.Queries.Restart(entry);
        entry.Replace(definition);
        Scan(entry);
    }

    /// <summary>Notifies the search indexes that all keys of a database are about to be exchanged or removed.</summary>
    internal void AllKeysChanged(Database database)
    {
        if (database.Index != 0)
        {
            return;
        }

        foreach (SearchIndexCatalogEntry entry in _byName.Values)
        {
            Rebuild(entry, entry.Definition);
        }
    }

    internal void Drop(SearchIndexCatalogEntry entry)
    {
        _engine.Queries.Restart(entry);
        _byName.Remove(entry.Definition.Name);
        Agreed.OnChanged(entry.Definition.Name);
        RemoveAliases(index => index == entry);
        Cursors.DropOfIndex(entry.Definition.Name);
        Updates.Unwatch(entry);
        entry.Drop();
    }

    /// <summary>Replaces a dictionary, or deletes it.</summary>
    internal void SetDictionary(string name, NamedDictionary? dictionary)
    {
        _dictionaries.Remove(name);
        if (dictionary is not null)
        {
            _dictionaries[name] = dictionary;
        }

        Agreed.OnChanged(name);
    }

    internal void SetSynonyms(SearchIndexCatalogEntry entry, SynonymTable synonyms)
    {
        entry.Index.SetSynonyms(synonyms);
        Agreed.OnChanged(entry.Definition.Name);
    }

    internal void DropAll()
    {
        RemoveDictionaries();
        RemoveAliases(_ => true);
        _byName.Values.ToList().ForEach(Drop);
    }

    /// <summary>Adds an alias, or points it at another index.</summary>
    internal void SetAlias(string alias, string indexName)
    {
        SearchIndexCatalogEntry entry = _byName.GetValueOrDefault(indexName) ?? throw new SearchException("Unknown index name (or name is an alias itself)");
        if (_byName.ContainsKey(alias))
        {
            throw new SearchException("Alias conflicts with an existing index name");
        }

        if (_byAlias.Count >= CountMax && !_byAlias.ContainsKey(alias))
        {
            throw new SearchException($"Maximum number of aliases ({CountMax}) reached");
        }

        _byAlias[alias] = entry;
        Agreed.OnChanged(alias);
    }

    /// <summary>Called several times a second: closes idle cursors and resumes paused background work.</summary>
    internal void Cron(long nowMs)
    {
        if (_byName.Count == 0)
        {
            return;
        }

        Cursors.ExpireIdle(nowMs);
        foreach (SearchIndexCatalogEntry entry in _byName.Values)
        {
            if (!entry.IsBuilt || entry.HasGraph || entry.Index.Documents.HasRetired)
            {
                Updates.Schedule(entry);
            }
        }
    }

    private void Define(IndexOrAlias value, List<byte[][]> requests)
    {
        switch (value)
        {
            case NamedDictionary dictionary:
                requests.AddRange(NamedDictionary.ChangesBetween(_dictionaries.GetValueOrDefault(dictionary.Name), dictionary));
                SetDictionary(dictionary.Name, dictionary);
                break;
            case NamedIndex index when _byName.GetValueOrDefault(index.Name) is { } entry && index.KeepsIndexOf(entry.Definition):
                requests.AddRange(index.ToChanges(entry.Definition)!);
                SetSynonyms(entry, index.Definition.Synonyms);
                break;
            case NamedIndex index when _byName.GetValueOrDefault(index.Name) is { } entry:
                requests.AddRange(index.ToChanges(entry.Definition)!);
                Rebuild(entry, index.Definition);
                Agreed.OnChanged(index.Name);
                break;
            case NamedIndex index:
                Create(index.Definition);
                requests.Add(index.ToRequest());
                break;
            case NamedAlias alias when _byName.ContainsKey(alias.Index):
                byte[][] request = _byAlias.ContainsKey(alias.Name) ? IndexOrAlias.Request("FT.ALIASUPDATE", alias.Name, alias.Index) : alias.ToRequest();
                SetAlias(alias.Name, alias.Index);
                requests.Add(request);
                break;
        }
    }

    private void RemoveDictionaries() => _dictionaries.Keys.ToList().ForEach(name => SetDictionary(name, null));

    private void RemoveAliases(Func<SearchIndexCatalogEntry, bool> ofIndex)
    {
        foreach (string alias in _byAlias.Where(alias => ofIndex(alias.Value)).Select(alias => alias.Key).ToList())
        {
            _byAlias.Remove(alias);
            Agreed.OnChanged(alias);
        }
    }

    private void Scan(SearchIndexCatalogEntry entry)
    {
        if (!KeepsOnlyDefinitions)
        {
            entry.BeginScan();
            Updates.Schedule(entry);
        }
    }
}
