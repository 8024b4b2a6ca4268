using AkkaKv.Node.Backups;
using AkkaKv.Node.Health;
using AkkaKv.Node.Operations;

namespace AkkaKv.Tests.Health;

/// <summary>
/// Builds the reported state of a healthy cluster, to which a test adds faults: one shard with a quorum and three sentinels, in three zones. Node 0 is the
/// master.
/// </summary>
internal sealed class ObservedClusterBuilder
{
    private static readonly int[] Three = [0, 1, 2];

    private readonly ProcessOutlook[] _sentinels = [.. Three.Select(i => new ProcessOutlook($"id{i}", $"s{i}", $"s{i}:26379", $"z{i}"))];
    private readonly HashSet<int> _deadSentinels = [];
    private readonly List<InstanceOutlook> _nodes =
        [.. Three.Select(i => new InstanceOutlook($"n{i}:6379", i == 0, "ok", 0) { Info = "", IsConnected = true, IsPromotable = i > 0 })];
    private readonly List<Func<SentinelOutlook, SentinelOutlook>> _changes = [];

    public ObservedClusterBuilder()
    {
        foreach (var i in Three)
        {
            Info(
                i, $"availability_zone:z{i}|loading:0|used_memory:1000|maxmemory:0|maxmemory_policy:noeviction|db0:keys=7,expires=0|role:slave|"
                    + $"master_link_status:up").Standing(i, "whole=1");
        }

        Info(0, "role:master|write_lease:held|quorum_serving:1|quorum_nodes_present:3/3");
    }

    public NodeReport Own { get; private set; } = new();

    public OwnBackupState? Backup { get; init; }

    /// <summary>Overrides lines of a node's INFO.</summary>
    public ObservedClusterBuilder Info(int node, string lines) =>
        Node(node, seen => seen with { Info = ObservedNode.Excerpt($"{lines.Replace("|", "\r\n", StringComparison.Ordinal)}\r\n{seen.Info}") });

    public ObservedClusterBuilder Standing(int node, string flags) =>
        Info(node, $"quorum_standing:epoch=1,{flags},name=n{node}:6379,members=n0:6379 n1:6379 n2:6379");

    public ObservedClusterBuilder WithoutQuorum() =>
        Info(0, "quorum_standing:|quorum_serving:|quorum_nodes_present:").Info(1, "quorum_standing:").Info(2, "quorum_standing:");

    public ObservedClusterBuilder Kill(int node) =>
        Node(node, seen => seen with { State = "down", IsConnected = false, IsPromotable = false })
            .Info(0, $"quorum_nodes_present:{_nodes.Count(seen => seen.IsConnected)}/3");

    public ObservedClusterBuilder Node(int node, Func<InstanceOutlook, InstanceOutlook> change) => Do(() => _nodes[node] = change(_nodes[node]));

    public ObservedClusterBuilder KillSentinels(params int[] sentinels) => Do(() => _deadSentinels.UnionWith(sentinels));

    public ObservedClusterBuilder SentinelZone(int sentinel, string zone) => Do(() => _sentinels[sentinel] = _sentinels[sentinel] with { Zone = zone });

    public ObservedClusterBuilder Views(Func<SentinelOutlook, SentinelOutlook> change) => Do(() => _changes.Add(change));

    /// <summary>Changes what one sentinel, or every sentinel if none is named, reports about the shard.</summary>
    public ObservedClusterBuilder Shard(Func<MasterOutlook, MasterOutlook> change, string? at = null) =>
        Views(view => at is null || view.Self.Name == at ? view with { Masters = [change(view.Masters[0])] } : view);

    /// <summary>Makes it a cluster of <c>akkakv start</c>. Machines beyond the third are spares that nobody hears.</summary>
    public ObservedClusterBuilder Machines(int count) => Views(view => view with
    {
        Machines = count,
        Roster = [.. Enumerable.Range(0, count).Select(i => new MachineOutlook($"s{i}", $"n{i}", $"n{i}:6379", $"z{i}", i < 3, false, IsHeard: i < 3))],
    });

    public ObservedClusterBuilder AskedAt(NodeReport own) => Do(() => Own = own);

    /// <summary>
    /// Computes the cluster's health status. The sentinels' reports are serialized to JSON and back first, as they are between nodes of different releases.
    /// </summary>
    public ClusterStatus Diagnose()
    {
        PeerOutlook[] peers = [.. Three.Select(i => new PeerOutlook(_sentinels[i].Address, _deadSentinels.Contains(i), false) { Id = _sentinels[i].Id })];
        var shard = new MasterOutlook("shard1", "0-16383", "ok", "n0:6379", 1, 2, "", 3, [.. _nodes], peers, []) { HasPast = true };
        var views = Three.Except(_deadSentinels)
            .Select(i => new SentinelOutlook([shard], []) { Self = _sentinels[i], Voters = _sentinels, HasShards = true, MapVersion = 1 })
            .Select(view => SentinelOutlookJsonCodec.TryRead(SentinelOutlookJsonCodec.Write(_changes.Aggregate(view, (changed, change) => change(changed))))!);
        return ClusterStatusBuilder.Of(new HealthCheckInput("asked", 1_000_000, Own, [.. views])
        {
            ExpectsSentinels = true,
            Address = new("n0", 6379),
            Backup = Backup,
        });
    }

    private ObservedClusterBuilder Do(Action change)
    {
        change();
        return this;
    }
}
