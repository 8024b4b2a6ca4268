namespace AkkaKv.Keyspace;

/// <summary>How many keys of a database are in each group.</summary>
internal sealed class KeyGroupCounts(KeyGrouping grouping)
{
    // Most databases of a store never have a key.
    private int[] _counts = [];

    /// <summary>How the keys are grouped.</summary>
    public KeyGrouping Grouping => grouping;

    /// <summary>The number of keys of a group.</summary>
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
