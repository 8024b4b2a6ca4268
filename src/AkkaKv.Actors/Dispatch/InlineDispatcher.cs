using System.Diagnostics;
using Akka.Configuration;
using Akka.Dispatch;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// Runs an actor's mailbox on the thread that told it a message, when the mailbox was idle; otherwise the message is left to
/// the thread that is already running it. So a batch that arrives on a socket thread is executed there, without a thread hop,
/// and never do two threads run the same actor.
/// </summary>
/// <remarks>
/// A mailbox that is scheduled while this thread is already running one (an actor that tells another inline actor, or a mailbox
/// that used up its throughput and registers itself again) is not run nested: it waits in a queue of the thread, so the stack
/// stays flat. After <see cref="BorrowedMax"/> what is left goes to the thread pool, because the borrowed thread has sockets of
/// its own to serve: a connection that always brings the next batch before the last one is done would keep it from them for good.
/// </remarks>
public sealed class InlineDispatcher : MessageDispatcher
{
    /// <summary>So long a borrowed thread goes on with what was not its own message before it passes the rest on.</summary>
    private static readonly TimeSpan BorrowedMax = TimeSpan.FromMilliseconds(1);

    /// <summary>Each dispatcher has its own: a mailbox of remoting must not wait in a thread's queue until the keyspace has ended a long command.</summary>
    private readonly ThreadLocal<Trampoline> _trampoline = new(() => new Trampoline());

    /// <summary>Its actors are always done in a moment, so they may run on threads that are spared otherwise.</summary>
    private readonly bool _neverWaits;

    public InlineDispatcher(MessageDispatcherConfigurator configurator) : base(configurator)
    {
        // After each message it is looked whether the thread may go on.
        Throughput = 1;
        _neverWaits = configurator.Config.GetBoolean("never-waits");
    }

    /// <summary>
    /// The calling thread is never borrowed from now on; what it tells runs on the thread pool. For threads that everybody waits for, such as that of the
    /// scheduler: a batch that another thread brings meanwhile may take its time.
    /// </summary>
    public static void SpareThisThread() => ThreadBorrowing.Forbid();

    /// <inheritdoc/>
    protected override void ExecuteTask(IRunnable run)
    {
        if (!_neverWaits && ThreadBorrowing.IsForbidden)
            ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: false);
        else
            _trampoline.Value!.Run(run);
    }

    /// <inheritdoc/>
    protected override void Shutdown()
    {
        // Owns no threads.
    }

    internal sealed class Trampoline
    {
        private readonly Queue<IRunnable> _waiting = new();
        private bool _running;

        public void Run(IRunnable run)
        {
            if (_running)
            {
                _waiting.Enqueue(run);
                return;
            }
            _running = true;
            try
            {
                run.Run();
                if (_waiting.Count == 0)
                    return;
                var since = Stopwatch.GetTimestamp();
                while (_waiting.TryDequeue(out var next))
                {
                    if (Stopwatch.GetElapsedTime(since) < BorrowedMax)
                        next.Run();
                    else
                        ThreadPool.UnsafeQueueUserWorkItem(next, preferLocal: false);
                }
            }
            finally
            {
                _running = false;
            }
        }
    }
}

/// <summary>Makes the <see cref="InlineDispatcher"/> selectable in HOCON: <c>type = "AkkaKv.Actors.Dispatch.InlineDispatcherConfigurator, AkkaKv.Actors"</c>.</summary>
public sealed class InlineDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly InlineDispatcher _instance;

    /// <summary>Called by the actor system with the dispatcher's own section of the configuration.</summary>
    public InlineDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) => _instance = new InlineDispatcher(this);

    /// <inheritdoc/>
    public override MessageDispatcher Dispatcher() => _instance;
}
