using AkkaKv.Protocol;

namespace AkkaKv.Client;

/// <summary>The routers to which a tool sends its <see cref="OperatorRequest"/>s. It learns them from each reply, and so outlives the given one.</summary>
/// <remarks>The router that answered last is tried first, so the others cost nothing where only the given address can be reached.</remarks>
/// <param name="given">The address that the user gave, which may be a load balancer's. It is never forgotten.</param>
public sealed class MachineRouters(HostPort given)
{
    /// <summary>The routers, in the order in which to try them. A later change makes a new list.</summary>
    public IReadOnlyList<HostPort> InOrder { get; private set; } = [given];

    /// <summary>Takes the machines that a router has listed.</summary>
    public void Learn(HostPort router, IEnumerable<MachineAddresses> machines)
    {
        List<HostPort> known = [given, .. machines.Select(machine => machine.Router)];
        InOrder = [.. InOrder.Intersect(known).Prepend(router).Union(known)];
    }

    /// <summary>Notes that a router has not answered.</summary>
    public void PutLast(HostPort router) => InOrder = [.. InOrder.OrderBy(other => other == router)];
}
