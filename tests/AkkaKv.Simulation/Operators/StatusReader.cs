using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Operations;
using AkkaKv.Node.Health;
using AkkaKv.Node.Operations;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// <c>akkakv status</c>. The reports and the verdict are the product's. Only their collection is not, because <see cref="StatusCollector"/> uses tasks.
/// </summary>
internal sealed class StatusReader(ClusterSimulation world)
{
    private const long AnswerMaxMs = 500;
    private const long RefreshMs = 100;

    /// <summary>The status at a host with a router; null if that does not answer.</summary>
    public ClusterStatus? Read(SimulatedHost host)
    {
        // The first questions make the sentinels and the router ask the data nodes.
        ReadViews();
        ReadRouter(host);
        world.Run(RefreshMs);
        var views = ReadViews();
        if (ReadRouter(host) is not { } router)
        {
            return null;
        }

        var own = new NodeReport { Router = router, Sentinel = views.GetValueOrDefault(host) is { } view ? new("", [], []) { Process = view } : null };
        List<SentinelOutlook> heard = [.. views.Where(one => !one.Value.IsStandingBy && Reaches(host, one.Key)).Select(one => one.Value)];
        return ClusterStatusBuilder.Of(
            new(host.Name, NowAt(host).ToUnixTimeMilliseconds(), own, heard) { ExpectsSentinels = true, IsMachine = world.Options.HasRoster });
    }

    private static NodeActors? ActorsOf(SimulatedHost host) => host.IsServing ? host.Process!.Running?.Actors : null;

    private DateTimeOffset NowAt(SimulatedHost host) => MachineClocksAndSpeed.Origin.AddMilliseconds(world.Queue.NowMs + host.Hardware.DateErrorMs);

    private RouterReport? ReadRouter(SimulatedHost host) => Ask<RouterReport>(ActorsOf(host)?.Router, DescribeRouter.Instance);

    private bool Reaches(SimulatedHost host, SimulatedHost other) =>
        host == other || world.Fabric.IsOpenBothWays(host.Address, other.Address, SimulatedClusterTopology.ClusterPort);

    private Dictionary<SimulatedHost, SentinelOutlook> ReadViews() =>
        world.SentinelHosts.Select(host => (Host: host, View: ReadView(host))).Where(one => one.View is not null)
            .ToDictionary(one => one.Host, one => one.View!);

    private SentinelOutlook? ReadView(SimulatedHost host)
    {
        if (Ask<SentinelOverview>(ActorsOf(host)?.Sentinel, DescribeSentinel.Instance) is not { } overview)
        {
            return null;
        }

        MasterReport[] masters = [.. overview.Monitors.Select(monitor => Ask<MasterReport>(monitor, DescribeMaster.Refreshed)).OfType<MasterReport>()];
        var report = new SentinelReport(overview.Info, masters, overview.Events) { Slots = overview.Slots, Process = overview.Process };
        return masters.Length == overview.Monitors.Count ? SentinelOutlook.Of(report, NowAt(host)) : null;
    }

    private T? Ask<T>(IActorRef? actor, object question)
        where T : class
    {
        if (actor is not ActorRefWithCell local)
        {
            return null;
        }

        T? answer = null;
        actor.Tell(question, new CallbackActorRef(local.Underlying.System, reply => answer = reply as T));
        for (var endMs = world.Queue.NowMs + AnswerMaxMs; answer is null && world.Queue.NowMs < endMs;)
        {
            world.Run(1);
        }

        return answer;
    }
}
