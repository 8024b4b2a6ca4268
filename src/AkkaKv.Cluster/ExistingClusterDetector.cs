using AkkaKv.Slots;

namespace AkkaKv.Cluster;

/// <summary>What a data node reports to help the sentinels decide whether the cluster is new or has existed before.</summary>
/// <param name="ShardName">The name of the data node's shard; empty if the node has no shard.</param>
/// <param name="ShardSize">How many nodes the data node's shard is configured to have.</param>
/// <param name="HasQuorum">Whether the shard needs a majority of its nodes to serve.</param>
/// <param name="MapVersion">The version of the newest slot map that the data node has seen; 0 for none.</param>
public sealed record NodeBootstrapReport(string ShardName, int ShardSize, bool HasQuorum, long MapVersion)
{
    /// <summary>Half of the shard's nodes, rounded up: the fewest nodes that are sure to include one node of every majority.</summary>
    internal int Half => (ShardSize + 1) / 2;

    /// <summary>
    /// Whether the reports of one shard's nodes are sure to include one that knows the newest slot map or catalog. A node without one may have lost its disk,
    /// so its report counts only once all nodes of the shard have reported.
    /// </summary>
    public static bool AreEnough(IReadOnlyList<NodeBootstrapReport> reports, int withCopy) =>
        reports.Count > 0 && (withCopy >= reports.Max(node => node.Half) || reports.Count >= reports.Max(node => node.ShardSize));
}

/// <summary>
/// Uses the data nodes' reports to decide whether the cluster is new or has existed before. Sentinels that have no saved state cannot tell this themselves,
/// because they may have lost their disks.
/// </summary>
/// <remarks>
/// All times passed to this class are monotonic milliseconds.
/// <para>The newest slot map is restored only if half of the source shard's nodes had written it, which they do milliseconds after a move.</para>
/// </remarks>
public sealed class ExistingClusterDetector
{
    /// <summary>A data node's report is discarded if the node has not announced itself for this long. Nodes announce themselves every second.</summary>
    private const long SilenceMaxMs = 5_000;

    private const long ExpireEveryMs = 500;

    /// <summary>How long to wait for the other configured shards before the cluster is bootstrapped without hearing from them.</summary>
    private const long OtherShardsMs = 5_000;

    private readonly Dictionary<ShardNode, (NodeBootstrapReport Witness, long FirstAt, long LastAt)> _nodes = [];
    private long _expireAt = long.MinValue;

    /// <summary>The newest slot map that a data node has sent; null: none.</summary>
    public SlotMap? Newest { get; private set; }

    /// <summary>A data node has announced itself.</summary>
    public void Record(ShardNode node, NodeBootstrapReport witness, long now)
    {
        Expire(now);
        _nodes[node] = (witness, _nodes.TryGetValue(node, out var known) ? known.FirstAt : now, now);
    }

    /// <summary>Records a data node's slot map. Nodes only ever receive maps that were agreed on.</summary>
    public void Record(SlotMap map)
    {
        if (map.Version > (Newest?.Version ?? 0))
        {
            Newest = map;
        }
    }

    /// <summary>Forgets the data nodes that have fallen silent. The other properties and methods of this class reflect the state after the last call.</summary>
    public void Expire(long now)
    {
        if (now < _expireAt)
        {
            return;
        }

        _expireAt = now + ExpireEveryMs;
        foreach (var (node, heard) in _nodes)
        {
            if (now - heard.LastAt >= SilenceMaxMs)
            {
                _nodes.Remove(node);
            }
        }
    }

    /// <summary>Whether some data node has seen a slot map.</summary>
    public bool HasSeenSlotMap => Newest is not null || _nodes.Values.Any(node => node.Witness.MapVersion > 0);

    /// <summary>Whether some shard has enough live nodes to serve.</summary>
    public bool HasWorkingShard => _nodes.Values.Select(node => node.Witness.ShardName).Distinct().Any(CanServe);

    /// <summary>Whether all nodes of the known shards have reported. A single master without a quorum does not know how many replicas it has.</summary>
    public bool HasAllNodes => _nodes.Values.Select(node => node.Witness).GroupBy(witness => witness.ShardName)
        .All(shard => shard.Count() >= shard.Max(node => node.HasQuorum || node.ShardName.Length > 0 ? node.ShardSize : int.MaxValue));

    /// <summary>Why the first slot map for these shards cannot be created yet; null if it can.</summary>
    public string? ObstacleToBootstrap(IReadOnlyList<string> shards, long now)
    {
        if (HasSeenSlotMap)
        {
            return "a data node has seen a slot map and has not sent it yet";
        }

        var missing = shards.Where(shard => !CanServe(shard)).ToList();
        var hasWaited = missing.Count < shards.Count && _nodes.Values.Any(node => now - node.FirstAt >= OtherShardsMs);
        return missing.Count == 0 || hasWaited ? null : $"too few data nodes of {string.Join(", ", missing)} have reported whether the cluster is new";
    }

    /// <summary>
    /// Returns why the sentinels cannot yet adopt the given slot map as the cluster's newest, or null if they can. Reports from the shards that own slots in
    /// that map suffice: a slot move needs its source shard's cooperation, so one of these shards would know of any later move.
    /// </summary>
    public string? ObstacleToRestoring(SlotMap map)
    {
        if (_nodes.Values.Any(node => node.Witness.MapVersion > map.Version))
        {
            return $"a data node has seen a newer slot map than version {map.Version} and has not sent it yet";
        }

        var missing = map.Shards.Where((shard, index) => map.HasSlots(index) && !HasEnoughReports(shard)).ToList();
        return missing.Count == 0
            ? null
            : $"too few data nodes of {string.Join(", ", missing)} have confirmed that version {map.Version} is the newest slot map";
    }

    private List<NodeBootstrapReport> Of(string shard) => [.. _nodes.Values.Select(node => node.Witness).Where(witness => witness.ShardName == shard)];

    private bool CanServe(string shard) => Of(shard) is { Count: > 0 } nodes && nodes.Count >= nodes.Max(node => node.HasQuorum ? node.Half : 1);

    private bool HasEnoughReports(string shard) => NodeBootstrapReport.AreEnough(Of(shard), Of(shard).Count(node => node.MapVersion > 0));
}
