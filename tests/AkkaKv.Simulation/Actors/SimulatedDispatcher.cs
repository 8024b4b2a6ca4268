using Akka.Configuration;
using Akka.Dispatch;

namespace AkkaKv.Simulation.Actors;

/// <summary>Makes Akka run its mailboxes as events of the simulation. With <c>inline = on</c> it stands for the product's inline dispatcher.</summary>
public sealed class SimulatedDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly SimulatedDispatcher _dispatcher;

    public SimulatedDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new SimulatedDispatcher(this, ((SimulatedScheduler)prerequisites.Scheduler).Threads, config.GetBoolean("inline"));

    public override MessageDispatcher Dispatcher() => _dispatcher;

    private sealed class SimulatedDispatcher : MessageDispatcher
    {
        private const int MessagesPerRun = 4;

        private readonly ActorThreads _threads;
        private readonly bool _isInline;

        public SimulatedDispatcher(MessageDispatcherConfigurator configurator, ActorThreads threads, bool isInline)
            : base(configurator)
        {
            (_threads, _isInline) = (threads, isInline);
            Throughput = MessagesPerRun;
        }

        protected override void ExecuteTask(IRunnable run)
        {
            if (_isInline)
                _threads.Borrow(run);
            else
                _threads.Schedule(run);
        }

        protected override void Shutdown()
        {
            // It has no threads.
        }
    }
}
