using AkkaKv.Slots;

namespace AkkaKv.Cluster.Consensus;

/// <summary>One sentinel's part in the consensus on the slot map.</summary>
/// <param name="myId">This sentinel's id.</param>
/// <param name="voters">The sentinels that are configured as voters.</param>
/// <param name="memory">This sentinel's persisted consensus state.</param>
/// <param name="shards">The configured shards, from which the first slot map is built. Without any, there is no slot map until one is proposed.</param>
/// <param name="now">The current time in monotonic milliseconds.</param>
/// <param name="seed">The seed for the random delays between Paxos ballots.</param>
public sealed class SlotMapConsensus(string myId, DeclaredVoters voters, ConsensusState<SlotMap> memory, IReadOnlyList<string> shards, long now, ulong seed)
    : RegisterConsensus<SlotMap>(myId, voters, memory, now, seed)
{
    /// <summary>
    /// The data nodes' reports on whether the cluster has existed before; call <see cref="RegisterConsensus{T}.OnDataNodeReportsChanged"/> after they change.
    /// Null if there are no data nodes to ask.
    /// </summary>
    public ExistingClusterDetector? DataNodeReports { get; init; }

    /// <inheritdoc/>
    public override bool HasNoValue => base.HasNoValue && DataNodeReports?.HasSeenSlotMap != true;

    /// <summary>Whether a data node has seen a newer slot map than the one that this sentinel has accepted.</summary>
    public bool IsBehindDataNodes => DataNodeReports?.Newest?.Version > AcceptedVersion;

    /// <inheritdoc/>
    protected override SlotMap? First { get; } = shards.Count > 0 ? SlotMap.Even(shards) : null;

    /// <inheritdoc/>
    protected override long VersionOf(SlotMap? value) => value?.Version ?? 0;

    /// <inheritdoc/>
    protected override SlotMap? RestoredOver(SlotMap? accepted) =>
        DataNodeReports?.Newest is { } seen && (accepted is null || (seen.Version > accepted.Version && seen.Follows(accepted))) ? seen : null;

    /// <inheritdoc/>
    protected override string? FindMissingReports(SlotMap? newest, long now)
    {
        DataNodeReports?.Expire(now);

        // Treat slot map version 1 like having no map if the data nodes show no sign of an earlier cluster. The cluster is then still being bootstrapped, and
        // only some of the voting sentinels may have accepted that map.
        return newest is null || (newest.Version == 1 && DataNodeReports?.HasSeenSlotMap == false)
            ? DataNodeReports?.ObstacleToBootstrap(First?.Shards ?? [], now)
            : DataNodeReports?.ObstacleToRestoring(newest);
    }
}
