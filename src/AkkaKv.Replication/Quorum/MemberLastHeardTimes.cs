namespace AkkaKv.Replication;

/// <summary>
/// When a master last heard from each data node. A connection whose packets are dropped stays open for a long time, so only silence shows that a node is out of
/// reach.
/// </summary>
internal sealed class MemberLastHeardTimes
{
    /// <summary>
    /// A quorum member that is silent for longer than this counts as unreachable. Replicas acknowledge once a second, and reconnect about as often.
    /// </summary>
    private const long SilenceMaxMs = 3_000;

    /// <summary>
    /// The most time that one interval between ticks adds to a quorum member's silence. A longer interval means that this process was paused and could not
    /// receive anything.
    /// </summary>
    private const long StepMaxMs = 500;

    private readonly Dictionary<string, long> _heardAt = new(StringComparer.Ordinal);
    private long? _tickedAt;

    /// <summary>For how many milliseconds the master has been monitoring whether the quorum members are reachable.</summary>
    public long ElapsedMs { get; private set; }

    public void Tick(long now)
    {
        ElapsedMs += Math.Clamp(now - (_tickedAt ?? now), 0, StepMaxMs);
        _tickedAt = now;
    }

    public void RecordContact(string name) => _heardAt[name] = ElapsedMs;

    public bool IsSilent(string name) => ElapsedMs - _heardAt.GetValueOrDefault(name) > SilenceMaxMs;
}
