using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;

namespace AkkaKv.Sentinel.State;

/// <summary>A known sentinel: its id and its client address.</summary>
public sealed record KnownSentinel(string Id, HostPort Address);

/// <summary>
/// A sentinel's persistent state for one master: the epochs and the vote, which must never go back, and the discovered nodes, which would take time to
/// rediscover. Settings are included only if they were changed at run time.
/// </summary>
/// <param name="Name">The master's name.</param>
/// <param name="Address">The master's address, as decided in <paramref name="ConfigEpoch"/>.</param>
/// <param name="ConfigEpoch">The epoch in which the master's address was decided; 0 for the configured address.</param>
/// <param name="CurrentEpoch">The newest election epoch that the sentinel has seen for the master.</param>
/// <param name="Leader">The candidate that this sentinel voted for; empty for none.</param>
/// <param name="LeaderEpoch">The epoch of this sentinel's last vote.</param>
/// <param name="Replicas">Known replicas, in order of discovery.</param>
/// <param name="Sentinels">Known other sentinels, in order of discovery.</param>
/// <param name="RunTimeSettings">The master's settings if SENTINEL MONITOR or SENTINEL SET made them; null if the configured settings apply.</param>
public sealed record PersistedMasterState(
    string Name,
    HostPort Address,
    long ConfigEpoch,
    long CurrentEpoch,
    string Leader,
    long LeaderEpoch,
    IReadOnlyList<HostPort> Replicas,
    IReadOnlyList<KnownSentinel> Sentinels,
    MasterSettings? RunTimeSettings)
{
    /// <summary>
    /// Whether the sentinel started without saved state and does not yet know in which epochs it may have voted. The flag is persisted, so that a restart does
    /// not clear it.
    /// </summary>
    public bool MayHaveForgotten { get; init; }

    /// <summary>
    /// Whether the master's address is known not to be a configuration mistake, because another sentinel reported the same master or a failover chose it.
    /// </summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The last master epoch granted in a shard with a quorum, and the master that got it; see <see cref="MasterEpoch"/>.</summary>
    public MasterEpoch MasterEpoch { get; init; } = MasterEpoch.None;

    /// <summary>Whether a node other than the current master still had an unexpired lease when the sentinel saved this state.</summary>
    public bool HasPromisedElsewhere { get; init; }

    /// <summary>The state of a master that is added at run time and has had no election.</summary>
    public static PersistedMasterState New(MasterSettings settings) => new(settings.Name, settings.Address, 0, 0, "", 0, [], [], settings);
}
