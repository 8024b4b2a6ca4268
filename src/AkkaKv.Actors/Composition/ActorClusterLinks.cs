using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>Gives the Akka-independent logic inside one actor access to the other cluster nodes, through <see cref="IMembership"/>.</summary>
/// <param name="context">The context of the actor that uses the cluster links.</param>
/// <param name="sender">The actor named as the sender of messages to other nodes; null for no sender.</param>
internal sealed class ActorClusterLinks(IActorContext context, IActorRef? sender) : IClusterLinks
{
    private readonly IMembership _membership = context.GetMembership();
    private readonly Address _local = context.Self.Path.Address;
    private readonly int _copy = ActorNames.CopyOf(context.Self.Path.Name);

    /// <inheritdoc/>
    public HostPort Self => _membership.SelfAddress.ToHostPort().WithCopy(_copy);

    /// <inheritdoc/>
    public IEnumerable<HostPort> Seeds => _membership.Seeds.Select(seed => seed.ToHostPort());

    /// <inheritdoc/>
    public IEnumerable<HostPort> OthersWith(string role) =>
        _membership.Members.Where(member => member.Roles.Contains(role)).Select(member => member.Address.ToHostPort()).Where(node => node != Self);

    /// <inheritdoc/>
    public IMailbox At(HostPort node, string actorName) =>
        _membership.At(AddressOf(node.WithCopy(0)), ActorNames.Of(actorName, CopyPorts.CopyOf(node.Port))).AsMailbox(sender);

    /// <summary>As <see cref="NodeAddresses.GetNode"/>, but an actor of this process has the address by which the members know it.</summary>
    public HostPort NodeOf(IActorRef actor) => actor.Path.Address.HasLocalScope ? Self.WithCopy(ActorNames.CopyOf(actor.Path.Name)) : actor.GetNode();

    /// <summary>Converts a node's host and cluster port to its Akka address; the reverse of <see cref="NodeAddresses.ToHostPort"/>.</summary>
    public Address AddressOf(HostPort node) =>
        node.Host.Length == 0 ? _local : node.ToAddress(_membership.SelfAddress.Protocol, _local.System);
}

/// <summary>
/// Converts Akka addresses to a host and port. Those two identify a node, because all nodes of a cluster use the same protocol and actor system name.
/// </summary>
internal static class NodeAddresses
{
    /// <summary>Converts an Akka address to the node's host and cluster port. A local address has an empty host.</summary>
    public static HostPort ToHostPort(this Address address) => new(address.Host?.Trim('[', ']') ?? "", address.Port ?? 0);

    /// <summary>Converts a node's host and cluster port to an Akka address. That is a URI, so an IPv6 address needs brackets.</summary>
    public static Address ToAddress(this HostPort node, string protocol, string system)
    {
        bool needsBrackets = node.Host.Contains(':') && !node.Host.StartsWith('[');
        return new Address(protocol, system, needsBrackets ? $"[{node.Host}]" : node.Host, node.Port);
    }

    /// <summary>Returns the host and cluster port of the node or shard copy that an actor belongs to.</summary>
    public static HostPort GetNode(this IActorRef actor) => actor.Path.Address.ToHostPort().WithCopy(ActorNames.CopyOf(actor.Path.Name));

    /// <summary>Selects another top-level actor of the calling actor's shard copy.</summary>
    public static ActorSelection SelectSibling(this IActorContext context, string name) =>
        context.ActorSelection($"../{ActorNames.Of(name, ActorNames.CopyOf(context.Self.Path.Name))}");
}
