using System.Globalization;

namespace AkkaKv.Actors.Moves;

/// <summary>What the target of a move says of itself before anything is copied.</summary>
/// <param name="RoomBytes">How much it can take before it refuses writes; null: it has no limit.</param>
/// <param name="HasQuorum">Whether its replies say that a majority of its shard has a write.</param>
internal sealed record TargetFacts(long? RoomBytes, bool HasQuorum)
{
    /// <summary>Reads the reply to <c>INFO memory replication</c>.</summary>
    public static TargetFacts Read(string info)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in info.Split("\r\n"))
        {
            if (line.Split(':', 2) is [var name, var value])
                fields[name] = value;
        }

        // A cache is always full, and makes room by evicting its own keys.
        var used = fields.GetValueOrDefault("maxmemory_policy") == "noeviction" ? Number("used_memory") - Number("mem_not_counted_for_evict") : 0;
        return new TargetFacts(Number("maxmemory") is var limit and > 0 ? Math.Max(0, limit - used) : null, fields.ContainsKey("quorum_standing"));

        long Number(string name) => long.TryParse(fields.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>Why keys of this size cannot move there; null: they fit.</summary>
    public string? Refusal(long bytes) => bytes > RoomBytes
        ? string.Create(CultureInfo.InvariantCulture, $"the slots take {bytes} bytes, and the target has room for {RoomBytes}; raise its maxmemory, or move fewer slots")
        : null;
}
