using Akka.Actor;
using Akka.Cluster;

namespace AkkaKv.Actors.Node;

/// <summary>
/// The other nodes of the cluster with their roles. A node that has started again has the address of the one before it, and the cluster may announce the new one before it tells
/// that the old one is gone: only what concerns the present incarnation counts.
/// </summary>
internal sealed class ClusterNodes
{
    private readonly Dictionary<Address, (UniqueAddress Incarnation, string[] Roles)> _nodes = [];

    /// <summary>Where those with a role are.</summary>
    public IEnumerable<Address> With(string role) => _nodes.Where(node => node.Value.Roles.Contains(role)).Select(node => node.Key);

    /// <summary>A node is in the cluster; false if that was known.</summary>
    public bool Add(UniqueAddress node, IEnumerable<string> roles)
    {
        if (_nodes.TryGetValue(node.Address, out var known) && known.Incarnation.Equals(node))
            return false;
        _nodes[node.Address] = (node, [.. roles]);
        return true;
    }

    /// <summary>A node is gone; false if another one has taken its place, or it was not known.</summary>
    public bool Remove(UniqueAddress node) =>
        _nodes.TryGetValue(node.Address, out var known) && known.Incarnation.Equals(node) && _nodes.Remove(node.Address);
}
