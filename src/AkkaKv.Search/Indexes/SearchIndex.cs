using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Vectors;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// A search index over the keys in database 0 that its definition covers. All of its data that can grow is in one native heap, which is freed as a whole.
/// </summary>
public sealed class SearchIndex : IDisposable
{
    // How many ids of removed documents each write to the search index frees. Such ids stay reserved until the running queries end. A write removes at most one
    // document, so freeing two ids keeps up without background work.
    private const int RetiredFreedPerWrite = 2;
    private const int RetiredFreedPerStep = 256;

    private readonly KeyValueStore _store;
    private readonly KeyHasher _hasher;
    private readonly byte[][] _prefixes;
    private readonly DocumentFilter? _filter;
    private readonly IndexedFieldReader _reader;
    private readonly TermCollector _collector;
    private readonly VectorIndex[] _vectors;
    private readonly IndexingFailures?[] _failures;
    private readonly CompactionCursor _compaction = new();
    private IndexingFailures? _lastFailure;
    private long _invertedBytes;
    private long _vectorBytes;
    private int _nextGraph;

    /// <summary>Creates an empty search index.</summary>
    /// <exception cref="SearchException">The index's FILTER expression is invalid.</exception>
    public SearchIndex(IndexDefinition definition, KeyValueStore store)
    {
        Definition = definition;
        _store = store;
        _hasher = new KeyHasher(store.HashSeed);
        _prefixes = [.. definition.Prefixes.Select(Encoding.Latin1.GetBytes)];
        _filter = DocumentFilter.Of(definition);
        _reader = IndexedFieldReader.Of(definition);
        _failures = new IndexingFailures?[definition.Fields.Count];
        TextFields = new TextFieldLookup(definition);
        Heap = store.CreateDerivedHeap();
        try
        {
            Documents = new DocumentTable(Heap, _hasher);
            Inverted = new InvertedIndex(definition, Heap, _hasher);
            _vectors = [.. definition.Fields.OfType<VectorField>().Select(field => new VectorIndex(field, Heap))];
        }
        catch (OutOfMemoryException)
        {
            Dispose();
            throw;
        }

        _collector = new TermCollector(definition, TextFields, Inverted.Terms);
    }

    /// <summary>The index's definition.</summary>
    public IndexDefinition Definition { get; private set; }

    /// <summary>The database that holds the indexed keys, which is always database 0.</summary>
    public Database Database => _store[0];

    /// <summary>The table of the documents (keys) in this search index.</summary>
    public DocumentTable Documents { get; }

    /// <summary>The memory that the index takes.</summary>
    public long UsedBytes => Heap.UsedBytes;

    /// <inheritdoc cref="TermIndex.InternedBytes"/>
    public long VocabularyBytes => Inverted.Terms.InternedBytes;

    /// <summary>The index's current counts and sizes.</summary>
    public IndexStatistics Statistics
    {
        get
        {
            FieldIndexingFailures[] failures = [.. _failures.Select(ofField => ofField?.Statistics ?? default)];
            return new IndexStatistics
            {
                Documents = Documents.Count,
                DocumentIdMax = Documents.IdEnd,
                Terms = Inverted.Terms.WordCount,
                Records = Inverted.EntryCount + _vectors.Sum(vectors => (long)vectors.VectorCount),
                TotalBytes = Heap.UsedBytes,
                InvertedBytes = Math.Max(_invertedBytes, 0),
                DocumentBytes = Math.Max(Heap.UsedBytes - _invertedBytes - _vectorBytes, 0),
                VectorBytes = Math.Max(_vectorBytes, 0),
                Failures = failures.Sum(ofField => ofField.Count),
                LastError = _lastFailure?.Statistics.LastError,
                LastErrorKey = _lastFailure?.Statistics.LastErrorKey,
                Fields = failures,
            };
        }
    }

    internal NativeHeap Heap { get; }

    internal InvertedIndex Inverted { get; }

    internal TextFieldLookup TextFields { get; }

    /// <summary>Replaces the synonyms, on which nothing in the index depends.</summary>
    public void SetSynonyms(SynonymTable synonyms) => Definition = Definition with { Synonyms = synonyms };

