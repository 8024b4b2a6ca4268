using AkkaKv.Cluster;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>Starts and stops a machine's shard copies beyond the first. All methods must be called on the machine's queue.</summary>
/// <remarks>
/// Each copy is a data node with its own life cycle, threads and directory, and the sentinels treat it as any other. It exists while it has a shard, or a
/// sentinel asks for it. A copy that fails stops the machine, as the first one does, so that its service manager sees the failure.
/// </remarks>
/// <param name="context">The machine's dependencies.</param>
/// <param name="process">Has the copies' directories.</param>
/// <param name="create">Creates a copy that has not started yet.</param>
/// <param name="log">Gives the machine's log.</param>
/// <param name="fail">Stops the machine with an error.</param>
internal sealed class ShardCopies(
    NodeContext context, INodeLifeCycleListener process, Func<NodeSettings, INodeLifeCycleListener, RunningNode> create, Func<ILog> log, Action<Exception> fail)
{
    /// <summary>How long a spare outlasts its last request or its shard. All sentinels must have seen that it has left that shard.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<int, Copy> _running = [];
    private readonly LogThrottle _logThrottle = new();
    private volatile RunningNode[] _nodes = [];
    private bool _hasStarted;
    private Action? _stopped;

    /// <summary>The copies that run now. Any thread may read it.</summary>
    public IEnumerable<RunningNode> Nodes => _nodes;

    private ICopyDirectories Directories => process.Copies!;

    /// <summary>Starts the copies that have a shard.</summary>
    public void Start()
    {
        _hasStarted = process.Copies is not null;
        StartAssigned();
    }

    /// <inheritdoc cref="INodeControl.RunCopy"/>
    public void Run(int number)
    {
        if (!_hasStarted || _stopped is not null || number is <= 0 or >= CopyPorts.CopiesMax)
        {
            return;
        }

        if (_running.TryGetValue(number, out var copy))
        {
            KeepForAWhile(copy);
            return;
        }

        try
        {
            StartCopy(number);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or NodeStartException)
        {
            // The copy has no data yet, so the others go on. The sentinels ask again.
            if (_logThrottle.IsDue(problem.Message, context.Machine.Clock.MonotonicMs))
            {
                log().Error("This machine cannot take a copy of a further shard: {0}", problem.Message);
            }
        }
    }

    /// <summary>Stops all copies at once, each after its handover and its last save.</summary>
    public void Stop(Action stopped)
    {
        _stopped = stopped;
        if (_running.Count == 0)
        {
            stopped();
        }

        foreach (var copy in _running.Values)
        {
            copy.Node.Stop();
        }
    }

    private void StartAssigned()
    {
        foreach (var number in _hasStarted && _stopped is null ? Directories.FindAssigned().Except(_running.Keys).ToList() : [])
        {
            StartCopy(number);
        }
    }

    private void StartCopy(int number)
    {
        var copy = new Copy(this, number);
        copy.Node = create(Directories.Open(number), copy);
        _running[number] = copy;
        PublishNodes();
        copy.Node.Start();
    }

    private void PublishNodes() => _nodes = [.. _running.Values.Select(copy => copy.Node)];

    private void KeepForAWhile(Copy copy)
    {
        var request = ++copy.Requests;
        context.Queue.PostAfter(IdleMax, () =>
        {
            if (request == copy.Requests && copy.Node is { Settings.IsSpare: true, State: NodeLifeCycleState.Serving })
            {
                copy.IsIdle = true;
                copy.Node.Stop();
            }
        });
    }

    /// <summary>The copy's own handler of exceptions would ignore one that is meant for the machine.</summary>
    private void PostStopped(Copy copy, NodeStopResult outcome) => context.Queue.Post(() => OnStopped(copy, outcome));

    private void OnStopped(Copy copy, NodeStopResult outcome)
    {
        _running.Remove(copy.Number);
        PublishNodes();
        context.Claims.Set(copy.Number, "");
        if (outcome.Unsaved is not null)
        {
            Directories.OnDataLost();
        }

        if (_stopped is not null)
        {
            OnStoppedWithMachine(copy, outcome);
        }
        else if (outcome.Failure is { } failure)
        {
            fail(failure);
        }
        else if (copy.IsIdle)
        {
            // An assignment may have overtaken the stop.
            StartAssigned();
        }
        else
        {
            // SHUTDOWN is for the process.
            context.Control.Stop();
        }
    }

    private void OnStoppedWithMachine(Copy copy, NodeStopResult outcome)
    {
        if (outcome.Failure is { } failure)
        {
            Directories.OnDataLost();
            log().Error("Copy {0} has not stopped cleanly: {1}", copy.Number, failure.Message);
        }

        if (_running.Count == 0)
        {
            _stopped!();
        }
    }

    /// <remarks>An assignment that arrives during a stop is not stored. That is like a lost message, which the sentinels repeat.</remarks>
    private sealed class Copy(ShardCopies owner, int number) : INodeLifeCycleListener
    {
        public int Number => number;

        public RunningNode Node { get; set; } = null!;

        /// <summary>Counts the reasons to keep a spare, so that only the timer of the last one stops it.</summary>
        public int Requests { get; set; }

        public bool IsIdle { get; set; }

        public void OnStarted() => owner.KeepForAWhile(this);

        public NodeSettings OnReassigned(ShardAssignmentChange change)
        {
            owner.Directories.Assign(number, change);
            return OnDataNodeRestart();
        }

        public NodeSettings OnDataNodeRestart() => owner.Directories.Open(number);

        public void OnStopRefused(string reason) => throw new InvalidOperationException("A copy refused a signal that was not sent.");

        public void OnStopped(NodeStopResult outcome) => owner.PostStopped(this, outcome);
    }
}
