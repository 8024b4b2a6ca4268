namespace AkkaKv.Slots;

/// <summary>A zone is a group of nodes that can fail together, such as a host, a rack or a data centre.</summary>
public static class Zones
{
    /// <summary>A node's zone: the one that it names, or else its announced host.</summary>
    public static string Of(string? named, string host) => string.IsNullOrEmpty(named) ? host : named;

    /// <summary>How many members a shard can lose: a minority with a quorum, and all but one without.</summary>
    public static int LossMax(int members, bool hasQuorum) => hasQuorum ? (members - 1) / 2 : members - 1;

    /// <summary>The zones whose loss would stop a shard, or a group of sentinels, in order of their names.</summary>
    /// <param name="working">The zone of each member that works.</param>
    /// <param name="members">The number of members, including those that are down.</param>
    /// <param name="hasQuorum">Whether a majority is needed. Otherwise one member is enough.</param>
    public static IReadOnlyList<string> ThatStop(IReadOnlyCollection<string> working, int members, bool hasQuorum) =>
        [.. working.CountBy(zone => zone).Where(zone => members - working.Count + zone.Value > LossMax(members, hasQuorum)).Select(zone => zone.Key).Order(StringComparer.Ordinal)];
}
