namespace AkkaKv.Backup.Recording;

/// <summary>
/// Makes a backup wait until all masters have answered CHECKPOINT MARK before it sends CHECKPOINT COMMIT. If every master is still withholding its client
/// replies when the wait ends, all masters were paused at the same instant.
/// </summary>
/// <remarks>A <see cref="TransactionBarrier"/> counts the answers to CHECKPOINT SETTLE in the same way.</remarks>
internal sealed class CheckpointBarrier(JobEventLoop loop, int masters, int lengthMaxMs)
{
    private readonly EventLoopConditionVariable _ended = new(loop);
    private int _unmarked = masters;

    public int LengthMaxMs => lengthMaxMs;

    public bool IsOver { get; private set; }

    /// <summary>Whether all masters answered CHECKPOINT MARK before the backup stopped waiting for them.</summary>
    public bool IsComplete => _unmarked == 0;

    public void CountMark()
    {
        if (!IsOver && --_unmarked == 0)
        {
            End();
        }
    }

    public void End()
    {
        IsOver = true;
        _ended.Notify();
    }

    public async Task WaitAsync(CancellationToken stop)
    {
        if (!IsOver && !await _ended.WaitAsync(lengthMaxMs, stop))
        {
            End();
        }
    }
}
