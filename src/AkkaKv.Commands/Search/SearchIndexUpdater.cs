using System.Text;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Search;

/// <summary>Keeps the search indexes up to date: reindexes changed keys in the indexes that cover them, and runs the indexes' background work.</summary>
internal sealed class SearchIndexUpdater(CommandEngine engine) : IKeyObserver
{
    private readonly Dictionary<byte[], List<SearchIndexCatalogEntry>> _byPrefix = new(ByteKeyComparer.Instance);

    // The number of index key prefixes of each length. A changed key costs one lookup per length, however many indexes there are.
    private readonly SortedList<int, int> _prefixLengths = [];
    private readonly KeyNameQueue _changed = new();
    private readonly Queue<SearchIndexCatalogEntry> _indexesWithWork = new();
    private JsonRegion _region;
    private JsonRegion _regionOfLast;
    private bool _hasChanges;

    /// <summary>Whether any search index must be notified of key changes.</summary>
    public bool IsWatching { get; private set; }

    public void Watch(SearchIndexCatalogEntry entry)
    {
        foreach (byte[] prefix in PrefixesOf(entry))
        {
            _byPrefix.TryAdd(prefix, []);
            _byPrefix[prefix].Add(entry);
            _prefixLengths[prefix.Length] = _prefixLengths.GetValueOrDefault(prefix.Length) + 1;
        }

        IsWatching = true;
        engine.Observers.Refresh();
    }

    public void Unwatch(SearchIndexCatalogEntry entry)
    {
        foreach (byte[] prefix in PrefixesOf(entry))
        {
            if (!_byPrefix.TryGetValue(prefix, out List<SearchIndexCatalogEntry>? entries) || !entries.Remove(entry))
            {
                continue;
            }

            if (entries.Count == 0)
            {
                _byPrefix.Remove(prefix);
            }

            if (--_prefixLengths[prefix.Length] == 0)
            {
                _prefixLengths.Remove(prefix.Length);
            }
        }

        IsWatching = _byPrefix.Count > 0;
        engine.Observers.Refresh();
    }

    /// <inheritdoc/>
    public void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        if (database.Index == 0)
        {
            KeyMayHaveChanged(key);
        }
    }

    /// <inheritdoc/>
    public void AllKeysChanged(Database database) => engine.Indexes.AllKeysChanged(database);

    /// <summary>Queues a key of database 0 for reindexing. A handler may call this before it has finished the value, so the key is read later.</summary>
    public void KeyMayHaveChanged(ReadOnlySpan<byte> key)
    {
        _changed.Add(key);
        _regionOfLast = _region;
        _hasChanges = true;
        engine.Observers.RequestCatchUp();
    }

    /// <summary>Declares that the change which is reported before the result is disposed concerns only the matches of a JSON path.</summary>
    public RegionScope Within(JsonPath path)
    {
        _region = IsWatching ? JsonRegion.Of(path) : default;
        return new RegionScope(this);
    }

    /// <summary>Updates the search indexes for the keys that have changed. Must not be called while a command is in the middle of modifying a value.</summary>
    public void CatchUp(long nowMs)
    {
        if (!_hasChanges)
        {
            return;
        }

        var byPrefix = _byPrefix.GetAlternateLookup<ReadOnlySpan<byte>>();
        for (; !_changed.IsEmpty; _changed.RemoveFirst())
        {
            ReadOnlySpan<byte> key = _changed.First;

            // The value of an earlier entry may have changed again, in any part.
            JsonRegion region = _changed.HasOnlyOne ? _regionOfLast : default;
            for (int i = 0; i < _prefixLengths.Count && _prefixLengths.GetKeyAtIndex(i) <= key.Length; i++)
            {
                if (byPrefix.TryGetValue(key[.._prefixLengths.GetKeyAtIndex(i)], out List<SearchIndexCatalogEntry>? entries))
                {
                    foreach (SearchIndexCatalogEntry entry in entries)
                    {
                        Refresh(entry, key, region, nowMs);
                    }
                }
            }
        }

        _hasChanges = false;
    }

    /// <summary>Queues a search index for background work, unless it is already queued.</summary>
    public void Schedule(SearchIndexCatalogEntry entry)
    {
        if (!entry.IsQueued)
        {
            entry.IsQueued = true;
            _indexesWithWork.Enqueue(entry);
        }

        // Only an index's initial build and the linking of new vectors into its graph must keep pace with requests. Other index work can wait for the periodic
        // timer.
        if (!entry.IsBuilt || entry.HasGraph)
        {
            engine.BackgroundWork.Wake();
        }
    }

    /// <summary>Does a small amount of background work for the next search index that has some. Returns false if no index has any.</summary>
    public bool WorkSome(long nowMs)
    {
        if (!_indexesWithWork.TryDequeue(out SearchIndexCatalogEntry? entry))
        {
            return false;
        }

        entry.IsQueued = !entry.IsDropped && TryWork(entry, nowMs);
        if (entry.IsQueued)
        {
            _indexesWithWork.Enqueue(entry);
        }

        return true;
    }

    private static IEnumerable<byte[]> PrefixesOf(SearchIndexCatalogEntry entry) => entry.Definition.Prefixes.Distinct().Select(Encoding.Latin1.GetBytes);

    /// <summary>
    /// Does a small amount of a search index's background work, and returns whether more remains. If memory runs out, the work pauses until the periodic timer
    /// schedules it again.
    /// </summary>
    private static bool TryWork(SearchIndexCatalogEntry entry, long nowMs)
    {
        try
        {
            if (entry.IsBuilt)
            {
                return entry.Index.MaintainSome();
            }

            entry.BuildSome(nowMs);
            return true;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>Reindexes a changed key. The write has already happened, and must be answered and propagated even if indexing fails.</summary>
    private void Refresh(SearchIndexCatalogEntry entry, ReadOnlySpan<byte> key, JsonRegion changed, long nowMs)
    {
        try
        {
            bool wasDocument = entry.IdleMs is not null && entry.Index.Documents.Has(key);
            entry.Index.Refresh(key, nowMs, changed);
            if (wasDocument || (entry.IdleMs is not null && entry.Index.Documents.Has(key)))
            {
                entry.NoteUse();
            }
        }
        catch (OutOfMemoryException)
        {
            // Indexing the key ran out of memory, so rescan all keys. Queries wait for the scan, so none of them misses that key.
            entry.BeginScan();
        }
        catch (Exception e)
        {
            engine.Server.Log(
                3, $"Updating the search index '{entry.Definition.Name}' failed inside the server, so the index is built again. Please report this: {e}");
            engine.Indexes.Rebuild(entry, entry.Definition);
        }

        Schedule(entry);
    }

    /// <summary>See <see cref="Within"/>.</summary>
    internal readonly ref struct RegionScope(SearchIndexUpdater updater)
    {
        public void Dispose() => updater._region = default;
    }
}
