using System.Text.Json;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Cluster;

/// <summary>What a data node or a sentinel keeps on disk about the cluster that it belongs to.</summary>
/// <param name="ClusterId">The cluster's id, or <see cref="ClusterIds.Pending"/>.</param>
/// <param name="Map">The newest slot map that a data node has seen; null: none.</param>
public sealed record ClusterRecord(string ClusterId, SlotMap? Map)
{
    /// <summary>
    /// The cluster state (id and slot map) assumed for a process that has none on disk: the process is new, has lost its disk, or ran a version that did not
    /// save this state.
    /// </summary>
    public static readonly ClusterRecord Blank = new(ClusterIds.Pending, null);

    /// <summary>The cluster's feature level. It is stored as the file's format, so that a program that lacks the level refuses the directory.</summary>
    public int FeatureLevel { get; init; } = FeatureLevels.Initial;

    /// <summary>Decodes a cluster record that <see cref="Encode"/> wrote.</summary>
    /// <exception cref="FormatException">The bytes are not a complete cluster record.</exception>
    /// <exception cref="NotSupportedException">The record has a feature level that this program lacks.</exception>
    public static ClusterRecord Decode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(bytes);
            var root = document.RootElement;
            var level = root.GetProperty("format").GetInt32();
            if (level < FeatureLevels.Initial)
            {
                throw new FormatException($"{level} is not a format");
            }

            if (level > FeatureLevels.Supported)
            {
                throw new NotSupportedException($"its cluster has feature level {level}, and this program supports only level {FeatureLevels.Supported}");
            }

            var id = root.GetProperty("cluster-id").GetString() ?? "";
            return id == ClusterIds.Pending || ClusterIds.IsId(id)
                ? new ClusterRecord(id, root.TryGetProperty("slots", out var slots) ? SlotConsensusStateCodec.ReadMap(slots) : null) { FeatureLevel = level }
                : throw new FormatException($"'{id}' is not a cluster id");
        }
        catch (Exception problem) when (problem is JsonException or KeyNotFoundException or InvalidOperationException or OverflowException)
        {
            throw new FormatException(problem.Message, problem);
        }
    }

    /// <summary>Encodes the cluster record as JSON with a format number.</summary>
    public byte[] Encode()
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteNumber("format", FeatureLevel);
            json.WriteString("cluster-id", ClusterId);
            if (Map is { } map)
            {
                json.WriteStartObject("slots");
                SlotConsensusStateCodec.WriteMap(json, map);
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        stream.WriteByte((byte)'\n');
        return stream.ToArray();
    }
}
