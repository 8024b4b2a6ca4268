using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Assignments;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// Coordinates a sentinel's work in a sharded cluster. It passes incoming messages, in dependency order, to the components that agree on the slot map, add and
/// rebalance shards, and assign nodes to shards.
/// </summary>
internal sealed class SentinelShardCoordinator
{
    private readonly SentinelIdentityAndSettings _profile;
    private readonly ShardAssignerHost? _assignments;
    private readonly SortedSet<string> _gettingRoom = new(StringComparer.Ordinal);
    private readonly ClusterScaleOutCoordinator _scaleOut;
    private readonly IActorWorkScheduler _scheduler;
    private readonly IClock _clock;

    /// <summary>
    /// Creates the components of a sentinel that manage shards. The component that assigns nodes to shards is created only if the settings do not declare the
    /// shards.
    /// </summary>
    public SentinelShardCoordinator(
        NodeSettings settings, SentinelIdentityAndSettings profile, WatchedMasters masters, SentinelSlotMapCoordinator slots, IClusterLinks links,
        IActorWorkScheduler turns, IClock clock, ILog log)
    {
        (_profile, Slots, _scheduler, _clock) = (profile, slots, turns, clock);
        if (settings.AutoShards is { } found)
        {
            _assignments = new ShardAssignerHost(settings, found, profile, masters, slots, links, log);
        }

        _scaleOut = new ClusterScaleOutCoordinator(settings, profile, masters, _assignments, log);
    }

    /// <summary>The sentinel's component that maintains the slot map and its view of the shards.</summary>
    public SentinelSlotMapCoordinator Slots { get; }

    /// <summary>The assignment of nodes to shards; null if the shards are declared.</summary>
    public ShardAssignerHost? Assignments => _assignments;

    /// <summary>The data nodes that have no shard.</summary>
    public IReadOnlyList<NodeWithZone> Spares => _assignments?.GetSpares(Now) ?? [];

    /// <inheritdoc cref="ShardAssigner.ExplainRoom"/>
    public IEnumerable<string> Room => _assignments?.Assigner.ExplainRoom(Slots.View, Now) ?? [];

    /// <summary>The shards whose last load report was answered with an offer of room; none if that would come only when they are fuller.</summary>
    public IEnumerable<string> GettingRoom =>
        _gettingRoom.Count > 0 && _scaleOut.IsChanging(Slots.View, Now) ? _gettingRoom.Where(Slots.View.HasOrAwaitsSlots) : [];

    private long Now => _clock.SentinelMs();

    /// <summary>Describes the planned moves and assignments for an operator.</summary>
    public IReadOnlyList<string> Explain() => [.. _scaleOut.Explain(Slots.View, Now), .. _assignments?.Explain(Slots.View, Now) ?? []];

    /// <summary>Handles another sentinel's message about the slot map, or a timer if the message is null.</summary>
    public void Step(ConsensusMessage<SlotMap>? message)
    {
        Slots.Step(message);
        ScheduleStep();
    }

    /// <summary>Handles a data node's request to change the slot map.</summary>
    public void Handle(SlotChangeRequest asked)
    {
        // A delayed move must not revive a shard whose nodes are being released.
        if (asked.Change.Kind == SlotChangeKind.Begin && Slots.View.IsDissolved(asked.Change.Move.To))
        {
            return;
        }

        Slots.Change(asked.Change);
        ScheduleStep();
    }

    /// <summary>Handles the saved slot map that a data node has sent.</summary>
    public void Handle(SlotMapResponse recalled)
    {
        Slots.Handle(recalled);
        Step(null);
    }

    /// <summary>Handles a node's announcement of its roles and shard.</summary>
    public void Handle(NodeAnnouncement announcement, HostPort node, IMailbox sender)
    {
        Slots.Handle(announcement, sender, _profile.ClusterId);
        foreach (var master in _scaleOut.Handle(announcement, Slots.View, Slots.StoredMap))
        {
            Slots.Learn(master);
        }

        _assignments?.Handle(announcement, node, Now);
        ScheduleStep();
    }

    /// <summary>Handles a data node's status report.</summary>
    public void Handle(DataNodeStatus status)
    {
        _scaleOut.Handle(status, Slots.View, Now);
        Slots.Learn(status);
        _assignments?.Handle(status, Slots.View, Now);
    }

    /// <summary>Handles a master monitor's report that the state of its master has changed.</summary>
    public void Handle(MasterSummary summary)
    {
        if (_scaleOut.HasShard(summary.Name))
        {
            Slots.Learn(summary);
        }
    }

    /// <summary>Handles a master's load report. Returns the messages for the masters: a move to begin now, and an offer of room.</summary>
    public IEnumerable<NodeMessage> Handle(ShardLoadReport told)
    {
        var load = _assignments?.Assigner.RecordLoad(told.Load, Slots.View, Now) ?? told.Load;
        var (move, offer) = (_scaleOut.Handle(load, Slots.View, Now), _scaleOut.FindOffer(load, Slots.View, Now));
        if (offer is null)
        {
            _gettingRoom.Remove(load.ShardName);
        }
        else
        {
            _gettingRoom.Add(load.ShardName);
        }

        return new NodeMessage?[] { move, offer }.OfType<NodeMessage>();
    }

    /// <summary>
    /// Answers a data node's request for permission to shut down. Returns null if the configuration lists the shards, or if this sentinel cannot decide.
    /// </summary>
    public ShutdownPermissionResponse? Handle(ShutdownPermissionRequest asked) =>
        _assignments?.Handle(asked, Slots.View, Now) is { } verdict ? new ShutdownPermissionResponse(verdict) : null;

    private void ScheduleStep() => _scheduler.SetDeadline(nameof(SentinelShardCoordinator), Slots.NextDeadline, Now, () => Step(null));
}
