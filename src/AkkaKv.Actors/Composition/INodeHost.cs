using AkkaKv.Actors.Operations;

namespace AkkaKv.Actors.Composition;

/// <summary>One running node: the actors of its roles.</summary>
public interface INodeHost
{
    /// <summary>
    /// Completes when the node has stopped, for whatever reason: <see cref="StopAsync"/>, a client's SHUTDOWN, or an error that it cannot outlive (then it fails with it).
    /// </summary>
    Task WhenStopped { get; }

    /// <summary>
    /// Starts the node; completes when its ports listen and its data are loaded, or when it has been stopped before that. Fails with <see cref="NodeStartException"/> if it cannot run as
    /// configured; then nothing is left running.
    /// </summary>
    Task StartAsync();

    /// <summary>What the node is doing now. Can be asked from any thread at any time.</summary>
    Task<NodeReport> InspectAsync();

    /// <summary>What the sentinels of its cluster see, those that answer in time: a JSON object from each.</summary>
    Task<IReadOnlyList<string>> AskSentinelsAsync();

    /// <summary>Leaves the cluster, closes the ports and stops the actors. May be called more than once.</summary>
    Task StopAsync();
}
