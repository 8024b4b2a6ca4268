using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// A client's request with keys on several shards, while this master coordinates it. Until its round is decided it has had no effect, and each new attempt
/// dispatches it again, with all checks and the current slot map.
/// </summary>
internal sealed record BlockedOnShards(ClientSession Session, OwnedRequestArguments Request, RequestPlan Plan) : BlockedOnRound(Session, Request)
{
    /// <summary>How many attempts have failed.</summary>
    public int Failures { get; set; }

    /// <summary>When the first attempt failed, in monotonic milliseconds.</summary>
    public long? FailingSinceMs { get; set; }

    /// <summary>Whether the request gets a round of its own, because one of its batch has met a stuck lock or a rule of a time series.</summary>
    public bool IsAlone { get; set; }

    /// <summary>The error that the next dispatch replies with.</summary>
    public TypedError? Error { get; set; }

    /// <summary>When a blocking pop times out, in Unix milliseconds; null for other requests.</summary>
    public long? PopDeadlineMs { get; set; }

    /// <summary>Whether a blocking pop waits for an element, and belongs to no round.</summary>
    public bool IsParked { get; init; }

    /// <summary>Whether the client still waits for this attempt.</summary>
    public bool IsCurrent => ReferenceEquals(Session.Blocked, this) && !Session.IsClosing;

    /// <inheritdoc/>
    public override bool CanBeUnblocked => IsParked;
}
