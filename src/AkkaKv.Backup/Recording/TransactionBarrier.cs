namespace AkkaKv.Backup.Recording;

/// <summary>
/// Makes a backup wait until all masters have answered CHECKPOINT SETTLE before it sends any CHECKPOINT MARK. Only then does a restore point have each
/// transaction across shards whole or not at all.
/// </summary>
internal sealed class TransactionBarrier(JobEventLoop loop, int masters)
{
    public const int LengthMaxMs = 1_000;

    private readonly long _startedAt = loop.NowMs;

    public CheckpointBarrier Answers { get; } = new(loop, masters, LengthMaxMs);

    /// <summary>How long masters with such transactions have had to refuse new ones; 0 if none had any.</summary>
    public long BusyMs { get; private set; }

    /// <summary>Counts a master's reply to CHECKPOINT SETTLE.</summary>
    public void Count(long reply)
    {
        BusyMs = reply != 0 || BusyMs > 0 ? Math.Max(1, loop.NowMs - _startedAt) : 0;
        if (reply < 0)
        {
            Answers.End();
        }
        else
        {
            Answers.CountMark();
        }
    }
}
