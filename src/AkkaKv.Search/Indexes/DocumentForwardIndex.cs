using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Search.Indexes;

/// <summary>The kinds of data, other than terms, that the search index stores for each field of a document, in storage order.</summary>
internal enum IndexedFieldDataKind
{
    /// <summary>The expiry time of the indexed hash field.</summary>
    Expiry,

    /// <summary>The field's numeric values as doubles, in document order.</summary>
    Numbers,

    /// <summary>The text by which documents are sorted on a SORTABLE field, or the shape of a GEOSHAPE field.</summary>
    SortText,
}

/// <summary>
/// Where one item of field data, such as a field's numbers or sort text, ends in a document's forward index. Each item starts where the previous item ends.
/// </summary>
internal readonly record struct FieldDataEndOffset(int Key, int End)
{
    public static int KeyOf(int field, IndexedFieldDataKind part) => (field * 3) + (int)part;
}

/// <summary>Summary figures of all terms in an indexed document.</summary>
/// <param name="Hash">A keyed hash of the document's text and tag values, used to detect whether they have changed.</param>
/// <param name="Length">The document's word count, each word counted with its field's weight.</param>
/// <param name="FrequencyMax">The weighted count of the document's most frequent word or stem.</param>
internal readonly record struct DocumentTermStatistics(ulong Hash, int Length, int FrequencyMax);

/// <summary>
/// The forward index of one document: all its indexed data, in one immutable block. It tells which postings to remove after the key has changed, and a query
/// needs nothing else to test the document.
/// </summary>
/// <remarks>
/// A document's index record is laid out as: header, sorted term occurrences, the end offset of each item of field data, and the field data. The <c>default</c>
/// value is an empty record.
/// </remarks>
internal readonly unsafe struct DocumentForwardIndex
{
    private readonly DocumentRecordHeader* _head;

    private DocumentForwardIndex(DocumentRecordHeader* head) => _head = head;

    public bool Exists => _head != null;

    public DocumentTermStatistics Summary => _head->Summary;

    public float Score => _head->Score;

    public bool HasExpiringFields => _head->HasExpiringFields;

    public ReadOnlySpan<ulong> Occurrences => Exists ? new(_head + 1, _head->OccurrenceCount) : default;

    public ReadOnlySpan<FieldDataEndOffset> Parts => Exists ? new((ulong*)(_head + 1) + _head->OccurrenceCount, _head->PartCount) : default;

    public long Bytes => Exists ? NativeHeap.CostOf((byte*)_head, _head->SizeClass) : 0;

    private ReadOnlySpan<byte> Data => new((ulong*)(_head + 1) + _head->OccurrenceCount + _head->PartCount, Parts is [.., var last] ? last.End : 0);

    public static DocumentForwardIndex Create(NativeHeap heap, IndexedFieldValueBuffer values, ReadOnlySpan<ulong> occurrences, DocumentTermStatistics summary)
    {
        long size = sizeof(DocumentRecordHeader) + (((long)occurrences.Length + values.Parts.Length) * sizeof(ulong)) + values.Data.Length;

        // Round the size up to a multiple of 8, because the allocator aligns only allocations of such sizes.
        var head = (DocumentRecordHeader*)heap.Allocate((size + 7) & ~7, out byte sizeClass);
        *head = new DocumentRecordHeader(summary, values.Score, occurrences.Length, (ushort)values.Parts.Length, sizeClass, values.HasExpiringFields);
        var next = (ulong*)(head + 1);
        occurrences.CopyTo(new Span<ulong>(next, occurrences.Length));
        next += occurrences.Length;
        values.Parts.CopyTo(new Span<FieldDataEndOffset>(next, values.Parts.Length));
        values.Data.CopyTo(new Span<byte>(next + values.Parts.Length, values.Data.Length));
        return new DocumentForwardIndex(head);
    }

    /// <summary>Moves the record out of a sparse page.</summary>
    public DocumentForwardIndex Compact(NativeHeap heap) => Exists ? new((DocumentRecordHeader*)heap.Compact(_head, _head->SizeClass)) : this;

    public void Free(NativeHeap heap)
    {
        if (Exists)
        {
            heap.Free((byte*)_head, _head->SizeClass);
        }
    }

    /// <summary>Whether the document's indexed score and per-field data equal those in <paramref name="values"/>.</summary>
    public bool HasPartsOf(IndexedFieldValueBuffer values) => Score == values.Score && Parts.SequenceEqual(values.Parts) && Data.SequenceEqual(values.Data);

    public bool TryGet(int field, IndexedFieldDataKind part, out ReadOnlySpan<byte> data)
    {
        ReadOnlySpan<FieldDataEndOffset> parts = Parts;
        int key = FieldDataEndOffset.KeyOf(field, part);
        for (int low = 0, high = parts.Length; low < high;)
        {
            int middle = (low + high) >> 1;
            if (parts[middle].Key == key)
            {
                data = Data[(middle == 0 ? 0 : parts[middle - 1].End)..parts[middle].End];
                return true;
            }

            (low, high) = parts[middle].Key < key ? (middle + 1, high) : (low, middle);
        }

        data = default;
        return false;
    }

    /// <summary>Returns one kind of data, such as the numbers or the sort text, that the index stores for a document's field; empty if there is none.</summary>
    public ReadOnlySpan<byte> Get(int field, IndexedFieldDataKind part) => TryGet(field, part, out ReadOnlySpan<byte> data) ? data : default;

    public ReadOnlySpan<double> NumbersOf(int field) => MemoryMarshal.Cast<byte, double>(Get(field, IndexedFieldDataKind.Numbers));

    public long ExpiryOf(int field) =>
        HasExpiringFields && TryGet(field, IndexedFieldDataKind.Expiry, out ReadOnlySpan<byte> data) ? MemoryMarshal.Read<long>(data) : Database.NoExpiry;

    public bool HasExpired(int field, long nowMs) => ExpiryOf(field) is not Database.NoExpiry and long expireAtMs && nowMs > expireAtMs;

    private readonly record struct DocumentRecordHeader(
        DocumentTermStatistics Summary, float Score, int OccurrenceCount, ushort PartCount, byte SizeClass, bool HasExpiringFields);
}
