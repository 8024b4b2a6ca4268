namespace AkkaKv.Backup.Recording;

/// <summary>A finished single backup.</summary>
/// <param name="TimeMs">The backup has every write that was acknowledged before this Unix time.</param>
/// <param name="Shards">The shards that had slots.</param>
/// <param name="Users">The ACL users in it.</param>
/// <param name="IsOrdered">Whether all shards are as of one moment.</param>
/// <param name="ReadBytes">The size of the snapshots and logs.</param>
/// <param name="StoredBytes">Their size in the archive.</param>
internal sealed record BackupReport(long TimeMs, int Shards, int Users, bool IsOrdered, long ReadBytes, long StoredBytes);
