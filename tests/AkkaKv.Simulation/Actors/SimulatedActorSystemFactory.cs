using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Cluster;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Simulation.Actors;

/// <summary>The actor systems of one process: real Akka and the product's configuration of it, without threads and without Akka.Cluster.</summary>
/// <param name="cluster">The simulated cluster membership that the systems join.</param>
/// <param name="threads">Runs the actor systems' mailboxes and timers.</param>
/// <param name="uid">Generates the uid of each cluster actor system.</param>
/// <param name="log">Receives the actor systems' log events, each with the number of its shard copy.</param>
internal sealed class SimulatedActorSystemFactory(SimulatedCluster cluster, SimulatedActorThreads threads, Func<long> uid, Action<LogEvent, int> log)
    : IActorSystemFactory
{
    private const long TerminationLookUs = 1_000;

    private static readonly Config Configuration = ConfigurationFactory.ParseString($$"""
        simulated = "{{typeof(SimulatedDispatcherConfigurator).AssemblyQualifiedName}}"
        akka.scheduler.implementation = "{{typeof(SimulatedScheduler).AssemblyQualifiedName}}"
        akka.actor.provider = local
        akka.actor.default-dispatcher { type = ${simulated}, inline = off }
        akka.actor.internal-dispatcher { type = ${simulated}, inline = off }
        akkakv.keyspace-dispatcher { type = ${simulated}, inline = on }
        akkakv.sentinel-dispatcher { type = ${simulated}, inline = off }
        akkakv.monitor-dispatcher { type = ${simulated}, inline = on }
        """).WithFallback(ActorSystemConfiguration.Defaults).WithFallback(ConfigurationFactory.Default());

    private readonly List<RunningActorSystem> _running = [];

    public ActorSystem CreateLocal(NodeSettings settings) => Create(settings).System;

    public ActorSystem CreateCluster(NodeSettings settings, TlsContext tls, RejoinState memory)
    {
        var running = Create(settings);
        var self = new ClusterMember(
            AddressOf(settings.Cluster.Reachable), uid(), [.. ActorSystemConfiguration.Roles(settings).Order(StringComparer.Ordinal)], ClusterMemberStatus.Up);
        var member = new SimulatedMember(
            cluster, running.System, threads.Life, self, [.. settings.Cluster.Seeds.Union(memory.Contacts).Select(AddressOf)], End)
        {
            Addresses = settings.Cluster.Addresses,
        };
        running.Member = member;
        running.System.UseMembership(member);
        cluster.Add(member);
        return running.System;

        // As with the membership actors, a removed node rejoins through the sentinels that it has known, because its seeds may have left.
        void End()
        {
            var sentinels = running.Member!.Members.Where(other => other.Roles.Contains(RoleNames.Sentinel) && !other.Address.Equals(self.Address));
            memory.Contacts = [.. sentinels.Select(other => new HostPort(other.Address.Host!, other.Address.Port!.Value))];
            Terminate(running.System, () => { });
        }

        Address AddressOf(HostPort address) => new("akka.tcp", settings.Cluster.Name, address.Host, address.Port);
    }

    public void StartMembershipActors(ActorSystem cluster, NodeSettings settings, RejoinState memory)
    {
        // The simulation starts no membership actors: they only control Akka.Cluster, which SimulatedCluster replaces.
    }

    public void WarmUp(ActorSystem local, NodeSettings settings)
    {
        // The simulation skips the warm-up, whose only purpose is to trigger JIT compilation.
    }

    public void Watch(ActorSystem system, Action ended)
    {
        if (_running.Find(running => running.System == system) is { } found)
        {
            found.Ended.Add(ended);
        }
        else
        {
            threads.Life.After(0, ended);
        }
    }

    /// <summary>
    /// Stops the guardian actor, which is the last step of <see cref="ActorSystem.Terminate"/>. The earlier steps are skipped, because they run as tasks and
    /// only concern remoting.
    /// </summary>
    public void Terminate(ActorSystem system, Action terminated)
    {
        Watch(system, terminated);
        if (_running.Find(running => running.System == system) is not { } found)
        {
            return;
        }

        found.Member?.OnEnded();
        found.System.Guardian.Stop();
        AwaitEnd(found);
    }

    /// <summary>Starts stopping the actors of a simulated process that has ended, so that they free their native memory.</summary>
    public void Abandon()
    {
        _running.ForEach(running => running.System.Guardian.Stop());
        _running.Clear();
    }

    private RunningActorSystem Create(NodeSettings settings)
    {
        var system = SimulatedScheduler.CreateSystem(settings.Cluster.Name, Configuration, threads);
        system.EventStream.Subscribe(new LogEventReceiverRef(system.Provider, logged => log(logged, settings.Gateway.Copy)), typeof(LogEvent));
        _running.Add(new RunningActorSystem(system));
        return _running[^1];
    }

    private void AwaitEnd(RunningActorSystem running) => threads.Life.After(TerminationLookUs, () =>
    {
        if (!running.System.Provider.TerminationTask.IsCompleted)
        {
            AwaitEnd(running);
        }
        else if (_running.Remove(running))
        {
            ((SimulatedScheduler)running.System.Scheduler).Stop();
            running.Ended.ForEach(ended => ended());
        }
    });

    private sealed class RunningActorSystem(ExtendedActorSystem system)
    {
        public ExtendedActorSystem System => system;

        public List<Action> Ended { get; } = [];

        public SimulatedMember? Member { get; set; }
    }

    private sealed class LogEventReceiverRef(IActorRefProvider provider, Action<LogEvent> log) : MinimalActorRef
    {
        public override ActorPath Path { get; } = provider.RootPath / "log";

        public override IActorRefProvider Provider => provider;

        /// <summary>Akka logs its loggers' shutdown from a thread-pool thread, which must not touch the single-threaded simulation.</summary>
        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is LogEvent logged && !logged.LogClass.IsAssignableTo(typeof(LoggingBus)))
            {
                log(logged);
            }
        }
    }
}
