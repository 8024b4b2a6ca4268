namespace AkkaKv.Replication;

/// <summary>
/// How far a master's stream may be ahead of its majority: by about as much as the majority confirms in a second, so that replies do not time out, and by
/// much less than the limits at which a replica is disconnected.
/// </summary>
/// <remarks>The window is at most a quarter of the replicas' hard output buffer limit, and three quarters of the soft one.</remarks>
public sealed class UnconfirmedWindow
{
    private const long BytesMin = 8 << 20;
    private const long BytesMax = 64 << 20;
    private const long PeriodMs = 1_000;

    private long _endOffset;
    private (long Offset, long AtMs) _period;
    private long _tickedAtMs;
    private long _lastPeriodBytes;

    /// <summary>The offset that a majority has.</summary>
    public long ConfirmedOffset { get; private set; }

    /// <summary>How long writes have waited without any confirmation, as of the last <see cref="Tick"/>.</summary>
    public long SilentMs { get; private set; }

    /// <summary>Records the end of the stream and the majority's offset, which is negative while it is not known.</summary>
    public void Update(long endOffset, long confirmedOffset)
    {
        var confirmed = Math.Min(endOffset, Math.Max(ConfirmedOffset, confirmedOffset));
        SilentMs = confirmed == ConfirmedOffset && confirmed < endOffset ? SilentMs : 0;
        (_endOffset, ConfirmedOffset) = (endOffset, confirmed);
    }

    /// <summary>Measures the majority's progress; call several times a second, with monotonic milliseconds.</summary>
    public void Tick(long nowMs)
    {
        if (nowMs - _period.AtMs >= PeriodMs)
        {
            (_lastPeriodBytes, _period) = (ConfirmedOffset - _period.Offset, (ConfirmedOffset, nowMs));
        }

        // A late tick means that the master itself was busy or frozen, and could not have seen a confirmation.
        SilentMs += ConfirmedOffset < _endOffset ? Math.Min(nowMs - _tickedAtMs, PeriodMs) : 0;
        _tickedAtMs = nowMs;
    }

    /// <summary>The bytes that may still be appended; zero or less if writers must wait.</summary>
    public long CountRoom(ReplicaSettings limits)
    {
        var size = Math.Clamp(Math.Max(_lastPeriodBytes, ConfirmedOffset - _period.Offset), BytesMin, BytesMax);
        size = limits.LagHardMax > 0 ? Math.Min(size, limits.LagHardMax / 4) : size;
        size = limits.LagSoftMax > 0 ? Math.Min(size, limits.LagSoftMax / 4 * 3) : size;
        return Math.Max(size, 1) - (_endOffset - ConfirmedOffset);
    }
}
