namespace AkkaKv.Search.Documents;

/// <summary>
/// The order that breaks all ties. It depends on the keys alone, so masters, replicas and shards agree on it and pages are stable. Shorter keys come first,
/// so that numbered keys are in the order of their numbers.
/// </summary>
internal static class KeyOrder
{
    public static int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        left.Length != right.Length ? left.Length.CompareTo(right.Length) : left.SequenceCompareTo(right);
}
