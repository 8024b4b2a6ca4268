using System.Diagnostics.CodeAnalysis;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Identity;

/// <summary>
/// The cluster state that a data node or sentinel persists: the cluster id, which never changes once known, the feature level, and on a data node the newest
/// slot map. Owned by the node's actor. The file is written on another thread, so that no request or failover waits for the disk.
/// </summary>
internal sealed class PersistedClusterState
{
    private readonly MachineServices _machine;
    private readonly ClusterRecordFile _file;
    private readonly ClusterIdSelector? _idSelector;
    private readonly bool _hasShards;
    private readonly IActorWorkScheduler _scheduler;
    private readonly ILog _log;
    private NodeBootstrapReport? _bootstrapReport;
    private ClusterRecord _durable;
    private bool _isWriting;
    private volatile bool _isFileBusy;
    private bool _isFailing;
    private long _refusedVersion;

    /// <summary>Reads the process's cluster record from its directory.</summary>
    /// <exception cref="Composition.NodeStartException">The file cluster.json is damaged or cannot be read.</exception>
    public PersistedClusterState(NodeSettings settings, IActorWorkScheduler turns, MachineServices machine, ILog log)
    {
        (_scheduler, _machine, _log) = (turns, machine, log);
        _file = new ClusterRecordFile(machine.Disk, settings.StateDirectory);
        _durable = Record = _file.Read(settings.Membership);
        _hasShards = settings.HasShards;
        if (settings.Has(RoleSet.Data))
        {
            _bootstrapReport = BootstrapReportOf(settings);
        }

        if (settings.Has(RoleSet.Sentinel) && settings.Cluster is { HasRoster: false } or { IsFounder: true })
        {
            var (cluster, voters) = (settings.Cluster.Name, settings.Cluster.IsFounder ? [settings.Name] : settings.Sentinel.Voters);
            _idSelector = new ClusterIdSelector(
                SentinelIds.Of(cluster, settings.Name),
                [.. voters.Where(name => !SentinelIds.Is(name)).Select(name => SentinelIds.Of(cluster, name))]);
        }
    }

    /// <summary>Raised when a write of cluster.json has ended.</summary>
    public event Action? Saved;

    /// <summary>The current cluster id and slot map, which may not have been written to cluster.json yet.</summary>
    public ClusterRecord Record { get; private set; }

    /// <summary>
    /// The message that tells this process's keyspace and sentinel the cluster id, the slot map version on disk, and which nodes belong to other clusters.
    /// </summary>
    public ClusterRecordUpdate Update => new(Record.ClusterId, _durable.Map?.Version ?? 0, Foreign) { FeatureLevel = _durable.FeatureLevel };

    /// <summary>The other processes that have announced another cluster's id.</summary>
    public NodesOfOtherClusters Foreign { get; private set; } = NodesOfOtherClusters.None;

    /// <summary>Whether the cluster id has yet to be learned.</summary>
    public bool IsPending => Record.ClusterId == ClusterIds.Pending;

    /// <summary>
    /// Whether a node with these settings saves the cluster id in cluster.json. Data nodes and sentinels do; a node that is only a router has no state
    /// directory.
    /// </summary>
    public static bool IsKeptBy([NotNullWhen(true)] NodeSettings? settings) =>
        settings is not null && (settings.Has(RoleSet.Data) || settings.Has(RoleSet.Sentinel));

    /// <summary>Waits for a running write of cluster.json, because the directory may be moved aside or reopened next.</summary>
    public void Close() => _machine.Workers.WaitUntil(() => !_isFileBusy, Timeout.InfiniteTimeSpan);

    /// <summary>Takes the settings of a data node with another shard assignment.</summary>
    public void OnReassigned(NodeSettings settings) => _bootstrapReport = BootstrapReportOf(settings);

    /// <summary>Adds the recorded cluster id, feature level and slot map version to an announcement.</summary>
    public NodeAnnouncement Describe(NodeAnnouncement self) => self with
    {
        ClusterId = Record.ClusterId,
        FeatureLevel = Record.FeatureLevel,
        KeepsLevelBack = self.KeepsLevelBack && Record.FeatureLevel < FeatureLevels.Catalog,
        Witness = _bootstrapReport is null ? null : _bootstrapReport with { MapVersion = Record.Map?.Version ?? 0 },
    };

    /// <summary>
    /// Handles another node's announcement: uses it to learn the cluster id if that is still unknown, and records whether the sender belongs to a different
    /// cluster.
    /// </summary>
    public void OnAnnouncement(NodeAnnouncement other, HostPort address, long now)
    {
        if (IsPending)
        {
            LearnFrom(other, now);
        }

        if (!IsPending && other.ClusterId == Record.ClusterId)
        {
            RaiseFeatureLevel(other.FeatureLevel);
        }

        var isTooOld = other.SupportedLevel < Record.FeatureLevel;
        var isForeign = isTooOld || ClusterIds.Conflict(Record.ClusterId, other.ClusterId);
        if (isForeign == Foreign.Has(address))
        {
            return;
        }

        Foreign = Foreign.With(address, isForeign);
        if (isTooOld)
        {
            _log.Error("Node {0} is ignored, because its program lacks the cluster's feature level {1}. Upgrade it", address, Record.FeatureLevel);
        }
        else if (isForeign)
        {
            _log.Error(
                "Node {0} belongs to cluster {1} and this node to cluster {2}, so they ignore each other. {3}",
                new HostPort(other.Host, other.Port), other.ClusterId, Record.ClusterId, ClusterIdConnectionFilter.HowToMove);
        }
    }

