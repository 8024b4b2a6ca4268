using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Backup.Targets;

/// <summary>The state of the cluster that a restore or copy writes to: its keys, its ACL users, and any unfinished restore or copy.</summary>
/// <param name="Keys">The number of keys in all shards and databases of the target, not counting the keys that mark an unfinished restore or copy.</param>
/// <param name="Shards">The number of shards that have slots.</param>
/// <param name="Databases">The smallest number of databases of any master.</param>
/// <param name="Mark">The unfinished restore or copy that the marker keys describe; null if there is none.</param>
/// <param name="Users">The names of the users of any master, in Latin-1.</param>
/// <param name="ProtectedUsers">The ACL users that a restore must not change, because that could lock out the backup tool or the replicas.</param>
internal sealed record TargetClusterState(
    long Keys, int Shards, int Databases, UnfinishedJobMarker? Mark, IReadOnlyList<string> Users, IReadOnlyList<string> ProtectedUsers)
{
    /// <summary>Whether all masters have <c>acl-categories redis</c>.</summary>
    public bool HasRedisAclCategories { get; init; }

    /// <summary>Whether the target applies a rule of time series only within one slot.</summary>
    public bool StopsRulesAcrossSlots { get; init; }

    /// <summary>The lowest limits of the compact encodings at any master of the target.</summary>
    public IReadOnlyList<(Setting<long> Setting, long Value)> EncodingLimits { get; init; } = [];

    /// <summary>The earliest of the masters' clocks.</summary>
    public long UnixMs { get; init; }

    /// <summary>How many keys the masters have evicted since they started.</summary>
    public long EvictedKeys { get; init; }

    /// <summary>Whether all masters take a restore's commands without <c>import-mode</c>.</summary>
    public bool AcceptsRestores { get; init; }
}

/// <summary>A restore or copy that is running or was interrupted.</summary>
/// <param name="Job">The kind of job: "restore" or "copy".</param>
/// <param name="Description">A description of the job's source, for operators.</param>
/// <param name="SuspendedAt">
/// The name of the restore point at which the job was suspended; null if it was not suspended, or if the destination's data have changed since.
/// </param>
/// <param name="IsComplete">Whether the restore or copy has marked every shard as fully loaded.</param>
/// <param name="LeftOut">See <see cref="JobMarkerKeyValue.LeftOut"/>.</param>
internal sealed record UnfinishedJobMarker(string Job, string Description, string? SuspendedAt, bool IsComplete = false, string LeftOut = "");
