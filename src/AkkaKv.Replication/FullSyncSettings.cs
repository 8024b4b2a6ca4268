namespace AkkaKv.Replication;

/// <summary>A master's rules for full resynchronisations. Times in milliseconds, sizes in bytes.</summary>
/// <param name="DelayMs">repl-diskless-sync-delay: how long the first replica waits for others to share its snapshot with.</param>
/// <param name="ReplicasMax">
/// repl-diskless-sync-max-replicas: a full resynchronisation starts without further delay once this many replicas are waiting for it; 0 for no limit.
/// </param>
/// <param name="StallMs">How long a replica may read nothing of a shared snapshot before it is disconnected, if it is holding up other replicas.</param>
/// <param name="KeptMax">
/// The most bytes of a snapshot that are buffered for replicas that have not read them yet (the hard limit of client-output-buffer-limit replica); 0 for no
/// limit.
/// </param>
public sealed record FullSyncSettings(long DelayMs = 0, int ReplicasMax = 0, long StallMs = 10_000, long KeptMax = 256L * 1024 * 1024);
