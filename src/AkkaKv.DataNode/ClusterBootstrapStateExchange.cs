using System.Text.Json;
using AkkaKv.Client;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Engine.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.DataNode;

/// <summary>
/// Exchanges bootstrap state between the nodes of a manually created cluster. It uses CLUSTER GATHER on the client ports, because the nodes have no other
/// connection until the cluster starts.
/// </summary>
/// <param name="machine">The node's clock, disk and network.</param>
/// <param name="cluster">The node's current cluster state.</param>
/// <param name="replication">Provides the TLS context and credentials for outgoing connections.</param>
/// <param name="shell">The data node's host, which receives other nodes' answers and restarts the node as a cluster member.</param>
/// <param name="log">The keyspace's log.</param>
internal sealed class ClusterBootstrapStateExchange(
    MachineServices machine, ClusterState cluster, ReplicationController replication, IDataNodeHost shell, ILog log)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the node that bootstrapped the cluster delays its own restart, so that the other nodes can first fetch the outcome of the bootstrap from it.
    /// </summary>
    private const long RestartDelayMs = 1_500;

    private readonly string _secret = machine.Random.NextHex(32);
    private readonly HashSet<ShardNode> _asked = [];
    private readonly HashSet<ShardNode> _failed = [];
    private long _foundedAt;

    /// <summary>Advances the cluster bootstrap; called periodically.</summary>
    public void Cron(long nowMs)
    {
        if (cluster.Bootstrap is not { } gathering)
        {
            return;
        }

        if (cluster.Bootstrapped is null && gathering.TryCreateCluster(_secret, nowMs) is { } founded)
        {
            log.Info("All slots are assigned: starting the cluster");
            (cluster.Bootstrapped, _foundedAt) = (founded, nowMs);
            gathering.Join(founded, nowMs);
        }

        if (cluster.Bootstrapped is not null ? nowMs - _foundedAt >= RestartDelayMs : gathering.MayBegin(nowMs))
        {
            shell.Join(new ManualClusterMembership(gathering.Own.Node, gathering.Own.BusPort, gathering.Joined!, gathering.ShardInJoined()));
            return;
        }

        if (cluster.Bootstrapped is not null)
        {
            return;
        }

        foreach (var other in gathering.NextPeers(nowMs))
        {
            Ask(other, gathering.ToGossip());
        }
    }

    /// <summary>Sends this node's bootstrap state to another node and requests that node's state.</summary>
    public void Ask(ShardNode other, string text)
    {
        if (!_asked.Add(other))
        {
            return;
        }

        var request = RespRequest.Of(new ConnectRequest(other.Host, other.Port, replication.OutgoingTls), CallTimeout, ["CLUSTER", "GATHER", text]) with
        {
            Logins = replication.Credentials.ToCommands(),
            TimeoutKind = RequestTimeoutScope.WholeCall,
        };
        RespCall.Start(machine.Network, machine.Workers, request, outcome => shell.Keyspace.Post(new PeerBootstrapStateReply(this, other, outcome.Answer)));
    }

    /// <summary>Handles another node's answer to a bootstrap request; the answer is null if the call failed.</summary>
    public void OnAnswer(ShardNode other, RespValue? answer, long nowMs)
    {
        _asked.Remove(other);
        if (answer is not { Kind: RespKind.Bulk } told)
        {
            if (_failed.Add(other))
            {
                log.Warning("{0} should join this cluster but does not answer: {1}", other, answer is { } error ? error.Text : "the connection failed");
            }

            return;
        }

        _failed.Remove(other);
        if (cluster.Bootstrap is not { } gathering)
        {
            return;
        }

        try
        {
            var text = told.Text;
            if (text.StartsWith('{'))
            {
                using var json = JsonDocument.Parse(text);
                gathering.Join(BootstrappedCluster.Parse(json.RootElement), nowMs);
                text = json.RootElement.GetProperty("nodes").GetString()!;
            }

            if (gathering.MergeGossip(text, other, nowMs))
            {
                cluster.Learn(gathering.View());
            }
        }
        catch (Exception problem) when (problem is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            log.Warning("{0} should join this cluster but sent an invalid answer: {1}", other, problem.Message);
        }
    }
}

/// <summary>Another node's answer to a <see cref="ClusterBootstrapStateExchange"/> request; the answer is null if the call failed.</summary>
internal sealed record PeerBootstrapStateReply(ClusterBootstrapStateExchange Talk, ShardNode Other, RespValue? Answer) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => Talk.OnAnswer(Other, Answer, turn.NowMs);
}
