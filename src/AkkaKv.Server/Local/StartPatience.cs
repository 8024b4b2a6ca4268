namespace AkkaKv.Server.Local;

/// <summary>
/// Decides when a process that is not ready has failed to start. A machine that does too much at once can take minutes for what is otherwise done in a second, so the clock alone says nothing:
/// it has failed when nothing moves any more.
/// </summary>
/// <param name="stillMax">How long nothing may move.</param>
internal sealed class StartPatience(TimeSpan stillMax)
{
    /// <summary>What a start takes at the most. Who has had less has not been late, but kept from working.</summary>
    private static readonly TimeSpan ProcessorTimeNeeded = TimeSpan.FromSeconds(10);

    /// <summary>A process that only waits takes less than that of a second.</summary>
    private const double IdleShare = 0.05;

    private TimeSpan _movedAt;
    private TimeSpan _processorTime;
    private long _progress = -1;

    /// <summary>Whether it has failed. To be asked every now and then.</summary>
    /// <param name="now">The time since the start.</param>
    /// <param name="progress">Grows with every line that any process of the topology logs.</param>
    /// <param name="processorTime">What the process has worked.</param>
    public bool IsOver(TimeSpan now, long progress, TimeSpan processorTime)
    {
        var hasWorked = processorTime < ProcessorTimeNeeded && processorTime - _processorTime > (now - _movedAt) * IdleShare;
        if (progress != _progress || hasWorked)
            (_movedAt, _progress, _processorTime) = (now, progress, processorTime);
        return now - _movedAt > stillMax;
    }
}
