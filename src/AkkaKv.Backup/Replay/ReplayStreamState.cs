using AkkaKv.Commands.Search;

namespace AkkaKv.Backup.Replay;

/// <summary>The state that is needed to continue replaying a replication stream at some offset.</summary>
/// <param name="Database">The selected database.</param>
/// <param name="Libraries">The shard's functions.</param>
/// <param name="Indexes">The shard's search indexes.</param>
/// <param name="ContinuesRedis88">Whether the stream computes JSON numbers as Redis 8.8 does.</param>
internal readonly record struct ReplayStreamState(int Database, FunctionLibrarySet Libraries, IndexDefinitionSet Indexes, bool ContinuesRedis88);