    /// <summary>Whether a key starts with one of the index's prefixes.</summary>
    public bool Covers(ReadOnlySpan<byte> key)
    {
        foreach (byte[] prefix in _prefixes)
        {
            if (key.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Brings the search index up to date with a key's current value, by adding, updating or removing its document. Neither the key nor its last-access time is
    /// changed. If only a part of a JSON document has <paramref name="changed"/>, less of it is read.
    /// </summary>
    /// <exception cref="OutOfMemoryException">
    /// Memory ran out. The key is then not indexed and can be refreshed again; the rest of the index is intact.
    /// </exception>
    public void Refresh(ReadOnlySpan<byte> key, long nowMs, JsonRegion changed = default)
    {
        Documents.FreeRetired(RetiredFreedPerWrite);
        int document = Documents.Find(key);
        try
        {
            KeyValueEntry entry = Database.Find(key);
            bool isIndexed = document >= 0 && Documents.RecordOf(document).Exists;
            _reader.Changed = isIndexed ? changed : default;
            if (isIndexed && entry.Exists && _filter is null && !_reader.MayScoreHaveChanged && !_reader.MayAnyHaveChanged<FieldDefinition>())
            {
                Documents.NoteWrite(document);
            }
            else if (TryRead(entry, nowMs))
            {
                document = document < 0 ? Documents.Add(key) : document;
                Documents.NoteWrite(document);
                Update(document, entry);
            }
            else if (Documents.RecordOf(document).Exists)
            {
                Remove(document);
            }
        }
        catch (OutOfMemoryException) when (document >= 0)
        {
            Remove(document);
            throw;
        }
        finally
        {
            _reader.Checker.Reset();
            _collector.Reset();
        }
    }

    /// <summary>Does about 100 microseconds of index maintenance. Returns false if there was nothing to do.</summary>
    public bool MaintainSome()
    {
        if (Documents.FreeRetired(RetiredFreedPerStep))
        {
            return true;
        }

        long usedBytes = Heap.UsedBytes;
        bool hasWorked = Inverted.Terms.MaintainSome();
        _invertedBytes += Heap.UsedBytes - usedBytes;
        hasWorked |= Documents.ResizeSome();
        usedBytes = Heap.UsedBytes;
        for (int i = 0; i < _vectors.Length; i++)
        {
            _nextGraph = (_nextGraph + 1) % _vectors.Length;
            if (_vectors[_nextGraph].LinkSome())
            {
                _vectorBytes += Heap.UsedBytes - usedBytes;
                return true;
            }
        }

        return hasWorked;
    }

    /// <summary>Moves a few of the index's blocks out of sparse pages. Returns true when a pass is complete, or must wait for running queries.</summary>
    public bool CompactSome()
    {
        const int firstFieldPart = 5;
        if (Documents.HasReaders)
        {
            return true;
        }

        ulong position = _compaction.Position;
        _compaction.Advance(_compaction.Part switch
        {
            0 => CompactDocument((int)position),
            1 => Documents.CompactBuckets(position),
            2 => Inverted.Terms.CompactBuckets(position),
            3 => Inverted.Terms.CompactTerms(position),
            4 => Inverted.Terms.Postings.CompactLeaf(position),
            int part => Inverted.NumbersOf(Definition.Fields[part - firstFieldPart])?.CompactLeaf(position) ?? 0,
        });
        if (_compaction.Part < firstFieldPart + Definition.Fields.Count)
        {
            return false;
        }

        _compaction.Reset();
        Heap.BeginMoving();
        return true;
    }

    /// <summary>Frees the index, on another thread if the store has one for that.</summary>
    public void Dispose() => _store.FreeDerivedHeap(Heap);

    internal VectorIndex VectorsOf(VectorField field) => _vectors.First(vectors => vectors.Field.Number == field.Number);

    /// <summary>
    /// Whether an indexed hash should no longer match queries because fields have expired but are not removed yet. That is the case if, without those fields,
    /// the hash is empty or fails the index's FILTER.
    /// </summary>
    internal bool IsHiddenByFieldExpiry(int document, long nowMs)
    {
        KeyValueEntry entry = Database.Find(Documents.KeyOf(document));
        return NextFieldExpiryOf(entry) is not Database.NoExpiry and long expireAtMs && nowMs > expireAtMs
            && (Database.ReadHash(entry, nowMs).Count == 0 || _filter?.Accepts(Database, entry, nowMs) == false);
    }

    private ulong CompactDocument(int from)
    {
        int document = Documents.Next(from);
        if (document < 0)
        {
            return 0;
        }

        Documents.Compact(document, Heap);
        foreach (VectorIndex vectors in _vectors)
        {
            vectors.Compact(document);
        }

        return (ulong)document + 1;
    }

    private long NextFieldExpiryOf(KeyValueEntry entry) =>
        entry.Exists && entry.Type == DataType.Hash ? Database.ReadHash(entry).NextFieldExpiryMs : Database.NoExpiry;

    private bool TryRead(KeyValueEntry entry, long nowMs)
    {
        if (!entry.Exists || entry.Type != _reader.KeyType || !Covers(entry.Key) || _filter?.Accepts(Database, entry, nowMs) == false)
        {
            return false;
        }

        if (_reader.Read(Database, entry, nowMs) is not { } failed)
        {
            return true;
        }

        _lastFailure = _failures[failed.Number] ??= new IndexingFailures();
        _lastFailure.Note(entry.Key, _reader.Checker.Reason);
        return false;
    }

    private void Update(int document, KeyValueEntry entry)
    {
        bool hasExpiringFields = NextFieldExpiryOf(entry) != Database.NoExpiry;
        IndexedFieldValueBuffer values = _reader.Checker.Values;
        DocumentForwardIndex before = Documents.RecordOf(document);
        ulong hash = _hasher.Hash(values.Texts) + (ulong)values.Language;
        bool hasSameTerms = before.Exists && before.Summary.Hash == hash;
        if (hasSameTerms && before.HasPartsOf(values))
        {
            Documents.Set(document, before, entry.ExpireAtMs, hasExpiringFields);
        }
        else
        {
            Documents.Set(document, Reindex(document, before, hasSameTerms, hash), entry.ExpireAtMs, hasExpiringFields);
            before.Free(Heap);
        }

        SetVectors(document, values);
    }

    /// <summary>
    /// Builds a document's new forward index and updates the inverted index to match. If memory runs out, the inverted index is left with only some of the
    /// document's former entries.
    /// </summary>
    private DocumentForwardIndex Reindex(int document, DocumentForwardIndex before, bool hasSameTerms, ulong hash)
    {
        IndexedFieldValueBuffer values = _reader.Checker.Values;
        DocumentForwardIndex after = default;
        long usedBytes = Heap.UsedBytes;
        try
        {
            DocumentTermStatistics summary = hasSameTerms
                ? before.Summary
                : _collector.Collect(values.Texts, values.Language, hash, withSameWords: _reader.MayAnyHaveChanged<TextField>() ? default : before);
            after = DocumentForwardIndex.Create(Heap, values, hasSameTerms ? before.Occurrences : _collector.Occurrences, summary);
            Inverted.Replace(document, before, after);
            _invertedBytes += Heap.UsedBytes - usedBytes - after.Bytes;
            return after;
        }
        catch (OutOfMemoryException)
        {
            foreach (ulong occurrence in _collector.Occurrences)
            {
                Inverted.Terms.Remove(TermOccurrence.TermOf(occurrence), document);
            }

            Inverted.Replace(document, after, default);
            after.Free(Heap);
            _invertedBytes += Heap.UsedBytes - usedBytes;
            throw;
        }
    }

    private void Remove(int document)
    {
        DocumentForwardIndex record = Documents.RecordOf(document);
        long usedBytes = Heap.UsedBytes;
        Inverted.Replace(document, record, default);
        _invertedBytes += Heap.UsedBytes - usedBytes;
        SetVectors(document, null);
        Documents.Remove(document);
        record.Free(Heap);
    }

    private void SetVectors(int document, IndexedFieldValueBuffer? values)
    {
        foreach (VectorIndex vectors in _vectors)
        {
            if (values is not null && !_reader.MayHaveChanged(vectors.Field))
            {
                continue;
            }

            long usedBytes = Heap.UsedBytes;
            ReadOnlySpan<byte> vector = values is null ? default : values.VectorsOf(vectors.Field);
            if (vector.IsEmpty)
            {
                vectors.Remove(document);
            }
            else
            {
                vectors.Set(document, vector);
            }

            _vectorBytes += Heap.UsedBytes - usedBytes;
        }
    }
}
