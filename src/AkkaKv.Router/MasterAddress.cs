namespace AkkaKv.Router;

/// <summary>
/// The address and epoch of a master that the router forwards requests to. The same address with a different epoch counts as a different master.
/// </summary>
/// <param name="Host">Name or address of the master.</param>
/// <param name="Port">The master's client port.</param>
/// <param name="ConfigEpoch">The epoch of the failover that made the node the master; a larger epoch is newer.</param>
public sealed record MasterAddress(string Host, int Port, long ConfigEpoch);
