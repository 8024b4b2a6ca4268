using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes.Structures;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Indexes;

/// <summary>The table of a search index's documents, addressed by integer ids that start at 0.</summary>
/// <remarks>
/// A document that is removed while queries run is "retired": it keeps its key and id until those queries have ended, and gets the same id if its key is
/// indexed again. Retired documents form a linked list through their table rows, so removal allocates nothing. They are freed in batches; a batch waits for the
/// queries that began before it was closed.
/// </remarks>
public sealed unsafe class DocumentTable
{
    private const int None = -1;

    private readonly InternedNameTable<DocumentTableRow> _rows;

    // The running queries, oldest first.
    private readonly LinkedList<RunningQueryRegistration> _readers = [];
    private long _lastReader;
    private int _openBatch = None;
    private int _closedBatch = None;
    private long _lastReaderOfClosedBatch;
    private uint _lastVersion;

    internal DocumentTable(NativeHeap heap, KeyHasher hasher) => _rows = new InternedNameTable<DocumentTableRow>(heap, hasher);

    /// <summary>The number of indexed documents.</summary>
    public int Count { get; private set; }

    /// <summary>Whether removed documents wait to be freed by <see cref="SearchIndex.MaintainSome"/>.</summary>
    public bool HasRetired => _openBatch != None || _closedBatch != None;

    /// <summary>The sum of the documents' <see cref="DocumentTermStatistics.Length"/>.</summary>
    internal long TotalLength { get; private set; }

    internal bool HasReaders => _readers.Count > 0;

    /// <summary>One more than the highest document id in use.</summary>
    internal int IdEnd => _rows.Ids.End;

    /// <summary>A document's key. A removed document keeps its key until all matchers created before the removal are disposed of.</summary>
    public ReadOnlySpan<byte> KeyOf(int document) => _rows.Ids[document] == null ? default : _rows.NameOf(document);

    /// <summary>Whether a key is indexed.</summary>
    public bool Has(ReadOnlySpan<byte> key) => Find(key) is >= 0 and int document && RecordOf(document).Exists;

    /// <summary>A document's version, which changes whenever its key is refreshed or removed, even if no indexed value changed.</summary>
    public uint VersionOf(int document) => _rows.Ids[document] == null ? 0 : _rows[document].Version;

    /// <summary>
    /// Gets a document's first value for a NUMERIC field, sortable or not. Returns false if the document has no value for it, or the hash field has expired.
    /// </summary>
    public bool TryGetNumber(int document, FieldDefinition field, long nowMs, out double number)
    {
        DocumentForwardIndex record = RecordOf(document);
        ReadOnlySpan<double> numbers = record.NumbersOf(field.Number);
        number = numbers.IsEmpty ? 0 : numbers[0];
        return !numbers.IsEmpty && !record.HasExpired(field.Number, nowMs);
    }

    /// <summary>
    /// Gets a document's first value for a SORTABLE field of type TEXT, TAG or GEO, in lower case unless the field is UNF or CASESENSITIVE. The text is valid
    /// only until the query next yields.
    /// </summary>
    public bool TryGetSortText(int document, FieldDefinition field, long nowMs, out ReadOnlySpan<byte> text)
    {
        DocumentForwardIndex record = RecordOf(document);
        return record.TryGet(field.Number, IndexedFieldDataKind.SortText, out text) && !record.HasExpired(field.Number, nowMs);
    }

    /// <summary>Returns a key's document id, or -1 if it has none. It also finds a removed document whose id is still kept for running queries.</summary>
    internal int Find(ReadOnlySpan<byte> key) => _rows.Find(key);

    /// <summary>Returns the lowest document id in use that is at least <paramref name="document"/>, or -1 if there is none.</summary>
    internal int Next(int document) => _rows.Ids.Next(document);

    internal DocumentForwardIndex RecordOf(int document) => _rows.Ids[document] == null ? default : _rows[document].Record;

    internal DocumentForwardIndex VisibleRecordOf(int document, QueryExecutionContext scope)
    {
        if (_rows.Ids[document] == null)
        {
            return default;
        }

        ref DocumentTableRow row = ref _rows[document];
        bool hasExpired = row.ExpireAtMs != Database.NoExpiry && scope.NowMs > row.ExpireAtMs;
        return hasExpired || scope.Slots?.Invoke(scope.Placement.SlotOf(_rows.NameOf(document))) == false ? default : row.Record;
    }

    /// <summary>Whether a document, which must exist, is a hash with a field that expires. That field need not be in the schema.</summary>
    internal bool HasExpiringFields(int document) => _rows[document].HasExpiringFields;

    /// <summary>
    /// Assigns a document id to a key that does not have one yet. The caller must then call <see cref="Set"/> or <see cref="Remove"/> for that id.
    /// </summary>
    internal int Add(ReadOnlySpan<byte> key) => _rows.Add(key);

