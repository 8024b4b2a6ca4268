namespace AkkaKv.Backup.Replay;

/// <summary>What is needed to continue a replication stream at some offset.</summary>
/// <param name="Database">The selected database.</param>
/// <param name="Libraries">The shard's functions.</param>
internal readonly record struct StreamState(int Database, LibrarySet Libraries);
