namespace AkkaKv.Replication;

/// <summary>A master's rules for full resynchronisations. Times in milliseconds, sizes in bytes.</summary>
/// <param name="DelayMs">repl-diskless-sync-delay: how long the first replica waits for others to share its snapshot with.</param>
/// <param name="ReplicasMax">repl-diskless-sync-max-replicas: the delay ends when this number of replicas is waiting; 0 for no limit.</param>
/// <param name="StallMs">A replica that reads nothing for this time is dropped if others wait for it.</param>
/// <param name="KeptMax">
/// The most memory retained for a snapshot that its replicas do not read (client-output-buffer-limit replica, hard); 0 for no limit.
/// </param>
public sealed record FullSyncSettings(long DelayMs = 0, int ReplicasMax = 0, long StallMs = 10_000, long KeptMax = 256L * 1024 * 1024);