    /// <summary>Records a feature level that the sentinels have agreed on. It takes effect when it is on the disk.</summary>
    public void RaiseFeatureLevel(int level)
    {
        if (level <= Record.FeatureLevel || level > FeatureLevels.Supported)
        {
            return;
        }

        Record = Record with { FeatureLevel = level };
        _log.Info("The cluster has feature level {0}. Programs that lack it are refused from now on", level);
        Save();
    }

    /// <summary>Forgets that the process at an address belongs to another cluster, because that process has left or was replaced.</summary>
    public void Forget(HostPort address) => Foreign = Foreign.With(address, isForeign: false);

    /// <summary>Learns or creates the cluster id if it is not known yet, and retries a failed write of cluster.json. Called at least every second.</summary>
    /// <param name="knowsSlots">
    /// Whether the sentinels have agreed on a slot map. A sharded cluster gets a new cluster id only after that, because the agreement shows that data nodes of
    /// all shards have reported.
    /// </param>
    /// <param name="firstLevel">The feature level with which a new cluster begins.</param>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    public void Tick(bool knowsSlots, int firstLevel, long now)
    {
        if (IsPending && _idSelector is { } choice)
        {
            if (choice.MostReportedId(now) is { } recalled)
            {
                Adopt(recalled, "the data nodes");
            }
            else if (choice.MayCreate(now) && (knowsSlots || !_hasShards))
            {
                Create(firstLevel);
            }
        }

        Save();
    }

    /// <summary>Records a slot map from a sentinel. Returns false if this node has seen a newer map, or one from a different history.</summary>
    public bool Accept(SlotMap map)
    {
        if (_bootstrapReport is null)
        {
            return true;
        }

        if (Record.Map is { } known && !map.Follows(known))
        {
            // Do not log a warning if the sentinel's slot map is only one version behind this node's.
            if (_refusedVersion != map.Version && (map.Version != known.Version - 1 || !known.Follows(map)))
            {
                _log.Warning(
                    "A sentinel names slot map version {0}, which does not follow from version {1} in {2}. This node refuses it and keeps its keys. "
                        + "If that lasts, "
                    + "stop all sentinels and start them with empty directories: they learn the map from the data nodes",
                    map.Version, known.Version, _file.FilePath);
            }

            _refusedVersion = map.Version;
            return false;
        }

        if (map.Version > (Record.Map?.Version ?? 0))
        {
            Record = Record with { Map = map };
            Save();
        }

        return true;
    }

    private static NodeBootstrapReport BootstrapReportOf(NodeSettings settings)
    {
        var (name, quorum) = (settings.HasShards ? settings.Replication.MasterName : "", settings.Replication.Quorum);
        var size = settings.Membership?.Cluster.Shards.FirstOrDefault(shard => shard.Name == name)?.Nodes.Count
            ?? (settings.Cluster.IsFounder ? 1 : settings.AutoShards?.NodesPerShard)
            ?? (quorum.IsOn ? quorum.Nodes.Count : settings.Shards.FirstOrDefault(shard => shard.Name == name)?.Nodes.Count ?? 1);
        return new NodeBootstrapReport(name, size, quorum.IsOn, MapVersion: 0);
    }

    private void LearnFrom(NodeAnnouncement other, long now)
    {
        var isSentinel = other.Roles.Contains(RoleNames.Sentinel);
        if (isSentinel && ClusterIds.IsId(other.ClusterId))
        {
            Adopt(other.ClusterId, "a sentinel");
            return;
        }

        if (isSentinel)
        {
            _idSelector?.RecordSentinel(other.Id, other.ClusterId, now);
        }

        if (other.Witness is { } witness)
        {
            _idSelector?.RecordDataNode(new ShardNode(other.Host, other.Port), other.ClusterId, witness, now);
        }
    }

    private void Adopt(string id, string source)
    {
        Record = Record with { ClusterId = id };
        _log.Info("The cluster id is {0}, learned from {1}", id, source);
        Save();
    }

    /// <summary>Creates a cluster id. This is the only synchronous write: a sentinel that forgot an id it had announced could create a second one.</summary>
    private void Create(int level)
    {
        var record = Record with { ClusterId = _machine.Random.NextHex(ClusterIds.Length), FeatureLevel = Math.Max(level, Record.FeatureLevel) };
        if (_isWriting || !Succeeded(_file.Write(record)))
        {
            return;
        }

        _durable = Record = record;
        _log.Info("The cluster id is {0}, created now because no sentinel and no data node has one", record.ClusterId);
    }

    private void Save()
    {
        if (_isWriting || ReferenceEquals(Record, _durable))
        {
            return;
        }

        var record = Record;
        _isWriting = _isFileBusy = true;
        _machine.Workers.Run(() =>
        {
            var problem = _file.Write(record);
            _isFileBusy = false;
            _scheduler.Post(() => OnWritten(record, problem));
        });
    }

    /// <summary>Handles the end of a write of cluster.json. After a failure the next <see cref="Tick"/> tries again.</summary>
    private void OnWritten(ClusterRecord record, string? problem)
    {
        _isWriting = false;
        if (Succeeded(problem))
        {
            _durable = record;
            Save();
        }

        Saved?.Invoke();
    }

    private bool Succeeded(string? problem)
    {
        if (problem is not null && !_isFailing)
        {
            _log.Error("Cannot write {0}: {1}. Until it can be written, keys of slots that have moved away stay in memory", _file.FilePath, problem);
        }
        else if (problem is null && _isFailing)
        {
            _log.Warning("{0} can be written again", _file.FilePath);
        }

        _isFailing = problem is not null;
        return !_isFailing;
    }
}
