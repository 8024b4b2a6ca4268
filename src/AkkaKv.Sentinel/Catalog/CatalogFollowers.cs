using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Catalog;

/// <summary>What a sentinel knows about the data nodes' copies of the catalog. It sends them the chosen version. Time is monotonic milliseconds.</summary>
/// <param name="shardsWithSlots">The shards that own slots; null while that is unknown. Without shards it gives the one empty name.</param>
/// <param name="startedAt">When the sentinel started.</param>
internal sealed class CatalogFollowers(Func<IEnumerable<string>?> shardsWithSlots, long startedAt)
{
    /// <summary>How long a node may be silent before it counts as unreachable. Nodes report every second.</summary>
    private const long SilenceMaxMs = 2_500;

    /// <summary>How long a change waits for replicas and for disks. Afterwards it waits only until the masters have applied it.</summary>
    private const long StorageWaitMs = 1_000;

    /// <summary>How long a message may take to show in the node's report.</summary>
    private const long RepeatAfterMs = 500;

    private readonly Dictionary<HostPort, Follower> _nodes = [];

    /// <summary>The nodes that have not confirmed what was sent to them. A congested node falls silent too, so these outlast <see cref="Expire"/>.</summary>
    private readonly Dictionary<HostPort, CatalogResendPacer> _unconfirmed = [];
    private ClusterCatalog? _chosen;

    /// <summary>The newest catalog that a data node has sent. Nodes only ever get catalogs that were chosen.</summary>
    public ClusterCatalog? Recalled { get; set; }

    /// <summary>The highest version that a reachable node has reported.</summary>
    public long NewestVersion => _nodes.Values.Select(node => node.Report.Version).DefaultIfEmpty().Max();

    /// <summary>Records a node's report. Sends the node the chosen catalog if it lacks it, or asks for the node's if that is newer.</summary>
    /// <param name="address">The node's cluster address.</param>
    /// <param name="mailbox">The node's actor.</param>
    /// <param name="report">The report.</param>
    /// <param name="announcement">The announcement that contained the report, if any.</param>
    /// <param name="acceptedVersion">The version that this sentinel has accepted.</param>
    /// <param name="now">The current time.</param>
    public void Record(HostPort address, IMailbox mailbox, CatalogReport report, NodeAnnouncement? announcement, long acceptedVersion, long now)
    {
        var node = _nodes[address] = _nodes.GetValueOrDefault(address) ?? new Follower { SentAt = now - RepeatAfterMs, InStepAt = now };
        (node.Mailbox, node.Report, node.HeardAt, node.Announcement) = (mailbox, report, now, announcement ?? node.Announcement);
        var isInStep = report.RefusedVersion == 0 && Math.Min(report.AppliedVersion, report.StoredVersion) >= (_chosen?.Version ?? 0);
        node.InStepAt = isInStep ? now : node.InStepAt;
        if (report.Id == _chosen?.Id)
        {
            _unconfirmed.Remove(address);
        }

        if (now - node.SentAt < RepeatAfterMs || _unconfirmed.GetValueOrDefault(address)?.MaySend(now) == false)
        {
            return;
        }

        if (report.Version > Math.Max(acceptedVersion, Recalled?.Version ?? 0))
        {
            node.SentAt = now;
            mailbox.Post(new CatalogMessage(new CatalogEnvelope { Recall = true }));
        }
        else if (_chosen is not null && report.Id != _chosen.Id && report.Version <= _chosen.Version)
        {
            Send(address, CatalogEncoding.Encode(_chosen), now);
        }
    }

    /// <summary>Sends a newly chosen catalog to the nodes that lack it.</summary>
    public void Publish(ClusterCatalog chosen, long now)
    {
        var before = _chosen;
        _chosen = chosen;
        EncodedCatalog? difference = null, whole = null;
        foreach (var (address, node) in _nodes.Where(entry => entry.Value.Report.Version < chosen.Version))
        {
            var hasBase = before is not null && (node.Report.Id == before.Id || node.SentId == before.Id);
            Send(address, hasBase ? difference ??= CatalogEncoding.Encode(chosen, before) : whole ??= CatalogEncoding.Encode(chosen), now);
        }
    }

