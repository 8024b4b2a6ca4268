namespace AkkaKv.Sentinel.Failover;

/// <summary>The times at which the running failover reached each of its phases. A <see cref="FailoverTimeline"/> is built from them.</summary>
internal sealed class FailoverTimestamps
{
    public long? LastReplyAt { get; init; }

    public long? DetectedAt { get; init; }

    public long? AgreedAt { get; init; }

    public long? TriedAt { get; set; }

    public long? ElectedAt { get; set; }

    public long? SelectedAt { get; set; }

    public long? PromotedAt { get; set; }

    public long? LastReconfiguredAt { get; set; }

    public long? SwitchedAt { get; set; }
}
