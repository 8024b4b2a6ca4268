using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Search.Indexes.Structures;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// A search index's mapping from terms, numbers and geographic coordinates to documents. It is kept in sync with each document's forward index.
/// </summary>
internal sealed class InvertedIndex(IndexDefinition definition, NativeHeap heap, KeyHasher hasher)
{
    private readonly OrderedTree<NumericIndexEntry>?[] _numbers =
        [.. definition.Fields.Select(
            field => field is { IsNotIndexed: false } and (NumericField or GeoField or GeoShapeField)
            ? new OrderedTree<NumericIndexEntry>(heap) : null)];

    public TermIndex Terms { get; } = new(heap, hasher);

    public long EntryCount => Terms.Postings.Count + _numbers.Sum(tree => tree?.Count ?? 0);

    /// <summary>The sorted tree of a field's numeric values; null for a field with NOINDEX.</summary>
    public OrderedTree<NumericIndexEntry>? NumbersOf(FieldDefinition field) => _numbers[field.Number];

    /// <summary>
    /// Updates the inverted index for a document whose indexed data changed from <c>before</c> to <c>after</c>; <c>default</c> means no data. Removing a
    /// document allocates nothing, and works even if it was only partly indexed.
    /// </summary>
    public void Replace(int document, DocumentForwardIndex before, DocumentForwardIndex after)
    {
        ReplaceTerms(document, before.Occurrences, after.Occurrences);
        for (int field = 0; field < _numbers.Length; field++)
        {
            if (_numbers[field] is not { } tree || before.NumbersOf(field).SequenceEqual(after.NumbersOf(field)))
            {
                continue;
            }

            foreach (double number in before.NumbersOf(field))
            {
                tree.Remove(new NumericIndexEntry(number, document));
            }

            foreach (double number in after.NumbersOf(field))
            {
                tree.Add(new NumericIndexEntry(number, document), new NumericIndexEntry(number, document));
            }
        }
    }

    private void ReplaceTerms(int document, ReadOnlySpan<ulong> before, ReadOnlySpan<ulong> after)
    {
        if (before.SequenceEqual(after))
        {
            return;
        }

        while (!before.IsEmpty || !after.IsEmpty)
        {
            int oldTerm = before.IsEmpty ? int.MaxValue : TermOccurrence.TermOf(before[0]);
            int newTerm = after.IsEmpty ? int.MaxValue : TermOccurrence.TermOf(after[0]);
            if (oldTerm < newTerm)
            {
                Terms.Remove(oldTerm, document);
            }
            else if (newTerm < oldTerm)
            {
                Terms.Add(newTerm, document);
            }

            before = oldTerm <= newTerm ? before[TermOccurrence.OfFirstTerm(before).Length..] : before;
            after = newTerm <= oldTerm ? after[TermOccurrence.OfFirstTerm(after).Length..] : after;
        }
    }
}
