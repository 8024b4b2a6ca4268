using System.Globalization;

namespace AkkaKv.DataNode.Moves;

/// <summary>The target's free memory and quorum mode, read from its INFO before a slot move copies anything.</summary>
/// <remarks>
/// Under an eviction policy the target makes room by evicting its own keys, because a cache is always full and could otherwise not be drained. For volatile
/// policies the evictable memory is estimated by the share of keys with a TTL. A target that protects keys reports its own estimate.
/// </remarks>
/// <param name="RoomBytes">How many more bytes the slot move's target can store before it refuses writes; null if it has no memory limit.</param>
/// <param name="HasQuorum">Whether a reply from the target means that a majority of its shard has the write.</param>
internal sealed record MoveTargetInfo(long? RoomBytes, bool HasQuorum)
{
    /// <summary>Parses the slot move target's reply to <c>INFO memory replication keyspace</c>.</summary>
    public static MoveTargetInfo Read(string info)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in info.Split("\r\n"))
        {
            if (line.Split(':', 2) is [var name, var value])
            {
                fields[name] = value;
            }
        }

        // Count evictable keys as free memory: a slot move's target that is used as a cache is normally full, but can make room by evicting its own keys.
        var evictable = fields.ContainsKey("evictable_memory") ? Number("evictable_memory") : (long)(Number("used_memory_dataset") * EvictableShare(fields));
        var used = Math.Max(0, Number("used_memory") - Number("mem_not_counted_for_evict") - evictable);

        // A shard copy's share says little, because it grows when the source on the same machine shrinks.
        var limit = Math.Max(Number("maxmemory"), Number("machine_maxmemory"));
        return new MoveTargetInfo(limit > 0 ? Math.Max(0, limit - used) : null, fields.ContainsKey("quorum_standing"));

        long Number(string name) => long.TryParse(fields.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>Returns an error message if keys of the given total size do not fit into the memory of the slot move's target; null if they fit.</summary>
    public string? Refusal(long bytes) => bytes > RoomBytes
        ? string.Create(
            CultureInfo.InvariantCulture, $"the slots take {bytes} bytes, and the target has room for {RoomBytes}; raise its maxmemory, or move fewer slots")
        : null;

    /// <summary>
    /// The fraction of the target's data that its eviction policy may evict. For volatile policies it is an estimate, by the number of keys with a TTL.
    /// </summary>
    private static double EvictableShare(Dictionary<string, string> fields)
    {
        var policy = fields.GetValueOrDefault("maxmemory_policy", "");
        if (!policy.StartsWith("volatile", StringComparison.Ordinal))
        {
            return policy.StartsWith("allkeys", StringComparison.Ordinal) ? 1 : 0;
        }

        return (double)Sum("expires") / Math.Max(1, Sum("keys"));

        long Sum(string counter) => fields
            .Where(field => field.Key.StartsWith("db", StringComparison.Ordinal))
            .SelectMany(field => field.Value.Split(','))
            .Sum(part => part.Split('=') is [var name, var value] && name == counter
                && long.TryParse(value, CultureInfo.InvariantCulture, out var count) ? count : 0);
    }
}
