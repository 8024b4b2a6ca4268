namespace AkkaKv.DataNode.Moves;

/// <summary>
/// Tells a distant target of a slot move from one that is behind, by timing one command after another. Many commands are always on their way to a distant
/// target, but waiting for them takes no longer than waiting for one.
/// </summary>
internal sealed class MoveLinkDelay
{
    /// <summary>A longer delay always counts as a backlog, because clients wait that long during the handover.</summary>
    private const long RoundTripMaxMs = 500;

    private const int SteadyCountMin = 2;

    private (long Number, long SentAtMs)? _timed;
    private long _lastMs;
    private int _steadyCount;

    /// <summary>Whether the last <see cref="Answered"/> has found the delay steady. That of a backlog grows or shrinks.</summary>
    public bool IsOnlyDistance { get; private set; }

    /// <summary>Records that the command with this number has just been sent.</summary>
    public void Sent(long number, long nowMs) => _timed ??= (number, nowMs);

    /// <summary>Records how many commands have been answered.</summary>
    public void Answered(long count, long nowMs)
    {
        IsOnlyDistance = false;
        if (_timed is { } timed && count >= timed.Number)
        {
            var tookMs = nowMs - timed.SentAtMs;
            _steadyCount = Math.Abs(tookMs - _lastMs) <= 1 + (tookMs / 8) ? _steadyCount + 1 : 0;
            (_timed, _lastMs) = (null, tookMs);
            IsOnlyDistance = _steadyCount >= SteadyCountMin && tookMs <= RoundTripMaxMs;
        }
    }
}
