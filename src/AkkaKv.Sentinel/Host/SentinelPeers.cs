using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Host;

/// <summary>The addresses of the cluster's other sentinels, learned from their nodes' announcements and from their own messages.</summary>
internal sealed class SentinelPeers(string myId, IClusterLinks links)
{
    private readonly Dictionary<string, IMailbox> _peers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HostPort> _addresses = new(StringComparer.Ordinal);

    /// <summary>The sentinels met so far, with the addresses of their RESP ports.</summary>
    public IEnumerable<PeerFound> Found => _addresses.Select(known => new PeerFound(known.Key, known.Value));

    /// <summary>
    /// Handles another node's announcement of its roles and address. Returns the sentinel that runs on that node if its address is new; otherwise null.
    /// </summary>
    public PeerFound? OnAnnouncement(NodeAnnouncement announcement, HostPort node)
    {
        if (!announcement.Roles.Contains(RoleNames.Sentinel) || announcement.Id == myId)
        {
            return null;
        }

        _peers[announcement.Id] = links.At(node, ActorNames.Sentinel);

        // A node that is both a data node and a sentinel announces only its data port. The sentinel's port is learned from that sentinel's first message.
        if (announcement.Roles.Contains(RoleNames.Data))
        {
            return null;
        }

        var address = new HostPort(announcement.Host, announcement.Port);
        if (_addresses.TryGetValue(announcement.Id, out var known) && known == address)
        {
            return null;
        }

        _addresses[announcement.Id] = address;
        return new PeerFound(announcement.Id, address);
    }

    /// <summary>Records the mailbox of a sentinel that has sent a message, for later answers.</summary>
    public void RecordMailbox(string id, IMailbox sentinel)
    {
        if (id != myId)
        {
            _peers[id] = sentinel;
        }
    }

    /// <summary>Sends a message to one sentinel, if it is known.</summary>
    public void Tell(string id, object message) => _peers.GetValueOrDefault(id)?.Post(message);

    /// <summary>Sends a message to one sentinel, or to all if the id is null.</summary>
    public void Send(string? id, object message)
    {
        if (id is null)
        {
            TellAll(message);
        }
        else
        {
            Tell(id, message);
        }
    }

    /// <summary>Sends a message to all other sentinels.</summary>
    public void TellAll(object message)
    {
        foreach (var peer in _peers.Values)
        {
            peer.Post(message);
        }
    }
}
