using System.Text.Json.Serialization;
using AkkaKv.Node.Backups;

namespace AkkaKv.Node.Health;

/// <summary>The backup that a cluster of <c>akkakv start</c> takes itself.</summary>
public sealed record BackupStatus
{
    /// <summary>The archive's URL or path; null while backups are off.</summary>
    public string? Target { get; init; }

    /// <summary>When the target was set, in Unix milliseconds.</summary>
    public long? EnabledAtMs { get; init; }

    /// <summary>How far back times stay restorable.</summary>
    public long? RetentionMs { get; init; }

    /// <summary>The host of the machine that runs the backup; null if none does.</summary>
    public string? Machine { get; init; }

    /// <summary>The Unix time in milliseconds of the last restorable point; null if none is known.</summary>
    public long? LastPointMs { get; init; }

    /// <summary>The age of that point.</summary>
    public long? AgeMs { get; init; }

    /// <summary>What the machine's <see cref="BackupElection"/> goes by.</summary>
    [JsonIgnore]
    internal BackupView? View { get; init; }
}