    /// <summary>Stores a document's new indexed field data. The caller must free the previous data.</summary>
    internal void Set(int document, DocumentForwardIndex record, long expireAtMs, bool hasExpiringFields)
    {
        ref DocumentTableRow row = ref _rows[document];
        Tally(row.Record, -1);
        Tally(record, 1);
        (row.Record, row.ExpireAtMs, row.HasExpiringFields, row.Version) = (record, expireAtMs, hasExpiringFields, ++_lastVersion);
    }

    /// <summary>Removes a document from the table. The caller must free the document's indexed field data (its <c>DocumentForwardIndex</c>).</summary>
    internal void Remove(int document)
    {
        Set(document, default, Database.NoExpiry, hasExpiringFields: false);
        ref DocumentTableRow row = ref _rows[document];
        if (row.Retirement != DocumentRetirementState.None)
        {
            row.Retirement = DocumentRetirementState.Repeated;
        }
        else if (_readers.Count > 0)
        {
            Retire(document);
        }
        else
        {
            _rows.Remove(document);
        }
    }

    /// <summary>
    /// Registers a running query. Until <see cref="EndReading"/>, all document ids and keys are retained, and written documents are added to
    /// <paramref name="written"/>.
    /// </summary>
    internal LinkedListNode<RunningQueryRegistration> BeginReading(DocumentIdSet written) =>
        _readers.AddLast(new RunningQueryRegistration(++_lastReader, written));

    /// <summary>Tells the running queries that a document is about to be written.</summary>
    internal void NoteWrite(int document)
    {
        for (LinkedListNode<RunningQueryRegistration>? reader = _readers.First; reader is not null; reader = reader.Next)
        {
            reader.Value.Written.Add(document);
        }
    }

    /// <summary>Unregisters a running query. May be called twice, and after the index is freed.</summary>
    internal void EndReading(LinkedListNode<RunningQueryRegistration> reader)
    {
        if (reader.List != null)
        {
            _readers.Remove(reader);
        }
    }

    /// <summary>
    /// Frees up to <paramref name="countMax"/> ids of removed documents that no running query can still refer to. Returns false if there were none.
    /// </summary>
    internal bool FreeRetired(int countMax)
    {
        if (_closedBatch == None)
        {
            (_closedBatch, _openBatch, _lastReaderOfClosedBatch) = (_openBatch, None, _lastReader);
        }

        if (_closedBatch == None || _readers.First?.Value.Number <= _lastReaderOfClosedBatch)
        {
            return false;
        }

        for (int count = 0; count < countMax && _closedBatch != None; count++)
        {
            int document = _closedBatch;
            ref DocumentTableRow row = ref _rows[document];
            _closedBatch = row.NextRetired;
            if (row.Record.Exists)
            {
                row.Retirement = DocumentRetirementState.None;
            }
            else if (row.Retirement == DocumentRetirementState.Repeated)
            {
                Retire(document);
            }
            else
            {
                _rows.Remove(document);
            }
        }

        return true;
    }

    /// <summary>Moves a document's row and record out of sparse pages.</summary>
    internal void Compact(int document, NativeHeap heap)
    {
        _rows.Compact((nint)_rows.Ids[document]);
        _rows[document].Record = _rows[document].Record.Compact(heap);
    }

    internal ulong CompactBuckets(ulong cursor) => _rows.CompactBuckets(cursor);

    internal bool ResizeSome() => _rows.ResizeSome();

    private void Retire(int document)
    {
        ref DocumentTableRow row = ref _rows[document];
        (row.Retirement, row.NextRetired, _openBatch) = (DocumentRetirementState.Waiting, _openBatch, document);
    }

    private void Tally(DocumentForwardIndex record, int sign)
    {
        if (record.Exists)
        {
            Count += sign;
            TotalLength += (long)sign * record.Summary.Length;
        }
    }

    /// <summary>A running query.</summary>
    internal readonly record struct RunningQueryRegistration(long Number, DocumentIdSet Written);

    private enum DocumentRetirementState : byte
    {
        None,

        /// <summary>
        /// The id of a removed document is queued to be freed once the running queries have ended. The document's key may have been indexed again in the
        /// meantime.
        /// </summary>
        Waiting,

        /// <summary>
        /// The document was removed, indexed again and removed a second time while its id was still queued to be freed. Queries that started after the first
        /// removal may therefore still refer to the id.
        /// </summary>
        Repeated,
    }

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private struct DocumentTableRow
    {
        public DocumentForwardIndex Record;
        public long ExpireAtMs;
        public uint Version;
        public int NextRetired;
        public DocumentRetirementState Retirement;
        public bool HasExpiringFields;
    }
}
