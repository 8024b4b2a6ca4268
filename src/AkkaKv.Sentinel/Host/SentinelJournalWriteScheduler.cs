using AkkaKv.Platform;

namespace AkkaKv.Sentinel.Host;

/// <summary>Decides when the <see cref="SentinelStateJournal"/> is written: one write at a time, and again a second after a failure.</summary>
/// <param name="journal">The sentinel's state journal to write.</param>
/// <param name="turns">Schedules work to run inside the sentinel actor.</param>
/// <param name="failed">Called with the reason when a write of the sentinel's state fails.</param>
internal sealed class SentinelJournalWriteScheduler(SentinelStateJournal journal, IActorWorkScheduler turns, Action<string> failed)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private bool _isScheduled;

    /// <summary>Schedules a write of the sentinel's state after the messages already in the mailbox, so that their changes share one fsync.</summary>
    public void Schedule()
    {
        if (_isScheduled)
        {
            return;
        }

        _isScheduled = true;
        turns.Post(Write);
    }

    private void Write()
    {
        _isScheduled = journal.IsDirty;
        if (journal.IsDirty)
        {
            journal.BeginWrite(() => turns.Post(OnWriteEnded));
        }
    }

    private void OnWriteEnded()
    {
        if (journal.EndWrite() is not { } problem)
        {
            Write();
            return;
        }

        failed(problem);
        turns.StartTimer(nameof(SentinelJournalWriteScheduler), RetryInterval, Write);
    }
}
