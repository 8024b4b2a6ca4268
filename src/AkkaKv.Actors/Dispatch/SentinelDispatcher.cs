using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.SysMsg;
using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster.Machines;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// The Akka dispatcher for the sentinel actor and the node actor of a sentinel. Heartbeats only need forwarding, so they are handled on the sender's thread.
/// Any other message may block on the disk, DNS or a process start, so the actor runs on the thread pool whenever its mailbox may contain such a message.
/// </summary>
internal sealed class SentinelDispatcher(MessageDispatcherConfigurator configurator) : MessageDispatcher(configurator)
{
    /// <summary>
    /// The most messages in one turn on the thread pool. Each turn waits behind all other work of the pool, so with short turns a sentinel on a busy machine
    /// would fall ever further behind its heartbeats.
    /// </summary>
    private const int PoolTurnLength = 1000;

    private readonly ThreadLocal<InlineDispatcher.ThreadMailboxQueue> _trampoline = new(() => new InlineDispatcher.ThreadMailboxQueue());
    private readonly Lock _gate = new();
    private volatile bool _mayWait = true;

    /// <inheritdoc/>
    public override void Dispatch(ActorCell cell, Envelope envelope)
    {
        if (envelope.Message is not (BroadcastToSentinels or SendToPeerSentinel or MachineHello) && !Heartbeats.Include(envelope.Message))
        {
            lock (_gate)
            {
                _mayWait = true;
                base.Dispatch(cell, envelope);
            }
            return;
        }

        if (_mayWait)
        {
            lock (_gate)
            {
                _mayWait = cell.HasMessages;
            }
        }
        base.Dispatch(cell, envelope);
    }

    /// <inheritdoc/>
    public override void SystemDispatch(ActorCell cell, SystemMessage message)
    {
        lock (_gate)
        {
            _mayWait = true;
            base.SystemDispatch(cell, message);
        }
    }

    /// <inheritdoc/>
    /// <remarks>The dispatcher has one mailbox, which is not running now. So the limits that are set here hold for exactly this turn.</remarks>
    protected override void ExecuteTask(IRunnable run)
    {
        if (_mayWait)
        {
            (Throughput, ThroughputDeadlineTime) = (PoolTurnLength, null);
            ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: false);
        }
        else
        {
            // The sender's thread runs one message, because the next may block. Without a deadline, Akka runs one more than the throughput allows.
            (Throughput, ThroughputDeadlineTime) = (1, 1);
            _trampoline.Value!.Run(run);
        }
    }

    /// <inheritdoc/>
    protected override void Shutdown()
    {
        // The dispatcher owns no threads, so there is nothing to shut down.
    }
}

/// <summary>Makes the <see cref="SentinelDispatcher"/> selectable in HOCON. Each actor gets its own.</summary>
public sealed class SentinelDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites) : MessageDispatcherConfigurator(config, prerequisites)
{
    /// <inheritdoc/>
    public override MessageDispatcher Dispatcher() => new SentinelDispatcher(this);
}
