using AkkaKv.Commands.Cluster;
using AkkaKv.Node.Cluster;
using AkkaKv.Node.DataNode;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Node.Peers;

/// <summary>Fetches the cluster's users and settings from other data nodes while the keyspace needs them, and answers such requests; see <see cref="SettingsWait"/>.</summary>
internal sealed class SettingsExchange(IMailbox keyspace, NodeAnnouncer announcer, ClusterNodes members, NodeMessenger messenger, RejoinMemory rejoin, ITurnScheduler turns, Machine machine)
{
    /// <summary>The number of nodes asked at a time. Only masters answer, and this node does not know which members are masters.</summary>
    private const int AskedNodesMax = 8;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Asks other nodes repeatedly, until the keyspace no longer needs the settings.</summary>
    public void Fetch() => keyspace.Post(new Check(machine.Clock, () => turns.Post(AskOthers)));

    /// <summary>Handles another node's request for the settings.</summary>
    public void OnAsked(IMailbox asker) => keyspace.Post(new Give(asker));

    /// <summary>Applies the settings that another node has sent.</summary>
    public void OnTold(SettingsTold told) => keyspace.Post(new Take(told));

    private void AskOthers()
    {
        turns.StartTimer(nameof(SettingsExchange), Interval, Fetch);
        if (rejoin.Shards.Map is null)
            return;
        HostPort[] others = [.. members.With(RoleNames.Data)];
        machine.Random.Shuffle(others.AsSpan());
        var question = announcer.Announcement with { AsksForSettings = true };
        foreach (var node in others.Take(AskedNodesMax))
            messenger.Tell(node, question);
    }

    private sealed record Check(IClock Clock, Action WhenWanted) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn)
        {
            if (turn.Engine.Cluster?.SettingsWait?.Look(turn.Engine, Clock.MonotonicMs) == true)
                WhenWanted();
        }
    }

    /// <summary>Only a master that has slots answers, and not one that may have been replaced.</summary>
    private sealed record Give(IMailbox Asker) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn)
        {
            if (SettingsWait.IsSource(turn.Engine) && !turn.Engine.Replication.IsFenced)
                Asker.Post(new SettingsTold([.. turn.Engine.Definitions.GetShardSettings()]));
        }
    }

    private sealed record Take(SettingsTold Told) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn) => turn.Engine.Cluster?.SettingsWait?.Receive(turn.Engine, Told.Requests, turn.NowMs);
    }
}
