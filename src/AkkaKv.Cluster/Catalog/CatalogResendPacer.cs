using Google.Protobuf;

namespace AkkaKv.Cluster.Catalog;

/// <summary>
/// Delays the repetition of a message with a catalog by the time that the last copy may still take to arrive. At a fixed interval, megabytes would queue
/// faster than a slow link sends them, and leases and votes would wait behind them. Time is monotonic milliseconds.
/// </summary>
public sealed class CatalogResendPacer
{
    /// <summary>The rate that one copy is expected to get, while others travel too.</summary>
    private const int BytesPerMs = 500;

    private const int DoublingsMax = 3;

    private long _arrivesAt = long.MinValue;
    private long _version;
    private int _repeats;

    /// <summary>How long a message may take to arrive because of its size.</summary>
    public static long TransferMs(IMessage message) => TransferMs(message.CalculateSize());

    /// <inheritdoc cref="TransferMs(IMessage)"/>
    public static long TransferMs(long bytes) => bytes / BytesPerMs;

    /// <summary>Whether the last copy should have arrived.</summary>
    public bool MaySend(long now) => now >= _arrivesAt;

    /// <summary>Notes a copy that was sent. Each further one of the same version doubles the delay.</summary>
    public void OnSent(IMessage copy, long version, long now)
    {
        _repeats = version == _version ? Math.Min(_repeats + 1, DoublingsMax) : 0;
        (_version, _arrivesAt) = (version, Math.Max(now, _arrivesAt) + (TransferMs(copy) << _repeats));
    }

    /// <summary>Waits for a copy that another process sends.</summary>
    public void WaitUntil(long arrivesAt) => _arrivesAt = Math.Max(_arrivesAt, arrivesAt);
}
