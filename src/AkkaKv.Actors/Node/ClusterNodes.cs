using Akka.Actor;

namespace AkkaKv.Actors.Node;

/// <summary>
/// The other nodes of the cluster with their roles. A node that has started again has the address of the one before it, and the cluster may announce the new one before it tells
/// that the old one is gone: only what concerns the present incarnation counts.
/// </summary>
internal sealed class ClusterNodes
{
    private readonly Dictionary<Address, (long Uid, string[] Roles)> _nodes = [];

    /// <summary>Where those with a role are.</summary>
    public IEnumerable<Address> With(string role) => _nodes.Where(node => node.Value.Roles.Contains(role)).Select(node => node.Key);

    /// <summary>A node is in the cluster; false if that was known.</summary>
    public bool Add(Address node, long uid, IEnumerable<string> roles)
    {
        if (_nodes.TryGetValue(node, out var known) && known.Uid == uid)
            return false;
        _nodes[node] = (uid, [.. roles]);
        return true;
    }

    /// <summary>A node is gone; false if another one has taken its place, or it was not known.</summary>
    public bool Remove(Address node, long uid) =>
        _nodes.TryGetValue(node, out var known) && known.Uid == uid && _nodes.Remove(node);
}
