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
internal sealed class SentinelDispatcher : MessageDispatcher
{
    private readonly ThreadLocal<InlineDispatcher.ThreadMailboxQueue> _trampoline = new(() => new InlineDispatcher.ThreadMailboxQueue());
    private readonly Lock _gate = new();
    private volatile bool _mayWait = true;

    /// <summary>
    /// Creates a dispatcher that runs one message at a time, so that it can choose the thread for each. It also sets a throughput deadline, because without one
    /// Akka runs one more message than the throughput setting allows.
    /// </summary>
    public SentinelDispatcher(MessageDispatcherConfigurator configurator) : base(configurator) => (Throughput, ThroughputDeadlineTime) = (1, 1);

    /// <inheritdoc/>
    public override void Dispatch(ActorCell cell, Envelope envelope)
    {
        if (envelope.Message is not (BroadcastToSentinels or SendToPeerSentinel or MachineHello) && !HeartbeatLinks.Carries(envelope.Message))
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
    protected override void ExecuteTask(IRunnable run)
    {
        if (_mayWait)
        {
            ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: false);
        }
        else
        {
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
