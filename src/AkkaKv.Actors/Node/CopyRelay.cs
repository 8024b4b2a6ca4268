using Akka.Actor;
using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Node;

/// <summary>Passes on to a machine's further shard copies what the cluster sends to all members. Used only inside the machine's node actor.</summary>
/// <param name="self">The address of the machine's first copy.</param>
/// <param name="memory">The machine's memory; null for a node without settings.</param>
/// <param name="clock">The machine's clock.</param>
internal sealed class CopyRelay(HostPort self, SharedMaxMemory? memory, IClock clock)
{
    private readonly SortedDictionary<int, (IActorRef Actor, string ShardName)> _copies = [];

    /// <summary>Notes the actor and the shard of a copy, if the announcement is from one of this process.</summary>
    public void OnAnnouncement(NodeAnnouncement announcement, IActorRef sender)
    {
        if (sender.Path.Address.HasLocalScope && ActorNames.CopyOf(sender.Path.Name) is > 0 and var copy)
        {
            _copies[copy] = (sender, announcement.MasterName);
        }
    }

    /// <summary>Notes how much memory a replica may have, if its master is on this machine.</summary>
    public void OnStatus(DataNodeStatus status)
    {
        if (status.Allowance is { } allowance && new HostPort(status.MasterHost, status.MasterPort).WithCopy(0) == self)
        {
            memory?.RecordReplica(CopyPorts.CopyOf(status.MasterPort), new HostPort(status.Host, status.Port).ToString(), allowance, clock.MonotonicMs);
        }
    }

    public void TellAll(NodeMessage message, IActorRef sender) => TellShard(shardName: null, message, sender);

    public void TellShard(string? shardName, NodeMessage message, IActorRef sender)
    {
        if (_copies.Count == 0)
        {
            return;
        }

        foreach (var (actor, _) in _copies.Values.Where(copy => (shardName ?? copy.ShardName) == copy.ShardName))
        {
            actor.Tell(message, sender);
        }
    }
}
