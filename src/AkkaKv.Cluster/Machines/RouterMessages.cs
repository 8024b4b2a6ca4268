using AkkaKv.Protocol;

namespace AkkaKv.Cluster.Machines;

/// <summary>Asks the router of the same machine for its <see cref="RouterState"/>. The router also sends one unasked when it begins to stop.</summary>
/// <param name="MayOthersServe">Another machine's router reaches a shard, or too few machines are heard to rule that out.</param>
public sealed record RouterCheck(bool MayOthersServe)
{
    /// <summary>The machines to which the router may pass a tool's connection on, this one first.</summary>
    public IReadOnlyList<MachineAddresses> Machines { get; init; } = [];
}
