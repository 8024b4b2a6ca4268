namespace AkkaKv.DataNode.Moves;

/// <summary>Schedules a slot move's work on the keyspace thread, and leaves time for client requests between chunks of copied keys.</summary>
/// <param name="host">The data node's services for slot moves.</param>
/// <param name="state">The slot move's state at its source.</param>
/// <param name="step">Advances the current slot transfer attempt.</param>
/// <param name="tick">Checks the slot move's timeouts, then advances the current attempt to transfer the slots.</param>
internal sealed class TransferPacer(SlotMoveServices host, SlotExportStateMachine state, Action step, Action tick) : IKeyspaceWorkItem, IThreadPoolWorkItem
{
    /// <summary>
    /// The pause between two chunks of keys that a slot move copies, about as long as one chunk takes. Without it, two masters copying at full speed would
    /// leave a small machine no CPU time for clients.
    /// </summary>
    private static readonly TimeSpan PauseDuration = TimeSpan.FromMilliseconds(1);

    private int _isRequested;
    private long _commandsSeen;
    private long _latestTickRequest;
    private long _requestedAtNanoseconds;
    private volatile bool _shouldPause;

    /// <summary>How long the running step may take. A pause earns time as a wait for the keyspace does, because a timer may be milliseconds late.</summary>
    public long EarnedNanoseconds { get; private set; }

    /// <summary>Asks the keyspace to run the slot move's next step. Safe from any thread.</summary>
    /// <remarks>
    /// The request is posted to the keyspace actor from a worker thread, because the thread that posts a message may end up processing the actor's whole
    /// mailbox. A socket thread that did so could not serve its other clients meanwhile.
    /// </remarks>
    public void RequestTurn()
    {
        if (Interlocked.Exchange(ref _isRequested, 1) != 0)
        {
            return;
        }

        _requestedAtNanoseconds = host.Machine.Clock.Nanoseconds;
        if (_shouldPause)
        {
            host.Machine.Workers.RunAfter(PauseDuration, Post);
        }
        else
        {
            host.Machine.Workers.Run(this);
        }
    }

    /// <summary>
    /// Schedules a timeout check of the slot move, for a timeout that expires before the next periodic tick. It replaces any previously scheduled check.
    /// </summary>
    /// <remarks>
    /// While a slot move is waiting, each timeout check schedules the next one. If earlier timers were not cancelled, every write and every periodic tick would
    /// start another such chain of timers.
    /// </remarks>
    public void TickAfter(long delayMs)
    {
        var request = ++_latestTickRequest;
        host.Later(delayMs, () =>
        {
            if (request == _latestTickRequest)
            {
                tick();
            }
        });
    }

    void IThreadPoolWorkItem.Execute() => Post();

    void IKeyspaceWorkItem.Execute(KeyspaceWorkContext turn)
    {
        var commands = host.Engine.Statistics.CommandsProcessed;
        (_shouldPause, _commandsSeen) = (state.Stage is SlotExportStage.Measuring or SlotExportStage.Copying && commands != _commandsSeen, commands);
        Volatile.Write(ref _isRequested, 0);
        EarnedNanoseconds = turn.EarnedNanoseconds;
        step();
        EarnedNanoseconds = 0;
    }

    private void Post() => host.Reserved.Post(this, _requestedAtNanoseconds);
}
