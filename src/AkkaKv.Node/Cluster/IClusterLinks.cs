using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Node.Cluster;

/// <summary>How a core reaches the actors of other nodes. A node is identified by the address of its cluster port.</summary>
internal interface IClusterLinks
{
    /// <summary>This node.</summary>
    HostPort Self { get; }

    /// <summary>The configured seed nodes, which may include this one.</summary>
    IEnumerable<HostPort> Seeds { get; }

    /// <summary>The other members that have a role now.</summary>
    IEnumerable<HostPort> OthersWith(string role);

    /// <summary>An actor of a node, by one of the <see cref="ActorNames"/>. Messages to it may be lost.</summary>
    IMailbox At(HostPort node, string actorName);
}

/// <summary>The actors that other nodes talk to.</summary>
internal static class ActorNames
{
    /// <summary>Every node has it.</summary>
    public const string Node = "node";

    /// <summary>A node with the sentinel role has it.</summary>
    public const string Sentinel = "sentinel";

    /// <summary>A data node has it if the sentinels assign its shard.</summary>
    public const string Place = "place";
}
