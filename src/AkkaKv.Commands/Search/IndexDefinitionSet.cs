using System.Collections.Immutable;
using System.Text;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search;

/// <summary>An immutable set of index definitions, aliases and dictionaries, as read from a file or updated by a replication stream.</summary>
public sealed class IndexDefinitionSet
{
    private const int SkipErrorsMax = 100;

    private readonly ImmutableSortedDictionary<string, IndexDefinition> _indexes;
    private readonly ImmutableSortedDictionary<string, string> _aliases;
    private readonly ImmutableSortedDictionary<string, NamedDictionary> _dictionaries;

    private IndexDefinitionSet(
        ImmutableSortedDictionary<string, IndexDefinition> indexes,
        ImmutableSortedDictionary<string, string> aliases,
        ImmutableSortedDictionary<string, NamedDictionary> dictionaries,
        ImmutableList<string> losses) => (_indexes, _aliases, _dictionaries, SkipErrors) = (indexes, aliases, dictionaries, losses);

    /// <summary>The set with no search indexes.</summary>
    public static IndexDefinitionSet Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, IndexDefinition>(StringComparer.Ordinal),
            ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal),
            ImmutableSortedDictionary.Create<string, NamedDictionary>(StringComparer.Ordinal), []);

    /// <summary>The number of search indexes in the set.</summary>
    public int Count => _indexes.Count;

    /// <summary>Whether the set has neither indexes nor dictionaries.</summary>
    public bool IsEmpty => _indexes.IsEmpty && _dictionaries.IsEmpty;

    /// <summary>
    /// A message for each index, search command or other part of another server's snapshot that was left out. At most 100 are kept.
    /// </summary>
    public ImmutableList<string> SkipErrors { get; }

    /// <summary>For a set that comes from <see cref="Of"/> or <see cref="Union"/>: the <see cref="SavedIndexes.Notices"/> of its snapshots.</summary>
    public IReadOnlyList<string> Notices { get; private init; } = [];

    /// <summary>
    /// The FT.CREATE and FT.ALIASADD requests that define the set's indexes, as in <see cref="IndexCatalog.GetDefinitionRequests"/>. Equal sets have equal
    /// requests.
    /// </summary>
    public IReadOnlyList<byte[][]> Requests => field ??= ChangesFrom(Empty);

    internal IEnumerable<IndexDefinition> Definitions => _indexes.Values;

    internal IEnumerable<IndexOrAlias> All =>
        Definitions.Select(IndexOrAlias (index) => new NamedIndex(index)).Concat(_aliases.Select(alias => new NamedAlias(alias.Key, alias.Value)))
            .Concat(_dictionaries.Values);

    /// <summary>
    /// Builds the set of search index definitions saved in an RDB file. A definition written by Redis that AkkaKv does not support is skipped and reported in
    /// <see cref="SkipErrors"/>.
    /// </summary>
    /// <exception cref="NotSupportedException">
    /// A search index definition was written by a later AkkaKv release and is not supported by this one. Skipping it would lose an acknowledged write.
    /// </exception>
    public static IndexDefinitionSet Of(SavedIndexes saved)
    {
        IndexDefinitionSet set = saved.Losses.Aggregate(Empty, (all, loss) => all.WithSkipError(loss));
        try
        {
            set = saved.Requests.Select(request => new OwnedRequestArguments(request))
                .Aggregate(set, (all, request) => saved.AreFromRedis ? all.After(request.View) : all.Apply(request.View));
            return saved.Notices.Count == 0 ? set : new(set._indexes, set._aliases, set._dictionaries, set.SkipErrors) { Notices = [.. saved.Notices] };
        }
        catch (SearchException e)
        {
            throw new NotSupportedException($"a search index cannot be loaded by this version: {e.Message}");
        }
    }

    /// <summary>Builds a set of search index definitions from FT.CREATE and FT.ALIASADD requests, like those in <see cref="Requests"/>.</summary>
    /// <exception cref="SearchException">A request that defines an index or alias is rejected.</exception>
    public static IndexDefinitionSet Of(IEnumerable<byte[][]> requests) =>
        requests.Aggregate(Empty, (all, request) => all.Apply(new OwnedRequestArguments(request).View));

    /// <summary>
    /// Returns this set of search indexes with a master's replicated search command applied. An unsupported command is skipped and reported in
    /// <see cref="SkipErrors"/>.
    /// </summary>
    public IndexDefinitionSet After(in RequestArguments command)
    {
        try
        {
            return Apply(command);
        }
        catch (SearchException e)
        {
            return WithSkipError(ReplicatedSearchCommands.DescribeSkippedCommand(command, e.Message));
        }
    }

    /// <summary>Merges two index sets. If both have an index or alias of the same name, this set's is kept.</summary>
    public IndexDefinitionSet Union(IndexDefinitionSet other)
    {
        ImmutableSortedDictionary<string, IndexDefinition> indexes = _indexes.AddRange(other._indexes.Where(index => !Has(index.Key)));
        IEnumerable<KeyValuePair<string, string>> aliases = other._aliases.Where(alias => !Has(alias.Key) && indexes.ContainsKey(alias.Value));
        var dictionaries = _dictionaries.AddRange(other._dictionaries.Where(dictionary => !Has(dictionary.Key)));
        ImmutableList<string> losses = other.SkipErrors.Aggregate(this, (all, loss) => all.WithSkipError(loss)).SkipErrors;
        return new(indexes, _aliases.AddRange(aliases), dictionaries, losses) { Notices = [.. Notices, .. other.Notices] };
    }

    /// <summary>
    /// Returns the commands that turn the search indexes of <paramref name="before"/> into those of this set. Indexes that are equal in both sets are not
    /// rebuilt.
    /// </summary>
    public List<byte[][]> ChangesFrom(IndexDefinitionSet before)
    {
        HashSet<string> kept = [.. Definitions.Where(before.HasEqual).Select(index => index.Name)];
        return
        [
            .. before._aliases.Where(alias => kept.Contains(alias.Value) && !_aliases.Contains(alias))
                .Select(alias => IndexOrAlias.Request("FT.ALIASDEL", alias.Key)),
            .. before._indexes.Keys.Except(kept).Select(name => IndexOrAlias.Request("FT.DROPINDEX", name)),
            .. _indexes.Where(index => !kept.Contains(index.Key)).Select(index => IndexDefinitionWriter.ToArguments(index.Value)),
            .. _aliases.Where(alias => !kept.Contains(alias.Value) || !before._aliases.Contains(alias))
                .Select(alias => IndexOrAlias.Request("FT.ALIASADD", alias.Key, alias.Value)),
            .. _dictionaries.Keys.Union(before._dictionaries.Keys).SelectMany(name =>
                NamedDictionary.ChangesBetween(before._dictionaries.GetValueOrDefault(name), _dictionaries.GetValueOrDefault(name))),
        ];
    }

    /// <summary>
    /// Returns an idempotent FT._RESTORE command that creates these search indexes on a server, without rebuilding those that the server already has.
    /// </summary>
    public OwnedRequestArguments ToCommand(bool keepsOthers) => ToCommand(keepsOthers ? "REPLACE"u8 : "FLUSH"u8);

    /// <summary>Returns an FT._RESTORE command that gives all shards those of these indexes that a flush has released from the catalog.</summary>
    public OwnedRequestArguments ToCommandForReleased() => ToCommand("RELEASED"u8);

    private OwnedRequestArguments ToCommand(ReadOnlySpan<byte> policy) =>
        new("FT._RESTORE"u8.ToArray(), IndexDefinitionsPayload.Create(Requests), policy.ToArray());

    private bool Has(string name) => _indexes.ContainsKey(name) || _aliases.ContainsKey(name) || _dictionaries.ContainsKey(name);

    private bool HasEqual(IndexDefinition index) =>
        _indexes.TryGetValue(index.Name, out IndexDefinition? own) && (ReferenceEquals(own, index) || IndexCatalog.AreEqual(own, index));

    private IndexDefinitionSet Apply(in RequestArguments command)
    {
        string name = command.Count > 1 ? Encoding.Latin1.GetString(command[1]) : "";
        string index = _aliases.GetValueOrDefault(name, name);
        return Encoding.Latin1.GetString(command[0]).TrimStart('_').ToUpperInvariant() switch
        {
            "FT.CREATE" or "FT._CREATEIFNX" when command.Count > 1 => Has(name) ? this : With(IndexDefinitionParser.Parse(command)),
            "FT.ALTER" or "FT._ALTERIFNX" => With(IndexDefinitionParser.Alter(Find(index), command)),
            "FT.DROPINDEX" or "FT._DROPINDEXIFX" or "FT.DROP" or "FT._DROPIFX" =>
                new(_indexes.Remove(index), _aliases.RemoveRange(_aliases.Where(alias => alias.Value == index).Select(alias => alias.Key)), _dictionaries,
                    SkipErrors),
            "FT.ALIASADD" or "FT._ALIASADDIFNX" or "FT.ALIASUPDATE" when command.Count == 3 => WithAlias(name, Encoding.Latin1.GetString(command[2])),
            "FT.ALIASDEL" or "FT._ALIASDELIFX" => new(_indexes, _aliases.Remove(name), _dictionaries, SkipErrors),
            "FT.SYNUPDATE" => With(IndexDefinitionParser.AddSynonyms(Find(index), command)),
            "FT.DICTADD" when command.Count > 2 => WithWords(NamedDictionary.NameOf(name), command, adds: true),
            "FT.DICTDEL" when command.Count > 2 => WithWords(NamedDictionary.NameOf(name), command, adds: false),
            _ => throw new SearchException(ReplicatedSearchCommands.NotServed),
        };
    }

    private IndexDefinition Find(string name) =>
        _indexes.GetValueOrDefault(name) ?? throw new SearchException($"Unknown index name {IncompatibleKey.Quote(Encoding.Latin1.GetBytes(name))}");

    /// <summary>
    /// Adds a search index definition with its SKIPINITIALSCAN option removed, because a server that receives the definition after the keys must still index
    /// those keys.
    /// </summary>
    private IndexDefinitionSet With(IndexDefinition definition) =>
        new(_indexes.SetItem(definition.Name, definition with { SkipsInitialScan = false }), _aliases, _dictionaries, SkipErrors);

    private IndexDefinitionSet WithWords(string name, in RequestArguments command, bool adds)
    {
        NamedDictionary? changed = NamedDictionary.Change(_dictionaries.GetValueOrDefault(name), command, adds);
        return new(_indexes, _aliases, changed is null ? _dictionaries.Remove(name) : _dictionaries.SetItem(name, changed), SkipErrors);
    }

    private IndexDefinitionSet WithAlias(string alias, string index) =>
        _indexes.ContainsKey(alias)
            ? throw new SearchException("Alias conflicts with an existing index name")
            : new(_indexes, _aliases.SetItem(alias, Find(index).Name), _dictionaries, SkipErrors);

    private IndexDefinitionSet WithSkipError(string loss) =>
        SkipErrors.Count >= SkipErrorsMax || SkipErrors.Contains(loss) ? this : new(_indexes, _aliases, _dictionaries, SkipErrors.Add(loss));
}
