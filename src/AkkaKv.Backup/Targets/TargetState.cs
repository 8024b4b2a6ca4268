namespace AkkaKv.Backup.Targets;

/// <summary>The keys, users and marks that a target has.</summary>
/// <param name="Keys">In all shards and databases, without marks.</param>
/// <param name="Shards">The shards that have slots.</param>
/// <param name="Databases">The smallest number of databases of any master.</param>
/// <param name="Mark">Null if no restore or copy is unfinished.</param>
/// <param name="Users">The names of the users of any master, in Latin-1.</param>
/// <param name="ProtectedUsers">Users whose change could lock out this tool or the replicas.</param>
internal sealed record TargetState(long Keys, int Shards, int Databases, TargetMark? Mark, IReadOnlyList<string> Users, IReadOnlyList<string> ProtectedUsers);

/// <summary>A restore or copy that is running or was interrupted.</summary>
/// <param name="Job">"restore" or "copy".</param>
/// <param name="Description">Its source in words.</param>
/// <param name="SuspendedAt">The position at which it was suspended, if the target has lost nothing since.</param>
/// <param name="IsComplete">Whether the job has declared every shard fully loaded.</param>
internal sealed record TargetMark(string Job, string Description, string? SuspendedAt, bool IsComplete = false);
