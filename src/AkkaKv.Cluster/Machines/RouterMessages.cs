namespace AkkaKv.Cluster.Machines;

/// <summary>Asks the router of the same machine for its <see cref="RouterState"/>. The router also sends one unasked when it begins to stop.</summary>
public sealed record RouterCheck;
