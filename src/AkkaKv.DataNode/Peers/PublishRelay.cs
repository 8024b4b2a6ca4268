using AkkaKv.Cluster;
using AkkaKv.Node.Peers;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Peers;

/// <summary>
/// Forwards messages published on this node to the data nodes that do not get them by replication, within each node's <see cref="PublishFlowControl"/>.
/// </summary>
/// <param name="links">Provides the mailboxes of the other nodes.</param>
/// <param name="members">The other nodes of the cluster.</param>
/// <param name="messenger">Identifies the nodes that belong to other clusters.</param>
/// <param name="createProbe">
/// Creates the flow control probe that asks another node to confirm the forwarded pub/sub messages up to a given byte position.
/// </param>
/// <param name="warnOfDrops">Called every second with the number of messages dropped for a node, if any were.</param>
internal sealed class PublishRelay(
    IClusterLinks links, ClusterNodes members, NodeMessenger messenger, Func<long, object> createProbe, Action<HostPort, long> warnOfDrops)
{
    private readonly Dictionary<HostPort, (PublishFlowControl Window, IMailbox Mailbox)> _targets = [];

    /// <summary>Forwards a message that a client of this node has published.</summary>
    public void Publish(MessagePublished message)
    {
        foreach (var node in members.With(RoleNames.Data))
        {
            if (message.AtReplica || members.ShardOf(node) != message.ShardName)
            {
                Send(node, message);
            }
        }
    }

    /// <summary>Handles a node's answer to a probe, which confirms the published messages up to the given position.</summary>
    public void Confirm(HostPort node, long position)
    {
        if (_targets.TryGetValue(node, out var target))
        {
            target.Window.Confirm(position);
        }
    }

    /// <summary>Discards the pub/sub flow control state of a node that has left the cluster.</summary>
    public void Forget(HostPort node) => _targets.Remove(node);

    /// <summary>
    /// Resends the pub/sub flow control probes to the other nodes, in case earlier probes were lost, and reports dropped pub/sub messages. Called every second.
    /// </summary>
    public void Tick()
    {
        foreach (var (node, (window, mailbox)) in _targets)
        {
            Probe(window, mailbox, again: true);
            if (window.TakeDropped() is > 0 and var dropped)
            {
                warnOfDrops(node, dropped);
            }
        }
    }

    private void Send(HostPort node, MessagePublished message)
    {
        if (!_targets.TryGetValue(node, out var target))
        {
            _targets[node] = target = (new PublishFlowControl(), links.At(node, ActorNames.Node));
        }

        if (!target.Window.TrySend(message.Channel.Length + message.Payload.Length))
        {
            return;
        }

        if (!messenger.IsForeign(node))
        {
            target.Mailbox.Post(message);
        }

        Probe(target.Window, target.Mailbox, again: false);
    }

    private void Probe(PublishFlowControl window, IMailbox mailbox, bool again)
    {
        if (window.TakeProbe(again) is { } position)
        {
            mailbox.Post(createProbe(position));
        }
    }
}
