using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Node.Cluster;

namespace AkkaKv.Node.Operations;

/// <summary>A whole <see cref="SentinelOutlook"/> as JSON, for nodes with other records. It is a superset of what <see cref="SentinelViewWriter"/> and earlier releases write.</summary>
internal static class OutlookJson
{
    public static SentinelView Write(SentinelOutlook outlook) => new(JsonSerializer.Serialize(outlook, OutlookTypes.Default.SentinelOutlook));

    /// <summary>Null if it is no sentinel's view.</summary>
    public static SentinelOutlook? TryRead(SentinelView view)
    {
        try
        {
            return JsonSerializer.Deserialize(view.Json, OutlookTypes.Default.SentinelOutlook) is { Masters: not null, Events: not null } outlook ? outlook : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SentinelOutlook))]
internal sealed partial class OutlookTypes : JsonSerializerContext;
