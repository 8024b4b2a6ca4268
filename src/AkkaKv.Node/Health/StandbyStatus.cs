using System.Text.Json.Serialization;

namespace AkkaKv.Node.Health;

/// <summary>A cluster's part in a pair of a primary and its standby.</summary>
public sealed record StandbyStatus
{
    /// <summary>The <see cref="Protocol.StandbyRole.Name"/> of the role.</summary>
    public string Role { get; init; } = "";

    /// <summary>The role's generation.</summary>
    public long Generation { get; init; }

    /// <summary>The age of the last point that a standby has applied; null at a primary, and while the standby has no whole copy.</summary>
    public long? LagMs { get; init; }

    /// <summary>The host of the machine that is to run the standby's follower, which is that of the master of slot 0; null at a primary.</summary>
    public string? Machine { get; init; }

    /// <summary>Whether the cluster takes the writes of clients.</summary>
    [JsonIgnore]
    public bool IsPrimary => Role == "primary";

    /// <summary>Whether the machine that has collected this status is <see cref="Machine"/>.</summary>
    [JsonIgnore]
    internal bool FollowsHere { get; init; }
}
