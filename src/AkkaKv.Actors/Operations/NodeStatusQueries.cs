using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Health;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Operations;

/// <summary>Answers operators' questions about a node. Safe from any thread at any time, also before its start and after its stop.</summary>
public sealed class NodeStatusQueries(RunningNode node)
{
    private static readonly TimeSpan ViewTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The node's current certificates; null before its start.</summary>
    public TlsContext? Tls => node.Actors.Tls;

    /// <summary>The certificates of the router's port and of HTTPS; null before the node's start.</summary>
    public TlsContext? ApplicationTls => node.Actors.ApplicationTls;

    /// <summary>A report of the node's current state.</summary>
    public async Task<NodeReport> InspectAsync()
    {
        if (node.Actors is not { AreStarted: true } actors)
        {
            return new NodeReport { Silent = node.Settings.Roles };
        }

        var report = await new NodeInspector(actors.Keyspace, actors.Sentinel, actors.Router).InspectAsync().ConfigureAwait(false);
        return report with
        {
            Silent = report.Silent | (report.Data is null ? node.Settings.Roles & RoleSet.Data : RoleSet.None),
            IsStopping = node.State > NodeLifeCycleState.Serving,
            HasSecretReloadFailed = actors.Secrets is { HasFailed: true },
            Tls = actors.DescribeCertificates(),
        };
    }

    /// <summary>A report that also has the <see cref="NodeReport.Copies"/> of a machine. Health checks do not wait for those.</summary>
    public async Task<NodeReport> InspectWithCopiesAsync()
    {
        var further = Task.WhenAll((node.Actors.Copies?.Nodes ?? []).Where(copy => !copy.Settings.IsSpare).Select(InspectCopyAsync));
        var report = await InspectAsync().ConfigureAwait(false);
        ShardCopyReport[] first = node.Settings is { Cluster.HasRoster: true, IsSpare: false } own ? [new(0, own.Replication.MasterName, report.Data)] : [];
        return report with { Copies = [.. first, .. await further.ConfigureAwait(false)] };

        static async Task<ShardCopyReport> InspectCopyAsync(RunningNode copy)
        {
            var (settings, keyspace) = (copy.Settings, copy.Actors.AreStarted ? copy.Actors.Keyspace : ActorRefs.Nobody);
            var seen = await new NodeInspector(keyspace, ActorRefs.Nobody, ActorRefs.Nobody).InspectAsync().ConfigureAwait(false);
            return new ShardCopyReport(settings.Gateway.Copy, settings.Replication.MasterName, seen.Data);
        }
    }

    /// <summary>Asks each sentinel for its view of the cluster. Returns one JSON object per sentinel that answers in time.</summary>
    public async Task<IReadOnlyList<string>> AskSentinelsAsync() =>
        [.. (await GatherViewsAsync().ConfigureAwait(false)).Select(view => SentinelViewWriter.Write(view).Json)];

    /// <summary>The status of the node's cluster.</summary>
    public Task<ClusterStatus> DiagnoseAsync() => node.Status.GetAsync();

    internal async Task<IReadOnlyList<SentinelOutlook>> GatherViewsAsync()
    {
        var member = node.Actors.Node;
        if (member.IsNobody())
        {
            return await NodeInspector.ViewAsync(node.Actors.Sentinel, node.Status.Credentials).ConfigureAwait(false) is { } alone ? [alone] : [];
        }

        try
        {
            var answer = await member.Ask<CollectedSentinelReports>(CollectSentinelViews.Instance, ViewTimeout).ConfigureAwait(false);
            return answer.Views;
        }
        catch (AskTimeoutException)
        {
            // The node is stopping, so there are no sentinel views to return.
            return [];
        }
    }
}
