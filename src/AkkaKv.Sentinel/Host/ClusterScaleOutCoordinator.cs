using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Assignments;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// Grows and rebalances a sharded cluster: starts watching the masters of shards that are not declared at this sentinel, and moves slots from overloaded shards
/// to underloaded ones.
/// </summary>
/// <param name="settings">The sentinel's settings.</param>
/// <param name="profile">The sentinel's options.</param>
/// <param name="masters">The masters that the sentinel watches.</param>
/// <param name="assignments">The component that assigns data nodes to shards; null if the configuration lists the shards.</param>
/// <param name="log">The sentinel's log.</param>
internal sealed class ClusterScaleOutCoordinator(
    NodeSettings settings, SentinelIdentityAndSettings profile, WatchedMasters masters, ShardAssignerHost? assignments, ILog log)
{
    /// <summary>
    /// How long a sentinel waits for the master of a newly seen shard when only its replicas have reported. The wait gives the master time to report, and lets
    /// every sentinel see the same replicas.
    /// </summary>
    private const long MasterlessMaxMs = 5_000;

    private readonly Dictionary<(string Host, int Port), string> _newcomers = [];
    private readonly Dictionary<string, (long Since, HostPort Followed)> _masterless = new(StringComparer.Ordinal);
    private readonly HashSet<string> _declared = [.. settings.Shards.Select(shard => shard.Name)];
    private readonly HashSet<string> _joined = new(StringComparer.Ordinal);
    private readonly LogThrottle _logThrottle = new();
    private readonly RebalanceScheduler _rebalancer = new((name, now) => assignments?.IsDraining(name, now) == true, name => masters.Find(name) is not null,
        (shard, now) => assignments?.CanServe(shard, now) != false)
    {
        MakesRoom = settings.Sentinel.SplitsOnNeed,
    };

    /// <summary>Whether this sentinel knows the given master name as the name of a shard.</summary>
    public bool HasShard(string masterName) => _joined.Contains(masterName) || _declared.Contains(masterName);

    /// <summary>
    /// Handles a node's announcement of its shard, and returns the watched masters that this sentinel now recognises as shards (after a restart it may not know
    /// which are). These are the master that the node names and, unless the configuration lists the shards, the masters of shards that the sentinels created.
    /// The latter are included because a shard that has since been removed would otherwise be watched forever.
    /// </summary>
    public IReadOnlyList<MasterSummary> Handle(NodeAnnouncement announcement, ClusterView view, SlotMap? storedMap)
    {
        var name = announcement.MasterName;

        // Forget a shard whose master is no longer watched: an operator has given it up after its nodes were lost, and new nodes now take it over.
        if (assignments is not null && masters.Find(name) is null)
        {
            _joined.Remove(name);
        }

        // After a restart the view has no map until the sentinels have agreed again. A former node must not bring back a removed shard meanwhile.
        var known = view.Map is null && storedMap is not null && masters.Find(name) is null ? view.With(storedMap) : view;
        var isNamed = announcement.ViewDigest is not null && name.Length > 0 && announcement.Roles.Contains(RoleNames.Data)
            && !(assignments is not null && known.IsDissolved(name));
        var candidates = assignments is not null ? masters.Masters : masters.SummaryOf(name) is { } named ? [named] : [];
        List<MasterSummary> joining =
            [.. candidates.Where(master => !HasShard(master.Name)
                && ((isNamed && master.Name == name) || (assignments is not null && WasCreatedBySentinels(master, announcement, view))))];
        _joined.UnionWith(joining.Select(master => master.Name));
        if (isNamed && !HasShard(name))
        {
            _newcomers[(announcement.Host, announcement.Port)] = name;
        }
        else
        {
            _newcomers.Remove((announcement.Host, announcement.Port));
        }

        return joining;
    }

    /// <summary>Handles a data node's status report.</summary>
    public void Handle(DataNodeStatus status, ClusterView view, long now)
    {
        if (!status.IsMaster)
        {
            HandleReplicaStatus(status, view, now);
            return;
        }

        if (!_newcomers.Remove((status.Host, status.Port), out var name) || masters.Find(name) is not null)
        {
            return;
        }

        log.Info("{0} has joined with {1}:{2} as its master, and is watched from now on", name, status.Host, status.Port);
        var address = new HostPort(status.Host, status.Port);
        var wasDissolved = Watch(name, address);

        // A recreated shard continues from the lost shard's epoch. Otherwise all nodes would treat the lost master as the newer one.
        if (!wasDissolved && view.Find(name) is { Epoch: > 0 } lost)
        {
            masters.Find(name)?.Post(new NewerConfigurationReported(address, lost.Epoch + 1));
        }
    }

    /// <summary>Handles a master's load report. Returns the move to request now, or null.</summary>
    public RebalanceRequest? Handle(ShardLoad load, ClusterView view, long now)
    {
        TakeOptions();
        if (_rebalancer.OnLoadReport(load, view, now) is not { } share)
        {
            return null;
        }

        // Throttle this log line, because a master that cannot move the slots gets the same request after each of its load reports.
        if (_logThrottle.IsDue($"{share.From} {share.To} {view.Map!.Version}", now))
        {
            log.Info("{0} is asked to give {1:P0} of its {2} to {3}", share.From, share.Fraction, share.Weights is null ? "slots" : "load", share.To);
        }

        return new RebalanceRequest(share, view.Map.Version);
    }

    /// <summary>The offer for a master whose load was just handled; null if the cluster could make no room for it, or its writers should not wait.</summary>
    public RoomOffer? FindOffer(ShardLoad load, ClusterView view, long now) =>
        _rebalancer.MakesRoom && profile.FeatureLevel >= FeatureLevels.RoomOffers && !_rebalancer.IsFullCache(now)
            && _rebalancer.CanRelieve(load, assignments?.Assigner.CanSplit(view, now) == true, view, now)
            ? new RoomOffer(load.ShardName)
            : null;

    /// <summary>Whether slots or copies are moving, shards are being formed, or any of that is due.</summary>
    public bool IsChanging(ClusterView view, long now) =>
        view.Map?.Moves.Count > 0 || _rebalancer.HasPlannedMove || assignments?.Assigner.IsChanging(view, now) == true;

    /// <summary>Describes the running and planned moves for an operator.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now)
    {
        TakeOptions();
        return _rebalancer.Explain(view, now);
    }

    /// <summary>
    /// Whether a watched master belongs to a shard that the sentinels created, as opposed to being added by an operator. A shard that has never had slots is
    /// not in the slot map, so it is recognised by its generated name and its nodes.
    /// </summary>
    private static bool WasCreatedBySentinels(MasterSummary master, NodeAnnouncement announcement, ClusterView view)
    {
        var node = new HostPort(announcement.Host, announcement.Port);
        return view.Map?.Shards.Contains(master.Name) == true
            || (NodePlacement.IsGeneratedName(master.Name) && (master.NodeAddress == node || master.ReplicaAddresses.Contains(node)));
    }

    private void TakeOptions()
    {
        var assigner = assignments?.Assigner is { SharesMachines: true } sharing ? sharing : null;
        _rebalancer.MachinesOf = assigner is null ? null : assigner.FindMachinesOf;
        _rebalancer.PlanRepair = assigner is null ? null : assigner.PlanRepairMove;
        _rebalancer.IsOn = profile.Options.Balance != false;
        _rebalancer.Except = profile.Options.BalanceExcept.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>
    /// Handles a replica's report about a shard that owns slots but has no known master. That can happen after the sentinels have lost their state, if the
    /// replicas follow a dead master or each other. Of the nodes that the replicas follow, every sentinel then watches the one with the smallest address as the
    /// master, so that a failover can replace it.
    /// </summary>
    private void HandleReplicaStatus(DataNodeStatus status, ClusterView view, long now)
    {
        if (!_newcomers.TryGetValue((status.Host, status.Port), out var name) || status.MasterHost.Length == 0)
        {
            return;
        }

        if (masters.Find(name) is not null || view.Find(name) is not null || view.Map?.RangesOf(name) is not { Count: > 0 })
        {
            return;
        }

        var followed = new HostPort(status.MasterHost, status.MasterPort);
        var (since, smallest) = _masterless.GetValueOrDefault(name, (now, followed));
        if (string.CompareOrdinal(followed.ToString(), smallest.ToString()) < 0)
        {
            smallest = followed;
        }

        _masterless[name] = (since, smallest);
        if (now - since < MasterlessMaxMs)
        {
            return;
        }

        log.Warning("{0} owns slots, but none of its nodes is a master. {1} is watched as its master until a failover replaces it", name, smallest);
        Watch(name, smallest);
    }

    /// <inheritdoc cref="WatchedMasters.WatchShard"/>
    private bool Watch(string name, HostPort master)
    {
        _joined.Add(name);
        _masterless.Remove(name);
        return masters.WatchShard(profile.MasterDefaults with { Name = name, Address = master });
    }
}
