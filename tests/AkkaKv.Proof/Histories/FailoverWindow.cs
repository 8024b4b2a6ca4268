namespace AkkaKv.Proof.Histories;

/// <summary>
/// A period in which one master was replaced by another. With asynchronous replication, the new master may lack writes acknowledged in it. Outside these
/// periods there is one master, and every check must hold.
/// </summary>
/// <param name="FromUs">From when on acknowledged writes may not have reached the later master, in microseconds of the run's clock.</param>
/// <param name="ToUs">When the new master was seen with all others following it.</param>
/// <param name="Why">A description of the master and the fault, for reports.</param>
public sealed record FailoverWindow(long FromUs, long ToUs, string Why)
{
    /// <summary>Whether the interval [<paramref name="fromUs"/>, <paramref name="toUs"/>] overlaps the failover window.</summary>
    public bool Touches(long fromUs, long toUs) => fromUs <= ToUs && toUs >= FromUs;
}
