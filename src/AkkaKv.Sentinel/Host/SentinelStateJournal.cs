using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Sentinel.State;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// The in-memory copy of the sentinel's state file. Changes are batched and written on another thread, because lease requests of all shards pass through the
/// sentinel's mailbox and must not wait for an fsync. A change is reported as durable only after the write that contains it has returned. Used only inside the
/// sentinel actor.
/// </summary>
internal sealed class SentinelStateJournal(SentinelStateFile file, SentinelConfFile? confFile, SentinelState state, IBackgroundWorkRunner workers, ILog log)
{
    private readonly List<Action> _whenDurable = [];
    private JournalWriteInProgress? _running;

    /// <summary>The sentinel state that sentinel.json holds, or will hold after the next write.</summary>
    public SentinelState State { get; private set; } = state;

    /// <summary>Whether the sentinel's state has changes that are neither saved nor part of a running write to the state file.</summary>
    public bool IsDirty { get; private set; }

    /// <summary>Whether the last write has failed.</summary>
    public bool IsFailing { get; private set; }

    /// <summary>Reads the sentinel's state. If the sentinel was started with a sentinel.conf, that file is kept up to date from now on.</summary>
    /// <exception cref="FormatException">The state file is damaged.</exception>
    public static SentinelStateJournal Open(NodeSettings settings, MachineServices machine, ILog log)
    {
        var file = new SentinelStateFile(machine.Disk, settings.StateDirectory);
        var state = new OutboundPasswordSelector(settings).Refresh(SentinelConfiguration.Identify(settings, file.Read(), machine.Random), log);
        var confFile = settings is { ConfigFile: { Length: > 0 } path, Membership: null }
            ? new SentinelConfFile(machine.Disk, settings, path, machine.Workers, log)
            : null;
        confFile?.ScheduleWrite(state);
        return new SentinelStateJournal(file, confFile, state, machine.Workers, log);
    }

    /// <summary>Replaces the sentinel's state in memory. The optional callback runs once the change has been saved to disk.</summary>
    public void Change(SentinelState next, Action? whenDurable = null)
    {
        State = next;
        IsDirty = true;
        if (whenDurable is not null)
        {
            _whenDurable.Add(whenDurable);
        }
    }

    /// <summary>Starts to write the sentinel's state, unless a write is running.</summary>
    /// <param name="ended">Called on another thread when the write of the state file has finished and <see cref="EndWrite"/> should be called.</param>
    public void BeginWrite(Action ended)
    {
        if (_running is not null)
        {
            return;
        }

        var write = TakeChanges();
        workers.Run(() =>
        {
            Perform(write);
            ended();
        });
    }

    /// <summary>
    /// Waits for the running write of the sentinel's state file, if any, and reports its changes as durable. Returns null on success. On failure it returns the
    /// error text; the changes stay pending, and the sentinel sends no votes.
    /// </summary>
    public string? EndWrite()
    {
        if (_running is not { } write)
        {
            return null;
        }

        workers.WaitUntil(() => write.Outcome.IsKnown, Timeout.InfiniteTimeSpan);
        _running = null;
        if (write.Outcome.Problem is { } problem)
        {
            if (!IsFailing)
            {
                log.Error("Cannot write {0}; votes are withheld until it can be written: {1}", file.FilePath, problem);
            }

            IsFailing = IsDirty = true;
            return problem;
        }

        if (IsFailing)
        {
            log.Warning("{0} can be written again", file.FilePath);
        }

        IsFailing = false;
        var durable = _whenDurable[..write.CallbackCount];
        _whenDurable.RemoveRange(0, write.CallbackCount);
        foreach (var tell in durable)
        {
            tell();
        }

        confFile?.ScheduleWrite(write.State);
        return null;
    }

    /// <summary>
    /// Writes the sentinel's state file and waits until it is durable. Used for operator commands whose reply must say whether saving succeeded.
    /// </summary>
    public string? Write()
    {
        EndWrite();
        Perform(TakeChanges());
        return EndWrite();
    }

    /// <summary>Waits until any write of the sentinel's state file has finished, because the sentinel reads that file when it restarts.</summary>
    public void Close()
    {
        EndWrite();
        confFile?.Write();
    }

    private JournalWriteInProgress TakeChanges()
    {
        IsDirty = false;
        return _running = new JournalWriteInProgress(State, _whenDurable.Count, new JournalWriteResult());
    }

    private void Perform(JournalWriteInProgress write)
    {
        try
        {
            file.Write(write.State);
            write.Outcome.Set(null);
        }
        catch (Exception problem)
        {
            // Catch every exception, because an unhandled one on a worker thread would terminate the process.
            write.Outcome.Set(problem.Message);
        }
    }

    /// <param name="State">The sentinel state being written.</param>
    /// <param name="CallbackCount">
    /// The number of callbacks, waiting for their changes to be saved, that are to run when this write of the sentinel's state file finishes.
    /// </param>
    /// <param name="Outcome">The result of the write, set by the writing thread.</param>
    private sealed record JournalWriteInProgress(SentinelState State, int CallbackCount, JournalWriteResult Outcome);

    private sealed class JournalWriteResult
    {
        private volatile bool _isKnown;

        public bool IsKnown => _isKnown;

        public string? Problem { get; private set; }

        public void Set(string? problem)
        {
            Problem = problem;
            _isKnown = true;
        }
    }
}
