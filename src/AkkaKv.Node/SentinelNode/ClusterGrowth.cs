using AkkaKv.Node.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.SentinelNode;

/// <summary>
/// How a cluster with shards arranges itself: a master whose shard is not declared at this sentinel is watched from now on, and shards that have too much give something to those that have too little.
/// </summary>
/// <param name="settings">The sentinel's settings.</param>
/// <param name="profile">The sentinel's options.</param>
/// <param name="masters">The watched masters.</param>
/// <param name="places">The nodes' places, where nobody declares the shards.</param>
/// <param name="log">The sentinel's log.</param>
internal sealed class ClusterGrowth(NodeSettings settings, SentinelProfile profile, WatchedMasters masters, ClusterPlaces? places, ILog log)
{
    /// <summary>Time for a shard's master to report, and for every sentinel to hear the same replicas.</summary>
    private const long MasterlessMaxMs = 5_000;

    private readonly Dictionary<(string Host, int Port), string> _newcomers = [];
    private readonly Dictionary<string, (long Since, HostPort Followed)> _masterless = new(StringComparer.Ordinal);
    private readonly HashSet<string> _declared = [.. settings.Shards.Select(shard => shard.Name)];
    private readonly HashSet<string> _joined = new(StringComparer.Ordinal);
    private readonly RepeatedLines _repeated = new();
    private readonly SlotSharing _sharing = new((name, now) => places?.IsEmptied(name, now) == true, name => masters.Find(name) is not null, (shard, now) => places?.CanServe(shard, now) != false);

    /// <summary>Whether a master is a shard's.</summary>
    public bool HasShard(string masterName) => _joined.Contains(masterName) || _declared.Contains(masterName);

    /// <summary>
    /// A node says which shard it belongs to. Returns the masters that are watched already and turn out to be shards' only now, after a restart of this sentinel: those that a node or, among shards that nobody
    /// declares, that the sentinels have made. The latter may be over, and would be watched for ever.
    /// </summary>
    public IReadOnlyList<MasterSummary> Hear(NodeAnnouncement announcement, ClusterView view)
    {
        var name = announcement.MasterName;

        // A user has given up a shard whose nodes were lost, and new ones have its place.
        if (places is not null && masters.Find(name) is null)
            _joined.Remove(name);
        var isNamed = announcement.Knows is not null && name.Length > 0 && announcement.Roles.Contains(RoleNames.Data) && !(places is not null && ShardPlaces.IsOver(name, view));
        var candidates = places is not null ? masters.Masters : masters.SummaryOf(name) is { } named ? [named] : [];
        List<MasterSummary> joining =
            [.. candidates.Where(master => !HasShard(master.Name) && ((isNamed && master.Name == name) || (places is not null && WasFounded(master, announcement, view))))];
        _joined.UnionWith(joining.Select(master => master.Name));
        if (isNamed && !HasShard(name))
            _newcomers[(announcement.Host, announcement.Port)] = name;
        else
            _newcomers.Remove((announcement.Host, announcement.Port));
        return joining;
    }

    /// <summary>A node says what it is.</summary>
    public void Hear(DataNodeStatus status, ClusterView view, long now)
    {
        if (!status.IsMaster)
        {
            HearReplica(status, view, now);
            return;
        }

        if (!_newcomers.Remove((status.Host, status.Port), out var name) || masters.Find(name) is not null)
            return;
        log.Info("{0} has come with {1}:{2} as its master, and is watched from now on", name, status.Host, status.Port);
        var address = new HostPort(status.Host, status.Port);
        Watch(name, address);

        // A shard that begins anew counts on from the failovers of the lost one. Otherwise everybody would keep its last master for the newer one.
        if (view.Find(name) is { Epoch: > 0 } lost)
            masters.Find(name)?.Post(new ConfigurationRecalled(address, lost.Epoch + 1));
    }

    /// <summary>A master tells its load. Returns what is to be moved now; null: nothing.</summary>
    public ShareAsked? Hear(ShardLoad load, ClusterView view, long now)
    {
        TakeOptions();
        if (_sharing.Hear(load, view, now) is not { } share)
            return null;

        // A master that cannot give them is asked again with each report.
        if (_repeated.IsDue($"{share.From} {share.To} {view.Map!.Version}", now))
            log.Info("{0} is asked to give {1:P0} of its {2} to {3}", share.From, share.Fraction, share.Weights is null ? "slots" : "load", share.To);
        return new ShareAsked(share, view.Map.Version);
    }

    /// <summary>What moves, and what is to move next, in words for an operator.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now)
    {
        TakeOptions();
        return _sharing.Explain(view, now);
    }

    /// <summary>A shard that has never had slots is not in the map. It is told from a master that a user has added by its name and its nodes.</summary>
    private static bool WasFounded(MasterSummary master, NodeAnnouncement announcement, ClusterView view)
    {
        var node = new HostPort(announcement.Host, announcement.Port);
        return view.Map?.Shards.Contains(master.Name) == true || (NodePlacement.IsGeneratedName(master.Name) && (master.NodeAddress == node || master.ReplicaAddresses.Contains(node)));
    }

    private void TakeOptions()
    {
        _sharing.IsOn = profile.Options.Balance != false;
        _sharing.Except = profile.Options.BalanceExcept.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>
    /// After the sentinels have lost their state, a shard that owns slots may have only replicas, of a dead master or of each other. A node that they follow is then
    /// watched as the master, so that a failover can replace it. All sentinels choose the smallest address.
    /// </summary>
    private void HearReplica(DataNodeStatus status, ClusterView view, long now)
    {
        if (!_newcomers.TryGetValue((status.Host, status.Port), out var name) || status.MasterHost.Length == 0)
            return;
        if (masters.Find(name) is not null || view.Find(name) is not null || view.Map?.RangesOf(name) is not { Count: > 0 })
            return;
        var followed = new HostPort(status.MasterHost, status.MasterPort);
        var (since, smallest) = _masterless.GetValueOrDefault(name, (now, followed));
        if (string.CompareOrdinal(followed.ToString(), smallest.ToString()) < 0)
            smallest = followed;
        _masterless[name] = (since, smallest);
        if (now - since < MasterlessMaxMs)
            return;
        log.Warning("{0} owns slots, but none of its nodes is a master. {1} is watched as its master until a failover replaces it", name, smallest);
        Watch(name, smallest);
    }

    private void Watch(string name, HostPort master)
    {
        _joined.Add(name);
        _masterless.Remove(name);
        masters.Watch(profile.MasterDefaults with { Name = name, Address = master });
    }
}
