using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster;

/// <summary>Lets a node's state machines reach the actors of other nodes. A node is identified by the address of its cluster port.</summary>
/// <remarks>A machine's further shard copies count as nodes, with the <see cref="CopyPorts"/> of that port. They are no members of the cluster.</remarks>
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

    private const char CopySeparator = '.';

    /// <summary>The name of a shard copy's actor.</summary>
    public static string Of(string name, int copy) => copy == 0 ? name : string.Create(CultureInfo.InvariantCulture, $"{name}{CopySeparator}{copy}");

    /// <summary>The number of the shard copy that an actor serves; 0 also for the actors of the whole machine.</summary>
    public static int CopyOf(string name) => name.LastIndexOf(CopySeparator) is > 0 and var separator
        && int.TryParse(name.AsSpan(separator + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var copy) && copy < CopyPorts.CopiesMax ? copy : 0;
}
