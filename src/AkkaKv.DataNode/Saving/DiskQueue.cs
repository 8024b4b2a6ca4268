using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>Runs an actor's file operations on another thread, in the order in which they were added, and reports each result to that actor.</summary>
/// <remarks>
/// The order keeps a node's files consistent with each other: no snapshot replaces a file before an earlier change of quorum.json is written.
/// </remarks>
/// <param name="machine">Provides the thread.</param>
/// <param name="post">Runs an action inside the actor, as a separate message.</param>
internal sealed class DiskQueue(MachineServices machine, Action<Action> post)
{
    private const int LengthMax = 1_000;

    private readonly ConcurrentQueue<(Action Work, Action<Exception?>? Done)> _operations = new();
    private readonly Lock _running = new();
    private readonly Lock _gate = new();
    private IBackgroundJobThread? _worker;
    private bool _isClosed;
    private long _added;
    private long _completed;

    /// <summary>Creates the queue of a keyspace actor.</summary>
    public DiskQueue(MachineServices machine, IMailbox keyspace)
        : this(machine, action => keyspace.Post(new OperationEnded(action)))
    {
    }

    /// <summary>The name of the queue's thread.</summary>
    public string ThreadName { get; init; } = "file-writer";

    /// <summary>Whether commands that would add an operation must be refused.</summary>
    public bool IsFull => _operations.Count >= LengthMax;

    /// <summary>How many operations have ended.</summary>
    public long Completed => Volatile.Read(ref _completed);

    /// <summary>Whether an operation is waiting or running.</summary>
    public bool IsBusy => Volatile.Read(ref _added) > Completed;

    /// <summary>Adds an operation. Safe from any thread.</summary>
    /// <param name="work">Uses the disk.</param>
    /// <param name="done">Called inside the actor, with the disk's error or null.</param>
    /// <returns>False if the queue is closed.</returns>
    public bool Add(Action work, Action<Exception?>? done = null)
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                _added++;
                _operations.Enqueue((work, done));
                (_worker ??= machine.Workers.StartWorker(ThreadName, Step)).Wake();
            }

            return !_isClosed;
        }
    }

    /// <summary>Calls back inside the actor when the operations that were added so far have ended.</summary>
    public void Then(Action next) => Add(static () => { }, _ => next());

    /// <summary>
    /// Blocks until all operations have ended; their results still arrive as messages. The keyspace may use the disk itself for the rest of its message.
    /// </summary>
    public void Drain()
    {
        KeyspaceDisk.AllowBlocking(machine.Disk);
        for (var hasRun = true; hasRun;)
        {
            using var wait = KeyspaceDisk.BeginWait(machine.Disk);
            hasRun = RunNext();
        }
    }

    /// <summary>Ends the thread after the operations that were added so far. No more results are reported.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            _worker?.Wake();
        }
    }

    private WorkerNextStep Step()
    {
        var wasClosed = Volatile.Read(ref _isClosed);
        return RunNext() ? WorkerNextStep.Now : wasClosed ? WorkerNextStep.Never : WorkerNextStep.WhenWoken;
    }

    private bool RunNext()
    {
        using var held = _running.EnterScope();
        if (!_operations.TryDequeue(out var operation))
        {
            return false;
        }

        Exception? error = null;
        try
        {
            operation.Work();
        }
        catch (Exception e)
        {
            error = e;
        }

        Interlocked.Increment(ref _completed);
        if (operation.Done is { } done && !Volatile.Read(ref _isClosed))
        {
            post(() => done(error));
        }

        // A bug must not end the process, which would lose its data. The actor reports it.
        if (error is not (null or IOException or UnauthorizedAccessException))
        {
            post(() => ExceptionDispatchInfo.Throw(error));
        }

        return true;
    }

    private sealed class OperationEnded(Action action) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => action();
    }
}