    /// <summary>Forgets the nodes that have fallen silent.</summary>
    public void Expire(long now)
    {
        foreach (var (address, node) in _nodes)
        {
            if (now - node.HeardAt >= SilenceMaxMs)
            {
                _nodes.Remove(address);
            }
        }
    }

    /// <summary>Forgets the nodes whose catalog belongs to another cluster.</summary>
    public void KeepOnly(string clusterId)
    {
        foreach (var (address, node) in _nodes)
        {
            if (node.Report.Version > 0 && node.Report.ClusterId != clusterId)
            {
                _nodes.Remove(address);
            }
        }
    }

    /// <summary>Whether a change that has waited since the given time may be acknowledged.</summary>
    public bool AllHave(long version, long waitsSince, long now) => now - startedAt >= SilenceMaxMs && _nodes.Values.Select(node => node.Report).All(node =>
        node.AppliedVersion >= version && node.RefusedVersion != version
            ? node.StoredVersion >= version || now - waitsSince >= StorageWaitMs
            : !node.IsMaster && now - waitsSince >= StorageWaitMs);

    /// <summary>The client addresses of the reachable nodes that have lacked the chosen version, in memory or on disk, for some seconds.</summary>
    public IEnumerable<string> FindLagging(long now) =>
        _nodes.Values.Where(node => now - node.HeardAt < SilenceMaxMs && node.HeardAt - node.InStepAt >= SilenceMaxMs)
        .Select(node => node.Announcement).OfType<NodeAnnouncement>().Select(node => new HostPort(node.Host, node.Port).ToString());

    /// <summary>Why sentinels that have lost their state cannot yet take a version, which may be 0, for the newest; null if they can.</summary>
    public string? FindMissingReports(long version, long now)
    {
        if (NewestVersion > version)
        {
            return $"a data node has a newer catalog than version {version} and has not sent it yet";
        }

        if (now - startedAt < SilenceMaxMs || shardsWithSlots() is not { } shards)
        {
            return "the shards are not known yet";
        }

        var missing = shards.Where(shard => !HasEnoughReports(shard)).ToList();
        return missing.Count == 0
            ? null : $"too few data nodes of {string.Join(", ", missing.Select(name => name.Length > 0 ? name : "the master"))} have reported";
    }

    private void Send(HostPort address, EncodedCatalog catalog, long now)
    {
        var node = _nodes[address];
        _unconfirmed.TryAdd(address, new CatalogResendPacer());
        _unconfirmed[address].OnSent(catalog, now);
        (node.SentId, node.SentAt) = (catalog.ChangeIds[0], now);
        node.Mailbox?.Post(new CatalogMessage(new CatalogEnvelope { Chosen = catalog }));
    }

    /// <summary>Until a node has shown that there was a catalog, the lack of one is no sign of a lost disk.</summary>
    private bool HasEnoughReports(string shard)
    {
        var nodes = _nodes.Values.Where(node => node.Announcement?.Witness?.ShardName == shard).ToList();
        var withCopy = NewestVersion > 0 ? nodes.Count(node => node.Report.Version > 0) : nodes.Count;
        return NodeBootstrapReport.AreEnough(nodes.ConvertAll(node => node.Announcement!.Witness!), withCopy);
    }

    private sealed class Follower
    {
        public IMailbox? Mailbox { get; set; }

        public CatalogReport Report { get; set; } = new();

        public NodeAnnouncement? Announcement { get; set; }

        public long HeardAt { get; set; }

        /// <summary>When the node last reported that it had applied and stored the chosen version.</summary>
        public long InStepAt { get; set; }

        /// <summary>The id of the catalog that was last sent to the node.</summary>
        public ulong SentId { get; set; }

        /// <summary>When a catalog was last sent to the node, or asked of it.</summary>
        public long SentAt { get; set; }
    }
}
