using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;

namespace AkkaKv.Actors.Operations;

/// <summary>Answers operators' questions about a node. Safe from any thread at any time, also before its start and after its stop.</summary>
public sealed class NodeQueries(RunningNode node)
{
    private static readonly TimeSpan ViewTimeout = TimeSpan.FromSeconds(10);

    /// <summary>What the node is doing now.</summary>
    public async Task<NodeReport> InspectAsync()
    {
        if (node.Actors is not { AreStarted: true } actors)
            return new NodeReport { Silent = node.Settings.Roles };
        var report = await new NodeInspector(actors.Keyspace, actors.Sentinel, actors.Router).InspectAsync().ConfigureAwait(false);
        return report with { IsStopping = node.State > NodeState.Serving, HasSecretReloadFailed = actors.Secrets is { HasFailed: true }, Tls = actors.Certificates?.Describe() };
    }

    /// <summary>What the sentinels of its cluster see: a JSON object from each one that answers in time.</summary>
    public async Task<IReadOnlyList<string>> AskSentinelsAsync()
    {
        var member = node.Actors.Node;
        if (member.IsNobody())
            return (await InspectAsync().ConfigureAwait(false)).Sentinel is { } alone ? [SentinelViewWriter.Write(SentinelOutlook.Of(alone, DateTimeOffset.UtcNow)).Json] : [];
        try
        {
            var answer = await member.Ask<SentinelViews>(AskSentinels.Instance, ViewTimeout).ConfigureAwait(false);
            return [.. answer.Views.Select(view => view.Json)];
        }
        catch (AskTimeoutException)
        {
            // The node is stopping.
            return [];
        }
    }
}
