using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Cluster;

namespace AkkaKv.Node.Operations;

/// <summary>
/// Converts a complete <see cref="SentinelOutlook"/> to and from JSON, for exchange with nodes that run a different version of that type and so cannot
/// deserialise its binary form. The format is a superset of the one that <see cref="SentinelViewWriter"/> and earlier releases write.
/// </summary>
internal static class SentinelOutlookJsonCodec
{
    public static SentinelViewResponse Write(SentinelOutlook outlook) => new(JsonSerializer.Serialize(outlook, OutlookJsonContext.Default.SentinelOutlook));

    /// <summary>Parses a sentinel's view of the cluster from JSON; null if the JSON is not such a view.</summary>
    public static SentinelOutlook? TryRead(SentinelViewResponse view)
    {
        try
        {
            return JsonSerializer.Deserialize(view.Json, OutlookJsonContext.Default.SentinelOutlook) is { Masters: not null, Events: not null } outlook
                ? outlook
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SentinelOutlook))]
internal sealed partial class OutlookJsonContext : JsonSerializerContext;
