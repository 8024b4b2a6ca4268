using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.SysMsg;

namespace AkkaKv.Simulation.Actors;

/// <summary>Makes Akka run its mailboxes as events of the simulation. With <c>inline = on</c> it replaces the product's inline dispatcher.</summary>
public sealed class SimulatedDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly SimulatedDispatcher _dispatcher;

    public SimulatedDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new SimulatedDispatcher(
            this, ((SimulatedScheduler)prerequisites.Scheduler).Threads, config.GetBoolean("inline"), isKeyspace: !config.GetBoolean("never-waits"));

    public override MessageDispatcher Dispatcher() => _dispatcher;

    private sealed class SimulatedDispatcher : MessageDispatcher
    {
        private const int MessagesPerRun = 4;

        private readonly SimulatedActorThreads _threads;
        private readonly bool _isInline;
        private readonly bool _isKeyspace;

        public SimulatedDispatcher(MessageDispatcherConfigurator configurator, SimulatedActorThreads threads, bool isInline, bool isKeyspace)
            : base(configurator)
        {
            (_threads, _isInline, _isKeyspace) = (threads, isInline, isKeyspace);
            Throughput = MessagesPerRun;
        }

        /// <summary>
        /// Dispatches actor termination messages in the order of actor names, to keep the simulation deterministic. Akka itself stops children and notifies
        /// watchers in hash code order, which differs from process to process.
        /// </summary>
        public override void SystemDispatch(ActorCell cell, SystemMessage message)
        {
            if (message is Terminate or DeathWatchNotification)
            {
                _threads.RunInOrderOfNames(cell.Self.Path.ToStringWithoutAddress(), () => base.SystemDispatch(cell, message));
            }
            else
            {
                base.SystemDispatch(cell, message);
            }
        }

        protected override void ExecuteTask(IRunnable run)
        {
            if (_isInline)
            {
                _threads.Borrow(run, _isKeyspace);
            }
            else
            {
                _threads.Schedule(run);
            }
        }

        protected override void Shutdown()
        {
            // This dispatcher has no threads to shut down.
        }
    }
}
