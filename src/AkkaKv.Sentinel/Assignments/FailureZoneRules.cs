namespace AkkaKv.Sentinel.Assignments;

/// <summary>A zone is a group of nodes that can fail together, such as a host, a rack or a data centre.</summary>
public static class FailureZoneRules
{
    /// <summary>A node's zone: the configured one, or else its announced host.</summary>
    public static string Of(string? named, string host) => string.IsNullOrEmpty(named) ? host : named;

    /// <summary>How many of its nodes a shard can lose: any minority if it uses quorum replication, otherwise all but one.</summary>
    public static int LossMax(int members, bool hasQuorum) => hasQuorum ? (members - 1) / 2 : members - 1;
}
