namespace AkkaKv.Cluster.Consensus;

/// <summary>
/// How long a Paxos ballot on the slot map may take. The timeout grows while answers arrive too late, because each voter fsyncs twice per ballot. With a fixed
/// timeout, slow disks could leave a map accepted but never chosen, and no master would get a usable lease.
/// </summary>
internal sealed class BallotTimeout
{
    /// <summary>
    /// The limit to which the timeout may grow. A sentinel that has lost its disk relies on it to know when its former promises have expired.
    /// </summary>
    public const long MaxMs = 2_000;

    private const long MinMs = 500;

    private Ballot _timedOut = Ballot.None;
    private Ballot _answeredLate = Ballot.None;

    /// <summary>The timeout of the next ballot.</summary>
    public long Ms { get; private set; } = MinMs;

    /// <summary>Records that a ballot has timed out. That alone changes nothing: voters that are down do not answer a longer ballot either.</summary>
    public void TimedOut(Ballot ballot) => _timedOut = ballot;

    /// <summary>Doubles the timeout if this is the first answer to a ballot that has timed out.</summary>
    public void Answered(Ballot ballot)
    {
        // On a slow disk the answer may arrive when later ballots have timed out too.
        if (ballot > _answeredLate && !(ballot > _timedOut))
        {
            (_answeredLate, Ms) = (ballot, Math.Min(2 * Ms, MaxMs));
        }
    }

    /// <summary>Fits the timeout to a successful ballot, with room for a ballot that needs two rounds where this one needed one.</summary>
    public void Succeeded(long durationMs) => (_answeredLate, Ms) = (_timedOut, Math.Clamp(3 * durationMs, MinMs, MaxMs));
}
