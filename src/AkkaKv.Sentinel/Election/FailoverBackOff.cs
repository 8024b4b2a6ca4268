using AkkaKv.Sentinel.Failover;

namespace AkkaKv.Sentinel.Election;

/// <summary>
/// The back-off after failed failovers, whether this sentinel ran them or voted for them. The first few are retried quickly, because a split vote or a dying
/// leader is transient. The pause then grows up to Redis's fixed retry delay, because each attempt runs an election and notification scripts on every sentinel.
/// It ends early if conditions improve.
/// </summary>
internal sealed class FailoverBackOff(MasterMonitorState monitor)
{
    /// <summary>The number of consecutive failed failovers that are retried quickly.</summary>
    private const int QuickRetriesMax = 5;

    private int _count;
    private int _noReplicaCount;
    private FailoverConditions _lastConditions;

    /// <summary>The longest pause between two failover attempts.</summary>
    private long PauseMaxMs => Math.Max(monitor.Timings.NoReplicaPauseMs, monitor.Timings.FailoverBackOffMaxFactor * monitor.Settings.FailoverTimeoutMs);

    /// <summary>The pause before the next failover attempt.</summary>
    public long PauseMs
    {
        get
        {
            var quickMs = Math.Min(25L << Math.Min(_count, 10), monitor.Timings.ElectionBackOffMaxMs);
            return _count <= QuickRetriesMax ? quickMs : Math.Min(quickMs << Math.Min(_count - QuickRetriesMax, 20), PauseMaxMs);
        }
    }

    /// <summary>Records a failed failover.</summary>
    public void Count()
    {
        _count++;
        _lastConditions = ReadConditions();
    }

    /// <summary>
    /// Records a failover that found no replica to promote. Returns the pause before the next attempt, which applies until a replica can be promoted.
    /// </summary>
    public long CountNoReplica() => Math.Min(monitor.Timings.NoReplicaPauseMs << Math.Min(_noReplicaCount++, 20), PauseMaxMs);

    /// <summary>
    /// Whether a failover has a better chance now than at the last attempt. Replicas that have merely reconnected do not count, because the promotion command
    /// itself closes their connections.
    /// </summary>
    public bool HaveConditionsImproved()
    {
        var now = ReadConditions();
        if (!now.IsBetterThan(_lastConditions))
        {
            return false;
        }

        _lastConditions = now;
        _count = Math.Min(_count, QuickRetriesMax / 2);
        return true;
    }

    private FailoverConditions ReadConditions() => new(
        monitor.Replicas.Count(replica => ReplicaSelection.IsEligible(monitor, replica)),
        monitor.Instances.Count(instance => instance.Quorum is { IsWhole: true, IsLoading: false }),
        monitor.LiveVotingPeers,
        monitor.MasterEpoch.Number,
        monitor.Settings);

    /// <summary>Resets the counters of failed failovers. Called when the master is no longer down or has been replaced.</summary>
    public void Reset() => (_count, _noReplicaCount) = (0, 0);

    /// <summary>
    /// The conditions that decide whether a failover can succeed. The quorum's epoch is among them because it rises when an operator accepts a data loss.
    /// </summary>
    private readonly record struct FailoverConditions(int Replicas, int WholeMembers, int Voters, long QuorumEpoch, MasterSettings? Settings)
    {
        public bool IsBetterThan(FailoverConditions other) =>
            Replicas > other.Replicas || WholeMembers > other.WholeMembers || Voters > other.Voters
                || QuorumEpoch > other.QuorumEpoch || Settings != other.Settings;
    }
}
