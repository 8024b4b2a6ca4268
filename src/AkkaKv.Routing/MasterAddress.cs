namespace AkkaKv.Routing;

/// <summary>A master that the router forwards to. A different epoch is a different target, even at the same address.</summary>
/// <param name="Host">Name or address of the master.</param>
/// <param name="Port">The master's client port.</param>
/// <param name="ConfigEpoch">The epoch of the failover that made the node the master; a larger epoch is newer.</param>
public sealed record MasterAddress(string Host, int Port, long ConfigEpoch);
