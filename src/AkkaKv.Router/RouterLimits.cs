using AkkaKv.Platform;

namespace AkkaKv.Router;

/// <summary>A router's timeouts and memory limits.</summary>
public sealed record RouterLimits
{
    /// <summary>The interval between calls to <see cref="RouterLoop.Tick"/>, which rechecks the router's waiting clients and its shards' timers.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The interval between calls to <see cref="RouterLoop.Cron"/>.</summary>
    public static readonly TimeSpan CronInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a request waits for a master before it gets an error.</summary>
    public long ParkTimeoutMs { get; init; } = 5_000;

    /// <summary>
    /// Once a client has this many bytes of unanswered requests, the router stops reading from it, provided that the client reads its replies.
    /// </summary>
    public long ParkBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>The most bytes that the router holds for one client before it disconnects that client.</summary>
    public long ClientBytesMax { get; init; } = 2L * 1024 * 1024 * 1024;

    /// <summary>The most bytes that the router holds for all clients together. Above this limit it disconnects the client that uses the most memory.</summary>
    public long TotalBytesMax { get => Math.Min(field, MemoryBudget.RouterBytesMax); init; } = 4L * 1024 * 1024 * 1024;

    /// <summary>The memory of the process, which may lower <see cref="TotalBytesMax"/>.</summary>
    public MemoryBudget MemoryBudget { get; init; } = new();

    /// <summary>Whether multi-key commands that can be split among shards are, although they could be atomic.</summary>
    public bool SplitsMultiKey { get; init; }

    /// <summary>How long a replaced master may take to answer the requests in flight.</summary>
    public long DrainTimeoutMs { get; init; } = 250;

    /// <summary>
    /// How long a master that has announced a planned handover may take to answer the requests in flight, and how long new requests wait for its successor.
    /// </summary>
    public long HandoverTimeoutMs { get; init; } = 1_500;

    /// <summary>How long a request that masters refuse is sent again.</summary>
    internal long RetryTimeoutMs => Math.Max(ParkTimeoutMs, HandoverTimeoutMs);

    /// <summary>How long a master's machine may acknowledge nothing. The minimum lets TCP recover from a few lost packets.</summary>
    internal long LinkTimeoutMs => Math.Max(ParkTimeoutMs, 2_000);

    /// <summary>How long a master whose machine is reachable may answer nothing. By default the sentinels replace such a master in half this time.</summary>
    internal long SilenceTimeoutMs => Math.Max(ParkTimeoutMs, 60_000);
}
