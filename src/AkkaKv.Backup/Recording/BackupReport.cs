namespace AkkaKv.Backup.Recording;

/// <summary>The result of a finished single backup.</summary>
/// <param name="TimeMs">The backup has every write that was acknowledged before this Unix time.</param>
/// <param name="Shards">The number of shards that had slots.</param>
/// <param name="Users">The number of ACL users in the backup.</param>
/// <param name="IsOrdered">Whether all shards were captured at the same moment.</param>
/// <param name="StoredBytes">The size of the snapshots and logs as stored in the archive.</param>
internal sealed record BackupReport(long TimeMs, int Shards, int Users, bool IsOrdered, long StoredBytes);
