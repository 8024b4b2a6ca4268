namespace AkkaKv.Proof.Histories;

/// <summary>
/// A period in which one master was replaced by another. With asynchronous replication, the new master may lack writes acknowledged in it. Outside these
/// periods there is one master, and every check must hold.
/// </summary>
/// <param name="FromUs">
/// The start of the failover window, in microseconds since the test run began. Writes acknowledged after it may not have reached the new master.
/// </param>
/// <param name="ToUs">The end of the failover window: the time at which all other nodes were seen replicating from the new master.</param>
/// <param name="Why">A description of the master and the fault, for reports.</param>
public sealed record FailoverWindow(long FromUs, long ToUs, string Why)
{
    /// <summary>Whether the interval [<paramref name="fromUs"/>, <paramref name="toUs"/>] overlaps the failover window.</summary>
    public bool Touches(long fromUs, long toUs) => fromUs <= ToUs && toUs >= FromUs;
}
