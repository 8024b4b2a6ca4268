using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Backup;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>What <c>akkakv backup enable</c> gives every machine. It is not a record, because a record's ToString would print the credentials.</summary>
internal sealed class BackupPlan
{
    /// <summary>An s3:// URL or an absolute path; null after <c>backup disable</c>.</summary>
    public string? Target { get; init; }

    public long RetentionMs { get; init; }

    public long IntervalMs { get; init; }

    /// <summary>When the plan was made, in Unix milliseconds.</summary>
    public long EnabledAtMs { get; init; }

    /// <summary>
    /// The name of a file in a target directory. A machine that does not find it has another directory at that path, or a mount point without its volume.
    /// It then leaves the backup to the others, because a restore from one of several archives could silently be an old one.
    /// </summary>
    public string? Mark { get; set; }

    /// <summary>Null if the target is a directory.</summary>
    public S3Access? S3 { get; init; }

    /// <summary>Parses a plan; null if the text is none.</summary>
    public static BackupPlan? TryRead(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, BackupPlanJsonContext.Default.BackupPlan);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The plan as one line of JSON.</summary>
    public string Write() => JsonSerializer.Serialize(this, BackupPlanJsonContext.Default.BackupPlan);

    public IArchiveStore OpenStore(JobEventLoop loop) => S3 is null ? new DirectoryArchiveStore(loop, Target!) { RequiredFile = Mark } : S3.Open(Target!);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(BackupPlan))]
internal sealed partial class BackupPlanJsonContext : JsonSerializerContext;
