using System.Text.Json;
using AkkaKv.Commands.Cluster;
using AkkaKv.Network;
using AkkaKv.Node.Outbound;
using AkkaKv.Node.ReplicaLinks;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.DataNode;

/// <summary>
/// What the nodes of a cluster that is put together by hand say to each other, by CLUSTER GATHER at the ports of their clients: until the cluster begins there is no other way between them.
/// </summary>
/// <param name="machine">The node's machine.</param>
/// <param name="cluster">What the node knows so far.</param>
/// <param name="replication">Knows how this node connects to others and logs in there.</param>
/// <param name="shell">Gets the answers, and starts the node anew in its cluster.</param>
/// <param name="log">The keyspace's log.</param>
internal sealed class GatheringTalk(Machine machine, ClusterState cluster, ReplicationController replication, IDataNodeShell shell, ILog log)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Whoever has founded the cluster tells the others before it begins itself.</summary>
    private const long TellMs = 1_500;

    private readonly string _secret = machine.Random.NextHex(32);
    private readonly HashSet<ShardNode> _asked = [];
    private readonly HashSet<ShardNode> _failed = [];
    private long _foundedAt;

    /// <summary>Time passes.</summary>
    public void Cron(long nowMs)
    {
        if (cluster.Gathering is not { } gathering)
            return;
        if (cluster.Founded is null && gathering.Found(_secret, nowMs) is { } founded)
        {
            log.Info("All slots have their masters: the cluster begins");
            (cluster.Founded, _foundedAt) = (founded, nowMs);
            gathering.Join(founded, nowMs);
        }

        if (cluster.Founded is not null ? nowMs - _foundedAt >= TellMs : gathering.MayBegin(nowMs))
        {
            shell.Join(new ClusterMembership(gathering.Own.Node, gathering.Own.BusPort, gathering.Joined!, gathering.PlaceInJoined()));
            return;
        }

        if (cluster.Founded is not null)
            return;
        foreach (var other in gathering.TakeTurn(nowMs))
            Ask(other, gathering.Tell());
    }

    /// <summary>Tells another node what this one knows, and asks what that knows.</summary>
    public void Ask(ShardNode other, string text)
    {
        if (!_asked.Add(other))
            return;
        var request = RespRequest.Of(new ConnectRequest(other.Host, other.Port, replication.OutgoingTls), Patience, ["CLUSTER", "GATHER", text]) with
        {
            Logins = replication.Credentials.ToCommands(),
            TimeoutKind = TimeoutKind.WholeCall,
        };
        RespCall.Start(machine.Network, machine.Workers, request, outcome => shell.Keyspace.Post(new GatheringAnswered(this, other, outcome.Answer)));
    }

    /// <summary>The other node has answered, or cannot be asked.</summary>
    public void OnAnswer(ShardNode other, RespValue? answer, long nowMs)
    {
        _asked.Remove(other);
        if (answer is not { Kind: RespKind.Bulk } told)
        {
            if (_failed.Add(other))
                log.Warning("{0} is to be a node of this cluster, and does not answer: {1}", other, answer is { } error ? error.Text : "it cannot be connected to");
            return;
        }

        _failed.Remove(other);
        if (cluster.Gathering is not { } gathering)
            return;
        try
        {
            var text = told.Text;
            if (text.StartsWith('{'))
            {
                using var json = JsonDocument.Parse(text);
                gathering.Join(FoundedCluster.Parse(json.RootElement), nowMs);
                text = json.RootElement.GetProperty("nodes").GetString()!;
            }

            if (gathering.Hear(text, other, nowMs))
                cluster.Learn(gathering.View());
        }
        catch (Exception problem) when (problem is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            log.Warning("{0} is to be a node of this cluster, and says what is not understood: {1}", other, problem.Message);
        }
    }
}

/// <summary>A node has answered what <see cref="GatheringTalk"/> has asked it; null: it has not.</summary>
internal sealed record GatheringAnswered(GatheringTalk Talk, ShardNode Other, RespValue? Answer) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => Talk.OnAnswer(Other, Answer, turn.NowMs);
}
