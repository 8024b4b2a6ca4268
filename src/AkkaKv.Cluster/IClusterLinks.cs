using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster;

/// <summary>Lets a node's state machines reach the actors of other nodes. A node is identified by the address of its cluster port.</summary>
internal interface IClusterLinks
{
    /// <summary>This node's cluster address.</summary>
    HostPort Self { get; }

    /// <summary>The configured seed nodes, which may include this one.</summary>
    IEnumerable<HostPort> Seeds { get; }

    /// <summary>Lists the other cluster members that currently have the given role.</summary>
    IEnumerable<HostPort> OthersWith(string role);

    /// <summary>The mailbox of a node's actor, named by one of the <see cref="ActorNames"/>. Messages to it may be lost.</summary>
    IMailbox At(HostPort node, string actorName);
}

/// <summary>The names of the actors that other nodes send messages to.</summary>
internal static class ActorNames
{
    /// <summary>The membership actor, which every node has.</summary>
    public const string Node = "node";

    /// <summary>The sentinel actor, on nodes with the sentinel role.</summary>
    public const string Sentinel = "sentinel";

    /// <summary>The shard assignment actor, on data nodes whose shard the sentinels assign.</summary>
    public const string Assignment = "place";
}
