namespace AkkaKv.Slots;

/// <summary>A shard's memory use and command rate.</summary>
/// <param name="ShardName">The name of the shard whose load is reported.</param>
/// <param name="Bytes">The memory of the shard's keys.</param>
/// <param name="CommandsPerSecond">The commands per second that the shard's master executes.</param>
public sealed record ShardLoad(string ShardName, long Bytes, long CommandsPerSecond)
{
    /// <summary>Whether the shard is to be drained of all its slots.</summary>
    public bool Leaves { get; init; }

    /// <summary>
    /// Whether the shard was asked to give up load but found no hash slots worth moving, because a single slot carries nearly all of its load.
    /// </summary>
    public bool IsIndivisible { get; init; }

    /// <summary>The <c>maxmemory</c> of the shard; 0 for none, and from the last release.</summary>
    public long MaxMemory { get; init; }

    /// <summary>The part of <see cref="MaxMemory"/> that keys cannot use: the backlog, clients, scripts and so on.</summary>
    public long OverheadBytes { get; init; }

    /// <summary>Whether the shard evicts keys when it is full.</summary>
    public bool Evicts { get; init; }

    /// <summary>Whether the shard <see cref="Evicts"/>, and its master has recently had to while no room was offered.</summary>
    public bool HasEvicted { get; init; }

    /// <summary>Whether <see cref="Bytes"/> still includes keys that have moved to another shard.</summary>
    public bool HasMovedKeys { get; init; }

    /// <summary>The fraction of its time in which the master's keyspace thread has recently worked.</summary>
    public double BusyShare { get; init; }

    /// <summary>
    /// The work that the busier half would have if the shard were split in two, as a multiple of the present work. Only a busy master samples its requests
    /// for this; 0 if it has not.
    /// </summary>
    public double WorkAfterSplit { get; init; }

    /// <summary>The memory that the shard's keys may use; null if there is no limit.</summary>
    public long? LimitBytes => MaxMemory > 0 ? Math.Max(1, MaxMemory - OverheadBytes) : null;

    /// <summary>The fraction of <see cref="LimitBytes"/> that is used; 0 without a limit.</summary>
    public double Fill => (double)Bytes / LimitBytes ?? 0;

    /// <summary>Whether the master has little time left.</summary>
    public bool IsBusy => BusyShare >= ShardThresholds.Busy;
}
