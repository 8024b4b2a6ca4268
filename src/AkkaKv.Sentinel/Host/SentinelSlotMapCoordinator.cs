using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// A sentinel's management of the slot map: agrees on it with the other sentinels, saves the agreement's state, and sends each shard's slots and nodes to all
/// nodes.
/// </summary>
/// <param name="agreement">This sentinel's state machine for the consensus protocol by which the sentinels agree on the slot map.</param>
/// <param name="journal">The sentinel's persistent state.</param>
/// <param name="writer">Schedules the writes of the sentinel's state journal.</param>
/// <param name="peers">The other sentinels.</param>
/// <param name="ownNode">This node's actor, which forwards updates to all nodes.</param>
/// <param name="clock">The sentinel's clock.</param>
/// <param name="log">The node's log.</param>
internal sealed class SentinelSlotMapCoordinator(
    SlotMapConsensus agreement, SentinelStateJournal journal, SentinelJournalWriteScheduler writer, SentinelPeers peers, IMailbox ownNode,
    IClock clock, ILog log)
{
    /// <summary>How long a sentinel may be without a slot map before it logs the reason, and the interval at which it repeats that log line.</summary>
    private const long ExplainAfterMs = 5_000;
    private const long ExplainEveryMs = 30_000;

    private readonly Dictionary<(string Host, int Port), string> _hostnames = [];
    private long _explainAt = clock.SentinelMs() + ExplainAfterMs;
    private volatile SlotMapFence _fence = new(agreement.Accepted, null);

    /// <summary>The view of the cluster, with each shard's slots and nodes, that this sentinel sends to the nodes.</summary>
    public ClusterView View { get; private set; } = ClusterView.Unknown;

    /// <summary>The slot map versions for lease grants. Safe from any thread.</summary>
    public SlotMapFence Fence => _fence;

    /// <summary>The latest time at which <see cref="Step"/> must be called again to drive the slot map consensus.</summary>
    public long NextDeadline => agreement.NextDeadline;

    private ConsensusEffectQueue<SlotMap> Effects => field ??= new(Persist, send => peers.Send(send.SentinelId, send.Message), Learn);

    /// <summary>Advances the consensus on the slot map with another sentinel's message, or after a timer if the message is null.</summary>
    public void Step(ConsensusMessage<SlotMap>? message)
    {
        List<ConsensusEffect<SlotMap>> effects = [];
        agreement.Step(clock.SentinelMs(), message, effects);
        // Make the accepted slot map version visible to other threads before sending any message that reports the acceptance.
        _fence = new SlotMapFence(agreement.Accepted, View.Map);
        Effects.Perform(effects);
        if (clock.SentinelMs() < _explainAt || agreement.Obstacle is not { } obstacle)
        {
            return;
        }

        _explainAt = clock.SentinelMs() + ExplainEveryMs;
        log.Warning("The cluster waits for its slot map: {0}. Start the missing processes", obstacle);
    }

    /// <summary>
    /// Handles a process's announcement. If a data node of this cluster has seen a newer slot map than this sentinel, asks that node for the map.
    /// </summary>
    /// <param name="announcement">The message in which another node announces its identity and roles.</param>
    /// <param name="node">The announcing node's actor.</param>
    /// <param name="clusterId">The cluster id that this sentinel reports as its own.</param>
    public void Handle(NodeAnnouncement announcement, IMailbox node, string clusterId)
    {
        if (announcement.Witness is not { } witness || agreement.DataNodeReports is not { } witnesses)
        {
            return;
        }

        witnesses.Record(new ShardNode(announcement.Host, announcement.Port), witness, clock.SentinelMs());
        var isOwn = announcement.ClusterId == clusterId || announcement.ClusterId == ClusterIds.Pending;
        if (isOwn && witness.MapVersion > Math.Max(agreement.AcceptedVersion, witnesses.Newest?.Version ?? 0))
        {
            node.Post(new SlotMapRequest());
        }

        agreement.OnDataNodeReportsChanged(clock.SentinelMs());
    }

    /// <summary>Handles a data node's reply with its saved slot map, which may be newer than any that this sentinel has.</summary>
    public void Handle(SlotMapResponse recalled)
    {
        if (agreement.Chosen is null && recalled.Map.Version > Math.Max(agreement.AcceptedVersion, agreement.DataNodeReports?.Newest?.Version ?? 0))
        {
            log.Info("A data node remembers slot map version {0}, which this sentinel does not have", recalled.Map.Version);
        }

        agreement.DataNodeReports?.Record(recalled.Map);
        agreement.OnDataNodeReportsChanged(clock.SentinelMs());
    }

    /// <summary>
    /// Handles a data node's request to change the slot map. A change that is no longer possible is ignored, because the node will receive the newer slot map
    /// or ask again.
    /// </summary>
    public void Change(SlotMapChangeRequest change)
    {
        if (!agreement.MayPropose || agreement.IsBehindDataNodes || agreement.Chosen is not { } map || change.ApplyTo(map) is not { } next)
        {
            return;
        }

        agreement.Propose(next);
        Step(null);
    }

    /// <summary>Updates a shard after its master or replicas have changed.</summary>
    public void Learn(MasterSummary master)
    {
        var replicas = master.ReplicaAddresses.Addresses.Select(address => new ShardNode(address, master.DownReplicas.Contains(address)));

        // Nodes and routers keep the last report of any sentinel, so a master is reported down only when a quorum of sentinels agrees.
        Learn(new Shard(master.Name, master.ConfigEpoch, new ShardNode(master.NodeAddress, master.Status == "odown"), [.. replicas]));
    }

    /// <summary>Records the host name that a data node announces to clients, which it reports every second.</summary>
    public void Learn(DataNodeStatus status)
    {
        if (_hostnames.GetValueOrDefault((status.Host, status.Port), "") == status.Hostname)
        {
            return;
        }

        _hostnames[(status.Host, status.Port)] = status.Hostname;
        if (View.Shards.FirstOrDefault(shard => shard.Has(status.Host, status.Port)) is { } own)
        {
            Learn(own);
        }
    }

    /// <summary>Returns the slot map update for a node whose view of the cluster has the given digest; null if that view is up to date.</summary>
    public ShardLayoutUpdate? UpdateFor(long knows) => knows == View.Digest ? null : new ShardLayoutUpdate(View.Map, View.Shards) { IsWhole = true };

    /// <summary>Whether the cluster has never had a slot map.</summary>
    public bool HasNoMap => agreement.HasNoValue;

    /// <inheritdoc cref="RegisterConsensus{T}.Accepted"/>
    public SlotMap? StoredMap => agreement.Accepted;

    /// <summary>Proposes the cluster's first slot map. Does nothing if there already is one.</summary>
    public void Bootstrap(SlotMap first)
    {
        if (!agreement.MayPropose || !agreement.HasNoValue || agreement.IsProposing)
        {
            return;
        }

        agreement.Propose(first);
        Step(null);
    }

    /// <summary>Forgets a master that is no longer watched. Its shard is removed too, unless the shard has slots.</summary>
    public void Forget(string masterName)
    {
        var view = View.Only([.. View.Shards.Where(shard => shard.Name != masterName)]);
        Learn(view, new ShardLayoutUpdate(view.Map, view.Shards) { IsWhole = true });

        // Schedule a write of the sentinel's state, from which the master was removed, so that a restart does not bring the master back.
        writer.Schedule();
    }

    /// <summary>
    /// Omit the host name of a node that is down. A sentinel started later could not learn that name, and all sentinels must report the same cluster layout.
    /// </summary>
    private void Learn(Shard shard)
    {
        string[] hostnames = [.. shard.Nodes.Select(node => node.IsDown ? "" : _hostnames.GetValueOrDefault((node.Host, node.Port), ""))];
        var named = shard with { Hostnames = hostnames.Any(name => name.Length > 0) ? hostnames : [] };
        Learn(View.With(named), new ShardLayoutUpdate(null, [named]));
    }

    private void Learn(ClusterView view, ShardLayoutUpdate news)
    {
        if (view == View)
        {
            return;
        }

        View = view;
        ownNode.Post(news);
    }

    private void Persist(ConsensusState<SlotMap> state)
    {
        journal.Change(journal.State with { Slots = state }, Effects.OnWritten);
        writer.Schedule();
    }

    private void Learn(SlotMap map)
    {
        Learn(View.With(map), new ShardLayoutUpdate(map, []));
        _fence = _fence with { Published = View.Map };
        log.Info("The slot map has {0}", map);
    }
}
