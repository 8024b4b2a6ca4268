using AkkaKv.Cluster.Catalog;
using AkkaKv.Platform;

namespace AkkaKv.Node.Peers;

/// <summary>Passes messages about the catalog between a node's keyspace and the sentinels.</summary>
internal sealed class CatalogRelay(LocalRoleMailboxes local, NodeAnnouncer announcer)
{
    /// <summary>The sentinels that have answered a check, by id.</summary>
    private readonly Dictionary<string, IMailbox> _sentinels = new(StringComparer.Ordinal);

    /// <summary>The sentinels that wait for this node's catalog.</summary>
    private readonly List<IMailbox> _recallers = [];

    /// <summary>Handles a sentinel's message for the keyspace.</summary>
    public void FromSentinel(CatalogMessage message, IMailbox sentinel)
    {
        if (message.Body.CheckReply is { } reply)
        {
            _sentinels[reply.SentinelId] = sentinel;
        }
        else if (message.Body.Recall)
        {
            _recallers.Add(sentinel);
        }

        local.Keyspace?.Post(message);
    }

    /// <summary>Handles a message of this node's keyspace.</summary>
    public void FromKeyspace(CatalogMessage message)
    {
        if (message.Body.Report is { } report)
        {
            announcer.Report(report);
        }
        else if (message.Body.Change is { } change)
        {
            _sentinels.GetValueOrDefault(change.SentinelId)?.Post(message);
        }
        else
        {
            _recallers.ForEach(sentinel => sentinel.Post(message));
            _recallers.Clear();
        }
    }
}
