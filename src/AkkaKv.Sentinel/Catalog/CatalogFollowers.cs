using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Catalog;

/// <summary>What a sentinel knows about the data nodes' copies of the catalog. It sends them the chosen version. Time is monotonic milliseconds.</summary>
/// <remarks>
/// All sentinels send a small change at once, so a node gets it if it hears any of them. With a large one they take turns, and the first copy usually ends
/// that. Otherwise a megabyte would cross the network once for each pair of a sentinel and a node.
/// </remarks>
/// <param name="shardsWithSlots">The shards that own slots; null while that is unknown. Without shards it gives the one empty name.</param>
/// <param name="turnsAhead">How many sentinels send a large change before this one.</param>
/// <param name="startedAt">When the sentinel started.</param>
internal sealed class CatalogFollowers(Func<IEnumerable<string>?> shardsWithSlots, Func<int> turnsAhead, long startedAt)
{
    /// <summary>How long a node may be silent before it counts as unreachable. Nodes report every second.</summary>
    private const long SilenceMaxMs = 2_500;

    /// <summary>How long a change waits for replicas and for disks. Afterwards it waits only until the masters have applied it.</summary>
    private const long StorageWaitMs = 1_000;

    /// <summary>How long a message may take to show in the node's report.</summary>
    private const long RepeatAfterMs = 500;

    /// <summary>A message that takes less is small.</summary>
    private const long TurnMinMs = 100;

    /// <summary>The longest delay that one dead sentinel causes.</summary>
    private const long TurnMaxMs = 2_000;

    /// <summary>How long after a copy was due it is forgotten, if its node is still silent.</summary>
    private const long ForgetAfterMs = 60_000;

    private readonly Dictionary<HostPort, Follower> _nodes = [];

    /// <summary>The nodes that have not confirmed the chosen catalog. A congested node falls silent too, so these outlast <see cref="_nodes"/>.</summary>
    private readonly Dictionary<HostPort, CatalogResendPacer> _unconfirmed = [];
    private ClusterCatalog? _chosen;

    /// <summary>The catalog that was chosen before. A node that has it needs only the difference.</summary>
    private ClusterCatalog? _previous;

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
            var copy = CatalogEncoding.Encode(_chosen, report.Id == _previous?.Id ? _previous : null);
            if (_unconfirmed.ContainsKey(address))
            {
                Send(address, copy, now);
            }
            else
            {
                SendInTurn(address, copy, now);
            }
        }
    }

    /// <summary>Sends a newly chosen catalog to the nodes that lack it.</summary>
    public void Publish(ClusterCatalog chosen, long now)
    {
        (_previous, _chosen) = (_chosen, chosen);
        EncodedCatalog? difference = null, whole = null;
        foreach (var (address, node) in _nodes.Where(entry => entry.Value.Report.Version < chosen.Version))
        {
            if (_previous is not null && (node.Report.Id == _previous.Id || node.SentId == _previous.Id))
            {
                SendInTurn(address, difference ??= CatalogEncoding.Encode(chosen, _previous), now);
            }
            else if (_unconfirmed.GetValueOrDefault(address)?.MaySend(now) != false)
            {
                SendInTurn(address, whole ??= CatalogEncoding.Encode(chosen), now);
            }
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

        foreach (var (address, pacer) in _unconfirmed)
        {
            if (!_nodes.ContainsKey(address) && pacer.MaySend(now - ForgetAfterMs))
            {
                _unconfirmed.Remove(address);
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

    /// <summary>Sends a copy now, or leaves it to the node's first report after the turns of the other sentinels.</summary>
    private void SendInTurn(HostPort address, EncodedCatalog catalog, long now)
    {
        _unconfirmed.TryAdd(address, new CatalogResendPacer());
        var turnMs = Math.Min(CatalogResendPacer.TransferMs(catalog), TurnMaxMs);
        if (turnMs >= TurnMinMs && turnsAhead() is > 0 and var turns)
        {
            _unconfirmed[address].WaitUntil(now + (turns * turnMs));
        }
        else
        {
            Send(address, catalog, now);
        }
    }

    private void Send(HostPort address, EncodedCatalog catalog, long now)
    {
        var node = _nodes[address];
        _unconfirmed[address].OnSent(catalog, catalog.Version, now);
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
