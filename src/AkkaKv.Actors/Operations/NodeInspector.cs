using System.Diagnostics;
using Akka.Actor;
using AkkaKv.Node.Operations;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Operations;

/// <summary>
/// Requests reports from the actors of a node's roles, in parallel. The actor of a role that the node does not have is <see cref="ActorRefs.Nobody"/>.
/// </summary>
internal sealed class NodeInspector(IActorRef keyspace, IActorRef sentinel, IActorRef router)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// How long a status report waits for fresh replies from other processes. <c>ShortWait</c> applies instead to processes that are down, and to health
    /// probes.
    /// </summary>
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(200);

    /// <summary>Collects the node's status report. Roles that do not answer in time are left out.</summary>
    public async Task<NodeReport> InspectAsync()
    {
        var data = Answer(keyspace, InspectKeyspace);
        var watch = Answer(sentinel, () => InspectSentinel(sentinel, DescribeMaster.Instance));
        var route = Answer(
            router, () => AskUntil<RouterReport>(router, DescribeRouter.Instance, (seen, waited) => !seen.Survey.IsPending || waited > ShortWait));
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

    /// <summary>Sends a sentinel's view of the cluster to the requesting actor. Sends nothing if the sentinel does not answer.</summary>
    /// <param name="sentinel">The sentinel actor to query.</param>
    /// <param name="asker">The actor that receives the sentinel's view of the cluster.</param>
    /// <param name="byHyperion">
    /// Whether the sentinel's view of the cluster is sent as C# records serialised by Akka's Hyperion serialiser, instead of as JSON.
    /// </param>
    /// <param name="credentials">The state of the certificates and secrets of the sentinel's process.</param>
    public static async Task SendViewAsync(IActorRef sentinel, IActorRef asker, bool byHyperion, CredentialOutlook credentials)
    {
        if (await ViewAsync(sentinel, credentials).ConfigureAwait(false) is { } outlook)
        {
            asker.Tell(byHyperion ? outlook : SentinelOutlookJsonCodec.Write(outlook), ActorRefs.NoSender);
        }
    }

    /// <summary>
    /// Asks a sentinel for its view of the cluster, after it has refreshed INFO from its data nodes. Returns null if the sentinel does not answer.
    /// </summary>
    public static async Task<SentinelOutlook?> ViewAsync(IActorRef sentinel, CredentialOutlook credentials) =>
        await Answer(sentinel, () => InspectSentinel(sentinel, DescribeMaster.Refreshed)).ConfigureAwait(ConfigureAwaitOptions.ForceYielding) is { } seen
            ? SentinelOutlook.Of(seen, DateTimeOffset.UtcNow) with { Credentials = credentials }
            : null;

    private static async Task<T> AskUntil<T>(IActorRef actor, object question, Func<T, TimeSpan, bool> isFinal)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var answer = await actor.Ask<T>(question, AskTimeout).ConfigureAwait(false);
            if (isFinal(answer, waited.Elapsed))
            {
                return answer;
            }

            await Task.Delay(PollInterval).ConfigureAwait(false);
        }
    }

    private static RoleSet SilentIf(bool isMissing, IActorRef actor, RoleSet role) => isMissing && !actor.IsNobody() ? role : RoleSet.None;

    private static async Task<T?> Answer<T>(IActorRef actor, Func<Task<T>> ask)
        where T : class
    {
        if (actor.IsNobody())
        {
            return null;
        }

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
        var inspection = new DataNodeReportRequest();
        keyspace.Tell(inspection, ActorRefs.NoSender);
        return inspection.Report.WaitAsync(AskTimeout);
    }

    private static async Task<SentinelReport> InspectSentinel(IActorRef sentinel, DescribeMaster question)
    {
        var overview = await sentinel.Ask<SentinelOverview>(DescribeSentinel.Instance, AskTimeout).ConfigureAwait(false);
        var masters = await Task.WhenAll(overview.Monitors.Select(monitor => AskUntil<MasterReport>(monitor, question, IsFinal))).ConfigureAwait(false);
        return new SentinelReport(overview.Info, masters, overview.Events) { Slots = overview.Slots, Process = overview.Process };

        bool IsFinal(MasterReport master, TimeSpan waited) =>
            question != DescribeMaster.Refreshed || master.Instances.All(node => !node.Contact.AwaitsInfo || waited > (node.IsDown ? ShortWait : LongWait));
    }
}
