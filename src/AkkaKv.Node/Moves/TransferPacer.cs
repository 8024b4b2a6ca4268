using AkkaKv.Node.DataNode;

namespace AkkaKv.Node.Moves;

/// <summary>Schedules a slot move's steps on the keyspace, leaving time for clients between two chunks of copied keys.</summary>
/// <param name="host">The data node's services for slot moves.</param>
/// <param name="state">The slot move's state at its source.</param>
/// <param name="step">Advances the current slot transfer attempt.</param>
/// <param name="tick">Checks the slot move's timeouts, then advances the current attempt to transfer the slots.</param>
internal sealed class TransferPacer(SlotMoveServices host, SlotExportStateMachine state, Action step, Action tick) : IKeyspaceWorkItem, IThreadPoolWorkItem
{
    /// <summary>
    /// The pause between two pieces of a key copy, about as long as one piece takes. On a small machine, two masters copying at full speed would leave no
    /// processor time for clients.
    /// </summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(1);

    private int _isRequested;
    private long _commandsSeen;
    private long _latestTickRequest;
    private volatile bool _rests;

    /// <summary>Asks the keyspace to run the slot move's next step. Safe from any thread.</summary>
    /// <remarks>
    /// The message to the keyspace is posted from a worker thread. The posting thread may end up running everything in the keyspace's mailbox, which would keep
    /// a socket thread from serving its other clients.
    /// </remarks>
    public void RequestTurn()
    {
        if (Interlocked.Exchange(ref _isRequested, 1) != 0)
        {
            return;
        }

        if (_rests)
        {
            host.Machine.Workers.RunAfter(Rest, Post);
        }
        else
        {
            host.Machine.Workers.Run(this);
        }
    }

    /// <summary>Schedules a check of the slot move for a timeout that ends before the next cron. Replaces the previously scheduled check.</summary>
    /// <remarks>
    /// A check that finds the slot move still waiting schedules the next check. If earlier timers were not cancelled, every write and every periodic tick would
    /// add one more timer that keeps repeating while the move waits.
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
        (_rests, _commandsSeen) = (state.Stage is SlotExportStage.Measuring or SlotExportStage.Copying && commands != _commandsSeen, commands);
        Volatile.Write(ref _isRequested, 0);
        step();
    }

    private void Post() => host.Keyspace.Post(this);
}
