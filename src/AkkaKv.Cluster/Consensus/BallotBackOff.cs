namespace AkkaKv.Cluster.Consensus;

/// <summary>
/// Random back-off between a sentinel's ballots. Each ballot costs every voter an fsync, so slow sentinels that retry quickly would pre-empt each other for
/// ever.
/// </summary>
/// <param name="seed">The seed for the random pauses between ballots.</param>
internal sealed class BallotBackOff(ulong seed)
{
    /// <summary>The longest pause between ballots when there is no contention, in milliseconds.</summary>
    public const long ShortMaxMs = 100;

    /// <summary>Failed ballots before the back-off starts. Sentinels that start together collide a few times, however fast they are.</summary>
    private const int FailuresBeforeBackOff = 3;
    private const int DoublingsMax = 5;

    private ulong _random = seed;
    private Ballot _lastFailedBallot = Ballot.None;
    private int _failures;

    /// <summary>
    /// Lengthens the back-off after a Paxos ballot was refused or answered too late. A ballot without any answer does not count, because waiting longer would
    /// only delay the recovery from an outage.
    /// </summary>
    public void RecordFailure(Ballot ballot)
    {
        if (ballot > _lastFailedBallot)
        {
            (_lastFailedBallot, _failures) = (ballot, Math.Min(_failures + 1, FailuresBeforeBackOff + DoublingsMax));
        }
    }

    /// <summary>Clears the back-off after a ballot has succeeded.</summary>
    public void Reset() => _failures = 0;

    /// <summary>The extra wait before the next ballot: none at first, then up to 3.2 s.</summary>
    public long DrawBackOff() => _failures <= FailuresBeforeBackOff ? 0 : DrawShort() << (_failures - FailuresBeforeBackOff);

    /// <summary>A random pause from 1 to <see cref="ShortMaxMs"/> ms.</summary>
    public long DrawShort()
    {
        _random += 0x9E3779B97F4A7C15;
        var mixed = (_random ^ (_random >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return (long)((mixed ^ (mixed >> 31)) % ShortMaxMs) + 1;
    }
}
