namespace AkkaKv.Replication;

/// <summary>
/// A snapshot of the state of a replica's link to its master. Its timestamps, in monotonic milliseconds, are the basis of INFO's "seconds ago" fields.
/// </summary>
/// <param name="Host">The master's host (master_host).</param>
/// <param name="Port">The master's port (master_port).</param>
/// <param name="State">The state of the link to the master.</param>
/// <param name="LastIoAt">When something last came from the master; null without a connection.</param>
/// <param name="DownSince">When the replication stream stopped; null while the stream is running or if it never started.</param>
/// <param name="Sync">The running full resynchronisation, if there is one.</param>
public sealed record MasterLinkStatus(string Host, int Port, UpstreamState State, long? LastIoAt, long? DownSince, SyncProgress? Sync)
{
    /// <summary>master_last_io_seconds_ago; -1 without a connection.</summary>
    public long LastIoSecondsAgo(long now) => LastIoAt is { } at ? (now - at) / 1000 : -1;

    /// <summary>master_link_down_since_seconds; -1 if the link was never up.</summary>
    public long DownSeconds(long now) => DownSince is { } since ? (now - since) / 1000 : -1;
}

/// <summary>A full resynchronisation in progress.</summary>
/// <param name="TotalBytes">master_sync_total_bytes; 0 while not known.</param>
/// <param name="ReadBytes">The number of snapshot bytes received from the master so far (master_sync_read_bytes in INFO).</param>
public sealed record SyncProgress(long TotalBytes, long ReadBytes);
