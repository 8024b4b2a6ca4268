using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// The time at which each phase of one failover was reached, in milliseconds on the sentinel's monotonic clock; null for a phase that was not reached, or that
/// this sentinel did not observe.
/// </summary>
/// <param name="MasterName">The name of the master that was failed over.</param>
/// <param name="Epoch">The epoch of the failover.</param>
/// <param name="From">The address of the master before the failover.</param>
/// <param name="To">The promoted replica; null when none was chosen.</param>
/// <param name="Manual">Whether a user requested the failover.</param>
/// <param name="Outcome">The failover's outcome: <c>switched</c>, or the name of the event that aborted it.</param>
/// <param name="LastReplyAt">When the old master last sent a valid reply before it counted as down.</param>
/// <param name="DetectedAt">When this sentinel marked the master subjectively down.</param>
/// <param name="AgreedAt">When a quorum of sentinels agreed that the master is down (objectively down).</param>
/// <param name="TriedAt">When this sentinel became a candidate.</param>
/// <param name="ElectedAt">When this sentinel won the election.</param>
/// <param name="SelectedAt">When this sentinel chose the replica.</param>
/// <param name="PromotedAt">When the replica was seen to be a master and was announced. Clients can write again from then on.</param>
/// <param name="LastReconfiguredAt">When the last replica started following the new master.</param>
/// <param name="SwitchedAt">When the +switch-master event was published.</param>
public sealed record FailoverTimeline(
    string MasterName,
    long Epoch,
    HostPort From,
    HostPort? To,
    bool Manual,
    string Outcome,
    long? LastReplyAt,
    long? DetectedAt,
    long? AgreedAt,
    long? TriedAt,
    long? ElectedAt,
    long? SelectedAt,
    long? PromotedAt,
    long? LastReconfiguredAt,
    long? SwitchedAt)
{
    /// <summary>By how much the clock of these times, which leaves out the sentinel's pauses, was ahead of the host's clock at the failover's end.</summary>
    public long AheadOfHostMs { get; init; }

    /// <summary>The duration of each phase in milliseconds, for the log: <c>detected 120 agreed 1 elected 4 …</c>.</summary>
    public string Describe()
    {
        var text = new System.Text.StringBuilder();
        long? previous = Manual ? TriedAt : LastReplyAt;
        foreach (var (name, at) in Phases())
        {
            if (at is not { } time)
            {
                continue;
            }

            if (text.Length > 0)
            {
                text.Append(' ');
            }

            text.Append(name).Append(' ').Append(time - (previous ?? time));
            previous = time;
        }
        return text.ToString();
    }

    /// <summary>Lists the failover's phases in order, each with its name and the time at which it was reached.</summary>
    public IEnumerable<(string Name, long? At)> Phases()
    {
        yield return ("detected", Manual ? null : DetectedAt);
        yield return ("agreed", Manual ? null : AgreedAt);
        yield return ("tried", TriedAt);
        yield return ("elected", ElectedAt);
        yield return ("selected", SelectedAt);
        yield return ("promoted", PromotedAt);
        yield return ("reconfigured", LastReconfiguredAt);
        yield return ("switched", SwitchedAt);
    }
}
