using System.Net.Sockets;
using AkkaKv.Actors.Composition;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Remoting;

/// <summary>Refuses a directory of feature level 1 while an earlier release still runs in its cluster. It only reads, so that release can go on.</summary>
/// <remarks>
/// The directory does not show whether the cluster was stopped, so the seeds and the last known members are asked. If none answers, the node starts. It then
/// stays at level 1 until all voters run a program that <see cref="NodeHandshake"/> admits.
/// </remarks>
public static class UnfinishedUpgradeCheck
{
    internal const string Remedy = "Finish the upgrade to 1.0.0 (e796840) first: run it everywhere until 'akkakv status' shows feature level 2. "
        + "Or stop all processes of the cluster before you start this release";

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Call it before anything in the node's directory is opened for writing. It blocks while it asks.</summary>
    /// <exception cref="NodeStartException">The node must not start.</exception>
    public static void Run(NodeSettings settings)
    {
        if (!settings.Cluster.Enabled || settings.Cluster.HasRoster || !PersistedClusterState.IsKeptBy(settings) || !HasLevel1(settings))
        {
            return;
        }

        var members = new LastKnownMembersFile(SystemDisk.Instance, settings.StateDirectory).Read();
        HostPort[] peers = [.. settings.Cluster.Seeds.Union(members).Where(peer => peer != settings.Cluster.Reachable)];
        var levels = Task.WhenAll(peers.Select(peer => AskLevelAsync(settings, peer))).GetAwaiter().GetResult();
        var older = Array.FindIndex(levels, level => level < FeatureLevels.Supported);
        if (older >= 0)
        {
            throw new NodeStartException(
                $"akkakv.data-dir: {settings.StateDirectory} has feature level 1, and {peers[older]} runs an earlier release. {Remedy}. No file was changed");
        }
    }

    private static bool HasLevel1(NodeSettings settings)
    {
        try
        {
            var record = new ClusterRecordFile(SystemDisk.Instance, settings.StateDirectory).Read(membership: null);
            return record.FeatureLevel < FeatureLevels.OldestPeer && ClusterIds.IsId(record.ClusterId);
        }
        catch (NodeStartException)
        {
            // The start reports what is wrong with the directory.
            return false;
        }
    }

    /// <summary>Returns null if the peer does not answer as a node of this cluster.</summary>
    private static async Task<int?> AskLevelAsync(NodeSettings settings, HostPort peer)
    {
        var cluster = settings.Cluster;
        try
        {
            var tls = cluster.Tls ? new TlsContext(settings.Tls) : null;
            using var deadline = new CancellationTokenSource(AnswerTimeout);
            using var plain = new NetworkStream(await TcpConnector.ConnectAsync(peer.Host, peer.Port, deadline.Token).ConfigureAwait(false), ownsSocket: true);
            using Stream stream = tls is null ? plain : await NodeTls.ConnectAsync(plain, tls, deadline.Token).ConfigureAwait(false);
            return await NodeHandshake.AskLevelAsync(stream, AddressOf(cluster.Reachable), AddressOf(peer), deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (NodeTransport.IsExpected(e) || e is TlsConfigurationException)
        {
            return null;
        }

        string AddressOf(HostPort node) => node.ToAddress(cluster.Tls ? "ssl.tcp" : "tcp", cluster.Name).ToString();
    }
}
