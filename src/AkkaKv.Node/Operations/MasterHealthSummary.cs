namespace AkkaKv.Node.Operations;

/// <summary>A summary of the health of the masters that own slots, as a router sees them.</summary>
/// <param name="Unreached">The number of masters that the router cannot connect to.</param>
/// <param name="RefuseAll">All reachable masters refuse reads and writes.</param>
/// <param name="TakeWrites">Whether all masters report that they accept writes.</param>
/// <param name="IsPending">Whether newer health reports have been requested from the masters and not received yet.</param>
public readonly record struct MasterHealthSummary(int Unreached, bool RefuseAll, bool TakeWrites, bool IsPending);
