using AkkaKv.Node.DataNode;

namespace AkkaKv.Node.Moves;

/// <summary>Gets a move its next turn at the keyspace, and leaves time for clients between the pieces of a copy.</summary>
/// <param name="host">The node.</param>
/// <param name="state">The move's state.</param>
/// <param name="step">Goes on with the present attempt.</param>
/// <param name="tick">Does that too, after it has checked the move's timeouts.</param>
internal sealed class TransferPacer(MoveHost host, ExportState state, Action step, Action tick) : IKeyspaceWork, IThreadPoolWorkItem
{
    /// <summary>About as long as a piece takes. Two masters that copy at full speed leave a small machine no processor for their clients.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(1);

    private int _isRequested;
    private long _commandsSeen;
    private long _latestTickRequest;
    private volatile bool _rests;

    /// <summary>Requests a turn. Safe from any thread.</summary>
    /// <remarks>A worker posts the message: a thread that brings a client's request executes all that is in the mailbox, and would be kept from its other clients.</remarks>
    public void RequestTurn()
    {
        if (Interlocked.Exchange(ref _isRequested, 1) != 0)
            return;
        if (_rests)
            host.Machine.Workers.RunAfter(Rest, Post);
        else
            host.Machine.Workers.Run(this);
    }

    /// <summary>Requests a turn for a timeout that ends before the next cron, in place of the one requested before.</summary>
    /// <remarks>A turn that finds the move still waiting requests the next. If the earlier requests stayed, every write and every cron would add a timer that repeats for as long as the move waits.</remarks>
    public void TickAfter(long delayMs)
    {
        var request = ++_latestTickRequest;
        host.Later(delayMs, () =>
        {
            if (request == _latestTickRequest)
                tick();
        });
    }

    void IThreadPoolWorkItem.Execute() => Post();

    void IKeyspaceWork.Execute(KeyspaceTurn turn)
    {
        var commands = host.Engine.Statistics.CommandsProcessed;
        (_rests, _commandsSeen) = (state.Stage is ExportStage.Measuring or ExportStage.Copying && commands != _commandsSeen, commands);
        Volatile.Write(ref _isRequested, 0);
        step();
    }

    private void Post() => host.Keyspace.Post(this);
}
