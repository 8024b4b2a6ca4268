namespace AkkaKv.Cluster;

/// <summary>Decides which cluster members to remove: those that no node on this side of a network partition can reach. A node never removes itself.</summary>
/// <remarks>
/// Membership decides nothing about data, so both sides of a partition may keep running; <c>SplitClusterDetectorActor</c> merges them later. The side with the
/// majority of sentinels acts first. By the time the other side acts, its gossip is ignored, so a partition that heals at that moment cannot down the members
/// that serve clients.
/// <para>
/// A member is removed after stable-after (5 s). A side without most of the sentinels waits four times as long. Data nodes and routers keep their clients while
/// they rejoin; a sentinel closes its clients' connections.
/// </para>
/// </remarks>
/// <param name="stableAfterMs">How long a member must be unreachable before the side with the majority of sentinels removes it.</param>
internal sealed class DowningPolicy(long stableAfterMs)
{
    /// <summary>
    /// How many times longer the side of a network partition that lacks a majority of the sentinels waits before it removes unreachable members. It must still
    /// remove them eventually, because the other sentinels may be dead.
    /// </summary>
    private const int MinorityFactor = 4;

    private Dictionary<string, long> _cutOffForMs = [];

    /// <summary>Returns the unreachable cluster members to remove now.</summary>
    /// <param name="members">All members that are not down or exiting, in the same order at every node.</param>
    /// <param name="elapsedMs">How long this process has been running since the previous call, in milliseconds.</param>
    public IReadOnlyList<string> SelectMembersToDown(IReadOnlyList<GossipMemberState> members, long elapsedMs)
    {
        _cutOffForMs = members.Where(member => member.IsUnreachable && !member.IsReached)
            .ToDictionary(member => member.Address, member => _cutOffForMs.TryGetValue(member.Address, out var forMs) ? forMs + elapsedMs : 0);
        var waitMs = HasMostSentinels(members) ? stableAfterMs : MinorityFactor * stableAfterMs;
        return [.. _cutOffForMs.Where(member => member.Value >= waitMs).Select(member => member.Key)];
    }

    /// <summary>
    /// Whether this side of a partition has the majority of the sentinels, or of all members if there are no sentinels. In an even split, the half with the
    /// first member wins.
    /// </summary>
    private static bool HasMostSentinels(IReadOnlyList<GossipMemberState> members)
    {
        var counted = members.Any(member => member.IsSentinel) ? [.. members.Where(member => member.IsSentinel)] : members;
        var twiceHere = 2 * counted.Count(member => member.IsReached);
        return twiceHere > counted.Count || (twiceHere == counted.Count && counted is [{ IsReached: true }, ..]);
    }
}

/// <summary>The state of one member according to gossip.</summary>
/// <param name="Address">The member's address.</param>
/// <param name="IsSentinel">Whether the member has the sentinel role.</param>
/// <param name="IsUnreachable">Whether at least one node misses the member's heartbeats.</param>
/// <param name="IsReached">Whether some node on this side of a network partition still exchanges gossip with the cluster member.</param>
internal sealed record GossipMemberState(string Address, bool IsSentinel, bool IsUnreachable, bool IsReached);
