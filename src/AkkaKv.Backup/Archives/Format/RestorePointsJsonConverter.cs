using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Archives.Format;

/// <summary>
/// Consecutive restore points with the same backup chains, slots, users, settings and placement rules. Each row is one restore point: its time, 1 if all shards
/// were captured at the same moment or else 0, and its offset in each chain.
/// </summary>
internal sealed record RestorePointGroup(
    string[] Chains, string[] Slots, string[] Users, List<long[]> Rows, string[]? Settings = null, string[]? Placement = null);

/// <summary>Converts restore points to and from JSON, as <see cref="RestorePointGroup"/>s.</summary>
internal sealed class RestorePointsJsonConverter : JsonConverter<RestorePoint[]>
{
    private const int FirstOffset = 2;

    public override RestorePoint[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var points = new List<RestorePoint>();
        foreach (var group in JsonSerializer.Deserialize(ref reader, ManifestJsonContext.Default.ListRestorePointGroup)!)
        {
            var placement = group.Placement?.All(rule => rule is not null && KeyPlacement.IsValidPrefix(PlacementRule.Parse(rule).Prefix)) == false
                ? throw new JsonException()
                : new KeyPlacement(group.Placement ?? []);
            var slots = Array.ConvertAll(group.Slots, text => SlotSet.TryParse(text, out var set) ? set.In(placement) : throw new JsonException());
            if (slots.Length != group.Chains.Length || !group.Chains.All(ArchivePathNames.IsChainId)
                || group.Rows.Any(row => row.Length != FirstOffset + slots.Length) || group.Settings?.Contains(null) == true)
            {
                throw new JsonException();
            }

            foreach (var row in group.Rows)
            {
                points.Add(new RestorePoint(
                    row[0], [.. group.Chains.Select((chain, i) => new ShardRestorePosition(chain, row[FirstOffset + i], slots[i]))], row[1] == 1, group.Users)
                {
                    Settings = group.Settings ?? [],
                });
            }
        }

        return [.. points];
    }

    public override void Write(Utf8JsonWriter writer, RestorePoint[] value, JsonSerializerOptions options)
    {
        var groups = new List<RestorePointGroup>();
        foreach (var (i, point) in value.Index())
        {
            if (i == 0 || !HaveSameGroup(value[i - 1], point))
            {
                groups.Add(new RestorePointGroup(
                    [.. point.Shards.Select(shard => shard.ChainId)], [.. point.Shards.Select(shard => shard.Slots.ToString())], [.. point.Users], [],
                    point.Settings.Count > 0 ? [.. point.Settings] : null,
                    point.Placement.Rules.Count > 0 ? [.. point.Placement.Rules.Select(rule => rule.Text)] : null));
            }

            groups[^1].Rows.Add([point.TimeMs, point.IsOrdered ? 1 : 0, .. point.Shards.Select(shard => shard.Offset)]);
        }

        JsonSerializer.Serialize(writer, groups, ManifestJsonContext.Default.ListRestorePointGroup);
    }

    /// <summary>About how many bytes of users and settings a point adds after another one. Each group stores all of them again.</summary>
    public static long CountCatalogBytes(RestorePoint previous, RestorePoint point) =>
        HaveSameGroup(previous, point) ? 0 : point.Users.Concat(point.Settings).Sum(line => (long)line.Length);

    private static bool HaveSameGroup(RestorePoint a, RestorePoint b) =>
        a.Users.SequenceEqual(b.Users) && a.Settings.SequenceEqual(b.Settings) && a.Placement.Equals(b.Placement)
        && a.Shards.Select(shard => (shard.ChainId, shard.Slots)).SequenceEqual(b.Shards.Select(shard => (shard.ChainId, shard.Slots)));
}
