using Akka.Actor;
using AkkaKv.Node.Operations;
using AkkaKv.Sentinel;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Operations;

/// <summary>Asks the actors of a node's roles what they are doing, all at the same time. A role that the node does not have is <see cref="ActorRefs.Nobody"/>.</summary>
internal sealed class NodeInspector(IActorRef keyspace, IActorRef sentinel, IActorRef router)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The node's report. Who does not answer in time is left out.</summary>
    public async Task<NodeReport> InspectAsync()
    {
        var data = Answer(keyspace, InspectKeyspace);
        var watch = Answer(sentinel, InspectSentinel);
        var route = Answer(router, () => router.Ask<RouterReport>(DescribeRouter.Instance, Patience));
        var report = new NodeReport
        {
            Data = await data.ConfigureAwait(false),
            Sentinel = await watch.ConfigureAwait(false),
            Router = await route.ConfigureAwait(false),
        };
        return report with
        {
            Silent = SilentIf(report.Data is null, keyspace, RoleSet.Data)
                | SilentIf(report.Sentinel is null, sentinel, RoleSet.Sentinel)
                | SilentIf(report.Router is null, router, RoleSet.Gateway),
        };
    }

    /// <summary>Tells somebody what a sentinel sees, if it answers.</summary>
    /// <param name="sentinel">The sentinel.</param>
    /// <param name="asker">Who wants to know.</param>
    /// <param name="byHyperion">Whether it gets the records themselves, and not their JSON.</param>
    public static async Task TellViewAsync(IActorRef sentinel, IActorRef asker, bool byHyperion)
    {
        var report = await new NodeInspector(ActorRefs.Nobody, sentinel, ActorRefs.Nobody).InspectAsync().ConfigureAwait(false);
        if (report.Sentinel is not { } seen)
            return;
        var outlook = SentinelOutlook.Of(seen, DateTimeOffset.UtcNow);
        asker.Tell(byHyperion ? outlook : SentinelViewWriter.Write(outlook), ActorRefs.NoSender);
    }

    private static RoleSet SilentIf(bool isMissing, IActorRef actor, RoleSet role) => isMissing && !actor.IsNobody() ? role : RoleSet.None;

    private static async Task<T?> Answer<T>(IActorRef actor, Func<Task<T>> ask)
        where T : class
    {
        if (actor.IsNobody())
            return null;
        try
        {
            return await ask().ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or AskTimeoutException or TaskCanceledException)
        {
            return null;
        }
    }

    private Task<DataNodeReport> InspectKeyspace()
    {
        var inspection = new KeyspaceInspection();
        keyspace.Tell(inspection, ActorRefs.NoSender);
        return inspection.Report.WaitAsync(Patience);
    }

    private async Task<SentinelReport> InspectSentinel()
    {
        var overview = await sentinel.Ask<SentinelOverview>(DescribeSentinel.Instance, Patience).ConfigureAwait(false);
        var masters = await Task.WhenAll(overview.Monitors.Select(monitor => monitor.Ask<MasterReport>(DescribeMaster.Instance, Patience))).ConfigureAwait(false);
        return new SentinelReport(overview.Info, masters, overview.Events) { Slots = overview.Slots };
    }
}
