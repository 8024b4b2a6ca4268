namespace AkkaKv.Cluster.Catalog;

/// <summary>
/// Delays the repetition of a catalog by the time that the last copy may still take to arrive. At a fixed interval, megabytes would queue faster than a slow
/// link sends them, and leases and votes would wait behind them. Time is monotonic milliseconds.
/// </summary>
public sealed class CatalogResendPacer
{
    /// <summary>The rate that one copy is expected to get, while every sentinel sends one to every node.</summary>
    public const int BytesPerMs = 500;

    private const int DoublingsMax = 3;

    private long _arrivesAt = long.MinValue;
    private long _version;
    private int _repeats;

    /// <summary>Whether the last copy should have arrived.</summary>
    public bool MaySend(long now) => now >= _arrivesAt;

    /// <summary>Notes a copy that was sent. Each further one of the same version doubles the delay.</summary>
    public void OnSent(EncodedCatalog copy, long now)
    {
        _repeats = copy.Version == _version ? Math.Min(_repeats + 1, DoublingsMax) : 0;
        (_version, _arrivesAt) = (copy.Version, Math.Max(now, _arrivesAt) + ((copy.CalculateSize() / BytesPerMs) << _repeats));
    }
}
