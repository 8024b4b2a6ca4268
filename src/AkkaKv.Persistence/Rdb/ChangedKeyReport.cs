using AkkaKv.Persistence.Rdb.Indexes;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Collects the keys of an RDB that arrive otherwise than they were saved, and reports them in one line for each kind of change.</summary>
internal sealed class ChangedKeyReport
{
    private readonly KeySample _bitmaps = new();
    private readonly KeySample _noEvict = new();

    public void AddBitmap(ReadOnlySpan<byte> key) => _bitmaps.Add(key);

    public void AddNoEvictMark(ReadOnlySpan<byte> key) => _noEvict.Add(key);

    public void WriteTo(SavedIndexes? report)
    {
        if (_bitmaps.Count > 0)
        {
            report?.AddNotice($"Compressed bitmaps are loaded as strings, which may take more memory: {_bitmaps}");
        }

        if (_noEvict.Count > 0)
        {
            report?.AddLoss($"No-evict marks (BLESS) are left out, so these keys can be evicted like any other: {_noEvict}");
        }
    }

    /// <summary>The first few keys, and the number of all.</summary>
    private sealed class KeySample
    {
        private const int NamedMax = 10;

        private readonly List<string> _named = [];

        public long Count { get; private set; }

        public void Add(ReadOnlySpan<byte> key)
        {
            if (Count++ < NamedMax)
            {
                _named.Add(IncompatibleKey.Quote(key));
            }
        }

        public override string ToString() => string.Join(", ", _named) + (Count > NamedMax ? $" and {Count - NamedMax} more" : "");
    }
}
