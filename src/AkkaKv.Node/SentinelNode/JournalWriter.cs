namespace AkkaKv.Node.SentinelNode;

/// <summary>Decides when the <see cref="SentinelStateJournal"/> is written: one write at a time, and again a second after a failure.</summary>
/// <param name="journal">The journal.</param>
/// <param name="turns">The sentinel's turns.</param>
/// <param name="failed">Told why a write has failed.</param>
internal sealed class JournalWriter(SentinelStateJournal journal, ITurnScheduler turns, Action<string> failed)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private bool _isScheduled;

    /// <summary>Has the journal written after the messages that are waiting now, so that their changes share one fsync.</summary>
    public void Schedule()
    {
        if (_isScheduled)
            return;
        _isScheduled = true;
        turns.Post(Write);
    }

    private void Write()
    {
        _isScheduled = journal.IsDirty;
        if (journal.IsDirty)
            journal.BeginWrite(() => turns.Post(OnWriteEnded));
    }

    private void OnWriteEnded()
    {
        if (journal.EndWrite() is not { } problem)
        {
            Write();
            return;
        }

        failed(problem);
        turns.StartTimer(nameof(JournalWriter), RetryInterval, Write);
    }
}
