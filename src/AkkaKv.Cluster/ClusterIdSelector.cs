using AkkaKv.Slots;

namespace AkkaKv.Cluster;

/// <summary>Decides the cluster id for a sentinel that has none: it adopts the id that the data nodes report, or creates a new one.</summary>
/// <remarks>
/// Only the voter with the smallest id creates a cluster id, and only while every other voter and enough data nodes report that they have none. So a cluster
/// gets one id however its processes start. Time is monotonic milliseconds.
/// </remarks>
/// <param name="myId">This sentinel's id.</param>
/// <param name="voters">
/// The ids of the configured voters, without Redis Sentinels; empty: none are configured, and the sentinels that have announced themselves count instead.
/// </param>
public sealed class ClusterIdSelector(string myId, IReadOnlyList<string> voters)
{
    /// <summary>How long a sentinel waits to be sure that it has heard from every running node. Each node announces itself once a second.</summary>
    private const long SettleMs = 2_000;

    private const long SilenceMaxMs = 3_000;

    private readonly Dictionary<string, (string ClusterId, long At)> _sentinels = new(StringComparer.Ordinal);
    private readonly Dictionary<ShardNode, string> _recorded = [];
    private readonly ExistingClusterDetector _existingCluster = new();
    private long? _recordedSince;
    private long? _blankSince;
    private long? _listensSince;

    /// <summary>Records that another sentinel has announced itself without a cluster id: it reported <see cref="ClusterIds.Pending"/>, or nothing.</summary>
    public void RecordSentinel(string sentinelId, string clusterId, long now) => _sentinels[sentinelId] = (clusterId, now);

    /// <summary>A data node has announced itself.</summary>
    public void RecordDataNode(ShardNode node, string clusterId, NodeBootstrapReport witness, long now)
    {
        _existingCluster.Record(node, witness, now);
        if (!ClusterIds.IsId(clusterId))
        {
            return;
        }

        _recorded[node] = clusterId;
        _recordedSince ??= now;
    }

    /// <summary>
    /// Returns the cluster id that the most data nodes have reported; null if none has yet, or if the first report is too recent. The wait lets other nodes
    /// report too, because a single node may be using another cluster's disk.
    /// </summary>
    public string? MostReportedId(long now) => now - _recordedSince >= SettleMs
        ? _recorded.Values.CountBy(id => id).OrderByDescending(id => id.Value).ThenBy(id => id.Key, StringComparer.Ordinal).First().Key
        : null;

    /// <summary>Whether this sentinel should create the cluster id now. Call it from the start, at least every second.</summary>
    public bool MayCreate(long now)
    {
        _existingCluster.Expire(now);
        var others = (voters.Count > 0 ? voters : [.. _sentinels.Keys.Where(id => now - _sentinels[id].At < SilenceMaxMs)]).Where(id => id != myId);
        var isBlank = _recorded.Count == 0 && _existingCluster.HasWorkingShard && others.All(id => string.CompareOrdinal(myId, id) < 0 && IsPending(id, now));
        _blankSince = isBlank ? _blankSince ?? now : null;
        _listensSince ??= now;

        // The first changes of users and settings wait for the id, so stragglers are awaited only if some can be missing.
        return isBlank && now - (voters.Count > 0 && _existingCluster.HasAllNodes ? _listensSince : _blankSince) >= SettleMs;
    }

    private bool IsPending(string sentinelId, long now) =>
        _sentinels.TryGetValue(sentinelId, out var heard) && heard.ClusterId == ClusterIds.Pending && now - heard.At < SilenceMaxMs;
}
