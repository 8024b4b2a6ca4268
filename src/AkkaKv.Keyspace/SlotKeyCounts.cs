namespace AkkaKv.Keyspace;

/// <summary>Counts a database's keys per key group (hash slot).</summary>
internal sealed class SlotKeyCounts(KeySlotGrouping grouping)
{
    // The key count of each hash slot. Allocated when the first key is added, because most databases stay empty.
    private int[] _counts = [];

    /// <summary>The mapping of keys to groups (hash slots).</summary>
    public KeySlotGrouping Grouping { get; set; } = grouping;

    public int this[int group] => _counts.Length == 0 ? 0 : _counts[group];

    /// <summary>Counts an added key.</summary>
    public void Add(ReadOnlySpan<byte> key)
    {
        if (_counts.Length == 0)
        {
            _counts = new int[Grouping.Count];
        }

        _counts[Grouping.GroupOf(key)]++;
    }

    /// <summary>Decrements the key count of the hash slot that a removed key belongs to.</summary>
    public void Remove(ReadOnlySpan<byte> key) => _counts[Grouping.GroupOf(key)]--;
}
