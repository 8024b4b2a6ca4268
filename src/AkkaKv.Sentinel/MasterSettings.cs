using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// What a user configures for one watched master: from HOCON, or at run time by SENTINEL MONITOR and SENTINEL SET. The names are those of
/// Redis Sentinel's options. Immutable; a change makes a new value.
/// </summary>
public sealed record MasterSettings
{
    /// <summary>The default of <see cref="StuckAfterMs"/>, in milliseconds.</summary>
    public const long StuckAfterDefaultMs = 30_000;

    /// <summary>The master's name, by which clients ask the sentinel for its address.</summary>
    public required string Name { get; init; }

    /// <summary>The master's configured address. It has config epoch 0, and is used until the sentinel learns of a newer master.</summary>
    public required HostPort Address { get; init; }

    /// <summary>How many sentinels must see the master down before a failover is tried; 1 or more.</summary>
    public required int Quorum { get; init; }

    /// <summary>Silence, in milliseconds, after which an instance is subjectively down; 1 or more.</summary>
    public long DownAfterMs { get; init; } = 30_000;

    /// <summary>Upper bound, in milliseconds, of one failover's reconfiguration of the replicas; 1 or more.</summary>
    public long FailoverTimeoutMs { get; init; } = 180_000;

    /// <summary>How many replicas may be pointed at the new master at the same time; 1 or more.</summary>
    public int ParallelSyncs { get; init; } = 1;

    /// <summary>The user name with which the sentinel authenticates to the master and its replicas; null to send AUTH with only a password.</summary>
    public string? AuthUser { get; init; }

    /// <summary>Password for AUTH on the instances; null when they need none.</summary>
    public string? AuthPassword { get; init; }

    /// <summary>Password for instances that refuse <see cref="AuthPassword"/>; empty for none. It is never persisted.</summary>
    public string FallbackPassword { get; init; } = "";

    /// <summary>Whether <see cref="AuthPassword"/> comes from a file, and so is not persisted.</summary>
    public bool IsPasswordFromFile { get; init; }

    /// <summary>
    /// A fingerprint of the password that the configuration had when these master settings were created; null if unknown. See
    /// <see cref="ConfiguredMasterCredentials"/>.
    /// </summary>
    public string? ConfiguredPasswordMark { get; init; }

    /// <summary>The user and passwords with which the sentinel logs in at the instances.</summary>
    public Credentials Credentials => new(AuthUser ?? "", new CurrentAndPreviousSecret(AuthPassword ?? "", FallbackPassword));

    /// <summary>The script to run for warning events; null for none.</summary>
    public string? NotificationScript { get; init; }

    /// <summary>The script to run when the master has changed; null for none.</summary>
    public string? ClientReconfigScript { get; init; }

    /// <summary>
    /// How long, in milliseconds beyond <see cref="DownAfterMs"/>, a master that restarted may answer LOADING before it counts as down; 0
    /// (Redis's default) gives it all the time it needs.
    /// </summary>
    public long MasterRebootDownAfterMs { get; init; }

    /// <summary>
    /// How long, in milliseconds, a node that is busy with one operation may send "busy" notices instead of answering PING. After that the sentinel considers
    /// the node stuck, and ignores the notices. Redis servers send no such notices.
    /// </summary>
    public long StuckAfterMs { get; init; } = StuckAfterDefaultMs;

    /// <summary>The names that the sentinel must use for commands that were renamed on the monitored master and its replicas.</summary>
    public RenamedCommandNames CommandNames { get; init; } = RenamedCommandNames.Usual;

    /// <summary>
    /// Whether an instance is marked as down immediately, without waiting for <see cref="DownAfterMs"/>, when its connection breaks and the reconnect is
    /// refused. That shows that its process is gone, so waiting would only prolong the outage.
    /// </summary>
    public bool TrustHardEvidence { get; init; } = true;
}
