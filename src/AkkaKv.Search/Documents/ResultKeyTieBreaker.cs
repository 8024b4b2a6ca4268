namespace AkkaKv.Search.Documents;

/// <summary>
/// Orders search results that tie in every other respect by their keys, so that masters, replicas and shards agree and paging is stable. Shorter keys come
/// first, so that numbered keys are in numeric order.
/// </summary>
internal static class ResultKeyTieBreaker
{
    public static int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        left.Length != right.Length ? left.Length.CompareTo(right.Length) : left.SequenceCompareTo(right);
}
