namespace AkkaKv.Server.Local;

/// <summary>
/// Decides when a process that is not ready has failed to start. An overloaded machine can take minutes instead of a second, so a fixed timeout does not work:
/// the start has failed when there is no more progress.
/// </summary>
/// <param name="stillMax">How long a starting process may make no progress before its start counts as failed.</param>
internal sealed class StalledStartupDetector(TimeSpan stillMax)
{
    /// <summary>
    /// The maximum CPU time that a process should need to start. Below this limit, using CPU counts as progress, because a slow start may be due to a busy
    /// machine.
    /// </summary>
    private static readonly TimeSpan ProcessorTimeNeeded = TimeSpan.FromSeconds(10);

    /// <summary>A process counts as idle if it uses less than this fraction of one CPU.</summary>
    private const double IdleShare = 0.05;

    private TimeSpan _lastProgressAt;
    private TimeSpan _processorTime;
    private long _progress = -1;

    /// <summary>Whether a starting process has made no progress for so long that its start counts as failed. Call it periodically.</summary>
    /// <param name="now">The time elapsed since the process was started.</param>
    /// <param name="progress">Grows with every line that any process of the topology logs.</param>
    /// <param name="processorTime">The processor time that the process has used.</param>
    public bool IsStalled(TimeSpan now, long progress, TimeSpan processorTime)
    {
        var hasWorked = processorTime < ProcessorTimeNeeded && processorTime - _processorTime > (now - _lastProgressAt) * IdleShare;
        if (progress != _progress || hasWorked)
        {
            (_lastProgressAt, _progress, _processorTime) = (now, progress, processorTime);
        }

        return now - _lastProgressAt > stillMax;
    }
}
