namespace AkkaKv.Replication;

/// <summary>The arguments of FAILOVER.</summary>
/// <param name="Host">TO: the target's address as INFO shows it, case-insensitive; null for the first replica that catches up.</param>
/// <param name="Port">The target replica's port in FAILOVER TO.</param>
/// <param name="IsForced">FORCE: after the timeout, the target takes over even if it has not caught up.</param>
/// <param name="TimeoutMs">TIMEOUT: how long to wait for the target to catch up, in milliseconds; null for no limit.</param>
public sealed record FailoverRequest(string? Host, long Port, bool IsForced, long? TimeoutMs);
