using AkkaKv.Cluster;
using AkkaKv.Cluster.Upgrade;
using AkkaKv.Engine.Upgrade;
using AkkaKv.Network;
using AkkaKv.Node.Peers;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Upgrade;

/// <summary>
/// Fetches the cluster's users and settings from other data nodes while the cluster has no catalog, and answers such requests; see
/// <see cref="StartupSettingsSyncGate"/>.
/// </summary>
internal sealed class ClusterSettingsExchange(
    IMailbox keyspace, NodeAnnouncer announcer, ClusterNodes members, NodeMessenger messenger, RejoinState rejoin, IActorWorkScheduler turns,
    MachineServices machine)
{
    /// <summary>
    /// The number of nodes asked for the cluster's settings at a time. Only masters answer, and this node does not know which members are masters.
    /// </summary>
    private const int AskedNodesMax = 8;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Asks other nodes for the cluster's settings repeatedly, until the keyspace no longer needs them.</summary>
    public void Fetch() => keyspace.Post(new CheckWhetherSettingsAreNeeded(machine.Clock, () => turns.Post(AskOthers)));

    /// <summary>Handles another node's request for the settings.</summary>
    public void OnRequest(IMailbox asker) => keyspace.Post(new AnswerClusterSettingsRequest(asker));

    /// <summary>Applies the settings that another node has sent.</summary>
    public void OnUpdate(ClusterSettingsReply told) => keyspace.Post(new ApplyClusterSettings(told));

    private void AskOthers()
    {
        turns.StartTimer(nameof(ClusterSettingsExchange), Interval, Fetch);
        if (rejoin.Shards.Map is null)
        {
            return;
        }

        HostPort[] others = [.. members.With(RoleNames.Data)];
        machine.Random.Shuffle(others.AsSpan());
        var question = announcer.Announcement with { AsksForSettings = true };
        foreach (var node in others.Take(AskedNodesMax))
        {
            messenger.Tell(node, question);
        }
    }

    private sealed record CheckWhetherSettingsAreNeeded(IClock Clock, Action WhenWanted) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn)
        {
            if (!turn.Engine.CatalogGate.IsOn && turn.Engine.SettingsWait?.Poll(turn.Engine, Clock.MonotonicMs) == true)
            {
                WhenWanted();
            }
        }
    }

    /// <summary>
    /// Answers another node's request for the cluster's settings. Only a master that has slots answers, and not a master that may have been replaced.
    /// </summary>
    private sealed record AnswerClusterSettingsRequest(IMailbox Asker) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn)
        {
            if (turn.Engine.CatalogGate is { IsOn: false, IsMasterWithSlots: true } && !turn.Engine.Replication.IsFenced)
            {
                Asker.Post(new ClusterSettingsReply([.. turn.Engine.BeforeCatalog.GetSettingsForStartingNode()]));
            }
        }
    }

    private sealed record ApplyClusterSettings(ClusterSettingsReply Told) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => turn.Engine.SettingsWait?.Receive(turn.Engine, Told.Requests, turn.NowMs);
    }
}
