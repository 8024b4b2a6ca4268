using AkkaKv.Actors.Remoting;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Administration;

/// <summary>A way to the data nodes and sentinels of a cluster of <c>akkakv start</c>.</summary>
internal interface IMachineEntrance
{
    /// <summary>The cluster's machines. The first is the one that the user has named.</summary>
    IReadOnlyList<MachineAddresses> Machines { get; }

    /// <summary>Returns a connection that needs no further login. It has deadlines of its own.</summary>
    /// <exception cref="AdminException">The node cannot be reached, or refuses the user.</exception>
    Task<RespClient> ConnectAsync(HostPort node);
}
