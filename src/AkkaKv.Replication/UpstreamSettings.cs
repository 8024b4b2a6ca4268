using AkkaKv.Protocol;

namespace AkkaKv.Replication;

/// <summary>How a replica reaches its master. Times in milliseconds.</summary>
/// <param name="Host">The master's address.</param>
/// <param name="Port">The master's port.</param>
/// <param name="ListeningPort">The port on which this node serves its own clients, as the master shall show it.</param>
/// <param name="AnnouncedAddress">replica-announce-ip; empty for the address that the master sees.</param>
/// <param name="SourceAddress">bind-source-addr; empty for the system's choice.</param>
/// <param name="User">The user as whom the replica logs in at its master (masteruser); empty for the default user.</param>
/// <param name="Password">The password with which the replica logs in at its master (masterauth); empty for none.</param>
/// <param name="TimeoutMs">repl-timeout: a master that is silent for this time, in any state, is considered dead.</param>
/// <param name="RetryMinMs">The delay before the first reconnect to the master after a failure; it doubles with each further failure.</param>
/// <param name="RetryMaxMs">The longest delay between attempts to reconnect to the master. Redis's fixed delay is one second.</param>
/// <param name="RetrySpread">
/// The jitter for reconnecting to the master: the fraction, 0 to 1, by which all retry delays are extended. Each replica picks it at random, so that a master's
/// replicas do not reconnect together.
/// </param>
/// <param name="Takeover">
/// Whether this node, when it hands over its master role, asks its successor to take over with PSYNC … FAILOVER. The request is repeated until it is answered.
/// </param>
/// <param name="AckPeriodMs">How often the applied offset is confirmed without being asked.</param>
public sealed record UpstreamSettings(
    string Host,
    int Port,
    int ListeningPort,
    string AnnouncedAddress = "",
    string SourceAddress = "",
    string User = "",
    string Password = "",
    long TimeoutMs = 60_000,
    long RetryMinMs = 50,
    long RetryMaxMs = 1_000,
    double RetrySpread = 0,
    TakeoverRequest Takeover = TakeoverRequest.None,
    long AckPeriodMs = 1_000)
{
    /// <summary>
    /// The <see cref="HashSeedFingerprint"/> of this node's data. If empty, a partial resynchronisation is allowed even if the master uses a different hash
    /// seed.
    /// </summary>
    public string HashSeedMark { get; init; } = "";

    /// <summary>The shard that this node belongs to, in a cluster of several; else empty.</summary>
    public string ShardName { get; init; } = "";

    /// <summary>The cluster id that this node reports, so that a master of another cluster refuses it; empty for none.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>The previous password, which the replica tries if the master refuses <see cref="Password"/>; empty for none.</summary>
    public string PreviousPassword { get; init; } = "";

    /// <summary>A copy of the settings with another login.</summary>
    public UpstreamSettings With(Credentials login) =>
        this with { User = login.User, Password = login.Passwords.Current, PreviousPassword = login.Passwords.Previous };

    /// <summary>The master's address. Overridden so that the password is never printed.</summary>
    public override string ToString() => $"{Host}:{Port}";
}
