namespace AkkaKv.Sentinel;

/// <summary>
/// Counts the failovers that came to nothing, this sentinel's own and those that had its vote. A few are repeated soon, because votes split and leaders die; the next ones ever later, up to what
/// Redis waits after the first, for each is a round of elections and of notification scripts at every sentinel. When something has changed that may help, the next one comes at once.
/// </summary>
internal sealed class FutileFailovers(MonitorState monitor)
{
    /// <summary>So many in a row are an accident.</summary>
    private const int AccidentsMax = 5;

    private int _count;
    private int _wantOfReplica;
    private Chances _chances;

    /// <summary>Longest pause between two of them.</summary>
    private long PauseMaxMs => Math.Max(monitor.Timings.NoReplicaPauseMs, monitor.Timings.FutilePauseFactor * monitor.Settings.FailoverTimeoutMs);

    /// <summary>How long to wait before the next one.</summary>
    public long PauseMs
    {
        get
        {
            var quickMs = Math.Min(25L << Math.Min(_count, 10), monitor.Timings.ElectionBackOffMaxMs);
            return _count <= AccidentsMax ? quickMs : Math.Min(quickMs << Math.Min(_count - AccidentsMax, 20), PauseMaxMs);
        }
    }

    /// <summary>One more.</summary>
    public void Count()
    {
        _count++;
        _chances = Look();
    }

    /// <summary>One more for which there was no replica to promote; returns how long to wait before the next while there is none.</summary>
    public long CountWantOfReplica() => Math.Min(monitor.Timings.NoReplicaPauseMs << Math.Min(_wantOfReplica++, 20), PauseMaxMs);

    /// <summary>
    /// Whether something has changed since the last failover that may help the next. Replicas that were away in between do not count: the order to take over ends their connections.
    /// </summary>
    public bool HaveChancesRisen()
    {
        var now = Look();
        if (!now.IsBetterThan(_chances))
            return false;
        _chances = now;
        _count = Math.Min(_count, AccidentsMax / 2);
        return true;
    }

    private Chances Look() => new(
        monitor.Replicas.Count(replica => ReplicaSelection.IsEligible(monitor, replica)),
        monitor.Instances.Count(instance => instance.Quorum is { IsWhole: true, IsLoading: false }),
        monitor.LiveVotingPeers,
        monitor.MasterEpoch.Number,
        monitor.Settings);

    /// <summary>The master is not down, or another one is master now.</summary>
    public void Reset() => (_count, _wantOfReplica) = (0, 0);

    /// <summary>What a failover depends on. The quorum's epoch rises when a user accepts a loss.</summary>
    private readonly record struct Chances(int Replicas, int WholeMembers, int Voters, long QuorumEpoch, MasterSettings? Settings)
    {
        public bool IsBetterThan(Chances other) =>
            Replicas > other.Replicas || WholeMembers > other.WholeMembers || Voters > other.Voters || QuorumEpoch > other.QuorumEpoch || Settings != other.Settings;
    }
}
