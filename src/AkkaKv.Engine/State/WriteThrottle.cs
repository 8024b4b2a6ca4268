namespace AkkaKv.Engine.State;

/// <summary>
/// Holds writers back while the disk or the replicas are too far behind, or the cluster needs time to make room. Unlike a pause, it stops neither expiry nor
/// eviction.
/// </summary>
public sealed class WriteThrottle
{
    /// <summary>The bytes that clients may still write. The host sets it, and subtracts each propagated command.</summary>
    public long RoomBytes { get; set; } = long.MaxValue;

    /// <summary>Whether writes are held back or refused.</summary>
    public bool IsOn => RoomBytes <= 0;

    /// <summary>Whether the cluster would make room for more keys, so that writers may be held back instead of being refused.</summary>
    public bool AwaitsRoom { get; set; }

    /// <summary>Whether the sentinels offer to make room. Unlike <see cref="AwaitsRoom"/>, this also holds at the memory limit.</summary>
    public bool IsRoomOffered { get; set; }

    /// <summary>Holds large writes back for longer than small ones. It applies only while <see cref="AwaitsRoom"/>.</summary>
    public LargeWriteGate LargeWrites { get; } = new();

    /// <summary>The memory that other shards' rounds have taken since the host last reset this.</summary>
    public long RoundGrowthBytes { get; set; }

    /// <summary>Whether other shards' rounds that may take memory must try again later. They cannot wait here, because they hold locks elsewhere.</summary>
    public bool DefersRounds { get; set; }

    /// <summary>Whether the source of a slot move may write although clients are held back.</summary>
    public bool AdmitsImport { get; set; }

    /// <summary>The error for writes when waiting for room has timed out; otherwise null.</summary>
    public byte[]? Refusal { get; set; }

    /// <summary>Whether the sentinels' PINGs fail, so that they replace a master whose disk has stalled.</summary>
    public bool FailsSentinelPings { get; set; }
}
