namespace AkkaKv.Server.Local;

/// <summary>
/// Decides when a process that is not ready has failed to start. An overloaded machine can take minutes instead of a second, so a fixed timeout does not work:
/// the start has failed when there is no more progress.
/// </summary>
/// <param name="stillMax">The longest time without progress.</param>
internal sealed class StalledStartupDetector(TimeSpan stillMax)
{
    /// <summary>
    /// The most CPU time that a process needs to start. One that has used less may just be starved of CPU; beyond this limit, using CPU no longer counts as
    /// progress.
    /// </summary>
    private static readonly TimeSpan ProcessorTimeNeeded = TimeSpan.FromSeconds(10);

    /// <summary>An idle process uses less than this share of a processor.</summary>
    private const double IdleShare = 0.05;

    private TimeSpan _movedAt;
    private TimeSpan _processorTime;
    private long _progress = -1;

    /// <summary>Whether a starting process has made no progress for so long that its start counts as failed. Call it periodically.</summary>
    /// <param name="now">The time since the start.</param>
    /// <param name="progress">Grows with every line that any process of the topology logs.</param>
    /// <param name="processorTime">The processor time that the process has used.</param>
    public bool IsOver(TimeSpan now, long progress, TimeSpan processorTime)
    {
        var hasWorked = processorTime < ProcessorTimeNeeded && processorTime - _processorTime > (now - _movedAt) * IdleShare;
        if (progress != _progress || hasWorked)
        {
            (_movedAt, _progress, _processorTime) = (now, progress, processorTime);
        }

        return now - _movedAt > stillMax;
    }
}
