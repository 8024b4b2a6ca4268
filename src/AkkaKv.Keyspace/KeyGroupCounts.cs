namespace AkkaKv.Keyspace;

/// <summary>Counts a database's keys per key group (hash slot).</summary>
internal sealed class KeyGroupCounts(KeySlotGrouping grouping)
{
    // Allocated with the first key, because most databases of a store never have one.
    private int[] _counts = [];

    /// <summary>How the keys are grouped.</summary>
    public KeySlotGrouping Grouping => grouping;

    public int this[int group] => _counts.Length == 0 ? 0 : _counts[group];

    /// <summary>Counts an added key.</summary>
    public void Add(ReadOnlySpan<byte> key)
    {
        if (_counts.Length == 0)
        {
            _counts = new int[grouping.Count];
        }

        _counts[grouping.GroupOf(key)]++;
    }

    /// <summary>Counts a removed key.</summary>
    public void Remove(ReadOnlySpan<byte> key) => _counts[grouping.GroupOf(key)]--;
}
