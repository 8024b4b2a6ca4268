using AkkaKv.Backup;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Backups;

/// <summary>Derives the rate and the remaining time from readings of a job's progress.</summary>
internal sealed class ProgressMeter(JobProgress progress, long startedAtMs)
{
    private const long WindowMs = 5_000;

    private readonly Queue<(long AtMs, long DoneBytes)> _readings = new();
    private (string Phase, long AtMs, long DoneBytes) _last = ("", startedAtMs, 0);

    public ProgressSample Read(long nowMs, long unixMs)
    {
        var (phase, done, total) = (progress.Phase, progress.DoneBytes, progress.TotalBytes);
        if (phase != _last.Phase || done < _last.DoneBytes)
        {
            _readings.Clear();
            _last.DoneBytes = 0;
        }

        _readings.Enqueue((_last.AtMs, _last.DoneBytes));
        _last = (phase, nowMs, done);
        while (_readings.Count > 1 && nowMs - _readings.Peek().AtMs > WindowMs)
        {
            _readings.Dequeue();
        }

        var first = _readings.Peek();
        var rate = (done - first.DoneBytes) * 1000 / Math.Max(1, nowMs - first.AtMs);
        return new ProgressSample(
            phase, done, total > 0 ? Math.Max(total, done) : null, rate, rate > 0 && total > done ? (total - done) * 1000 / rate : null,
            progress.CompleteUntilMs is { } untilMs ? Math.Max(0, unixMs - untilMs) : null, progress.IsWaitingForTarget);
    }
}

/// <summary>The progress of a long-running job, such as a backup or restore, at one moment. Unknown values are null.</summary>
internal sealed record ProgressSample(
    string Phase, long DoneBytes, long? TotalBytes, long BytesPerSecond, long? RemainingMs, long? LagMs, bool IsWaitingForTarget)
{
    public override string ToString() => string.Concat(
        IsWaitingForTarget ? "waiting for the target" : Phase,
        DoneBytes > 0
            ? $": {ByteSizeFormatter.Format(DoneBytes)}{(TotalBytes is { } total ? $" of {ByteSizeFormatter.Format(total)}" : "")}, "
                + $"{ByteSizeFormatter.Format(BytesPerSecond)}/s"
            : "",
        RemainingMs is { } leftMs ? $", {leftMs / 60_000}:{leftMs / 1000 % 60:D2} left" : "",
        LagMs is { } lagMs ? $", lag {lagMs / 1000.0:F1} s" : "");
}
