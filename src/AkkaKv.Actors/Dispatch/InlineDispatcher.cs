using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using AkkaKv.Network.Io;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// Runs an idle mailbox on the thread that sends it a message; a busy mailbox is left to the thread that is already running it. So a batch that arrives on a
/// socket thread is executed there, without a thread hop, and two threads never run the same actor at once.
/// </summary>
/// <remarks>
/// If a thread schedules a mailbox while it is already running one (an actor sends to another inline actor, or a mailbox has used up its throughput), the new
/// mailbox waits in a per-thread queue, so the stack does not grow. After <see cref="InlineRunTimeMax"/>, the queued mailboxes go to the thread pool. Otherwise
/// one connection that keeps delivering request batches would starve the thread's other sockets.
/// </remarks>
public sealed class InlineDispatcher : MessageDispatcher
{
    /// <summary>How long a sender's thread keeps running other actors' messages before it hands the rest to the thread pool.</summary>
    private static readonly TimeSpan InlineRunTimeMax = TimeSpan.FromMilliseconds(1);

    /// <summary>Each dispatcher has its own per-thread queue of mailboxes: a remoting mailbox must not wait behind a long keyspace command.</summary>
    private readonly ThreadLocal<ThreadMailboxQueue> _trampoline = new(() => new ThreadMailboxQueue());

    /// <summary>
    /// Whether this dispatcher's actors always finish quickly. If so, they run inline on the sender's thread even if that thread forbids inline execution of
    /// other actors.
    /// </summary>
    private readonly bool _neverWaits;

    /// <summary>Set if the process also has a router and a sentinel, whose threads a slow command must not stall.</summary>
    private readonly DedicatedThreads? _dedicated;

    public InlineDispatcher(MessageDispatcherConfigurator configurator) : base(configurator)
    {
        // Run one message at a time, so that the dispatcher can check after each whether it has used the sender's thread for too long.
        Throughput = 1;
        _neverWaits = configurator.Config.GetBoolean("never-waits");
        _dedicated = configurator.Config.GetBoolean("spares-sender") ? new DedicatedThreads() : null;
    }

    /// <summary>
    /// Prevents actors from running inline on the calling thread, so that the messages it sends are handled on the thread pool. Use it for threads that must
    /// stay responsive, such as the scheduler's: a thread that runs an actor inline may also end up executing a slow request batch that another thread sent to
    /// that actor.
    /// </summary>
    public static void ExcludeThisThread() => InlineActorPolicy.Forbid();

    /// <inheritdoc/>
    protected override void ExecuteTask(IRunnable run)
    {
        if (_dedicated is not null && !EpollLoop.IsKeyspaceThread)
        {
            _dedicated.Post(run);
        }
        else if (!_neverWaits && InlineActorPolicy.IsForbidden)
        {
            ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: false);
        }
        else
        {
            _trampoline.Value!.Run(run, _dedicated);
        }
    }

    /// <inheritdoc/>
    protected override void Shutdown()
    {
        // Dedicated threads end by themselves.
    }

    internal sealed class ThreadMailboxQueue
    {
        private readonly Queue<IRunnable> _waiting = new();
        private bool _running;

        public void Run(IRunnable run, DedicatedThreads? dedicated = null)
        {
            if (_running)
            {
                _waiting.Enqueue(run);
                return;
            }

            // A guardian passes a new actor its first messages under a lock for which all other senders wait. After ten seconds Akka drops their messages.
            if (ActorCell.GetCurrentSelfOrNoSender() is { Path.Depth: 1 })
            {
                ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: false);
                return;
            }

            _running = true;
            try
            {
                run.Run();
                if (_waiting.Count == 0)
                {
                    return;
                }

                var since = Stopwatch.GetTimestamp();
                while (_waiting.TryDequeue(out var next))
                {
                    if (Stopwatch.GetElapsedTime(since) < InlineRunTimeMax)
                    {
                        next.Run();
                    }
                    else if (dedicated is not null)
                    {
                        dedicated.Post(next);
                    }
                    else
                    {
                        ThreadPool.UnsafeQueueUserWorkItem(next, preferLocal: false);
                    }
                }
            }
            finally
            {
                _running = false;
            }
        }
    }
}

/// <summary>
/// Makes the <see cref="InlineDispatcher"/> selectable in HOCON: <c>type = "AkkaKv.Actors.Dispatch.InlineDispatcherConfigurator, AkkaKv.Actors"</c>.
/// </summary>
public sealed class InlineDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly InlineDispatcher _instance;

    /// <summary>Creates the configurator. Akka calls this constructor with the dispatcher's section of the HOCON configuration.</summary>
    public InlineDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) => _instance = new InlineDispatcher(this);

    /// <inheritdoc/>
    public override MessageDispatcher Dispatcher() => _instance;
}
