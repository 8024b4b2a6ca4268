using AkkaKv.Cluster.Catalog;

namespace AkkaKv.DataNode.Catalog;

/// <summary>
/// Asks the sentinels for the newest version of the catalog. A majority has accepted every acknowledged change, so a node lacks none if a majority knows no
/// newer version than the node's.
/// </summary>
internal sealed class CatalogCheck(ulong id)
{
    private readonly List<CatalogCheckReply> _replies = [];

    /// <summary>The id that the sentinels repeat in their replies.</summary>
    public ulong Id => id;

    /// <summary>The sentinels to propose a change to, in the order of preference.</summary>
    public IEnumerable<string> Sentinels =>
        _replies.Take(1).Select(reply => reply.LastProposer).Where(name => name.Length > 0).Union(_replies.Select(reply => reply.SentinelId));

    /// <summary>Whether a sentinel knows that the cluster has a catalog.</summary>
    public bool HasFoundCatalog => _replies.Exists(reply => reply.NewestVersion > 0);

    /// <summary>Records a reply. Of a sentinel's replies to repeated questions, the lowest version is enough.</summary>
    public void Record(CatalogCheckReply reply)
    {
        if (reply.CheckId == id && !_replies.Exists(known => known.Generation > reply.Generation))
        {
            // Only the voters of one generation make a majority.
            _replies.RemoveAll(known => known.Generation < reply.Generation);
            _replies.RemoveAll(known => known.SentinelId == reply.SentinelId && known.NewestVersion > reply.NewestVersion);
            _replies.AddRange(_replies.Exists(known => known.SentinelId == reply.SentinelId) ? [] : [reply]);
        }
    }

    /// <summary>Whether a node with this version has every change that was acknowledged before the check began.</summary>
    public bool Confirms(long version) =>
        _replies.Count > 0 && _replies.Count(reply => reply.NewestVersion <= version) >= _replies.Max(reply => reply.Majority);
}
