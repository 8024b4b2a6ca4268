using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search;

/// <summary>A search index's entry in the catalog: the index itself, and the background scan that adds the keys that existed before it was created.</summary>
/// <remarks>Keys that change during the scan are indexed by <see cref="SearchIndexUpdater"/>, so the index is complete when the scan ends.</remarks>
public sealed class SearchIndexCatalogEntry
{
    private const int BucketsPerStep = 16;

    private readonly KeyValueStore _store;
    private readonly KeyNameQueue _found = new();
    private ulong _cursor;
    private bool _isScanning;
    private long _scannedKeys;

    internal SearchIndexCatalogEntry(IndexDefinition definition, KeyValueStore store)
    {
        _store = store;
        Index = new SearchIndex(definition, store);
        HasGraph = NeedsGraph(definition);
    }

    /// <summary>The search index itself. FT.ALTER, SWAPDB and loading other data replace it with a new instance.</summary>
    public SearchIndex Index { get; private set; }

    /// <summary>The index's definition.</summary>
    public IndexDefinition Definition => Index.Definition;

    /// <summary>Whether the search index has finished its initial scan and contains all existing keys that match it.</summary>
    public bool IsBuilt => !_isScanning && _found.IsEmpty;

    /// <summary>The approximate fraction of the index's initial key scan that is done, from 0 to 1; exactly 1 only at the end.</summary>
    public double BuildProgress => IsBuilt ? 1 : Math.Min(0.99, (double)_scannedKeys / Math.Max(1, _store[0].Count));

    /// <summary>Whether the search index has vector fields whose HNSW graph is built in the background.</summary>
    internal bool HasGraph { get; private set; }

    /// <summary>The number of queries that have run on the index.</summary>
    internal long Queries { get; set; }

    /// <summary>For how long a temporary index has been unused; null if it was used since <see cref="TemporaryIndexes"/> last looked.</summary>
    internal long? IdleMs { get; set; }

    /// <summary>Whether the index is queued for background work.</summary>
    internal bool IsQueued { get; set; }

    /// <summary>Whether the index has been dropped from the catalog.</summary>
    internal bool IsDropped { get; private set; }

    /// <summary>Restarts the timer of a temporary index.</summary>
    internal void NoteUse() => IdleMs = null;

    /// <summary>Starts the scan that adds all existing keys to the index. The database is not read yet, so its contents may still be replaced.</summary>
    internal void BeginScan()
    {
        _found.Clear();
        (_cursor, _scannedKeys, _isScanning) = (0, 0, true);
    }

    /// <summary>Replaces the index with an empty index of the given definition.</summary>
    internal void Replace(IndexDefinition definition)
    {
        var empty = new SearchIndex(definition, _store);
        Index.Dispose();
        Index = empty;
        HasGraph = NeedsGraph(definition);
    }

    internal void Drop()
    {
        IsDropped = true;
        Index.Dispose();
    }

    /// <summary>Runs one step of the index build: indexes one key, or scans for the next few keys.</summary>
    /// <exception cref="OutOfMemoryException">Memory ran out while a key was being indexed; the next call retries that key.</exception>
    internal void BuildSome(long nowMs)
    {
        if (!_found.IsEmpty)
        {
            Index.Refresh(_found.First, nowMs);
            _found.RemoveFirst();
            return;
        }

        SearchIndexCatalogEntry self = this;
        for (int i = 0; i < BucketsPerStep && _isScanning; i++)
        {
            _cursor = _store[0].Scan(_cursor, ref self, static (ref SearchIndexCatalogEntry it, KeyValueEntry entry) => it.Found(entry));
            _isScanning = _cursor != 0;
        }
    }

    /// <summary>Lists the keys of the documents, first finishing the build if necessary. It does not yield, because a drop is atomic.</summary>
    internal List<byte[]> ListKeys(QueryExecutionContext scope)
    {
        while (!IsBuilt)
        {
            BuildSome(scope.NowMs);
        }

        var keys = new List<byte[]>();
        using var matcher = new QueryMatcher(Index, new Query(new MatchAllQueryNode(), Nearest: null), scope, Scorer.None);
        foreach (WorkYieldPoint _ in matcher.Run(Add))
        {
        }

        return keys;

        bool Add(ScoredDocumentMatch match)
        {
            keys.Add(Index.Documents.KeyOf(match.Document).ToArray());
            return true;
        }
    }

    private static bool NeedsGraph(IndexDefinition definition) => definition.Fields.Any(field => field is VectorField { Algorithm: VectorAlgorithm.Hnsw });

    private void Found(KeyValueEntry entry)
    {
        _scannedKeys++;
        if (Index.Covers(entry.Key))
        {
            _found.Add(entry.Key);
        }
    }
}
